// Reports the usage of pools, which limit the simultaneous runs of several jobs.

internal import API
internal import JobIndex
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Verdicts
internal import Vocabulary

extension MasterContext {
    /// The most runs listed for a pool, and the most waiting starts.
    private static let poolUseLimit = 100

    /// The runs that hold a pool's slots, and the starts that get them next.
    func use(ofPool name: String, in tenant: String) async throws(Problem) -> PoolUseView {
        _ = try await editor.record(ObjectKey(tenant: tenant, kind: .pool, name: name))
        let members = try await jobs(in: tenant).filter { $0.pool == name }
        let priorities = Dictionary(members.map { ($0.uid, $0.priority) }) { $1 }
        var runs = try await openRuns(in: tenant).filter { priorities[$0.key.job] != nil }
        for (job, timers) in try await editor.timerSummary().jobs
        where priorities[job] != nil && timers.counts[.running] != nil
            && runs.count < Self.poolUseLimit
        {
            runs += try await withStore { store in
                try await store.openTimerRuns(of: job, limit: Self.poolUseLimit)
            }
        }
        let (starts, due) = try await withStore { store in
            (
                try await store.waitingTriggers(in: tenant, limit: .max),
                Set(try await store.dueTriggers(perJob: .max).map(\.id))
            )
        }
        // Use the same order as a claim: due starts first, by priority and then by age.
        func claimOrder(_ start: Trigger) -> (Int, Int, Instant, TriggerID) {
            (
                due.contains(start.id) ? 0 : 1, -(priorities[start.key.job] ?? 0), start.notBefore,
                start.id
            )
        }
        var view = PoolUseView()
        runs.sort { $0.id < $1.id }
        view.running = try await RunViewer(master: self).views(
            of: Array(runs.prefix(Self.poolUseLimit))
        )
        var finder = BlockerFinder(self)
        let waiting = starts.filter { priorities[$0.key.job] != nil }.sorted {
            claimOrder($0) < claimOrder($1)
        }
        for start in waiting.prefix(Self.poolUseLimit) {
            view.waiting.append(
                try await finder.view(of: start, isDue: due.contains(start.id), at: clock.now)
            )
        }
        return view
    }

    /// Pools of one tenant, each with how many runs it has and how many starts wait.
    func views(ofPools pools: [ObjectRecord]) async throws(Problem) -> [PoolView] {
        guard let tenant = pools.first?.key.tenant else { return [] }
        let jobs = try await upcoming.summaries(of: tenant, withNext: false, at: clock.now).first
        let runs = try await openRuns(in: tenant)
        let starts = try await withStore { try await $0.waitingTriggers(in: tenant, limit: .max) }
        let running = Dictionary(grouping: runs) { jobs?[$0.name.name]?.pool }
        let waiting = Dictionary(grouping: starts) { jobs?[$0.name.name]?.pool }
        let keys = pools.map { TimerUsage.key(pool: $0.key) }
        let timers = try await withStore { try await $0.ledger(keys: keys) }
        let summary = try await editor.timerSummary()
        var due: [String: Instant] = [:]
        for found in summary.jobs.values where found.name?.tenant == tenant {
            guard let since = found.oldest[.waiting], since <= summary.clock,
                let pool = found.name.flatMap({ jobs?[$0.name]?.pool })
            else { continue }
            due[pool] = min(since, due[pool] ?? since)
        }
        return pools.map { pool in
            var view = PoolView(pool)
            view.status = PoolStatus { status in
                status.running =
                    (running[pool.key.name]?.count ?? 0)
                    + TimerUsage.count(timers[TimerUsage.key(pool: pool.key)])
                status.waiting = waiting[pool.key.name]?.count ?? 0
                status.timersDueSince = due[pool.key.name]
            }
            return view
        }
    }
}
