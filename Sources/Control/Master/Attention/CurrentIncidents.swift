internal import API
internal import Notifier
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Vocabulary

/// The master's one list of problems: the stored incidents, merged with what it observes now.
///
/// The notifier, the node that sends alerts, stores them, but the result is correct even while it
/// lags or is gone. Incidents are matched by topic: their kind, subject and tenant. `rota status`,
/// the overview, `/v1/incidents` and the metrics all read this list.
struct CurrentIncidents {
    /// One incident, with its view for users.
    struct Entry {
        var incident: Incident
        var view: AttentionView
        var silence: Silence?
        /// For a job that no node may run, the reason why all nodes are excluded.
        var ineligibility: Reason?
        /// The incident that caused this one, and whose alert is sent in place of this one's.
        var cause: Incident?
    }

    /// The entries, with those about members first, then the cluster, then jobs.
    private(set) var entries: [Entry] = []
    /// How many jobs, apps and channels have an incident in each of the other tenants.
    private(set) var elsewhere: [String: Int] = [:]
    /// Whether the search for jobs that no node may run hit its limit, so that some may be missing.
    private(set) var hasMoreUnschedulable = false

    /// Builds the list for `tenant`, or for all tenants if it is `nil`.
    ///
    /// - Throws: If the store does not respond.
    init(
        _ master: MasterContext,
        of tenant: String?,
        using source: LastFailures = .memory
    ) async throws {
        let log = master.operations.messageLog
        let now = master.clock.now
        let stored = try await log.incidents(in: nil)
        var alerts = AlertMachine(stored.filter { tenant.isNil(or: $0.topic.tenant) })
        var seen = try await ClusterIncidents(master: master, tenant: tenant).entries()
        seen += Self.storedMemberIncidents(among: stored, besides: seen, for: tenant)
        let open = Dictionary(grouping: try await master.openRuns(in: tenant), by: \.name.tenant)
        for tenant in try await master.tenants(tenant) {
            let snapshot = try await TenantSnapshot(
                master,
                tenant: tenant,
                open: open[tenant] ?? []
            )
            seen += snapshot.entries
            hasMoreUnschedulable = hasMoreUnschedulable || snapshot.hasMoreUnschedulable
            for (run, job) in snapshot.running { alerts.record(open: run, of: job, at: now) }
        }
        seen += try await Self.timerIncidents(master, of: tenant)
        let present = Set(seen.map(\.incident.topic))
        // A stored incident of a kind that this master checks itself is over if it is not seen now.
        for topic in alerts.open.keys
        where (topic.kind == .timers || ListedProblem.covers(topic)) && !present.contains(topic) {
            alerts.close(topic, as: .ended, at: now)
        }
        let known = Set(alerts.incidents.values.compactMap(\.failedRun))
        let failures = try await source.runs(of: tenant, besides: known, master)
        let runs = try await Self.bringUpToDate(&alerts, failures: failures, besides: known, master)
        let silences = try await log.silences(at: now)
        let merged = Self.merging(alerts, seen, runs: runs, forAllTenants: tenant == nil)
        entries = merged.map { entry in
            modified(entry) {
                $0.silence = silences.first { $0.covers(entry.incident, at: now) }
                $0.cause = entry.incident.cause.flatMap { alerts[$0] }
            }
        }
        let others = stored.filter { $0.isListed && !tenant.isNil(or: $0.topic.tenant) }
            .map(\.topic).filter { $0.kind.subject != .member }
        elsewhere = Dictionary(grouping: others, by: \.tenant).mapValues {
            Set($0.map(\.subject)).count
        }
    }

    /// Builds the list that the caller of `call` may see.
    init(
        _ master: MasterContext,
        for call: Call,
        using source: LastFailures = .memory
    ) async throws {
        try await self.init(master, of: call.listedTenant, using: source)
        guard let mask = try await JobNameMask(master, for: call) else { return }
        let visible = entries.filter { call.filter.isConcerned(by: $0.incident.topic) }
        entries = visible.map(mask.applied)
        elsewhere = [:]
    }

