// The channels, templates and policies of the list.

internal import Documents
internal import Fields
package import Sealing
package import Vocabulary

/// All that people have said about messages.
package struct MessageRules: Sendable {
    package private(set) var channels: [ObjectKey: Channel] = [:]
    /// By tenant.
    package private(set) var policies: [String: [Policy]] = [:]
    private var templates: [ObjectKey: TemplateSpec] = [:]
    private var sealed: [ObjectKey: String] = [:]

    package init() {}

    /// Takes in an object by its stored body.
    package mutating func add(_ key: ObjectKey, body: Value, created: Instant = .epoch) {
        guard let spec = body["spec"] else { return }
        switch key.kind {
        case .channel:
            channels[key] = Channel(spec)
            sealed[key] = body["sealed"]?.string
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

    /// The same with the policy `draft`, and only those others of its tenant that are `kept`.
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

    /// The same as if its policies had always been there.
    var sinceEver: Self {
        var rules = self
        rules.policies = policies.mapValues { $0.map { Policy($0.name, $0.spec, created: .epoch) } }
        return rules
    }

    /// Whether a policy of `tenant` asks to hear of every end of a run.
    package func wantsEnds(of tenant: String) -> Bool {
        policies[tenant]?.contains { !$0.kinds.allSatisfy(\.isTrouble) } == true
    }

    /// The tenants that have only a policy as the first channel got it in 0.2.0.
    package var outdatedTenants: [String] {
        policies.filter { PolicySpec.outdated(among: $1.map(\.spec)) != nil }.keys.sorted()
    }

    /// Whether a policy of its tenant takes `incident` for one by now.
    package func want(_ incident: Incident, at now: Instant) -> Bool {
        policies[incident.topic.tenant]?.contains { $0.wants(incident, at: now) } == true
    }

    /// The channel that sends what jobs print: the first for mail that has not lost its secrets.
    package var mailChannel: (key: ObjectKey, value: Channel)? {
        channels.filter { $1.type == .mail && sealed[$0] != Channel.lostSeal }
            .min { $0.key < $1.key }
    }

    /// The template that `use` names, or is.
    package func template(
        _ use: Value,
        in tenant: String,
        language: MessageLanguage?
    ) -> MessageTemplate? {
        let spec =
            if let name = use.string {
                templates[ObjectKey(tenant: tenant, kind: .template, name: name)]
            } else { Optional(TemplateSpec(lenient: use)) }
        return spec.map { MessageTemplate($0, language: language) }
    }

    /// A channel with its sealed values in their places; `nil` if `vault` cannot open them.
    package func opened(_ key: ObjectKey, by vault: Vault) -> Channel? {
        guard var channel = channels[key], let text = sealed[key] else { return channels[key] }
        guard let bytes = vault.open(text, for: key.description),
            let values = JSON.parseIfValid(bytes)?.object
        else { return nil }
        channel.reveal(values.compactMapValues(\.string))
        return channel
    }
}
