internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// Commands that submit starts, which become runs once a node claims them, and wait for outcomes.
struct StartCommands: CommandHandler {
    static let follow = Option.flag("follow", short: "f", "Show the run's output until it ends")
    static let wait = Option.flag(
        "wait",
        "Wait for the run and any retries; exit 6 if it does not succeed"
    )
    static let timeout = Option.duration("timeout", "Stop waiting after this long, and exit 7")
    static let parameter = Option.repeated(
        "parameter",
        short: "p",
        "KEY=VALUE",
        "Set one of the job's parameters"
    )
    static let graph = Option.flag("graph", "Wait for downstream jobs as well")

    /// An unsent start request, its job (`nil` for a retry), and the message for its acceptance.
    private typealias Submission = (
        request: EndpointRequest<StartView>, job: String?, message: String
    )

    private enum ClaimResult {
        case run(RunID)
        /// The job's work was split into zero shards, so it succeeded without a run.
        case finished(StartOutcome)
    }

    /// How many polls to wait for another node to close a run whose node has died.
    private static let lostPollLimit = 120
    /// While polling for a run, every Nth poll also checks that its start is still pending.
    private static let pollsPerCheck = 8

    let session: Session

    func run() async throws(Failure) -> ExitCode {
        let parameters = try given.assignments(Self.parameter).mapValues(Value.string)
        let body = StartRequest { $0.parameters = parameters.isEmpty ? nil : .object(parameters) }
        let names = try await ObjectNoun(.job).chosenNames(session)
        try checkOptions(for: names.count)
        let submissions: [Submission] = names.map { name in
            (Endpoints.startJob(name, body: body), job: name, message: "job/\(name) will run")
        }
        return try await submit(submissions)
    }

    func retry() async throws(Failure) -> ExitCode {
        let ids = given.values(RotaTable.runID).withoutDuplicates
        try checkOptions(for: ids.count)
        // Check that all the runs exist before retrying any.
        for id in ids where ids.count > 1 {
            _ = try await api.get(Endpoints.run(RunID(id)))
        }
        if given.has(Self.graph), given.has(Repairs.again) {
            throw .usage(
                """
                --again and --graph cannot be used together; --again already reruns downstream jobs
                """
            )
        }
        if given.has(Repairs.plan) { return try await Repairs(session: session).plan(ids) }
        try await Repairs(session: session).confirmUnchecked(ids)
        if given.has(Self.graph) { return try await Chains(session: session).retry() }
        let query = RetryQuery { $0.isRerun = given.has(Repairs.again) }
        let submissions: [Submission] = ids.map { id in
            let request = Endpoints.retryRun(RunID(id), query: query)
            return (request, job: nil, message: "run \(id) will be run again")
        }
        return try await submit(submissions)
    }

    private func checkOptions(for count: Int) throws(Failure) {
        guard count > 1, let option = [Self.follow, Self.graph].first(where: given.has) else {
            return
        }
        throw .usage("--\(option.name) works with only one job or run; use --wait for several")
    }

    /// Sends each request, then either reports that they were accepted or waits for all to end.
    private func submit(_ submissions: [Submission]) async throws(Failure) -> ExitCode {
        let isWaiting = [Self.wait, Self.follow, Self.graph].contains(where: given.has)
        var report = ChangeReport(of: submissions.count, session)
        defer { report.finish() }
        var starts: [(start: StartView, job: String)] = []
        for submission in submissions {
            let start: Encoded<StartView>
            do throws(Failure) {
                start = try await api.changeOnce(submission.request).response
            } catch {
                // Report the starts already accepted, so that the user does not repeat them.
                for ((start, job), submission) in zip(starts, submissions) {
                    report.add(submission.message, object: start.value, as: "job/\(job)")
                }
                throw error
            }
            let job = submission.job ?? start.job
            for warning in start.warnings { session.warn("job/\(job): \(warning.text)".sanitized) }
            let isRetry = submission.job == nil
            if isRetry, let time = start.content.scheduledTime, format.isForPeople {
                session.printNote("Retrying the run due \(times.withWeekday(time))")
            }
            if isWaiting {
                starts.append((start.content, job))
            } else {
                let title = start.run.map { "run/\($0)" } ?? "job/\(job)"
                report.add(submission.message, object: start.value, as: title)
            }
        }
        guard isWaiting else { return .done }
        let deadline = session.deadline()
        var code = ExitCode.done
        for (start, job) in starts {
            do throws(Failure) {
                let end = try await waitForOutcome(of: start, job: job, deadline)
                end.emit(about: job, to: &report, session)
                if !end.wentWell { code = .runFailed }
            } catch  where error.code == .runFailed && starts.count > 1 {
                session.warn(error.what)
                code = .runFailed
            }
        }
        return code
    }

