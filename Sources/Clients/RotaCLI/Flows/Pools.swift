// Limits over several jobs.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// Commands about pools.
enum Pools {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        session.print(
            try await session.api.list(Endpoints.pools.list()),
            as: \.head.title,
            under: ["POOL", "LIMIT", "RUNNING", "WAITING"],
            orSay: "There are no pools. Add one: rota pool set db 3"
        ) { pool in
            let use = pool.status ?? PoolStatus()
            return [
                pool.head.name, "\(pool.spec.read().limit)", "\(use.running)", "\(use.waiting)",
            ]
        }
        return .done
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("POOL") ?? ""
        let text = session.invocation.argument("LIMIT") ?? ""
        guard let limit = Int(text) else { throw .usage("LIMIT is \(text.quoted). Write a number") }
        // Masters of release 0.2.0 show no single pool.
        let present = try await session.api.list(Endpoints.pools.list()).first {
            $0.head.name == name
        }
        let spec = (present?.spec.value ?? [:]).with([PoolSpec.name(of: \.limit): .of(limit)])
        let pool = Manifest(.object(.pool), name: name, spec: spec)
        let change = try await session.api.change(
            Endpoints.apply(body: ApplyRequest([pool.written]))
        )
        session.report(
            "\(pool.title) has the limit \(limit)",
            revision: change.revision,
            object: pool.written,
            as: [pool.title]
        )
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        try await session.delete(.pool, session.invocation.argument("POOL") ?? "")
        return .done
    }
}
