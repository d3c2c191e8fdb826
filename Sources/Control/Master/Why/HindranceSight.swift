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
        guard let name = job.spec.flow.pool,
            let pool = try? await master.replica.record(
                ObjectKey(tenant: key.tenant, kind: .pool, name: name)
            ),
            let rate = PoolSpec(body: pool.body)?.rate
        else { return Reasons.waits.awaitsNode() }
        return Reasons.waits.awaitsRate(name, rate.description)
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
        guard placement.able.isEmpty else { return try await chain(of: uid, spec) }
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
