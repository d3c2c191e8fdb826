// Whom policies tell, said before they do.

package import Vocabulary

/// One level of one policy, as it would tell of one job.
package struct Audience: Equatable, Sendable {
    package let policy: String
    package let channel: String
    /// Empty where the channel needs none.
    package let recipients: [String]
    /// Since the policy's first alert.
    package let wait: Duration
    package let failuresInARow: Int
}

extension MessageRules {
    /// Where `level` sends its alerts about `incident`.
    func addresses(_ level: Policy.Level, _ incident: Incident) -> [MessageAddress] {
        let topic = incident.topic
        // A channel is not told that it cannot be told.
        if topic.kind == .channelTrouble, topic.subject == level.channel { return [] }
        return recipients(of: level, owner: incident[.owner] ?? "", in: topic.tenant)
            .map { MessageAddress(channel: level.channel, recipient: $0) }
    }

    private func recipients(of level: Policy.Level, owner: String, in tenant: String) -> [String] {
        let channel = channel(level.channel, in: tenant)
        let owners = owner.split(separator: ",").map { String($0.trimmed) }
            .filter { channel?.validationError(ofRecipient: $0) == nil }
            // Only the host's own mailer knows names without a domain.
            .filter { channel?.type != .mail || $0.contains("@") }
        let wanted = level.recipients.flatMap { $0 == "{{owner}}" ? owners : [$0] }
        return channel?.recipients(wanted) ?? [""]
    }

    /// Who is told if `job` fails, the soonest first; a level that reaches nobody is left out.
    package func audience(of job: ObjectKey, owner: String, labels: [String]) -> [Audience] {
        policies(forFailuresOf: job, owner: owner, labels: labels)
            .flatMap { audience(of: $0, owner: owner, in: job.tenant) }
            .sorted { ($0.failuresInARow, $0.wait) < ($1.failuresInARow, $1.wait) }
    }

    fileprivate func policies(
        forFailuresOf job: ObjectKey,
        owner: String,
        labels: [String]
    ) -> some Sequence<Policy> {
        (policies[job.tenant] ?? []).lazy.filter {
            $0.kinds.contains(.failed) && $0.covers(job: job.name, owner: owner, labels: labels)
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
                wait: policy.levels[...index].dropFirst().reduce(.zero) { $0 + $1.wait },
                failuresInARow: policy.spec.failuresInARow
            )
        }
    }

    /// The names of the policies that tell `channel`, at once or later.
    package func policies(naming channel: ObjectKey) -> [String] {
        (policies[channel.tenant] ?? []).filter { policy in
            policy.levels.contains { $0.channel == channel.name }
        }.map(\.name)
    }

    /// Everybody who was to hear of `incident` by now, also where that has come to nothing.
    package func addressees(of incident: Incident) -> [MessageAddress] {
        let levels = (policies[incident.topic.tenant] ?? []).flatMap {
            $0.levels.prefix(max(0, incident.progress[$0.name]?.levels ?? 0))
        }
        let listening = (incident.listeners + incident.untold).map(\.address)
        var seen: Set<MessageAddress> = []
        return (listening + levels.flatMap { addresses($0, incident) }).filter {
            seen.insert($0).inserted
        }
    }

    /// Who will hear of `incident` unless somebody takes it on, the soonest first.
    package func plannedAlerts(
        of incident: Incident,
        at now: Instant,
        offset: Policy.ZoneOffset
    ) -> [(address: MessageAddress, at: Instant)] {
        var planned: [(address: MessageAddress, at: Instant)] = []
        for policy in policies[incident.topic.tenant] ?? [] {
            for (level, time) in policy.levelsAhead(for: incident, at: now, offset: offset) {
                planned += addresses(level, incident).map { ($0, time) }
            }
        }
        return planned.sorted { $0.at < $1.at }
    }
}

/// Says of many jobs of one tenant whether anybody is told if they fail.
package struct AlertCoverage {
    private let rules: MessageRules
    /// Whether a policy reaches anybody, by its name and the job's owner.
    private var reach: [String: [String: Bool]] = [:]

    package init(_ rules: MessageRules) { self.rules = rules }

    /// Whether ``MessageRules/audience(of:owner:labels:)`` has anybody.
    package mutating func covers(_ job: ObjectKey, owner: String, labels: [String]) -> Bool {
        for policy in rules.policies(forFailuresOf: job, owner: owner, labels: labels) {
            let reaches =
                reach[policy.name]?[owner] ?? !rules.audience(
                    of: policy,
                    owner: owner,
                    in: job.tenant
                ).isEmpty
            reach[policy.name, default: [:]][owner] = reaches
            if reaches { return true }
        }
        return false
    }
}
