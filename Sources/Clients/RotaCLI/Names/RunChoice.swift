// Which run a job's name stands for.

internal import API
internal import Vocabulary

/// The run that a command takes where it is given a job.
package enum RunChoice: CaseIterable, Sendable {
    case newest
    /// The newest one; but if that has gone well, the failure of a later instant that stands.
    case retried
    /// The newest one that is under way, if there is any: those after it may have been skipped.
    case underWay
    /// The only one that is open; nobody is to answer for a run that they did not mean.
    case waiting

    /// So many runs are searched for a failure that a backfill has covered.
    private static let searched = 1_000

    /// The id of the run that `given` stands for; an id stands for itself.
    ///
    /// Only an id loses `run/` or `start/`, and what is left behind `job/` is never one.
    func id(for given: String, _ session: Session) async throws(Failure) -> String {
        let prefixes = ["", Noun.run.word + "/", WaitingStarts.word + "/"].filter(given.hasPrefix)
        let rest = String(given.dropFirst(prefixes.last?.count ?? 0))
        if isID(rest), !given.hasPrefix(Noun.job.word + "/") { return rest }
        let word = try await session.plain(given, of: .job)
        var runs = try await candidates(of: word, session)
        if runs.isEmpty, self == .underWay {
            runs = try await Self.newest.candidates(of: word, session)
        }
        if self == .retried, let newest = runs.first,
            let failure = try await failure(behind: newest.content, session)
        {
            runs = [failure]
        }
        guard let run = runs.first else {
            if await ifAvailable({ try await session.job(word) })?.spec.read().timers != nil {
                throw Failure(
                    .notFound,
                    "The runs of job/\(word.plain) belong to its timers. Give the id of one",
                    next: "rota timer list \(word.plain), then rota timer show \(word.plain) KEY"
                )
            }
            let run = self == .waiting ? "waiting run" : "run"
            throw Failure(
                .notFound,
                "There is no \(run) of a job \(word.quoted)",
                next: Noun.run.listCommand
            )
        }
        guard runs.count == 1 else {
            let ids = runs.map(\.id.text).joined(separator: ", ")
            throw .usage("several runs of job/\(word.plain) wait. Name one, such as \(ids)")
        }
        // Of parts, people mean the one that has failed.
        return (run.state == .open ? run.id : run.parts?.failedRun ?? run.id).text
    }

    /// Asks for those that come into question, the newest first.
    func runs(of job: String?) -> Question<RunListing> {
        var query = RunsQuery()
        query.job = job
        query.filter = filter
        return Endpoints.runs(query: query)
    }

    private var filter: RunFilterQuery {
        RunFilterQuery { $0.states = self == .newest || self == .retried ? [] : [Word(.open)] }
    }

    private func candidates(
        of job: String,
        limit: Int? = nil,
        _ session: Session
    ) async throws(Failure) -> [Written<RunView>] {
        let limit = limit ?? (self == .waiting ? 5 : 1)
        do throws(Failure) { return try await session.api.list(runs(of: job), limit: limit) } catch
        {
            // A token for one app may ask only below its jobs, where deleted ones are not found.
            guard error.code == .notAllowed else { throw error }
            return try await session.api.list(Endpoints.runsOfJob(job, query: filter), limit: limit)
        }
    }

    /// The last run of the job's latest instant, if that has failed and `newest` has not.
    private func failure(
        behind newest: RunView,
        _ session: Session
    ) async throws(Failure) -> Written<RunView>? {
        // With these, a success may well be what is meant.
        guard ![Repairs.again, Running.graph].contains(where: session.invocation.has),
            newest.wentWell, newest.parts?.failedRun == nil
        else { return nil }
        let runs = try await candidates(of: newest.job, limit: Self.searched, session)
        let latest = runs.map(\.content.instant).max()
        guard latest != newest.instant,
            let last = runs.first(where: { $0.content.instant == latest })
        else { return nil }
        return last.content.wentWell && last.content.parts?.failedRun == nil ? nil : last
    }

    private func isID(_ word: String) -> Bool {
        // A kill also takes the number of a start.
        if self == .underWay, WaitingStarts.isID(word) { return true }
        // An id may be typed in small letters. It begins with its time, and so with a digit.
        let isShapedLikeOne =
            word.utf8.count == 26 && word.first?.isNumber == true
            && word.allSatisfy { $0.isLetter || $0.isNumber }
        return isShapedLikeOne || !ObjectKey.isValid(name: word)
    }
}
