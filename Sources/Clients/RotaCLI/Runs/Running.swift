// Starts runs and waits for their outcomes.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// Commands that start runs.
enum Running {
    static let follow = Option.flag("follow", short: "f", "Show its output until it ends")
    static let wait = Option.flag(
        "wait",
        "Wait until it ends, retries too; exit 6 if it does not succeed"
    )
    static let timeout = Option.duration("timeout", "DURATION", "Wait no longer than this; exit 7")
    static let parameter = Option.repeated(
        "parameter",
        short: "p",
        "KEY=VALUE",
        "The value of one of its parameters"
    )
    static let graph = Option.flag("graph", "Wait for the jobs after it as well")

    /// A start request that has not been sent yet.
    private struct Order {
        let question: EndpointRequest<StartView>
        /// The job's name, or `nil` to take it from the response.
        let job: String?
        /// The message printed once the request is accepted.
        let words: String
    }

    private enum Beginning {
        case run(RunID)
        /// The job has no shards this time, so it succeeded without a run.
        case over(StartOutcome)
    }

    /// The polling interval while waiting for a run.
    private static let pace = Duration.milliseconds(250)
    private static let lostLooks = 120
    /// While polling for a run, every Nth poll also checks that its start is still pending.
    private static let looksPerCheck = 8

    static func run(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let parameters = try given.assignments(parameter).mapValues(Value.string)
        let body = StartRequest { $0.parameters = parameters.isEmpty ? nil : .object(parameters) }
        let noun = ObjectNoun(.job)
        let names = try await noun.chosenNames(session)
        try checkOptions(for: names.count, session)
        let orders = names.map { name in
            Order(
                question: Endpoints.startJob(name, body: body),
                job: name,
                words: "job/\(name) will run"
            )
        }
        return try await carryOut(orders, session)
    }

    static func retry(_ session: Session) async throws(Failure) -> ExitCode {
        var seen: Set<String> = []
        let ids = session.invocation.words(RotaTable.runID).filter { seen.insert($0).inserted }
        try checkOptions(for: ids.count, session)
        // Check that all the runs exist before retrying any.
        for id in ids where ids.count > 1 {
            _ = try await session.api.get(Endpoints.run(RunID(id)))
        }
        let given = session.invocation
        guard !given.has(graph) || !given.has(Repairs.again) else {
            throw .usage("--again and --graph exclude each other. --again runs what follows too")
        }
        if given.has(Repairs.plan) { return try await Repairs.plan(ids, session) }
        if given.has(graph) { return try await Chains.retry(session) }
        let query = RetryQuery { $0.isRerun = given.has(Repairs.again) }
        let orders = ids.map { id in
            Order(
                question: Endpoints.retryRun(RunID(id), query: query),
                job: nil,
                words: "run \(id) will be run again"
            )
        }
        return try await carryOut(orders, session)
    }

    /// Rejects `--follow` and `--graph` if there is more than one start.
    private static func checkOptions(for count: Int, _ session: Session) throws(Failure) {
        guard count > 1, let odd = [follow, graph].first(where: session.invocation.has) else {
            return
        }
        throw .usage("--\(odd.name) goes with one at a time; --wait takes several")
    }

    /// Sends the `orders`, then either reports that they were accepted or waits for all to end.
    private static func carryOut(
        _ orders: [Order],
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let isWaiting = [wait, follow, graph].contains(where: session.invocation.has)
        var report = ChangeReport(of: orders.count, session)
        defer { report.finish() }
        var starts: [(start: StartView, job: String)] = []
        for order in orders {
            let key = session.world.clock.uniqueKey()
            let start: Encoded<StartView>
            do throws(Failure) {
                start = try await session.api.change(order.question, key: key).answer
            } catch {
                // Report the starts already accepted, so that the user does not repeat them.
                for (taken, order) in zip(starts, orders) {
                    report.add(
                        order.words,
                        revision: nil,
                        object: taken.start.value,
                        as: "job/\(taken.job)"
                    )
                }
                throw error
            }
            let job = order.job ?? start.job
            for warning in start.warnings { session.warn("job/\(job): \(warning.text)".plain) }
            if order.job == nil, let instant = start.content.scheduledTime,
                session.settings.format.isForPeople
            {
                session.note("Retrying the run due \(session.times.withWeekday(instant))")
            }
            if isWaiting {
                starts.append((start.content, job))
            } else {
                let title = start.run.map { "run/\($0)" } ?? "job/\(job)"
                report.add(order.words, revision: nil, object: start.value, as: title)
            }
        }
        guard isWaiting else { return .done }
        let deadline = Deadline(session.invocation.duration(timeout), session.world.clock)
        var code = ExitCode.done
        for (start, job) in starts {
            do throws(Failure) {
                let end = try await end(of: start, job: job, deadline, session)
                end.tell(about: job, to: &report, session)
                if !end.wentWell { code = .runFailed }
            } catch  where error.code == .runFailed && starts.count > 1 {
                session.warn(error.what)
                code = .runFailed
            }
        }
        return code
    }

