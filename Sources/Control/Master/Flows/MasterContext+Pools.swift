// Reports the usage of pools, which limit the simultaneous runs of several jobs.

internal import API
internal import JobIndex
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

extension MasterContext {
    /// The most runs listed for a pool, and the most waiting starts.
    private static let poolUseLimit = 100

    /// The runs that hold a pool's slots, and the starts that get them next.
    func use(ofPool name: String, as caller: Caller) async throws -> PoolUseView {
        let (tenant, limit) = (caller.tenant, Self.poolUseLimit)
        let pool = try await editor.record(ObjectKey(tenant: tenant, kind: .pool, name: name)).key
        let members = try await jobs(in: tenant, within: caller.filter).filter { $0.pool == name }
        let priorities = Dictionary(members.map { ($0.uid, $0.priority) }) { $1 }
        let jobs = try await store.startOutlook(perJob: 0).waitingJobs
            .filter { priorities[$0] != nil }
        var starts = try await store.dueStarts(perJob: limit)
            .filter { priorities[$0.key.job] != nil }
        let due = Set(starts.map(\.id))
        for job in jobs.sorted() where starts.count < limit {
            starts += try await store.pendingStarts(of: job).filter { !due.contains($0.id) }
        }
        let runs = try await store.runs(inPool: pool)
        // Use the same order as a claim: due starts first, by priority and then by age.
        func claimOrder(_ start: PendingStart) -> (Int, Int, Instant, PendingStartID) {
            (
                due.contains(start.id) ? 0 : 1, -(priorities[start.key.job] ?? 0), start.notBefore,
                start.id
            )
        }
        var view = PoolUseView()
        view.running = try await RunViewer(master: self).views(
            of: Array(runs.filter { caller.filter.admits($0.name.name) }.prefix(limit))
        )
        let waiting = starts.sorted { claimOrder($0) < claimOrder($1) }.prefix(limit)
        view.waiting = try await views(of: Array(waiting), for: caller)
        return view
    }

    /// Pools of one tenant, each with how many runs it has and how many starts wait.
    func views(ofPools pools: [ObjectRecord]) async throws -> [PoolView] {
        guard let tenant = pools.first?.key.tenant else { return [] }
        let jobs = try await upcoming.summaries(of: tenant, withNext: false, at: clock.now).first
        let slots = try await store.dryRunClaims(ClaimQuery(pools: pools.map(\.key))).pools
        let outlook = try await store.startOutlook(perJob: Sharding.limit)
        let shards = Dictionary(grouping: outlook.due.filter(\.cause.isShard), by: \.key.job)
        let summary = try await editor.timerSummary()
        var (waiting, due) = ([String: Int](), [String: Instant]())
        for job in jobs.map({ Array($0.values) }) ?? [] {
            guard let pool = job.pool else { continue }
            // `outlook.waiting` does not count shards, so they are added.
            waiting[pool, default: 0] +=
                (outlook.waiting[job.uid] ?? 0) + (shards[job.uid]?.count ?? 0)
            guard let since = summary.jobs[job.uid]?.oldest[.waiting], since <= summary.clock else {
                continue
            }
            due[pool] = min(since, due[pool] ?? since)
        }
        return pools.map { pool in
            var view = PoolView(pool)
            view.status = PoolStatus { status in
                status.running = slots[pool.key]?.used ?? 0
                status.waiting = waiting[pool.key.name] ?? 0
                status.timersDueSince = due[pool.key.name]
            }
            return view
        }
    }
}
