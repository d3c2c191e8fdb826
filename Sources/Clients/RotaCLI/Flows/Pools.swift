// Limits over several jobs.

internal import CommandTable
internal import Vocabulary

/// Commands about pools.
enum Pools {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list("/v1/pools"),
            as: { "pool/\($0.text("name"))" },
            under: ["POOL", "LIMIT", "RUNNING", "WAITING"],
            orSay: "There are no pools. Add one: rota pool set db 3"
        ) { pool in
            [pool.text("name")]
                + [pool["spec"]?["limit"], pool["status"]?["running"], pool["status"]?["waiting"]]
                .map { "\($0?.integer ?? 0)" }
        }
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let (name, text) = (
            session.invocation.argument("POOL") ?? "", session.invocation.argument("LIMIT") ?? ""
        )
        guard let limit = Int(text) else { throw .usage("LIMIT is \(text.quoted). Write a number") }
        let present = try await session.api.list("/v1/pools").first { $0.text("name") == name }
        let pool: Value = [
            "kind": "pool", "name": .string(name),
            "spec": (present?["spec"] ?? [:]).with(["limit": .of(limit)]),
        ]
        let (_, revision) = try await session.api.change(
            "POST",
            "/v1/apply",
            body: ["items": [pool]]
        )
        session.report(
            "pool/\(name) has the limit \(limit)",
            revision: revision,
            object: pool,
            as: ["pool/\(name)"]
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        try await session.delete("pool", session.invocation.argument("POOL") ?? "")
    }
}
