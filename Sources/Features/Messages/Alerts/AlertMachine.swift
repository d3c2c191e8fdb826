package import Vocabulary

/// Opens and closes incidents based on observations, and decides whom to notify.
///
/// An incident is opened whether or not a policy matches it: policies only select recipients. One
/// that opens soon after a recovery is flapping (`isUnstable`), and closes only once its subject
/// has stayed healthy for its `settleTime`.
package struct AlertMachine: Sendable {
    /// A pending store update for one incident.
    package struct Change: Sendable {
        package let id: String
        package let tenant: String
        /// The new value, or `nil` if the incident is over and must be deleted.
        package let incident: Incident?
    }

    /// The bytes of messages and incidents per tenant after which `takeMessages` and `takeChanges`
    /// leave the rest for their next call.
    package static let tenantByteBudget = 128 << 10

    /// An incident counts as flapping if it reopens within this time of its previous start.
    private static let flapWindow = Duration.seconds(3_600)
    /// The minimum healthy period before a flapping incident closes.
    package static let minSettleTime = Duration.seconds(300)
    private static let maxSettleTime = Duration.seconds(3_600)
    private static let describeInterval = Duration.seconds(10)
    /// How long a wait can explain a time that its job then misses.
    private static let waitMemory = Duration.seconds(30)

    package var rules = MessageRules()
    package var origin = AlertOrigin()
    /// How often a firing alert is sent to Alertmanager again.
    package var refreshInterval = Timings().alertRefresh
    /// The longest healthy period required to close an incident that has reopened only once.
    package var firstSettleLimit = Self.maxSettleTime
    /// The time until which missed starts are attributed to a store outage.
    package var storeOutageUntil = Instant.epoch
    /// All incidents by id; a closed one remains until its closing messages are generated.
    package internal(set) var incidents: [String: Incident] = [:]
    /// The id of the open incident for each topic, meaning its tenant, kind and subject.
    package private(set) var open: [Incident.Topic: String] = [:]
    /// The incident ids that ``takeChanges()`` returns regardless of budget, with their tenants.
    package internal(set) var changed: [String: String] = [:]
    /// The ids of incidents with unstored changes from ``recordRepetition(of:_:)``, oldest first.
    private var deferredChanges: [String] = []
    /// The recently recovered topics, used to detect flapping; a new notifier starts without them.
    private var recoveries: [Incident.Topic: (began: Instant, ended: Instant, wasFlapping: Bool)] =
        [:]
    /// How many runs of each job in a row were killed to start a newer run (`overlap: replace`).
    var replaced: [ObjectKey: Int] = [:]
    /// Finished runs that open no incident, but that some policy wants reported.
    var notices: [Incident] = []
    /// When an alert was last suppressed, by incident id and then by policy name.
    ///
    /// A policy suppresses an alert while it alerts on the underlying incident (`Incident.cause`),
    /// such as the node failure behind a lost run.
    var inhibitedAt: [String: [String: Instant]] = [:]
    /// The silences of the last ``takeMessages(at:silences:offset:)``.
    var silences: [Silence] = []
    /// When each incident, by id, was first attributed to another, which may not be open yet.
    var causeAwaited: [String: Instant] = [:]
    /// When each incident was last resent to Alertmanager.
    var refreshed: [String: Instant] = [:]

    /// What each job was last seen waiting for, to explain a time that it then misses.
    var lastWaits: [ObjectKey: (reason: Reason, due: Instant, at: Instant)] = [:]
    /// When the reason of each incident about a wait, by id, was last replaced.
    private var describedAt: [String: Instant] = [:]

    package init(_ stored: [Incident] = []) {
        for incident in stored {
            incidents[incident.id] = incident
            if incident.closed == nil { open[incident.topic] = incident.id }
        }
    }

    /// Returns the changes to store since the last call.
    ///
    /// Repetitions of an open incident's problem are limited to ``tenantByteBudget`` per tenant,
    /// and later calls return the rest, because a tenant can easily produce a failure every second.
    package mutating func takeChanges() -> [Change] {
        var share = RoundShare(limit: Self.tenantByteBudget)
        for id in exchange(&deferredChanges, with: []) where changed[id] == nil {
            guard let incident = incidents[id] else { continue }
            let tenant = incident.topic.tenant
            if share.hasRoom(for: tenant) {
                share.add(incident.size, for: tenant)
                changed[id] = tenant
            } else {
                deferredChanges.append(id)
            }
        }
        return exchange(&changed, with: [:]).sorted { $0.key < $1.key }.map {
            Change(id: $0.key, tenant: $0.value, incident: incidents[$0.key])
        }
    }

    /// The jobs for which a success may be a recovery: they have an incident or replaced runs.
    package var watched: Set<ObjectKey> { Set(open.keys.compactMap(\.job)).union(replaced.keys) }

    package subscript(topic: Incident.Topic) -> Incident? { open[topic].flatMap { incidents[$0] } }

    /// Opens `incident`, or records that the open incident for its topic persists.
    package mutating func raise(_ incident: Incident, at now: Instant) {
        let topic = incident.topic
        guard self[topic] == nil else { return markUnhealthy(incident, at: now) }
        guard incidents[incident.id] == nil else { return }  // It has already been closed.
        var incident = attributed(incident, at: now)
        // A job that suffers from a known cause is not unstable itself.
        if incident.cause == nil, let former = recoveries.removeValue(forKey: topic),
            former.began.duration(to: now) < Self.flapWindow
        {
            let settleTime = Self.settleTime(afterHealthy: former.ended.duration(to: now))
            incident.settleTime =
                former.wasFlapping ? settleTime : min(settleTime, firstSettleLimit)
        }
        incidents[incident.id] = incident
        open[topic] = incident.id
        changed[incident.id] = topic.tenant
    }

    /// Returns `incident` with an outage of the store as its cause, if there has just been one.
    func attributed(_ incident: Incident, at now: Instant) -> Incident {
        let topic = incident.topic
        guard now < storeOutageUntil, topic.kind.isOfJob, topic.kind != .failed else {
            return incident
        }
        return modified(incident) { $0.cause = .store(in: topic.tenant) }
    }

    /// Raises an incident about work that waits, and keeps its `reason` current.
    ///
    /// The reason changes often, so without a new cause it is kept for ``describeInterval``.
    package mutating func raise(
        wait incident: Incident,
        because reason: Reason,
        causes: [String] = [],
        at now: Instant
    ) {
        if let known = self[incident.topic], Set(causes).isSubset(of: known.causes),
            let age = describedAt[known.id]?.duration(to: now),
            (.zero..<Self.describeInterval).contains(age)
        {
            return raise(modified(incident) { $0.describe(reason) }, at: now)
        }
        raise(incident, because: reason, causes: causes, at: now)
        if let id = open[incident.topic] { describedAt[id] = now }
    }

    /// Remembers what `job` is waiting for, in case one of its times is then skipped.
    package mutating func record(wait: Reason, due: Instant, of job: ObjectKey, at now: Instant) {
        lastWaits[job] = (wait, due, now)
    }

    /// Raises an incident that covers several problems; each new problem sends a new alert.
    ///
    /// `reason` is the explanation that users read. `causes` has one deduplication key per problem,
    /// and is unrelated to `Incident.cause`, which refers to another incident.
    package mutating func raise(
        _ incident: Incident,
        because reason: Reason,
        causes: [String],
        at now: Instant
    ) {
        var incident = incident
        incident.describe(reason)
        let former = self[incident.topic]
        raise(incident, at: now)
        let new = Set(causes).subtracting(former?.causes ?? []).sorted()
        func update(_ known: inout Incident) {
            known.facts = incident.facts
            known.codedReason = incident.codedReason
            // A new cause restarts the escalation, unless no causes were recorded, as in 0.3.0.
            if !new.isEmpty, !known.causes.isEmpty {
                known.progress = [:]
                known.lastCauseAt = now
                known.isAcknowledged = false
            }
            known.causes += new
        }
        if !new.isEmpty {
            change(incident.topic, update)
        } else if former?.facts != incident.facts {
            recordRepetition(of: incident.topic, update)
        }
    }

    /// Records that an open incident's problem was seen again, which ends any healthy period.
    private mutating func markUnhealthy(_ again: Incident, at now: Instant) {
        guard let incident = self[again.topic] else { return }
        incidents[incident.id]?.last = max(now, incident.last)
        incidents[incident.id]?.hasSeenStart = false
        guard let healthySince = incident.healthySince else { return }
        let settleTime = Self.settleTime(afterHealthy: healthySince.duration(to: now))
        change(incident.topic) { incident in
            incident.healthySince = nil
            (incident.facts, incident.codedReason) = (again.facts, again.codedReason)
            incident.settleTime = incident.settleTime.map { max($0, settleTime) }
        }
    }

    /// How long a subject must now stay healthy: twice its last healthy `period`, within bounds.
    private static func settleTime(afterHealthy period: Duration) -> Duration {
        min(max(.seconds(period.milliseconds / 1_000) * 2, minSettleTime), maxSettleTime)
    }

    /// Marks `topic` healthy; if a healthy period is required, ``settle(at:)`` closes it later.
    package mutating func recover(_ topic: Incident.Topic, at now: Instant) {
        guard let incident = self[topic], incident.healthySince == nil else { return }
        guard (incident.settleTime ?? topic.kind.settleTime) > .zero else {
            return close(topic, as: .recovered, at: now)
        }
        change(topic) { $0.healthySince = now }
    }

    /// Closes incidents that have been healthy long enough; process all pending events first.
    package mutating func settle(at now: Instant) {
        for topic in open.keys {
            // Reset times from a fast clock, or no success would count as later than the failure.
            if self[topic]?.last.isAhead(of: now) == true
                || self[topic]?.healthySince?.isAhead(of: now) == true
            {
                change(topic) { $0.dropTimesAhead(of: now) }
            }
            guard let incident = self[topic], let healthySince = incident.healthySince,
                healthySince.duration(to: now) >= (incident.settleTime ?? topic.kind.settleTime)
            else { continue }
            close(topic, as: .recovered, at: now)
        }
        recoveries = recoveries.filter {
            $1.began.duration(to: now) < Self.flapWindow && !$1.ended.isAhead(of: now)
        }
        lastWaits = lastWaits.filter {
            (.zero..<Self.waitMemory).contains($1.at.duration(to: now))
        }
    }

    package mutating func close(
        _ topic: Incident.Topic,
        as ending: Incident.Ending,
        at now: Instant
    ) {
        guard let incident = self[topic] else { return }
        change(topic) { incident in
            incident.closed = now
            incident.ending = ending
            if ending == .deleted { incident[.deleted] = "yes" }
        }
        open[topic] = nil
        (refreshed[incident.id], describedAt[incident.id]) = (nil, nil)
        guard ending == .recovered, incident.cause == nil else { return }
        // For a flapping incident, `flapWindow` counts from its closing instead of its start.
        let began = incident.isUnstable ? now : incident.since
        recoveries[topic] = (began, incident.healthySince ?? now, incident.isUnstable)
    }

    package mutating func record(isPaused: Bool, of topic: Incident.Topic) {
        guard self[topic]?.isPaused != isPaused else { return }
        change(topic) { $0.isPaused = isPaused }
    }

    /// Modifies the open incident of `topic`, and marks it to be stored.
    mutating func change(_ topic: Incident.Topic, _ change: (inout Incident) -> Void) {
        guard var incident = self[topic] else { return }
        change(&incident)
        incidents[incident.id] = incident
        changed[incident.id] = topic.tenant
    }

    /// Modifies the open incident of `topic` because its problem occurred again.
    ///
    /// Unlike with ``change(_:_:)``, storing it may wait for room in the tenant's budget.
    mutating func recordRepetition(of topic: Incident.Topic, _ change: (inout Incident) -> Void) {
        guard var incident = self[topic] else { return }
        change(&incident)
        incidents[incident.id] = incident
        if !deferredChanges.contains(incident.id) { deferredChanges.append(incident.id) }
    }
}
