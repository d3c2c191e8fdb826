// What holds up the starts of jobs, as this master sees pools, quotas and nodes.

internal import API
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Verdicts
internal import Vocabulary

/// Finds the hindrances of many jobs, and looks at each job, pool and tenant once.
struct HindranceSight {
    private let master: MasterParts
    private var jobs: [ObjectKey: (uid: UID, job: Job)] = [:]
    private var ofJobs: [ObjectKey: Hindrance?] = [:]
    private var ofPools: [ObjectKey: Hindrance?] = [:]
    private var idle: [UID: Bool] = [:]
    private var ofTenants: [String: Hindrance?] = [:]

    init(_ master: MasterParts) {
        self.master = master
    }

    /// What keeps all nodes from the job; `nil` also for one that is gone or cannot be read.
    mutating func hindrance(of job: ObjectKey) async throws(Problem) -> Hindrance? {
        if let known = ofJobs[job] { return known }
        let found = try await find(job)
        ofJobs[job] = .some(found)
        return found
    }

    /// What the timers of a job wait for that are due.
    mutating func wait(ofTimersOf key: ObjectKey, at later: Instant?) async -> Reason? {
        guard let job = await job(key)?.job else { return nil }
        if job.isPaused(at: later ?? master.clock.now) { return Reasons.waits.awaitsResume() }
        // Of a time to come only the pauses are known.
        guard later == nil else { return nil }
        if let full = try? await timerShare(of: key.tenant) { return full }
        if let hindrance = try? await hindrance(of: key) { return hindrance.wait }
        return await rate(of: job.spec, in: key.tenant)?.wait ?? Reasons.waits.awaitsNode()
    }

    /// Whether a start that the store does not offer yet has only other starts before it.
    mutating func isNextInLine(_ trigger: Trigger) async throws(Problem) -> Bool {
        if case .backfill = trigger.cause { return false }
        guard trigger.notBefore <= master.clock.now else { return false }
        return try await isIdle(trigger.key.job)
    }

    private mutating func isIdle(_ job: UID) async throws(Problem) -> Bool {
        if let known = idle[job] { return known }
        var filter = RunFilter()
        filter.job = job
        filter.states = [.open]
        filter.limit = 1
        let found = try await master.runs(filter).isEmpty
        idle[job] = found
        return found
    }

    private func rate(of spec: JobSpec, in tenant: String) async -> Hindrance? {
        guard let name = spec.flow.pool,
            let pool = try? await master.replica.record(
                ObjectKey(tenant: tenant, kind: .pool, name: name)
            ),
            let rate = PoolSpec(body: pool.body)?.rate
        else { return nil }
        return .pacedPool(name, rate: rate.description)
    }

    /// `nil` for one that is gone or cannot be read.
    mutating func job(_ key: ObjectKey) async -> (uid: UID, job: Job)? {
        if let known = jobs[key] { return known }
        guard let record = try? await master.replica.record(key), !record.isDeleted,
            let job = try? Editor.decode(record)
        else { return nil }
        jobs[key] = (record.uid, job)
        return (record.uid, job)
    }

    private mutating func find(_ key: ObjectKey) async throws(Problem) -> Hindrance? {
        guard let (uid, job) = await job(key) else { return nil }
        let spec = job.spec
        if let name = spec.flow.pool,
            let full = try await pool(ObjectKey(tenant: key.tenant, kind: .pool, name: name))
        {
            return full
        }
        if let usedUp = try await quota(of: key.tenant) { return usedUp }
        let members = master.gossip.members
        let placement = Placement(of: uid, spec, tenant: key.tenant, among: members)
        guard placement.able.isEmpty else {
            if let busy = try await chain(of: uid, spec) { return busy }
            if let cooling = try await cooldown(of: uid, spec) { return cooling }
            guard let paced = await rate(of: spec, in: key.tenant) else { return nil }
            if case .allow = spec.overlap { return paced }
            return try await isIdle(uid) || spec.flow.shards != nil ? paced : nil
        }
        let lacksWorker = placement.places.contains {
            $0.obstacle?.code == Reasons.obstacles.nodeHasNoWorker.code
        }
        if lacksWorker, let app = spec.task.app { return .noWorker(app: app) }
        return .noNode(placement.whoNot)
    }

    private func timerShare(of tenant: String) async throws(Problem) -> Reason? {
        guard let limit = try await master.editor.tenant(tenant).quotas[.running] else {
            return nil
        }
        let use = try await master.ask { store async throws(StoreError) in
            try await store.ledger(TimerUse.key(tenant: tenant))
        }
        let share = TimerUse.share(of: limit)
        return TimerUse.count(use) < share ? nil : Reasons.waits.awaitsTimerShare(share, limit)
    }

    func cooldown(of job: UID, _ spec: JobSpec) async throws(Problem) -> Hindrance? {
        guard let length = spec.flow.cooldown else { return nil }
        let entry = try await master.ask { store async throws(StoreError) in
            try await store.ledger(Cooldown.key(job))
        }
        let end = Cooldown(entry).end(of: length, at: master.clock.now)
        return end > master.clock.now ? .cooldown(until: end) : nil
    }

    private func chain(of job: UID, _ spec: JobSpec) async throws(Problem) -> Hindrance? {
        guard spec.flow.isSerial else { return nil }
        let outcome = try await master.ask { store async throws(StoreError) in
            try await store.steer(.askTurn(job), posting: [])
        }
        guard case .chainBusy(let instant)? = outcome.obstacle else { return nil }
        return .busyChain(instant)
    }

    private mutating func pool(_ key: ObjectKey) async throws(Problem) -> Hindrance? {
        if let known = ofPools[key] { return known }
        var found: Hindrance?
        if let record = try? await master.replica.record(key), !record.isDeleted,
            let view = try await master.views(ofPools: [record]).first,
            view.status?.running ?? 0 >= view.spec.read().limit
        {
            found = .fullPool(key.name, limit: view.spec.read().limit)
        }
        ofPools[key] = .some(found)
        return found
    }

    private mutating func quota(of tenant: String) async throws(Problem) -> Hindrance? {
        if let known = ofTenants[tenant] { return known }
        let limits = try await master.editor.tenant(tenant).quotas
        var found: Hindrance?
        for quota in Hindrance.quotas where found == nil {
            guard let limit = limits[quota] else { continue }
            if try await master.editor.use(of: quota, in: tenant) >= limit {
                found = .usedUp(quota, limit: limit)
            }
        }
        ofTenants[tenant] = .some(found)
        return found
    }
}
