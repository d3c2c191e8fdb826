// Tells of one trouble without the store.

package import Messages
package import Vocabulary

/// An incident that one member keeps in its memory, since no notifier could; pure.
///
/// If that member dies, or the cluster is split, another tells it again: nothing could say who has.
package struct LocalIncident {
    private let kind: Incident.Kind
    private let subject: String
    private var alerts = AlertMachine()
    private var outbox: Outbox

    package init(_ kind: Incident.Kind, of subject: String, on member: NodeName) {
        self.kind = kind
        self.subject = subject
        outbox = Outbox(on: member)
        // No list shows it while it waits for that.
        alerts.firstCalmLimit = AlertMachine.shortestCalm
    }

    /// Whether it has anything to tell or to send.
    package var isActive: Bool { !alerts.incidents.isEmpty || !outbox.isEmpty }

    /// Takes in how things stand, and answers what is to be sent now.
    ///
    /// `trouble`: What is wrong, if anything. `tenants`: Whom this member is to tell of it.
    package mutating func look(
        _ trouble: Reason?,
        for tenants: [String],
        _ rules: MessageRules,
        from origin: AlertOrigin,
        at now: Instant,
        offset: Policy.ZoneOffset
    ) -> [Delivery] {
        alerts.rules = rules
        alerts.origin = origin
        if let trouble {
            for tenant in Set(tenants + alerts.open.keys.map(\.tenant)) {
                let topic = Incident.Topic(kind, subject, in: tenant)
                alerts.raise(Incident(topic, since: now, reason: trouble.text), at: now)
            }
        } else {
            for topic in alerts.open.keys { alerts.recover(topic, at: now) }
        }
        alerts.settle(at: now)
        alerts.tell(by: &outbox, silences: [], at: now, offset: offset)
        let deliveries = outbox.step(rules, at: now)
        _ = alerts.takeChanges()
        outbox.changes = []
        outbox.notes = []
        // Whether a channel works is the notifier's to say.
        outbox.reports.removeAll { if case .failing = $0 { true } else { false } }
        return deliveries
    }

    /// Has `messages` sent with its own.
    mutating func add(_ messages: [Message], _ rules: MessageRules) { outbox.add(messages, rules) }

    /// Takes the answer to a delivery.
    package mutating func hear(_ attempt: Attempt, from channel: ObjectKey) {
        outbox.hear(attempt, from: channel)
    }
}
