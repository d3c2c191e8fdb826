// Finds what blocks job starts, from this member's view of pools, quotas and nodes.

package import Gossip
package import JobList
package import LockLease
package import Operations
package import Vocabulary
internal import Manifests

/// Finds the blockers of many jobs, caching the result for each job, pool and tenant.
package struct BlockerFinder {
    private let store: any LeaseStore
    private let replica: Replica
    private let editor: Editor
    private let members: [Member]
    private var jobs: [ObjectKey: (uid: UID, job: Job)] = [:]
    private var jobBlockers: [ObjectKey: Blocker?] = [:]
    private var poolBlockers: [ObjectKey: Blocker?] = [:]
    /// By tenant, the job of each open run.
    private var openRuns: [String: [ObjectKey]] = [:]
    private var idle: [UID: Bool] = [:]
    private var tenantBlockers: [String: Blocker?] = [:]

    package init(store: any LeaseStore, replica: Replica, editor: Editor, members: [Member]) {
        self.store = store
        self.replica = replica
        self.editor = editor
        self.members = members
    }

    /// The job's blocker, or `nil` if there is none or the job is deleted or unreadable.
    package mutating func blocker(of job: ObjectKey) async throws(Problem) -> Blocker? {
        if let known = jobBlockers[job] { return known }
        let found = try await find(job)
        jobBlockers[job] = .some(found)
        return found
    }

    /// The reason why a job's due timers are waiting, or the error that prevented finding it.
    ///
    /// Pass `nil` to ask about now. For a future time `later`, only a pause is reported.
    /// To ask about one timer, pass the `build` that has set it.
    package mutating func waitReason(
        ofTimersOf key: ObjectKey,
        at later: Instant?,
        build: Int = 0
    ) async -> Reason? {
        do throws(Problem) {
            guard let job = try await job(key)?.job else { return nil }
            if job.isPaused(at: later ?? editor.clock.now) { return Reasons.waits.awaitsResume() }
            // For a future time, only pauses are known.
            guard later == nil else { return nil }
            if let full = try await timerQuotaWait(of: key.tenant) { return full }
            if let blocker = try await blocker(of: key) { return blocker.waitReason }
            if let app = job.spec.task.app, build > newestBuild(of: AppName(app, in: key.tenant)) {
                return Reasons.waits.awaitsBuild(app, build)
            }
            return try await rateBlocker(of: job.spec, in: key.tenant)?.waitReason
                ?? Reasons.waits.awaitsNode()
        } catch { return error.reason }
    }

    /// The highest build among the app's workers at live nodes.
    private func newestBuild(of app: AppName) -> Int {
        app.newestBuild(in: members.filter(\.isPresent).map(\.tags))
    }

    /// Whether a pending start, other than a backfill's, is due and its job has nothing running.
    package mutating func isNextInLine(_ trigger: Trigger) async throws(Problem) -> Bool {
        if case .backfill = trigger.cause { return false }
        guard trigger.notBefore <= editor.clock.now else { return false }
        return try await isIdle(trigger.key.job)
    }

    /// Whether the job has no run in progress.
    package mutating func isIdle(_ job: UID) async throws(Problem) -> Bool {
        if let known = idle[job] { return known }
        let filter = RunFilter.matching(job: job, states: [.open], limit: 1)
        let found = try await runs(filter).isEmpty
        idle[job] = found
        return found
    }

    /// The rate limit of the job's pool, if it has one, whether or not it is currently exhausted.
    private func rateBlocker(of spec: JobSpec, in tenant: String) async throws(Problem) -> Blocker?
    {
        guard let name = spec.flow.pool else { return nil }
        let pool = try await replica.object(ObjectKey(tenant: tenant, kind: .pool, name: name))
        return PoolSpec(body: pool?.body)?.rate.map { .rateLimitedPool(name, rate: $0.description) }
    }

    /// Loads a job through the cache, or returns `nil` if it is deleted or unreadable.
    package mutating func job(_ key: ObjectKey) async throws(Problem) -> (uid: UID, job: Job)? {
        if let known = jobs[key] { return known }
        guard let record = try await replica.object(key), !record.isDeleted,
            let job = record.validJob
        else { return nil }
        jobs[key] = (record.uid, job)
        return (record.uid, job)
    }

    /// Returns the first blocker among pool size, quota, nodes, chain, cooldown and pool rate.
    private mutating func find(_ key: ObjectKey) async throws(Problem) -> Blocker? {
        guard let (uid, job) = try await job(key) else { return nil }
        let spec = job.spec
        if let name = spec.flow.pool,
            let full = try await poolBlocker(ObjectKey(tenant: key.tenant, kind: .pool, name: name))
        {
            return full
        }
        if let usedUp = try await quotaBlocker(of: key.tenant) { return usedUp }
        let placement = Placement(of: uid, spec, tenant: key.tenant, among: members)
        guard placement.eligible.isEmpty else {
            if let busy = try await chainBlocker(of: uid, spec) { return busy }
            if let cooling = try await cooldown(of: uid, spec) { return cooling }
            guard let paced = try await rateBlocker(of: spec, in: key.tenant) else { return nil }
            if case .allow = spec.overlap { return paced }
            return try await isIdle(uid) || spec.flow.shards != nil ? paced : nil
        }
        let lacksWorker = placement.entries.contains {
            $0.ineligibility?.code == Reasons.ineligibility.nodeHasNoWorker.code
        }
        if lacksWorker, let app = spec.task.app { return .noWorker(app: app) }
        return .noNode(placement.ineligibleSummary)
    }

    /// The reason to wait if timer runs fill their share of the tenant's quota of concurrent runs.
    private func timerQuotaWait(of tenant: String) async throws(Problem) -> Reason? {
        guard let limit = try await editor.tenant(tenant).quotas[.running] else {
            return nil
        }
        let usage = try await Ledger(store).bytes(TimerUsage.key(tenant: tenant))
        let share = TimerUsage.share(of: limit)
        return TimerUsage.count(usage) < share ? nil : Reasons.waits.awaitsTimerShare(share, limit)
    }

    /// The blocker while the job's minimum gap after its last run has not passed.
    package func cooldown(of job: UID, _ spec: JobSpec) async throws(Problem) -> Blocker? {
        guard let length = spec.flow.cooldown else { return nil }
        let entry = try await Ledger(store).bytes(Cooldown.key(job))
        let end = Cooldown(entry).end(of: length, at: editor.clock.now)
        return end > editor.clock.now ? .cooldown(until: end) : nil
    }

    /// The blocker while a serial job or its downstream jobs still work on a scheduled time.
    private func chainBlocker(of job: UID, _ spec: JobSpec) async throws(Problem) -> Blocker? {
        guard spec.flow.isSerial else { return nil }
        let outcome = try await convertingErrors {
            try await store.applyFlowOrder(.checkChainIdle(job), posting: [])
        }
        guard case .chainBusy(let instant)? = outcome.blocker else { return nil }
        return .busyChain(instant)
    }

    private mutating func poolBlocker(_ key: ObjectKey) async throws(Problem) -> Blocker? {
        if let known = poolBlockers[key] { return known }
        var found: Blocker?
        if let record = try await replica.object(key), !record.isDeleted,
            let limit = PoolSpec(body: record.body)?.limit, try await usage(ofPool: key) >= limit
        {
            found = .fullPool(key.name, limit: limit)
        }
        poolBlockers[key] = .some(found)
        return found
    }

    private mutating func usage(ofPool pool: ObjectKey) async throws(Problem) -> Int {
        if openRuns[pool.tenant] == nil {
            let filter = RunFilter.matching(tenant: pool.tenant, states: [.open], limit: .max)
            openRuns[pool.tenant] = try await runs(filter).map(\.name)
        }
        var count = TimerUsage.count(try await Ledger(store).bytes(TimerUsage.key(pool: pool)))
        for name in openRuns[pool.tenant] ?? []
        where try await job(name)?.job.spec.flow.pool == pool.name { count += 1 }
        return count
    }

    private func runs(_ filter: RunFilter) async throws(Problem) -> [RunRecord] {
        try await convertingErrors { try await store.runs(filter) }
    }

    private mutating func quotaBlocker(of tenant: String) async throws(Problem) -> Blocker? {
        if let known = tenantBlockers[tenant] { return known }
        let limits = try await editor.tenant(tenant).quotas
        var found: Blocker?
        for quota in Blocker.quotas where found == nil {
            guard let limit = limits[quota] else { continue }
            if try await editor.use(of: quota, in: tenant) >= limit {
                found = .quotaExhausted(quota, limit: limit)
            }
        }
        tenantBlockers[tenant] = .some(found)
        return found
    }
}
