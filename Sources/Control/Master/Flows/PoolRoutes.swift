// Pools and their use; manifests make and change them.

internal import JobIndex
internal import HTTPService
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/pools`.
struct PoolRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/pools",
                .role(.reader),
                .does("Lists pools", .page(.pool)),
                takes: ["limit", "cursor"],
                list
            ),
            Route(
                "DELETE",
                "/v1/pools/{name}",
                .to(.applyManifests),
                .does("Deletes a pool that no job uses", .deleted),
                takes: [.trial],
                remove
            ),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await ReadYourWrites.wait(for: call, feed: master.feed)
        var all: [ObjectRecord] = []
        try await master.replica.forEach(.pool, in: call.tenant) { all.append($0) }
        let pools = try call.slice(of: all, by: \.key.name)
        return pools.answer(try await views(of: pools.items))
    }

    /// Pools of one tenant, each with how many runs it has and how many starts wait.
    func views(of pools: [ObjectRecord]) async throws(Problem) -> [Value] {
        guard let tenant = pools.first?.key.tenant else { return [] }
        let jobs =
            try await master.upcoming.summaries(of: tenant, withNext: false, at: master.clock.now)
            .first ?? [:]
        var open = RunFilter()
        open.tenant = tenant
        let running = try await master.openRuns(open).map(\.name.name)
        let waiting = try await master.ask { store async throws(StoreError) in
            try await store.waitingTriggers(in: tenant, limit: .max)
        }.map(\.name.name)
        let byPool = ["running": running, "waiting": waiting].mapValues { names in
            Dictionary(grouping: names) { jobs[$0]?.pool }
        }
        return pools.map { pool in
            let counts = byPool.mapValues { Value.of($0[pool.key.name]?.count ?? 0) }
            return ObjectDocument.value(of: pool).with(["status": .object(counts)])
        }
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        .deleted(
            try await master.operations.remove(
                .pool,
                call.capture("name"),
                expecting: Conditions(call.request).expectation,
                as: master.caller(call),
                call.intent()
            ),
            call
        )
    }
}
