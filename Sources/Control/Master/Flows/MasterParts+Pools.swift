// Pools and their use.

internal import API
internal import JobIndex
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

extension MasterParts {
    /// Pools of one tenant, each with how many runs it has and how many starts wait.
    func views(ofPools pools: [ObjectRecord]) async throws(Problem) -> [PoolView] {
        guard let tenant = pools.first?.key.tenant else { return [] }
        let jobs = try await upcoming.summaries(of: tenant, withNext: false, at: clock.now).first
        var open = RunFilter()
        open.tenant = tenant
        let runs = try await openRuns(open)
        let starts = try await ask { store async throws(StoreError) in
            try await store.waitingTriggers(in: tenant, limit: .max)
        }
        let running = Dictionary(grouping: runs) { jobs?[$0.name.name]?.pool }
        let waiting = Dictionary(grouping: starts) { jobs?[$0.name.name]?.pool }
        let keys = pools.map { TimerUse.key(pool: $0.key) }
        let timers = try await ask { store async throws(StoreError) in
            try await store.ledger(keys: keys)
        }
        let census = try await editor.timerCensus()
        var due: [String: Instant] = [:]
        for found in census.jobs.values where found.name?.tenant == tenant {
            guard let since = found.oldest[.waiting], since <= census.clock,
                let pool = found.name.flatMap({ jobs?[$0.name]?.pool })
            else { continue }
            due[pool] = min(since, due[pool] ?? since)
        }
        return pools.map { pool in
            var view = PoolView(pool)
            view.status = PoolStatus { status in
                status.running =
                    (running[pool.key.name]?.count ?? 0)
                    + TimerUse.count(timers[TimerUse.key(pool: pool.key)])
                status.waiting = waiting[pool.key.name]?.count ?? 0
                status.timersDueSince = due[pool.key.name]
            }
            return view
        }
    }
}
