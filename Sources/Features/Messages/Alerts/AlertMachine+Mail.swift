// Derives a job's health from the mails that carry the output of its runs.

package import Vocabulary

extension AlertMachine {
    /// Opens or ends the job's incident for a `mail` that has reached its final state.
    ///
    /// The incident lasts until each recipient whose mail was given up has had a later one.
    package mutating func handleEnd(ofMail mail: Message, at now: Instant) {
        let topic = Incident.Topic(.unsentMail, mail.job, in: mail.tenant)
        let recipient = mail.address.recipient
        switch mail.state {
        case .refused, .expired, .unknown:
            var incident = Incident(topic, since: now, reason: "")
            incident[.run] = mail.run
            let reason = Reasons.overdue.mailNotSent(recipient, mail.response.truncated(to: 300))
            raise(incident, because: reason, causes: [], at: now)
            // Only the keys of `failures` matter for this kind of incident.
            change(topic) { $0.failures[recipient] = 0 }
        case .sent where self[topic]?.failures[recipient] != nil:
            change(topic) { $0.failures[recipient] = nil }
            if self[topic]?.failures.isEmpty == true { recover(topic, at: now) }
        default: break
        }
    }

    /// Brings the incident about the mails of `job` up to date with its `spec`.
    package mutating func recordRecipients(of job: ObjectKey, _ spec: JobSpec, at now: Instant) {
        let topic = Incident.Topic(.unsentMail, of: job)
        guard let known = self[topic], known.healthySince == nil else { return }
        var incident = known
        incident.failures = known.failures.filter { spec.mailTo.contains($0.key) }
        // A mail does not carry the fields by which policies select their jobs.
        incident.record(spec)
        if incident != known { change(topic) { $0 = incident } }
        if incident.failures.isEmpty { close(topic, as: .ended, at: now) }
    }
}
