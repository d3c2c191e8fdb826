internal import API
internal import LockLease
internal import MemberAPI
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// Adds the details that need further store reads to the items of `/v1/attention`.
struct IncidentDetails {
    /// The time limit after which the remaining items get no details.
    private static let timeout = Duration.seconds(2)
    /// The most recipients listed as notified, and the most listed as still to be notified.
    private static let noticeLimit = 10
    /// The most alerts looked up per recipient, which exceeds any policy's escalation levels.
    private static let roundLimit = 10

    private let master: MasterContext
    private let tenant: String?
    private let filter: AppFilter
    /// The time just before the problems were collected.
    private let began: Instant
    private var rulesByTenant: [String: MessageRules] = [:]

    /// Prepares to add details for `tenant`, or for all tenants if it is `nil`.
    init(_ master: MasterContext, of tenant: String?, within filter: AppFilter) {
        self.master = master
        self.filter = filter
        self.tenant = tenant
        began = master.clock.now
    }

    mutating func add(
        to items: inout [AttentionView],
        from incidents: CurrentIncidents
    ) async throws {
        let entries = Dictionary(incidents.entries.map { ($0.incident.id, $0) }) { $1 }
        let deadline = SystemClock.monotonic + Self.timeout
        for index in items.indices {
            guard let entry = items[index].incident.flatMap({ entries[$0] }) else { continue }
            let incident = entry.incident
            // An incident that is not stored may be dated to this request; omit such a time.
            if incident.isStored || incident.since < began { items[index].since = incident.since }
            guard SystemClock.monotonic < deadline else { continue }
            try await addRun(of: incident, to: &items[index])
            if !filter.isLimited, incident.isStored,
                tenant.isNil(or: incident.topic.tenant)
            {
                items[index].notices = try await notices(of: entry)
            }
        }
    }

    /// Adds the approval that the incident's run waits for, or, if the run failed, the number of
    /// downstream jobs that did not run.
    private func addRun(of incident: Incident, to item: inout AttentionView) async throws {
        guard let key = incident.topic.job, let id = item.run,
            let record = try await master.replica.object(key),
            let job = record.validJob,
            item.kind == .approval || (item.kind == .failing && !job.links.followers.isEmpty),
            let run = try await master.store.run(id)
        else { return }
        if item.kind == .approval {
            item.approval = RunView.Approval(run, of: job.spec)
        } else if let graph = await ifAvailable({
            try await master.editor.graph(around: key.name, tenant: key.tenant)
        }) {
            let viewer = GraphViewer(master: master, graph: graph, filter: filter)
            item.notRun = try await viewer.countNotRun(after: run)
        }
    }

    /// Who has been alerted about the incident or its cause, then who will be unless silenced.
    private mutating func notices(
        of entry: CurrentIncidents.Entry
    ) async throws -> [AttentionView.Notice] {
        let incident = entry.incident
        let tenant = incident.topic.tenant
        let rules =
            if let cached = rulesByTenant[tenant] { cached } else {
                try await master.replica.messageRules(of: tenant)
            }
        rulesByTenant[tenant] = rules
        var notified = try await sentNotices(of: incident, by: rules)
        if notified.isEmpty, let cause = entry.cause {
            notified = try await sentNotices(of: cause, by: rules)
        }
        guard entry.silence == nil else { return notified }
        let planned = rules.plannedAlerts(
            of: incident,
            at: master.clock.now,
            offset: master.zones.offset
        )
        return notified
            + planned.prefix(Self.noticeLimit).map { .init(.planned, to: $0.address, at: $0.at) }
    }

    private func sentNotices(
        of incident: Incident,
        by rules: MessageRules
    ) async throws -> [AttentionView.Notice] {
        let addresses = rules.addressees(of: incident).prefix(Self.noticeLimit)
        let alerts = try await master.operations.messageLog.messages(
            addresses.flatMap { incident.alertIDs(to: $0, count: Self.roundLimit) }
        )
        return addresses.compactMap {
            AttentionView.Notice(of: incident, to: $0, among: alerts)
        }.sorted { $0.at < $1.at }
    }
}

extension AttentionView.Notice {
    fileprivate init(_ state: NoticeState, to address: MessageAddress, at time: Instant) {
        self.init()
        channel = address.channel
        recipient = address.recipient
        at = time
        self.state = OpenEnum(state)
    }

    /// Describes the first of `alerts` to `address`; `nil` if that was never a recipient.
    fileprivate init?(of incident: Incident, to address: MessageAddress, among alerts: [Message]) {
        if let alert = alerts.first(where: { $0.address == address }) {
            let state = alert.wasRefused && !alert.state.isFinal ? .refused : alert.state
            self.init(.message(state), to: address, at: alert.created)
            message = alert.id
        } else if let listener = incident.pendingListeners.first(where: { $0.address == address }) {
            self.init(.message(.waiting), to: address, at: listener.since)
        } else if let listener = incident.listeners.first(where: { $0.address == address }) {
            self.init(.message(.unknown), to: address, at: listener.since)
        } else {
            return nil
        }
    }
}
