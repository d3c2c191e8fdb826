// Predicts which recipients the alert policies will notify.

package import Vocabulary

/// The recipients that one level of one policy would notify about a job.
package struct Audience: Equatable, Sendable {
    package static let blank = Self()

    package var policy = ""
    package var channel = ""
    /// The recipients, or empty if the channel needs none.
    package var recipients: [String] = []
    /// The delay after the policy's first alert.
    package var wait = Duration.zero
    /// How many consecutive runs must fail before the policy alerts.
    package var failuresInARow = 1
}

extension MessageRules {
    /// Where `level` sends its alerts about `incident`.
    func addresses(_ level: Policy.Level, _ incident: Incident) -> [MessageAddress] {
        let topic = incident.topic
        // Never report a channel's failure through that same channel.
        if topic.kind == .channelTrouble, topic.subject == level.channel { return [] }
        return recipients(of: level, owner: incident[.owner] ?? "", in: topic.tenant)
            .map { MessageAddress(channel: level.channel, recipient: $0) }
    }

    /// The recipients of `level`, with `{{owner}}` replaced by the owners its channel can reach.
    private func recipients(of level: Policy.Level, owner: String, in tenant: String) -> [String] {
        let channel = channel(level.channel, in: tenant)
        let owners = owner.split(separator: ",").map { String($0.trimmed) }
            .filter { channel?.validationError(ofRecipient: $0) == nil }
            // Only the host's own mailer can resolve names without a domain.
            .filter { channel?.type != .mail || $0.contains("@") }
        let wanted = level.recipients.flatMap { $0 == "{{owner}}" ? owners : [$0] }
        return channel?.recipients(wanted) ?? [""]  // An empty name stands for no recipient.
    }

    /// The levels notified if `job` fails, earliest first, omitting any that reach no recipient.
    package func audience(
        of job: ObjectKey,
        owner: String,
        labels: [String],
        alerts: JobAlerts = JobAlerts()
    ) -> [Audience] {
        policies(forFailuresOf: job, owner: owner, labels: labels)
            .flatMap { audience(of: $0, owner: owner, in: job.tenant) }
            .map {
                modified($0) { $0.failuresInARow = max($0.failuresInARow, alerts.failuresInARow) }
            }
            .sorted { ($0.failuresInARow, $0.wait) < ($1.failuresInARow, $1.wait) }
    }

    fileprivate func policies(
        forFailuresOf job: ObjectKey,
        owner: String,
        labels: [String]
    ) -> some Sequence<Policy> {
        (policies[job.tenant] ?? []).lazy.filter {
            $0.kinds.contains(.failed)
                && $0.selector.matches(.init(job.name, labels: labels, owner: owner))
        }
    }

    fileprivate func audience(of policy: Policy, owner: String, in tenant: String) -> [Audience] {
        policy.levels.enumerated().compactMap { index, level in
            let named = recipients(of: level, owner: owner, in: tenant).filter { !$0.isEmpty }
            guard let channel = channel(level.channel, in: tenant),
                !named.isEmpty || !channel.type.needsRecipient
            else { return nil }
            return Audience(
                policy: policy.name,
                channel: level.channel,
                recipients: named,
                // Each level's wait counts from the previous level, so the waits add up.
                wait: policy.levels[...index].dropFirst().reduce(.zero) { $0 + $1.wait },
                failuresInARow: policy.spec.failuresInARow
            )
        }
    }

    /// The names of the policies that use `channel` at any escalation level.
    package func policies(naming channel: ObjectKey) -> [String] {
        (policies[channel.tenant] ?? []).filter { policy in
            policy.levels.contains { $0.channel == channel.name }
        }.map(\.name)
    }

    /// All addresses that should have been alerted to `incident` by now, even if delivery failed.
    package func addressees(of incident: Incident) -> [MessageAddress] {
        let levels = (policies[incident.topic.tenant] ?? []).flatMap {
            $0.levels.prefix(max(0, incident.progress[$0.name]?.levels ?? 0))
        }
        let listening = (incident.listeners + incident.pendingListeners).map(\.address)
        return (listening + levels.flatMap { addresses($0, incident) }).withoutDuplicates
    }

    /// The alerts that will be sent unless `incident` is acknowledged, earliest first.
    package func plannedAlerts(
        of incident: Incident,
        at now: Instant,
        offset: Policy.ZoneOffset
    ) -> [(address: MessageAddress, at: Instant)] {
        (policies[incident.topic.tenant] ?? [])
            .flatMap { $0.levelsAhead(for: incident, at: now, offset: offset) }
            .flatMap { level, time in addresses(level, incident).map { (address: $0, at: time) } }
            .sorted { $0.at < $1.at }
    }
}

/// Checks, for many jobs of one tenant, whether their failure would notify anyone.
package struct AlertCoverage {
    private let rules: MessageRules
    /// Caches whether a policy has any recipient, by policy name and job owner.
    private var reach: [String: [String: Bool]] = [:]

    package init(_ rules: MessageRules) { self.rules = rules }

    /// Whether ``MessageRules/audience(of:owner:labels:alerts:)`` would be non-empty.
    package mutating func covers(_ job: ObjectKey, owner: String, labels: [String]) -> Bool {
        for policy in rules.policies(forFailuresOf: job, owner: owner, labels: labels) {
            if reach[policy.name]?[owner] == nil {
                let audience = rules.audience(of: policy, owner: owner, in: job.tenant)
                reach[policy.name, default: [:]][owner] = !audience.isEmpty
            }
            if reach[policy.name]?[owner] == true { return true }
        }
        return false
    }
}
