// Ending runs, and taking back starts before they are any.

internal import CommandTable
internal import Vocabulary

/// Commands after which something runs no longer, or never will.
enum Ending {
    /// With `--wait` it answers ``ExitCode/done`` only for an end that is proven.
    static func kill(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let id = given.run
        guard !WaitingStarts.isID(id) else { return try await cancel(start: id, session) }
        guard !given.flag("graph") else { return try await killChain(of: id, session) }
        let run = try await session.api.get(RunReading.path(id))
        guard isOpen(run) else {
            if EndInDoubt(run) == nil {
                session.note("run \(id) has ended already: \(run.text("state"))")
            }
            print(run, session)
            try tellDoubt(of: run, session)
            return .done
        }
        let ordered = try await orderKill(of: run, session)
        guard given.flag("wait") else {
            session.report(
                "kill of run \(id) is ordered",
                revision: nil,
                object: ordered,
                as: ["run/\(id)"]
            )
            try tellDoubt(of: ordered, session)
            return .done
        }
        let deadline = Deadline(given.duration("timeout"), session.world.clock)
        let ended = try await Running.end(of: id, deadline, session)
        if let doubt = EndInDoubt(ended) {
            print(ended, session)
            throw doubt.failure()
        }
        session.report(
            "run \(id) is over: \(ended.text("state")), \(RunReading.exit(of: ended))",
            revision: nil,
            object: ended,
            as: ["run/\(id)"]
        )
        return .done
    }

    /// A lost run is open until another node takes it over; a kill then forbids its next attempt.
    private static func isOpen(_ run: Value) -> Bool {
        let state = run.text("state")
        return state == RunState.runningWord
            || state == RunState.lost.rawValue && run["finished"]?.string == nil
    }

    private static func orderKill(of run: Value, _ session: Session) async throws(Failure) -> Value
    {
        let id = session.invocation.run
        let since = run["claimed"]?.instant.map { start in
            ", running for " + TimeText.short(start.duration(to: session.world.clock.now))
        }
        try session.confirm(
            "Kill run \(id) of job/\(run.text("job")) on \(run.text("node"))\(since ?? "")"
        )
        var body: [String: Value] = [:]
        body["grace"] = session.invocation.duration("grace").map {
            .string(DurationText.format($0))
        }
        return try await session.api.change(
            "POST",
            RunReading.path(id) + ":kill",
            body: .object(body),
            key: session.world.clock.uniqueKey()
        ).object
    }

    /// Prints `run` for programs; people get sentences instead.
    private static func print(_ run: Value, _ session: Session) {
        if let text = session.settings.format.text(of: run, as: ["run/\(run.text("id"))"]) {
            session.print(text)
        }
    }

    /// Warns if the end of `run` is in doubt; with `--wait` that is a failure.
    private static func tellDoubt(of run: Value, _ session: Session) throws(Failure) {
        guard let doubt = EndInDoubt(run) else { return }
        guard !session.invocation.flag("wait") else { throw doubt.failure() }
        session.note("run \(doubt.id) is \(doubt.state), but may still be at work")
        session.note(doubt.warning)
    }

    private static func killChain(
        of id: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let given = session.invocation
        guard given.duration("grace") == nil else {
            throw .usage("With --graph each job has its own grace. Leave --grace out")
        }
        try session.confirm("Kill all of the chain of run \(id)")
        let deadline = Deadline(given.duration("timeout"), session.world.clock)
        _ = try await Chains.steer("kill", done: "kill is ordered", session)
        guard given.flag("wait") else { return .done }
        // The tree shows one run of each job, and any part or earlier attempt may be in doubt.
        let tree = try await session.api.get(RunReading.path(id) + "/tree")
        var doubts: [EndInDoubt] = []
        for job in tree.items("items") where job["state"] != nil {
            let path = JobEditing.path(job.text("name")) + "/runs"
            for run in try await session.api.list(path, [("instant", tree.text("instant"))])
            where RunState(rawValue: run.text("state"))?.wentWell != true {
                let ended = try await Running.end(of: run.text("id"), deadline, session)
                if let doubt = EndInDoubt(ended) { doubts.append(doubt) }
            }
        }
        if let first = doubts.first { throw first.failure(andOthers: doubts.count - 1) }
        return .done
    }

    private static func cancel(
        start id: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        try session.confirm("Take back start \(id)")
        let (answer, _) = try await session.api.change("DELETE", "/v1/triggers/\(id)")
        let start = answer["items"]?.array?.first ?? .null
        session.report(
            "start \(id) of job/\(start.text("job")) is taken back",
            revision: nil,
            object: start,
            as: ["start/\(id)"]
        )
        return .done
    }

    static func cancel(_ session: Session) async throws(Failure) -> ExitCode {
        let names = try await JobChoice.names(session)
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        for name in names {
            let answer: Value
            do throws(Failure) {
                answer = try await cancelStarts(of: name, session)
            } catch {
                throw await session.suggesting(nearestTo: name, on: error)
            }
            let count = answer["items"]?.array?.count ?? 0
            let change = "job/\(name): \(count.counted("start")) taken back"
            report.add(change, revision: nil, object: answer, as: "job/\(name)")
        }
        return .done
    }

    /// Takes back a job's starts batch by batch, and answers them as one list.
    private static func cancelStarts(
        of name: String,
        _ session: Session
    ) async throws(Failure) -> Value {
        let path = JobEditing.path(name) + "/triggers"
        var taken: [Value] = []
        // Starts that come meanwhile could keep this going for ever.
        var total: Int?
        var hasShownProgress = false
        defer { if hasShownProgress { session.showProgress("") } }
        while true {
            let answer: Value
            do throws(Failure) {
                answer = try await session.api.change("DELETE", path, [("limit", "1000")]).object
            } catch {
                // Masters of release 0.2.0 refuse `limit`, and take back all at once.
                guard error.why.hasPrefix("There is no parameter") else { throw error }
                answer = try await session.api.change("DELETE", path).object
            }
            taken += answer.items("items")
            let left = answer.count("left") ?? 0
            total = total ?? taken.count + left
            guard left > 0, taken.count < total ?? 0 else {
                if left > 0 { session.note("job/\(name): \(left) more have come, and wait") }
                return ["items": .array(taken)]
            }
            session.showProgress("job/\(name): \(taken.count) taken back, \(left) left")
            hasShownProgress = true
        }
    }
}
