// What is wrong with one tenant's jobs, as a master sees it at this moment.

internal import API
internal import CronEval
internal import Gossip
internal import JobIndex
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Verdicts
internal import Vocabulary

/// The problems of a tenant that a master detects itself, without reading stored incidents.
struct TenantSnapshot {
    /// How long the index may search for unreadable jobs; it resumes with the next request.
    private static let timeout = Duration.milliseconds(100)

    /// The most jobs without a node that are examined.
    private static let unschedulableLimit = 1_000

    private(set) var entries: [CurrentIncidents.Entry] = []
    private(set) var running: [(run: RunRecord, job: JobSpec?)] = []
    /// Whether the search for jobs that no node may run hit its limit, so that some may be missing.
    private(set) var hasMoreUnschedulable = false
    private let master: MasterContext
    private let tenant: String

    /// Finds the tenant's problems, given its `open` runs, newest first.
    init(_ master: MasterContext, tenant: String, open: [RunRecord]) async throws {
        self.master = master
        self.tenant = tenant
        var specs: [UID: JobSpec] = [:]
        for job in Set(open.map(\.key.job)) {
            specs[job] = try await master.replica.jobSpec(of: job)
        }
        running = open.reversed().map { ($0, specs[$0.key.job]) }
        await findUnreadable()
        entries += await master.missingZones(in: tenant)
        entries += try await master.missingValues(in: tenant)
        // The sharded jobs are not needed, only whether the index is complete.
        if await !master.upcoming.shardedJobs(of: tenant, at: master.clock.now).isComplete {
            entries.append(master.entry(ofOwn: Reasons.health.stillReading(), in: tenant))
        }
        if try await master.replica.hold() == nil { try await findWaitsForNodes() }
        entries += try await BlockingRuns(master: master).entries(among: open)
    }

    /// Updates the master's index of jobs, and reports the jobs that it could not decode.
    private mutating func findUnreadable() async {
        let deadline = SystemClock.monotonic + Self.timeout
        // The order is not needed, but asking for it updates the index.
        _ = await master.upcoming.order(of: tenant, after: master.clock.now, until: deadline)
        for name in await master.upcoming.unreadable(of: tenant) {
            let reason = Reasons.incidents.jobUnreadable()
            let view = AttentionView(.unreadable, job: name, reason, hint: "rota job show \(name)")
            let topic = Incident.Topic(.unreadable, name, in: tenant)
            entries.append(.init(topic, view, since: master.clock.now))
        }
    }

    /// Reports the jobs whose due work no node may run, even if there is no notifier to do so.
    private mutating func findWaitsForNodes() async throws {
        let (members, now) = (master.members, master.clock.now)
        let nodes = members.aliveNodes.map { Candidate($0) }
        let names = await master.upcoming.unschedulable(of: tenant, on: nodes, among: members)
        hasMoreUnschedulable = names.count > Self.unschedulableLimit
        var records: [ObjectRecord] = []
        for name in names.prefix(Self.unschedulableLimit) {
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            if let record = try await master.replica.object(key) { records.append(record) }
        }
        guard !records.isEmpty else { return }
        let cursors = try await master.store.cursors(of: records.map(\.uid))
        let waiting = try await master.store.startOutlook(perJob: 1).waitingJobs
        var unclaimed: [UID: [Diagnosis.Work]] = [:]
        for record in records {
            guard let job = record.validJob, let cursor = cursors[record.uid] else { continue }
            let schedule = try await master.schedules.schedule(of: record, job)
            if let time = job.firstUnclaimed(after: cursor, by: schedule), time <= now {
                unclaimed[record.uid] = [.scheduledTime(time)]
            }
        }
        let listed = await master.listedMembers()
        let reader = WaitReader(store: master.store, replica: master.replica, members: listed)
        let busy = records.map(\.uid).filter { unclaimed[$0] != nil || waiting.contains($0) }
        for (uid, waits) in try await reader.waits(of: busy) {
            guard let wait = waits.due(with: unclaimed[uid] ?? []).first else { continue }
            entries.append(.init(lackingNode: wait.scheduledTime, waits))
        }
    }
}

extension CurrentIncidents.Entry {
    fileprivate init(lackingNode time: Instant, _ waits: JobWaits) {
        let (name, nodes) = (waits.name.name, waits.placement.ineligibleSummary)
        let what = Reasons.health.jobUnschedulable(time, nodes)
        var view = AttentionView(.homeless, job: name, what, hint: "rota why \(name) --at \(time)")
        view.scheduledTime = time
        view.ineligibility = nodes?.text ?? ""
        self.init(.init(.noNode, of: waits.name), view, since: time)
        ineligibility = nodes
    }
}

extension MasterContext {
    /// An entry for each time zone that this master lacks, and that jobs in its index use.
    func missingZones(in tenant: String?) async -> [CurrentIncidents.Entry] {
        await upcoming.zones(of: tenant).sorted().filter { zones.rules(named: $0) == nil }.map {
            entry(ofOwn: Reasons.health.memberLacks(ZonePackage.reason(lacking: $0)), in: tenant)
        }
    }

    fileprivate func entry(ofOwn reason: Reason, in tenant: String?) -> CurrentIncidents.Entry {
        var view = AttentionView(.member, reason, hint: "rota cluster status")
        view.member = name
        let topic = Incident.Topic(.memberTrouble, name.text, in: tenant ?? Tenancy.standard)
        return CurrentIncidents.Entry(topic, view, since: clock.now)
    }

    /// An entry for each secret and channel that came from an export or restore without its value.
    func missingValues(in tenant: String?) async throws -> [CurrentIncidents.Entry] {
        var entries: [CurrentIncidents.Entry] = []
        let (vault, now) = (vault, clock.now)
        for kind in ManifestKind.allCases where kind.hasEncryptedValues {
            try await replica.forEach(kind.objectKind, in: tenant) { record in
                guard !EncryptedValues(of: record).missingFields(for: vault).isEmpty else { return }
                let (word, name) = (kind.rawValue, record.key.name)
                let reason = Reasons.health.valueMissing(word, name)
                let view = AttentionView(.sealed, reason, hint: "rota \(word) show \(name)")
                let topic = Incident.Topic(.valueMissing, "\(word)/\(name)", in: record.key.tenant)
                entries.append(.init(topic, view, since: now))
            }
        }
        return entries
    }
}
