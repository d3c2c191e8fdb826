// Workers, for their operators.

internal import CommandTable
internal import Vocabulary

/// The commands under `rota worker`.
enum WorkerCommands {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let query = session.invocation.argument("APP").map { [("app", $0)] } ?? []
        session.print(
            try await session.api.list("/v1/workers", query),
            as: { "worker/\($0.text("name"))" },
            under: ["APP", "WORKER", "BUILD", "NODE", "STATE", "RUNS", "HANDLERS"],
            orSay:
                "No worker is there. Make a token: rota token create --role worker --app APP"
        ) {
            [
                $0.text("app"), $0.text("name"), $0.text(at: "build") ?? "", $0.text("node"),
                $0.text("state"), $0["runs"]?.array.map { "\($0.count)" } ?? "",
                $0.texts("handlers").joined(separator: ", "),
            ]
        }
        return .done
    }

    /// `pause` or `resume`.
    static func setPause(_ session: Session) async throws(Failure) -> ExitCode {
        let (app, verb) = (session.invocation.argument("APP") ?? "", session.invocation.path[1])
        let (answer, _) = try await session.api.change(
            "POST",
            "/v1/apps/\(TaskTemplate.escapedForURL(app)):\(verb)"
        )
        let jobs = answer.texts("jobs")
        session.report(
            "app/\(app) \(verb)d: \(jobs.count.counted("job"))",
            revision: nil,
            object: answer,
            as: jobs.map { "job/\($0)" }
        )
        return .done
    }

    /// `drain` or `undrain`.
    static func setDrain(_ session: Session) async throws(Failure) -> ExitCode {
        let (host, verb) = (session.invocation.argument("HOST") ?? "", session.invocation.path[1])
        let (answer, _) = try await session.api.change(
            "POST",
            "/v1/workers/\(TaskTemplate.escapedForURL(host)):\(verb)"
        )
        let runs = answer.items("workers").flatMap { $0.items("runs") }.count
        session.report(
            verb == "drain"
                ? "\(host) takes no more runs; \(runs) under way" : "\(host) takes runs again",
            revision: nil,
            object: answer,
            as: ["worker/\(host)"]
        )
        return .done
    }
}
