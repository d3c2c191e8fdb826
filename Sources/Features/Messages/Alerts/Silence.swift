// Asking for quiet.

package import Fields
package import Vocabulary

/// A time in which nothing new is told of some incidents; an acknowledgement is that of one.
package struct Silence: Equatable, Sendable {
    package var id = ""
    package var tenant = ""
    /// The jobs or members that it covers; a last `*` stands for any rest.
    package var subject: String?
    /// Of an acknowledgement: the id of its incident.
    package var incident: String?
    /// When it was made; masters of 0.2.0 do not say.
    package var since: Instant?
    /// When it begins, if that was not at once.
    package var start: Instant?
    package var until = Instant.epoch
    package var author = ""
    package var reason = ""

    package init(subject: String? = nil, incident: String? = nil) {
        self.subject = subject
        self.incident = incident
    }

    package func covers(_ incident: Incident, at now: Instant) -> Bool {
        guard start ?? now <= now, now < until, tenant == incident.topic.tenant else {
            return false
        }
        if subject.map(incident.topic.subject.fits) == true { return true }
        if let since, since < incident.lastCauseAt ?? since { return false }
        // Every outage of all nodes has the same id, on which masters agree without a store.
        if self.incident == incident.id, incident.topic.subject != Incident.nodesSubject {
            return true
        }
        // A master has shown it by that id before the notifier stored it.
        return self.incident != nil && incident.since <= since ?? .epoch
            && self.incident == incident.seenID
    }
}

extension Silence: Document {
    package static let blank = Self()

    /// As the ledger keeps it.
    package static let table = FieldTable<Self>([
        Field("id", \.id, .anyText, help: "By which it is ended.").demanded,
        Field("tenant", \.tenant, .anyText, help: "Whose it is.").demanded,
        Field("subject", \.subject, .anyText, help: "What it covers."),
        Field("incident", \.incident, .anyText, help: "What it acknowledges."),
        Field("since", \.since, .instant, help: "When it was made."),
        Field("from", \.start, .instant, help: "When it begins."),
        Field("until", \.until, .instant, help: "When it ends.").demanded,
        Field("by", \.author, .anyText, help: "Who has asked for it.").demanded,
        Field("reason", \.reason, .anyText, help: "Why.").demanded,
    ])
}