    /// An entry for each job that has a problem with its timers.
    private static func timerIncidents(
        _ master: MasterContext,
        of tenant: String?
    ) async throws -> [Entry] {
        let summary = try await master.editor.timerSummary()
        // A hold has its own entry, so the time on hold does not count as lateness.
        let held = try await master.replica.hold()?.since.duration(to: master.clock.now) ?? .zero
        let incidents = try await TimerIncident.all(
            in: summary,
            of: tenant,
            on: master,
            among: master.members,
            lateness: master.settings.timings.overdueWork + max(.zero, held)
        )
        return incidents.map { key, incident in
            let hint = "rota timer list \(key.name)"
            var view = AttentionView(.timers, job: key.name, incident.reason, hint: hint)
            view.run = incident.failedRun
            return Entry(.init(.timers, of: key), view, since: incident.since)
        }
    }

    /// Gives another tenant the stored failed checks and node deaths of the default tenant.
    private static func storedMemberIncidents(
        among stored: [Incident],
        besides seen: [Entry],
        for tenant: String?
    ) -> [Entry] {
        guard let tenant, tenant != Tenancy.standard else { return [] }
        let topics = Set(seen.map(\.incident.topic))
        return stored.compactMap { incident in
            let topic = Incident.Topic(incident.topic.kind, incident.topic.subject, in: tenant)
            guard [.nodeDown, .checkFailed].contains(topic.kind),
                incident.topic.tenant == Tenancy.standard,
                incident.isListed, incident.healthySince == nil, !topics.contains(topic)
            else { return nil }
            // The recipients and the details of a check are private to the default tenant.
            let reason =
                topic.kind == .checkFailed ? Reasons.incidents.checkFails() : incident.reason
            let own = Incident(topic, since: incident.since, reason: reason.text)
            return Entry(topic, Entry(own, run: nil).view, since: incident.since)
        }
    }

    /// Updates `alerts` with the current state of the jobs, and returns the runs that it read.
    ///
    /// `known` has the IDs of the failed runs that `alerts` has already counted.
    private static func bringUpToDate(
        _ alerts: inout AlertMachine,
        failures: [RunRecord],
        besides known: Set<String>,
        _ master: MasterContext
    ) async throws -> [RunID: RunRecord] {
        let now = master.clock.now
        var failing: Set<ObjectKey> = []
        for (topic, id) in alerts.open {
            guard let key = topic.job else { continue }
            // A failed read of the replica does not mean that the job is gone.
            do {
                let job = ScanSnapshot.Subject(try await master.replica.record(key), at: now)
                alerts.record(job, of: id, at: now)
            } catch { continue }
            if [.failed, .lost].contains(topic.kind) { failing.insert(key) }
        }
        let facts = master.facts
        let runs = try await facts.lastEnds(of: failing) + failures
        let ends = try await facts.ends(runs.filter { !known.contains($0.id.text) }, at: now)
        // Apply only successes and failures; counting replaced runs needs the notifier's feed.
        for end in ends.filter(\.decidesHealth) { alerts.handleEnd(end) }
        var read = Dictionary(runs.map { ($0.id, $0) }) { $1 }
        // A failed shard, or a run of another schedule, may not be its job's newest run.
        let failed = alerts.incidents.values.filter(\.isListed).compactMap(\.failedRun)
        for id in failed.map({ RunID($0) }) where read[id] == nil {
            read[id] = try await master.store.run(id)
        }
        return read
    }

    /// Merges what this master has `seen` with the stored incidents, which record who was notified.
    private static func merging(
        _ alerts: AlertMachine,
        _ seen: [Entry],
        runs: [RunID: RunRecord],
        forAllTenants: Bool
    ) -> [Entry] {
        let topics = Set(seen.map(\.incident.topic))
        var merged: Set<Incident.Topic> = []
        let fresh = seen.map { entry in
            var entry = entry
            // A topic's first entry takes the stored incident, unless that wrongly says recovered.
            if let stored = alerts[entry.incident.topic], !stored.isAwaitingQuietPeriod,
                merged.insert(stored.topic).inserted
            {
                entry.incident = stored
            }
            return entry
        }
        // Several tenants may store a member's incident; show only the default tenant's.
        func isCopy(_ topic: Incident.Topic) -> Bool {
            topic.kind.subject == .member && topic.tenant != Tenancy.standard
        }
        let rest = alerts.incidents.values.filter { $0.isListed && !topics.contains($0.topic) }
            .filter { !(forAllTenants && isCopy($0.topic)) }
            .map { Entry($0, run: $0[.run].flatMap { runs[RunID($0)] }) }
        return (fresh + rest).sorted { $0.order < $1.order }
    }
}

