package import Fields
package import Vocabulary

/// A period without new alerts for matching incidents; an acknowledgement silences one incident.
package struct Silence: Equatable, Sendable {
    package var id = ""
    package var tenant = ""
    /// The silenced jobs or members, as the terms of a selector with commas between them.
    package var subject: String?
    /// The id of the acknowledged incident, if this is an acknowledgement.
    package var incident: String?
    /// The creation time, which 0.2.0 masters do not record.
    package var since: Instant?
    /// The start time, or `nil` if the silence began immediately.
    package var start: Instant?
    package var until = Instant.epoch
    package var author = ""
    package var reason = ""

    package init(subject: String? = nil, incident: String? = nil) {
        self.subject = subject
        self.incident = incident
    }

    /// The selector in ``subject``, which is empty for an acknowledgement.
    package var selector: JobSelector { JobSelector(list: subject ?? "") }

    private func selects(_ incident: Incident) -> Bool {
        // "All but this job" must not silence the nodes and the store too.
        let isOnlyExcluding = subject?.split(separator: ",").allSatisfy { $0.trimmed.first == "!" }
        if isOnlyExcluding == true, !incident.topic.kind.isOfJob { return false }
        return subject == incident.topic.subject || selector.matches(incident.candidate)
    }

    /// Whether this silence suppresses alerts for `incident` at `now`.
    package func covers(_ incident: Incident, at now: Instant) -> Bool {
        guard start.isNil(orAtMost: now), now < until, tenant == incident.topic.tenant else {
            return false
        }
        if subject != nil, selects(incident) { return true }
        // An acknowledgement does not cover a cause that was added after it.
        if let since, let lastCauseAt = incident.lastCauseAt, since < lastCauseAt { return false }
        // All "no node is alive" incidents share one id, so they match only below, also by time.
        if self.incident == incident.id, incident.topic.subject != Incident.nodesSubject {
            return true
        }
        // A master showed the incident under `provisionalID` before the notifier stored it.
        return self.incident != nil && incident.since <= (since ?? .epoch)
            && self.incident == incident.provisionalID
    }
}

extension Silence: Document {
    package static let blank = Self()

    /// The fields of a silence as kept in the store.
    package static let table = FieldTable<Self>([
        Field("id", \.id, .anyText, help: "The id used to end the silence.").markedRequired,
        Field("tenant", \.tenant, .anyText, help: "The silence's tenant.").markedRequired,
        Field("subject", \.subject, .anyText, help: "The jobs or members it silences."),
        Field("incident", \.incident, .anyText, help: "The id of the acknowledged incident."),
        Field("since", \.since, .instant, help: "When the silence was created."),
        Field("from", \.start, .instant, help: "When the silence begins."),
        Field("until", \.until, .instant, help: "When the silence ends.").markedRequired,
        Field("by", \.author, .anyText, help: "Who created the silence.").markedRequired,
        Field("reason", \.reason, .anyText, help: "Why the silence was created.").markedRequired,
    ])
}
