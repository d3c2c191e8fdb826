// Workers, for their operators.

internal import API
internal import CommandTable
internal import Vocabulary

/// The commands under `rota worker`.
enum WorkerCommands {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let query = WorkersQuery { $0.app = session.invocation.argument("APP") }
        session.print(
            try await session.api.list(Endpoints.workers(query: query)),
            as: { "worker/\($0.name)" },
            under: ["APP", "WORKER", "BUILD", "NODE", "STATE", "RUNS", "HANDLERS"],
            orSay: "No worker is there. Make a token: rota token create --role worker --app APP",
            row: row
        )
        return .done
    }

    private static func row(_ worker: WorkerView) -> [String] {
        [
            worker.app, worker.name, worker.build?.description ?? "", worker.node?.text ?? "",
            worker.state.text, worker.runs?.count.description ?? "",
            worker.handlers?.joined(separator: ", ") ?? "",
        ]
    }

    /// `pause` or `resume`.
    static func setPause(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("APP") ?? ""
        let verb = session.invocation.path[1]
        let endpoint = verb == "pause" ? Endpoints.pauseApp : Endpoints.resumeApp
        let app = try await session.api.change(endpoint(name)).answer
        session.report(
            "app/\(name) \(verb)d: \(app.jobs.count.counted("job"))",
            revision: nil,
            object: app.value,
            as: app.jobs.map { "job/\($0)" }
        )
        return .done
    }

    /// `drain` or `undrain`.
    static func setDrain(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("HOST") ?? ""
        let drains = session.invocation.path[1] == "drain"
        let endpoint = drains ? Endpoints.drainWorkers : Endpoints.undrainWorkers
        let host = try await session.api.change(endpoint(name)).answer
        let runs = host.workers.flatMap { $0.runs ?? [] }.count
        session.report(
            drains ? "\(name) takes no more runs; \(runs) under way" : "\(name) takes runs again",
            revision: nil,
            object: host.value,
            as: ["worker/\(name)"]
        )
        return .done
    }
}
