internal import API
internal import Vocabulary

/// The rule by which a command picks a run when it is given a job's name.
package enum RunChoice: CaseIterable, Sendable {
    case newest
    /// For `run retry`: the newest run, unless it succeeded and a later scheduled time failed.
    ///
    /// In that case the failed run is chosen. The newest run can be for an earlier scheduled time
    /// after a retry or a backfill.
    case retried
    /// For `run kill`: the newest unfinished run if any, since newer ones may have been skipped.
    case running
    /// For approvals: the only unfinished run; several are an error, to avoid a wrong approval.
    case waiting

    /// How many recent runs are searched for the job's latest scheduled time.
    private static let searchLimit = 1_000
    /// How many waiting runs an error names if there are several.
    private static let namedLimit = 5

    /// Resolves `given`, a run id or a job name, to a run id.
    ///
    /// `run/` and `start/` are stripped only from ids, and the text after `job/` is never an id.
    func id(for given: String, _ session: Session) async throws(Failure) -> String {
        let prefixes = ["", Noun.run.word + "/", WaitingStarts.word + "/"].filter(given.hasPrefix)
        let rest = String(given.dropFirst(prefixes.last?.count ?? 0))  // Drops the prefix, if any.
        if isID(rest), !given.hasPrefix(Noun.job.word + "/") { return rest }
        let word = try await session.bareName(given, of: .job)
        var runs = try await candidates(of: word, session)
        if runs.isEmpty, self == .running {
            runs = try await Self.newest.candidates(of: word, session)
        }
        if self == .retried, let newest = runs.first,
            let failure = try await failedRun(hiddenBy: newest.content, session)
        {
            runs = [failure]
        }
        guard let run = runs.first else {
            if await ifAvailable({ try await session.job(word) })?.spec.read().timers != nil {
                let job = word.sanitized
                throw Failure(
                    .notFound,
                    "job/\(job) is run by timers, so you must give a run id",
                    next: "rota timer list \(job), then rota timer show \(job) KEY"
                )
            }
            let run = self == .waiting ? "waiting run" : "run"
            throw Noun.run.notFound("No \(run) found for job \(word.quoted)")
        }
        guard runs.count == 1 else {
            let ids = runs.map(\.id.text).joined(separator: ", ")
            throw .usage(
                "several runs of job/\(word.sanitized) are waiting. Name one, such as \(ids)"
            )
        }
        // For a sharded run, the user means the shard that failed.
        return (run.state == .open ? run.id : run.shards?.failedRun ?? run.id).text
    }

    /// Returns the request for the candidate runs, newest first.
    func runs(of job: String?) -> EndpointRequest<RunListing> {
        var query = RunsQuery()
        query.job = job
        query.filter = filter
        return Endpoints.runs(query: query)
    }

    private var filter: RunFilterQuery {
        RunFilterQuery { $0.states = self == .newest || self == .retried ? [] : [OpenEnum(.open)] }
    }

    private func candidates(
        of job: String,
        limit: Int? = nil,
        _ session: Session
    ) async throws(Failure) -> [Encoded<RunView>] {
        let limit = limit ?? (self == .waiting ? Self.namedLimit : 1)
        let api = session.api
        let all = try await ignoring(.notAllowed) {
            try await api.list(runs(of: job), limit: limit)
        }
        if let all { return all }
        // An app's token may use only the per-job endpoint, which does not find deleted jobs.
        return try await api.list(Endpoints.runsOfJob(job, query: filter), limit: limit)
    }

    /// Returns the last run of the job's latest scheduled time, if it failed and `newest` did not.
    private func failedRun(
        hiddenBy newest: RunView,
        _ session: Session
    ) async throws(Failure) -> Encoded<RunView>? {
        // With these options, the user may well mean a successful run.
        guard ![Repairs.again, StartCommands.graph].contains(where: session.invocation.has),
            newest.wentWell, newest.shards?.failedRun == nil
        else { return nil }
        let runs = try await candidates(of: newest.job, limit: Self.searchLimit, session)
        let latest = runs.map(\.content.scheduledTime).max()
        guard latest != newest.scheduledTime,
            let last = runs.first(where: { $0.content.scheduledTime == latest })
        else { return nil }
        return last.content.wentWell && last.content.shards?.failedRun == nil ? nil : last
    }

    private func isID(_ word: String) -> Bool {
        // A kill also accepts the id of a pending start.
        if self == .running, WaitingStarts.isID(word) { return true }
        // An id may be typed in lowercase. It begins with a timestamp, and so with a digit.
        let isShapedLikeOne =
            word.utf8.count == RunID.length && word.first?.isNumber == true
            && word.allSatisfy { $0.isLetter || $0.isNumber }
        return isShapedLikeOne || !ObjectKey.isValid(name: word)  // It cannot be a job's name.
    }
}