extension CurrentIncidents.Entry {
    /// Creates an entry for a problem that this master observes; its id is stable while it lasts.
    init(_ topic: Incident.Topic, _ view: AttentionView, since: Instant) {
        let detail = topic.kind == .memberTrouble ? view.reason?.code : nil
        self.init(
            incident: Incident(seen: topic, detail: detail, since: since, reason: view.summary),
            view: view
        )
    }

    /// Creates an entry from an incident's own reason, and from the `run` it names if available.
    fileprivate init(_ incident: Incident, run: RunRecord?) {
        let topic = incident.topic
        var view = AttentionView(
            .init(topic.kind),
            job: topic.job?.name ?? "",
            run.flatMap(Self.failureReason) ?? incident.reason,
            hint: incident.hint
        )
        view.run = incident[.run].map { RunID($0) }
        view.scheduledTime = incident[.instant].flatMap(Instant.init(rfc3339:))
        if topic.kind.subject == .member, topic.subject != Incident.eventsSubject {
            view.member = NodeName(topic.subject)
        }
        self.init(incident: incident, view: view)
    }

    private static func failureReason(of failure: RunRecord) -> Reason? {
        guard RunState.failures.contains(failure.state) else { return nil }
        let reason = Reasons.health.jobFailing(
            failure.state.rawValue,
            failure.exit?.description,
            failure.finishedAt ?? failure.key.scheduledTime
        )
        return lateReport(of: failure).map(reason.adding(note:)) ?? reason
    }

    /// The report that a lost run's node sent after the takeover.
    private static func lateReport(of run: RunRecord) -> Reason? {
        guard let values = run.ending.details?.reason.values,
            values["reason"].flatMap(Reason.init(decoding:))?.code == Reasons.endings.nodeLost.code
        else { return nil }
        return values["note"].flatMap(Reason.init(decoding:))
    }

    /// The sort key: a hold, problems of members, the cluster and jobs, then failures newest first.
    fileprivate var order: (Int, Duration, Int, String) {
        let kind = incident.topic.kind
        let isFailure = AttentionView.Kind(kind) == .failing
        let group =
            switch kind {
            case .hold: -1
            case _ where kind.subject == .member: 0
            case _ where !kind.isOfJob: 1
            default: isFailure ? 3 : 2
            }
        return (
            group,
            isFailure ? incident.last.duration(to: .epoch) : .zero,
            kind.rank, incident.topic.subject + " " + incident.id
        )
    }
}

extension Incident {
    fileprivate var failedRun: String? { [.failed, .lost].contains(topic.kind) ? self[.run] : nil }

    /// Whether the problem is gone, and the incident stays open only in case it soon returns.
    ///
    /// A flapping incident still counts as a problem, so this is false for it. The exception is a
    /// job that no node could run because of another incident, which is listed itself.
    fileprivate var isAwaitingQuietPeriod: Bool {
        let isCausedByAnother = topic.kind == .noNode && cause != nil
        return healthySince != nil && (!isUnstable || isCausedByAnother)
    }

    fileprivate var hint: String {
        switch topic.kind.subject {
        case .job where topic.kind == .leftovers:
            return "rota job set \(topic.subject) shell.leftovers=wait"
        case .job where topic.kind == .unsentMail: return "rota message list"
        case .cluster where topic.kind == .decidedAhead: return "rota job reopen '*'"
        case .job:
            guard let run = self[.run], topic.kind != .overdue else {
                return "rota why \(topic.subject)" + (self[.instant].map { " --at \($0)" } ?? "")
            }
            return topic.kind == .approval ? "rota run show \(run)" : "rota run logs \(run)"
        case .app where topic.kind == .declarationRefused: return "rota worker declarations"
        case .app: return "rota worker list"
        case .channel: return "rota channel test \(topic.subject)"
        case .member where topic.subject == Incident.eventsSubject: return "rota incident ack \(id)"
        case .member, .cluster: return "rota doctor"
        }
    }
}

extension CurrentIncidents {
    /// If more jobs than this can run on no node for the same reason, one summary replaces them.
    private static let nameLimit = 10
    /// The most jobs that such a summary names.
    private static let summaryLimit = 100

