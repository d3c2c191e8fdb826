package import Messages
package import Vocabulary

/// An incident kept in one member's memory because no notifier could store it; performs no I/O.
///
/// If that member dies or the cluster is partitioned, another member repeats the alert, since there
/// is no record of who has sent it.
package struct LocalIncident {
    private let kind: Incident.Kind
    private let subject: String
    private var alerts = AlertMachine()
    private var outbox: Outbox

    package init(_ kind: Incident.Kind, of subject: String, on member: NodeName) {
        self.kind = kind
        self.subject = subject
        outbox = Outbox(on: member)
        // Keep the healthy period short, since no incident list shows this one meanwhile.
        alerts.firstSettleLimit = AlertMachine.minSettleTime
    }

    /// Whether there is an incident to report or a message to send.
    package var isActive: Bool { !alerts.incidents.isEmpty || !outbox.isEmpty }

    /// Updates the incident, and returns the deliveries to send now.
    ///
    /// `failure` is the current problem, if any, and `tenants` are those this member must notify.
    package mutating func update(
        _ failure: Reason?,
        for tenants: [String],
        _ rules: MessageRules,
        from origin: AlertOrigin,
        at now: Instant,
        offset: Policy.ZoneOffset
    ) -> [MessageDelivery] {
        alerts.rules = rules
        alerts.origin = origin
        if let failure {
            for tenant in Set(tenants + alerts.open.keys.map(\.tenant)) {
                let topic = Incident.Topic(kind, subject, in: tenant)
                let incident = modified(Incident(topic, since: now, reason: "")) {
                    $0.describe(failure)
                }
                alerts.raise(incident, at: now)
            }
        } else {
            for topic in alerts.open.keys { alerts.recover(topic, at: now) }
        }
        alerts.settle(at: now)
        alerts.queueMessages(by: &outbox, silences: [], at: now, offset: offset)
        let deliveries = outbox.step(rules, at: now)
        // Nothing stores the changes or logs the events, so they are dropped.
        _ = alerts.takeChanges()
        outbox.changes = []
        outbox.logEvents = []
        // Only the notifier reports channel failures.
        outbox.reports.removeAll { if case .failing = $0 { true } else { false } }
        return deliveries
    }

    /// Queues `messages` to be sent along with this incident's own.
    mutating func add(_ messages: [Message], _ rules: MessageRules) { outbox.add(messages, rules) }

    package mutating func record(_ attempt: Attempt, from channel: ObjectKey) {
        outbox.record(attempt, from: channel)
    }
}
