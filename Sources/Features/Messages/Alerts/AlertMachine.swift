// The one list of what is wrong.

package import Vocabulary

/// Opens and closes incidents by facts, and says who is to hear of them.
///
/// An incident is opened whether or not a policy wants it: policies only decide who is told.
package struct AlertMachine: Sendable {
    /// What is to be stored of one incident.
    package struct Change: Sendable {
        package let id: String
        package let tenant: String
        /// `nil`: it is over.
        package let incident: Incident?
    }

    /// The bytes of messages and incidents after which a tenant waits for the next call.
    package static let tenantShare = 128 << 10

    /// A trouble that comes back within this time of its last beginning is unstable.
    private static let flipWindow = Duration.seconds(3_600)
    /// For so long at least an unstable one has to be well.
    package static let shortestCalm = Duration.seconds(300)
    private static let longestCalm = Duration.seconds(3_600)

    package var rules = MessageRules()
    package var origin = AlertOrigin()
    /// How often a firing alert is sent to Alertmanager again.
    package var refreshInterval = Timings().alertRefresh
    /// The most calm that is asked of a trouble which has come back only once.
    package var firstCalmLimit = Self.longestCalm
    /// Until then, starts that are missed are put down to the store, which was away.
    package var storeTroubleUntil = Instant.epoch
    /// By their ids; a closed one stays until that is told.
    package internal(set) var incidents: [String: Incident] = [:]
    package private(set) var open: [Incident.Topic: String] = [:]
    /// The ids that ``takeChanges()`` will answer in any case, each with its tenant.
    package internal(set) var changed: [String: String] = [:]
    /// The incidents that have only occurred again since they were stored, the longest ago first.
    private var repeated: [String] = []
    /// The troubles that have lately recovered; a new notifier starts without, and tells once more.
    private var recoveries: [Incident.Topic: (began: Instant, ended: Instant, wasUnstable: Bool)] =
        [:]
    /// How many runs of each job were replaced in a row.
    var replaced: [ObjectKey: Int] = [:]
    /// Ends of runs that some policy wants to hear of, and that open no incident.
    var notices: [Incident] = []
    /// When each policy has last left an incident out, since it tells of the cause.
    var spared: [String: [String: Instant]] = [:]
    /// The silences of the last ``tell(at:silences:offset:)``.
    var silences: [Silence] = []
    /// Since when each incident has had a cause, which may take a while to be found itself.
    var causeAwaited: [String: Instant] = [:]
    /// When each incident was last sent again to those who forget.
    var refreshed: [String: Instant] = [:]

    package init(_ stored: [Incident] = []) {
        for incident in stored {
            incidents[incident.id] = incident
            if incident.closed == nil { open[incident.topic] = incident.id }
        }
    }

    /// What is to be stored since this was last asked.
    ///
    /// That incidents have only occurred again is answered up to the ``tenantShare`` of each
    /// tenant, and the rest by later calls: it costs a tenant nothing to fail every second.
    package mutating func takeChanges() -> [Change] {
        var used: [String: Int] = [:]
        for id in exchange(&repeated, with: []) where changed[id] == nil {
            guard let incident = incidents[id] else { continue }
            let tenant = incident.topic.tenant
            if used[tenant, default: 0] < Self.tenantShare {
                used[tenant, default: 0] += incident.size
                changed[id] = tenant
            } else {
                repeated.append(id)
            }
        }
        return exchange(&changed, with: [:]).sorted { $0.key < $1.key }.map {
            Change(id: $0.key, tenant: $0.value, incident: incidents[$0.key])
        }
    }

    /// The jobs whose good news matters too.
    package var watched: Set<ObjectKey> { Set(open.keys.compactMap(\.job)).union(replaced.keys) }

    /// The open incident of `topic`.
    package subscript(topic: Incident.Topic) -> Incident? { open[topic].flatMap { incidents[$0] } }

    /// Opens `incident`, or notes that its topic is still wrong.
    package mutating func raise(_ incident: Incident, at now: Instant) {
        let topic = incident.topic
        if let known = self[topic] { return relapse(known, facts: incident.facts, at: now) }
        guard incidents[incident.id] == nil else { return }
        var incident = incident
        if let former = recoveries.removeValue(forKey: topic),
            former.began.duration(to: now) < Self.flipWindow
        {
            let calm = Self.calm(afterWell: former.ended.duration(to: now))
            incident.calm = former.wasUnstable ? calm : min(calm, firstCalmLimit)
        }
        if now < storeTroubleUntil, topic.kind.isOfJob, topic.kind != .failed {
            incident.cause = Incident.Topic(.storeTrouble, Incident.storeSubject, in: topic.tenant)
        }
        incidents[incident.id] = incident
        open[topic] = incident.id
        changed[incident.id] = topic.tenant
    }

    /// The same for a problem that can have several `causes`; each new one is sent as a new alert.
    package mutating func raise(
        _ incident: Incident,
        saying reason: Reason,
        causes: [String],
        at now: Instant
    ) {
        var incident = incident
        incident.facts[Incident.reasonFact] = reason.text.cut(to: 600)
        incident.codedReason = reason.asValue
        let former = self[incident.topic]
        raise(incident, at: now)
        let new = Set(causes).subtracting(former?.causes ?? []).sorted()
        func update(_ known: inout Incident) {
            known.facts = incident.facts
            known.codedReason = incident.codedReason
            // An incident of 0.3.0 does not say which causes it was sent for.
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
            noteRepetition(of: incident.topic, update)
        }
    }

    private mutating func relapse(_ incident: Incident, facts: [String: String], at now: Instant) {
        incidents[incident.id]?.last = max(now, incident.last)
        guard let wellSince = incident.wellSince else { return }
        let calm = Self.calm(afterWell: wellSince.duration(to: now))
        change(incident.topic) { incident in
            incident.wellSince = nil
            incident.facts = facts
            incident.calm = incident.calm.map { max($0, calm) }
        }
    }

    private static func calm(afterWell spell: Duration) -> Duration {
        min(max(.seconds(spell.milliseconds / 1_000) * 2, shortestCalm), longestCalm)
    }

    /// The subject of `topic` is well; an incident that needs some calm closes by ``settle(at:)``.
    package mutating func recover(_ topic: Incident.Topic, at now: Instant) {
        guard let incident = self[topic], incident.wellSince == nil else { return }
        guard incident.calm ?? topic.kind.calm > .zero else {
            return close(topic, as: .recovered, at: now)
        }
        change(topic) { $0.wellSince = now }
    }

    /// Closes what has been well for long enough; call it only with all events taken in.
    package mutating func settle(at now: Instant) {
        for topic in open.keys {
            guard let incident = self[topic], let wellSince = incident.wellSince,
                wellSince.duration(to: now) >= incident.calm ?? topic.kind.calm
            else { continue }
            close(topic, as: .recovered, at: now)
        }
        recoveries = recoveries.filter { $1.began.duration(to: now) < Self.flipWindow }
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
        refreshed[incident.id] = nil
        guard ending == .recovered else { return }
        recoveries[topic] = (
            incident.isUnstable ? now : incident.since, incident.wellSince ?? now,
            incident.isUnstable
        )
    }

    /// Notes whether the job of `topic` is paused.
    package mutating func note(isPaused: Bool, of topic: Incident.Topic) {
        guard self[topic]?.isPaused != isPaused else { return }
        change(topic) { $0.isPaused = isPaused }
    }

    /// Changes the open incident of `topic`, and has it stored.
    mutating func change(_ topic: Incident.Topic, _ change: (inout Incident) -> Void) {
        guard var incident = self[topic] else { return }
        change(&incident)
        incidents[incident.id] = incident
        changed[incident.id] = topic.tenant
    }

    /// The same for a change that may wait for its tenant's share.
    mutating func noteRepetition(of topic: Incident.Topic, _ change: (inout Incident) -> Void) {
        guard var incident = self[topic] else { return }
        change(&incident)
        incidents[incident.id] = incident
        if !repeated.contains(incident.id) { repeated.append(incident.id) }
    }
}
