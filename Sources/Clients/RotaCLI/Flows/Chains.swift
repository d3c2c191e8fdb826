// Chains, seen and steered, and approvals.

internal import CommandTable
internal import Vocabulary

/// Commands about several jobs at one instant.
enum Chains {
    static func graph(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        show(
            try await session.api.get(
                JobEditing.path(given.argument("JOB") ?? "") + "/graph",
                given.text("at").map { [("at", $0)] } ?? []
            ),
            session
        )
        return .done
    }

    static func tree(_ session: Session) async throws(Failure) -> ExitCode {
        show(try await session.api.get(RunReading.path(session.invocation.run) + "/tree"), session)
        return .done
    }

    /// `run retry --graph` and `run kill --graph`.
    static func steer(
        _ verb: String,
        done: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let (answer, _) = try await session.api.change(
            "POST",
            RunReading.path(given.run) + "/tree:\(verb)"
        )
        let jobs = (answer["jobs"]?.array ?? []).compactMap(\.string)
        guard !given.flag("wait") else {
            return try await attend(
                given.run,
                Deadline(given.duration("timeout"), session.world.clock),
                session
            )
        }
        session.report(
            jobs.isEmpty
                ? "there is nothing to \(verb)" : "\(done): \(jobs.joined(separator: ", "))",
            revision: nil,
            object: answer,
            as: jobs.map { "job/\($0)" }
        )
        return .done
    }

    /// Waits until the instant of a run is over in `job`, or in all of its chain.
    static func attend(
        _ run: String,
        only job: String? = nil,
        _ deadline: Deadline,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        var asking = PatientAsking(session, deadline)
        while true {
            if let tree = try await asking.get(RunReading.path(run) + "/tree") {
                let states = (tree["items"]?.array ?? []).filter {
                    job == nil || $0.text("name") == job
                }.map { $0.text("state") }
                if Set(states).isDisjoint(with: ["waiting", RunState.runningWord]) {
                    show(tree, session)
                    return states.compactMap(RunState.init).allSatisfy(\.wentWell)
                        ? .done : .runFailed
                }
            }
            try await asking.pause(.milliseconds(250), while: "it goes on: rota run tree \(run)")
        }
    }

    /// Whether an instant for which no start waits has gone well without any run.
    ///
    /// - Returns: `false` while `graph` says that more will come of it.
    /// - Throws: Why it has failed without a run, or that its start was cancelled.
    static func isOverWithoutRun(
        _ job: String,
        in graph: Value,
        _ session: Session
    ) throws(Failure) -> Bool {
        let step = graph.items("items").first { $0.text("name") == job } ?? .null
        if ["waiting", RunState.runningWord].contains(step.text("state")) { return false }
        // A run that the graph shows is an earlier attempt.
        guard step["run"] == .null, let state = RunState(rawValue: step.text("state")) else {
            throw Failure(
                .runFailed,
                "job/\(job) did not run: its start was cancelled before a node claimed it",
                next: "rota job run \(job)"
            )
        }
        let words = "job/\(job) \(state.rawValue) without a run: \(step.text("note"))"
        guard state.wentWell else { throw Failure(.runFailed, words) }
        session.report(words, revision: nil, object: step, as: ["job/\(job)"])
        return true
    }

    static func approve(_ session: Session) async throws(Failure) -> ExitCode {
        try await answer("approve", session)
    }

    static func refuse(_ session: Session) async throws(Failure) -> ExitCode {
        try await answer("refuse", session)
    }

    private static func answer(_ verb: String, _ session: Session) async throws(Failure) -> ExitCode
    {
        let id = session.invocation.run
        let (run, _) = try await session.api.change(
            "POST",
            RunReading.path(id) + ":\(verb)",
            body: ["reason": .of(session.invocation.text("reason"))]
        )
        session.report("run \(id) is \(verb)d", revision: nil, object: run, as: ["run/\(id)"])
        return .done
    }

    private static func show(_ graph: Value, _ session: Session) {
        let picture = GraphPicture(graph)
        let titles = picture.jobs.map { "job/\($0.name)" }
        switch session.invocation.text("output") {
        case "dot": session.print(picture.dot)
        case "svg": session.print(picture.svg)
        case _: session.print(session.settings.format.text(of: graph, as: titles) ?? picture.text)
        }
    }
}
