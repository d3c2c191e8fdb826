// Ending runs, and taking back starts before they are any.

internal import CLISession
internal import CommandTable
internal import Vocabulary

/// Commands after which something runs no longer, or never will.
enum Ending {
    static func kill(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let id = given.run
        guard !WaitingStarts.isID(id) else { return try await cancel(start: id, session) }
        if given.flag("graph") {
            guard given.duration("grace") == nil else {
                throw .usage("With --graph each job has its own grace. Leave --grace out")
            }
            try session.confirm("Kill all of the chain of run \(id)")
            _ = try await Chains.steer("kill", done: "kill is ordered", session)
            return .done
        }
        let run = try await session.api.get(RunReading.path(id))
        guard run.text("state") == RunState.runningWord else {
            session.note("run \(id) has ended already: \(run.text("state"))")
            if let text = session.settings.format.text(of: run, as: ["run/\(id)"]) {
                session.print(text)
            }
            return .done
        }
        let since = run["claimed"]?.instant.map { start in
            ", running for " + TimeText.short(start.duration(to: session.world.clock.now))
        }
        try session.confirm(
            "Kill run \(id) of job/\(run.text("job")) on \(run.text("node"))\(since ?? "")"
        )
        var body: [String: Value] = [:]
        body["grace"] = given.duration("grace").map { .string(DurationText.format($0)) }
        let (ordered, _) = try await session.api.change(
            "POST",
            RunReading.path(id) + ":kill",
            body: .object(body),
            key: session.world.clock.uniqueKey()
        )
        guard given.flag("wait") else {
            session.report(
                "kill of run \(id) is ordered",
                revision: nil,
                object: ordered,
                as: ["run/\(id)"]
            )
            return .done
        }
        let deadline = Deadline(given.duration("timeout"), session.world.clock)
        let ended = try await Running.end(of: id, deadline, session)
        session.report(
            "run \(id) is over: \(ended.text("state")), \(RunReading.exit(of: ended))",
            revision: nil,
            object: ended,
            as: ["run/\(id)"]
        )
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
            let path = JobEditing.path(name) + "/triggers"
            let answer: Value
            do throws(Failure) {
                answer = try await session.api.change("DELETE", path).object
            } catch {
                throw await session.suggesting(nearestTo: name, on: error)
            }
            let count = answer["items"]?.array?.count ?? 0
            let change = "job/\(name): \(count.counted("start")) taken back"
            report.add(change, revision: nil, object: answer, as: "job/\(name)")
        }
        return .done
    }
}