    /// Waits for the final outcome of a start, including retries.
    private static func end(
        of start: StartView,
        job name: String,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> StartOutcome {
        let given = session.invocation
        var id: RunID
        switch try await beginning(of: start, job: name, deadline, session) {
        case .run(let run): id = run
        case .over(let end): return end
        }
        while true {
            session.note("run \(id) started")
            if given.has(follow) {
                let follower = LogFollower(run: id.text, session: session, deadline: deadline)
                // In machine-readable formats, stdout carries the run, so the log goes to stderr.
                let place: LogForm = session.settings.format.isForPeople ? .output : .errors
                let writer = LogWriter(session, holding: nil, place)
                try await follower.follow(writer, .reached)
            }
            let run = try await end(of: id, deadline, session)
            let isPart = run.origin.cause?.isPart == true
            if given.has(follow), isPart {
                session.note("that was one part; the others: rota run list --job \(name) --parts")
            }
            let isOfChain = given.has(graph) || given.has(Repairs.again)
            if isOfChain || isPart {
                return try await Chains.end(
                    of: id,
                    only: isOfChain ? nil : name,
                    deadline,
                    session
                )
            }
            guard let next = try await attempt(after: run.content, deadline, session) else {
                return .run(run)
            }
            id = next
        }
    }

    /// Waits until a node claims the start, and returns its run.
    ///
    /// - Throws: If the start failed without a run.
    private static func beginning(
        of start: StartView,
        job: String,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> Beginning {
        if let id = start.run { return .run(id) }
        guard let instant = start.scheduledTime else {
            throw Failure(.failed, "The master did not say which run it will be")
        }
        let search = AttemptSearch(job: job, instant: instant, attempt: start.attempt)
        var asking = RetryingPoller(session, deadline)
        var looks = 0
        var told = ""
        while true {
            looks += 1
            var finding = AttemptSearch.Finding.unknown
            do throws(Failure) {
                finding =
                    looks % looksPerCheck == 0
                    ? try await search.everywhere(&asking) : try await search.amongRuns(&asking)
            } catch {
                guard error.code == .notFound else { throw error }
                // This throws if the job is deleted; if not, the master is too old to list starts.
                _ = try await asking.get(Endpoints.job(job))
            }
            switch finding {
            case .run(let id): return .run(id)
            case .nothing:
                let query = GraphQuery(at: instant)
                let graph = try await asking.get(Endpoints.graph(job, query: query))?.content
                if let graph, let end = try Chains.endWithoutRun(of: job, in: graph) {
                    return .over(end)
                }
            case .start(let start) where start.waits != told:
                told = start.waits
                session.note("it waits \(start.waits.plain)")
            case .start, .unknown: break
            }
            if looks == 1 { session.note("waiting for it to start") }
            try await asking.pause(pace, while: "no node has started it: rota why \(job)")
        }
    }

    /// Waits for the next attempt after `run` and returns its id; `nil` if there will be none.
    private static func attempt(
        after run: RunView,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> RunID? {
        guard !run.wentWell, run.successor == nil else { return run.successor }
        let number = run.attempt
        let search = AttemptSearch(job: run.job, instant: run.scheduledTime, attempt: number + 1)
        var asking = RetryingPoller(session, deadline)
        var hasTold = false
        while true {
            let finding: AttemptSearch.Finding
            do throws(Failure) { finding = try await search.everywhere(&asking) } catch {
                // The job was deleted, or the master is too old to list starts.
                guard error.code == .notFound else { throw error }
                return nil
            }
            switch finding {
            case .run(let id): return id
            case .nothing: return nil
            case .start(let start) where !hasTold:
                let end = "\(run.state.text), \(run.exitWords)"
                session.note("attempt \(number) \(end); waiting \(start.waits)".plain)
                hasTold = true
            case .start, .unknown: break
            }
            try await asking.pause(pace, while: "attempt \(number + 1) has not begun")
        }
    }

    /// Waits until the run is no longer open, and returns it.
    ///
    /// For a lost run, it also waits for the verdict that decides whether the run is retried, but
    /// for at most half a minute, since no node may be left to give one.
    static func end(
        of id: RunID,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> Encoded<RunView> {
        var asking = RetryingPoller(session, deadline)
        var looks = 0
        while true {
            if let run = try await asking.get(Endpoints.run(id)), run.state != .open {
                let hasVerdict = run.state != .lost || run.finished != nil
                if hasVerdict || looks >= lostLooks { return run }
                looks += 1
            }
            try await asking.pause(pace, while: "run \(id) is still under way")
        }
    }
}
