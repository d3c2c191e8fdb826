internal import Documents
internal import Fields
package import Sealing
package import Vocabulary

/// The complete user-defined configuration for messages and alerts.
package struct MessageRules: Sendable {
    package private(set) var channels: [ObjectKey: Channel] = [:]
    /// The alert policies, by tenant.
    package private(set) var policies: [String: [Policy]] = [:]
    private var templates: [ObjectKey: TemplateSpec] = [:]
    private var ciphertexts: [ObjectKey: String] = [:]

    package init() {}

    /// Adds a channel, policy or template from its stored body.
    package mutating func add(_ key: ObjectKey, body: Value, created: Instant = .epoch) {
        guard let spec = body["spec"] else { return }
        switch key.kind {
        case .channel:
            channels[key] = Channel(spec)
            ciphertexts[key] = body["sealed"]?.string
        case .policy:
            let policy = Policy(key.name, PolicySpec(lenient: spec), created: created)
            policies[key.tenant, default: []].append(policy)
        case .template: templates[key] = TemplateSpec(lenient: spec)
        case .job, .calendar, .pool, .secret, .token, .node, .member, .keyring: break
        }
    }

    package func channel(_ name: String, in tenant: String) -> Channel? {
        channels[ObjectKey(tenant: tenant, kind: .channel, name: name)]
    }

    /// Returns a copy with the policy `draft` added, and the tenant's others filtered by `kept`.
    package func with(
        _ draft: PolicySpec,
        in tenant: String,
        keeping kept: (String) -> Bool
    ) -> Self {
        var rules = self
        // No saved policy has an empty name.
        rules.policies[tenant] =
            (policies[tenant] ?? []).filter { kept($0.name) } + [Policy("", draft, created: .epoch)]
        return rules
    }

    /// A copy in which every policy is treated as having always existed.
    var backdated: Self {
        var rules = self
        rules.policies = policies.mapValues { $0.map { Policy($0.name, $0.spec, created: .epoch) } }
        return rules
    }

    /// Whether any policy of `tenant` subscribes to runs that succeeded or were killed.
    package func wantsRunNotices(of tenant: String) -> Bool {
        policies[tenant]?.contains { !$0.kinds.allSatisfy(\.needsAction) } == true
    }

    /// The tenants that still rely on the default policy created by 0.2.0.
    package var outdatedTenants: [String] {
        policies.filter { PolicySpec.outdated(among: $1.map(\.spec)) != nil }.keys.sorted()
    }

    /// Whether any policy of the incident's tenant matches `incident` at `now`.
    package func matches(_ incident: Incident, at now: Instant) -> Bool {
        policies[incident.topic.tenant]?.contains { $0.matches(incident, at: now) } == true
    }

    /// The channel for mailing job output: the first mail channel with no secret missing.
    package var mailChannel: (key: ObjectKey, value: Channel)? {
        channels.filter { $1.type == .mail && ciphertexts[$0] != Channel.lostCiphertext }
            .min { $0.key < $1.key }
    }

    /// Resolves `use`, which is a template's name or an inline template.
    package func template(
        _ use: Value,
        in tenant: String,
        language: MessageLanguage?
    ) -> MessageTemplate? {
        guard let name = use.string else {
            return MessageTemplate(TemplateSpec(lenient: use), language: language)
        }
        let key = ObjectKey(tenant: tenant, kind: .template, name: name)
        return templates[key].map { MessageTemplate($0, language: language) }
    }

    /// Returns the channel with any secrets decrypted; `nil` if `vault` cannot decrypt them.
    package func decrypted(_ key: ObjectKey, by vault: Vault) -> Channel? {
        guard var channel = channels[key], let text = ciphertexts[key] else { return channels[key] }
        guard let bytes = vault.open(text, for: key.description),
            let values = JSON.parseIfValid(bytes)?.object
        else { return nil }
        channel.reveal(values.compactMapValues(\.string))
        return channel
    }
}
