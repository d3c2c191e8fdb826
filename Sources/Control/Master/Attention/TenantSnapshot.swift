// What is wrong with one tenant's jobs, as a master sees it at this moment.

internal import API
internal import CronEval
internal import JobIndex
internal import JobList
internal import Manifests
internal import MemberAPI
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// The problems of a tenant that a master detects itself, without reading stored incidents.
struct TenantSnapshot {
    /// How long the index may search for unreadable jobs; it resumes with the next request.
    private static let timeout = Duration.milliseconds(100)

    private(set) var entries: [CurrentIncidents.Entry] = []
    private(set) var running: [(run: RunRecord, job: JobSpec?)] = []
    /// Whether the search for jobs that no node may run hit its limit, so that some may be missing.
    private(set) var hasMoreUnschedulable = false
    private let master: MasterContext
    private let tenant: String

    /// Finds the tenant's problems, given its `open` runs, newest first.
    init(_ master: MasterContext, tenant: String, open: [RunRecord]) async throws(Problem) {
        self.master = master
        self.tenant = tenant
        var specs: [UID: JobSpec] = [:]
        for job in Set(open.map(\.key.job)) {
            specs[job] = try await master.replica.jobSpec(of: job)
        }
        running = open.reversed().map { ($0, specs[$0.key.job]) }
        await findUnreadable()
        await findMissingZones()
        try await findMissingValues()
        if await !master.upcoming.shardedJobs(of: tenant, at: master.clock.now).isComplete {
            addMasterIncident(Reasons.health.stillReading())
        }
        let unschedulable = try await UnstartableJobs(master: master, tenant: tenant).find()
        hasMoreUnschedulable = unschedulable.hasMore
        entries += unschedulable.entries
        entries += try await BlockingRuns(master: master).entries(among: open)
    }

    private mutating func add(_ kind: Incident.Kind, _ subject: String, _ view: AttentionView) {
        entries.append(
            .init(Incident.Topic(kind, subject, in: tenant), view, since: master.clock.now)
        )
    }

    /// Updates the master's index of jobs, and reports the jobs that it could not decode.
    private mutating func findUnreadable() async {
        let deadline = SystemClock.monotonic + Self.timeout
        _ = await master.upcoming.order(of: tenant, after: master.clock.now, until: deadline)
        for name in await master.upcoming.unreadable(of: tenant) {
            let reason = Reasons.incidents.jobUnreadable()
            add(
                .unreadable,
                name,
                .init(.unreadable, job: name, reason, hint: "rota job show \(name)")
            )
        }
    }

    /// Reports the time zones that jobs use and this master lacks; the index must be updated first.
    private mutating func findMissingZones() async {
        for zone in await master.upcoming.zones(of: tenant).sorted()
        where master.zones.rules(named: zone) == nil {
            addMasterIncident(Reasons.health.memberLacks(ZonePackage.reason(lacking: zone)))
        }
    }

    private mutating func addMasterIncident(_ reason: Reason) {
        var view = AttentionView(.member, reason, hint: "rota cluster status")
        view.member = master.name
        add(.memberTrouble, master.name.text, view)
    }

    /// Reports secrets and channels that came from an export or a restore without their values.
    private mutating func findMissingValues() async throws(Problem) {
        let vault = master.vault
        for kind in ManifestKind.allCases where kind.hasEncryptedValues {
            var names: [String] = []
            try await master.replica.forEach(kind.objectKind, in: tenant) { record in
                guard !EncryptedValues(of: record).missingFields(for: vault).isEmpty else { return }
                names.append(record.key.name)
            }
            for name in names {
                let reason = Reasons.health.valueMissing(kind.rawValue, name)
                let hint = "rota \(kind.rawValue) show \(name)"
                add(.valueMissing, "\(kind.rawValue)/\(name)", .init(.sealed, reason, hint: hint))
            }
        }
    }
}