    /// Waits for the final outcome of a start, including retries.
    private func waitForOutcome(
        of start: StartView,
        job name: String,
        _ deadline: Deadline
    ) async throws(Failure) -> StartOutcome {
        var id: RunID
        switch try await waitForClaim(of: start, job: name, deadline) {
        case .run(let run): id = run
        case .finished(let end): return end
        }
        while true {
            session.printNote("run \(id) started")
            if given.has(Self.follow) {
                // In machine-readable formats, stdout carries the run, so the log goes to stderr.
                let form: LogForm = format.isForPeople ? .output : .errors
                try await LogReading(session: session)
                    .follow(id.text, to: LogWriter(session, form), until: deadline)
            }
            let run = try await waitForEnd(of: id, deadline)
            let isShard = run.origin.cause?.isShard == true
            if given.has(Self.follow), isShard {
                session.printNote(
                    "this log covers only one of the job's shards; to see the others: rota "
                        + "run list --job \(name) --parts"
                )
            }
            let waitsForDownstream = given.has(Self.graph) || given.has(Repairs.again)
            if waitsForDownstream || isShard {
                let chains = Chains(session: session)
                let job = waitsForDownstream ? nil : name
                return try await chains.waitForOutcome(of: id, only: job, deadline)
            }
            guard let next = try await nextAttempt(after: run.content, deadline) else {
                return .run(run)
            }
            id = next
        }
    }

    /// Waits until a node claims the start, and returns its run.
    ///
    /// - Throws: If the start failed without a run.
    private func waitForClaim(
        of start: StartView,
        job: String,
        _ deadline: Deadline
    ) async throws(Failure) -> ClaimResult {
        if let id = start.run { return .run(id) }
        guard let time = start.scheduledTime else {
            throw Failure("Cannot wait for the run: the master's response does not identify it")
        }
        let search = AttemptSearch(job: job, scheduledTime: time, attempt: start.attempt)
        var poller = RetryingPoller(session, deadline)
        var polls = 0
        var lastReason = ""
        while true {
            polls += 1
            var result = AttemptSearch.SearchResult.unknown
            do throws(Failure) {
                result =
                    polls % Self.pollsPerCheck == 0
                    ? try await search.searchRunsAndStarts(&poller)
                    : try await search.searchRuns(&poller)
            } catch {
                guard error.code == .notFound else { throw error }
                // This throws if the job is deleted; if not, the master is too old to list starts.
                _ = try await poller.get(Endpoints.job(job))
            }
            switch result {
            case .run(let id): return .run(id)
            case .notFound:
                // Neither a run nor a start exists, so the chain may record an end without a run.
                let query = GraphQuery(at: time)
                let graph = try await poller.get(Endpoints.graph(job, query: query))?.content
                if let graph, let end = try Chains.outcomeWithoutRun(of: job, in: graph) {
                    return .finished(end)
                }
            case .start(let start) where start.waits != lastReason:
                lastReason = start.waits
                session.printNote("the start is waiting \(start.waits.sanitized)")
            case .start, .unknown: break
            }
            if polls == 1 { session.printNote("waiting for the run to start") }
            try await poller.pause(while: "no node has started the run: rota why \(job)")
        }
    }

    /// Waits for the next attempt after `run` and returns its id; `nil` if there will be none.
    private func nextAttempt(
        after run: RunView,
        _ deadline: Deadline
    ) async throws(Failure) -> RunID? {
        if let successor = run.successor { return successor }
        if run.wentWell { return nil }
        let number = run.attempt
        let time = run.scheduledTime
        let search = AttemptSearch(job: run.job, scheduledTime: time, attempt: number + 1)
        var poller = RetryingPoller(session, deadline)
        var hasPrinted = false
        while true {
            // There is no result if the job was deleted, or the master is too old to list starts.
            let result = try await ifFound { try await search.searchRunsAndStarts(&poller) }
            switch result ?? .notFound {
            case .run(let id): return id
            case .notFound: return nil
            case .start(let start) where !hasPrinted:
                let note = "attempt \(number) \(run.endText); waiting \(start.waits)"
                session.printNote(note.sanitized)
                hasPrinted = true
            case .start, .unknown: break
            }
            try await poller.pause(while: "attempt \(number + 1) has not begun")
        }
    }

    /// Waits until the run is no longer open, and returns it.
    ///
    /// If the run's node died, this also waits for another node to close the run and decide on a
    /// retry, but for at most half a minute, since no node may be left.
    func waitForEnd(of id: RunID, _ deadline: Deadline) async throws(Failure) -> Encoded<RunView> {
        var poller = RetryingPoller(session, deadline)
        var polls = 0
        while true {
            if let run = try await poller.get(Endpoints.run(id)), run.state != .open {
                let hasVerdict = run.state != .lost || run.finished != nil
                if hasVerdict || polls >= Self.lostPollLimit { return run }
                polls += 1
            }
            try await poller.pause(while: "run \(id) is still running")
        }
    }
}