    /// Each job's entries, led by the most significant that is neither recovered nor silenced.
    private var byJob: [ObjectKey?: [Entry]] {
        func order(_ entry: Entry) -> (Int, Int, Int) {
            let incident = entry.incident
            return (
                incident.healthySince == nil ? 0 : 1, entry.silence == nil ? 0 : 1,
                incident.topic.kind.rank
            )
        }
        return Dictionary(
            grouping: entries.filter(\.incident.topic.kind.isOfJob),
            by: \.incident.topic.job
        )
        .mapValues { $0.sorted { order($0) < order($1) } }
    }

    /// Converts `entries` to the views of `/v1/incidents`.
    func views(of entries: [Entry]) -> [IncidentView] {
        let byJob = byJob
        let ids = Dictionary(self.entries.map { ($0.incident.topic, $0.incident.id) }) { $1 }
        return entries.map { entry in
            let incident = entry.incident
            var view = IncidentView(incident, silence: entry.silence)
            let lead = byJob[incident.topic.job]?.first?.incident.id
            view.listedAs = lead == incident.id ? nil : lead
            view.cause = incident.cause.flatMap { ids[$0] }
            return view
        }
    }

    /// The incident `id`, even if ``items`` shows another for its job; empty if it is over.
    func items(of id: String) -> [AttentionView] {
        entries.filter { $0.incident.id == id && !$0.incident.isAwaitingQuietPeriod }.map { entry in
            let topic = entry.incident.topic
            let kinds = (topic.job.flatMap { byJob[$0] } ?? []).map(\.incident.topic.kind)
            return entry.view(with: [topic.kind] + kinds.filter { $0 != topic.kind })
        }
    }

    /// The most significant problem of `job`, after the problems of the `app` that runs it.
    func items(of job: ObjectKey, app: String?) -> [AttentionView] {
        let ofApp = entries.filter {
            let topic = $0.incident.topic
            return topic.kind.subject == .app && topic.subject == app && topic.tenant == job.tenant
        }
        return (ofApp + (byJob[job] ?? []).prefix(1)).flatMap { items(of: $0.incident.id) }
    }

    /// The list shown to users, in which each job appears once, with its most significant problem.
    var items: [AttentionView] {
        let entries = entries.filter { !$0.incident.isAwaitingQuietPeriod }
        let byJob = byJob
        let shown = entries.compactMap { entry -> (entry: Entry, view: AttentionView)? in
            let all = entry.incident.topic.job.flatMap { byJob[$0] } ?? [entry]
            guard all.first?.incident.id == entry.incident.id else { return nil }
            return (entry, entry.view(with: all.map(\.incident.topic.kind)))
        }
        let unschedulable = shown.filter { $0.entry.incident.topic.kind == .noNode }
        let largeGroups = Dictionary(grouping: unschedulable, by: \.entry.ineligibility)
            .filter { $1.count > Self.nameLimit }
        return shown.compactMap { entry, view in
            let isUnschedulable = entry.incident.topic.kind == .noNode
            guard isUnschedulable, let group = largeGroups[entry.ineligibility] else { return view }
            guard group.first?.entry.incident.id == entry.incident.id else { return nil }
            let what = Reasons.health.jobsUnschedulable(
                group.count,
                hasMoreUnschedulable,
                entry.ineligibility
            )
            var summary = AttentionView(.homeless, what, hint: "rota cluster status")
            summary.jobs = group.prefix(Self.summaryLimit).map(\.view.job)
            return summary
        }
    }
}

extension CurrentIncidents.Entry {
    /// The entry's view, completed with its incident's state and the `kinds` of its job's problems.
    fileprivate func view(with kinds: [Incident.Kind]) -> AttentionView {
        var view = view
        let topic = incident.topic
        view.tenant = topic.kind.subject == .member ? nil : topic.tenant
        view.incident = incident.id
        view.channel = topic.kind.subject == .channel ? topic.subject : nil
        view.incidentKinds = kinds.map { OpenEnum($0) }
        view.silence = silence.map(SilenceView.init)
        view.cause = incident.cause.map { OpenEnum($0.kind) }
        view.isUnstable = incident.isUnstable
        view.isPaused = incident.isPaused
        view.healthySince = incident.healthySince
        return view
    }
}
