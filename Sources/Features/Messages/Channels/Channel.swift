// One way to people.

internal import Fields
package import Vocabulary

/// A channel of a type that this release knows.
///
/// It is two pure functions: ``request(_:at:sheet:)`` and ``outcome(_:)``.
package struct Channel: Equatable, Sendable {
    /// The fields that may be a ``SecretReference``, or be sealed.
    package static let secretFields = ChannelSpec.table.names(with: .secret)
    /// What these begin with in the place of a sealed value.
    package static let sealedMark = "sealed:"
    /// What is stored as sealed for a channel that came without its secrets.
    ///
    /// No key opens it, so that notifiers of every release send nothing, rather than the marks.
    package static let lostSeal = "lost"
    /// The host's own mailer, for `mailto` where a tenant has no channel for mail.
    package static let sendmail = Self(type: .sendmail, spec: ChannelSpec(type: .sendmail))

    package let type: ChannelType
    package private(set) var spec: ChannelSpec
    /// Whether `url` was written as a reference; it stays so once ``spec`` has the secret's value.
    let hasReferredURL: Bool

    init(type: ChannelType, spec: ChannelSpec) {
        self.type = type
        self.spec = spec
        hasReferredURL = spec.url.map(SecretReference.isMeant) == true
    }

    var url: String { spec.url ?? type.standardURL }
    package var secret: String { spec.secret ?? "" }
    var rate: Int { spec.rate ?? type.standardRate }
    package var language: MessageLanguage { spec.language }
    /// Whether it is a mail server that is spoken to only over an encrypted connection.
    package var demandsTLS: Bool {
        type == .mail && spec.startsTLS ?? (spec.user != nil || spec.authorities != nil)
    }
    /// Whether it is a mail server with which STARTTLS is tried, though mail goes without it too.
    package var prefersTLS: Bool {
        type == .mail && spec.startsTLS == nil && !demandsTLS
            && url.lowercased().hasPrefix("smtp://")
    }
    /// Whom its mail is from; `nil`: the mailer says it.
    package var sender: Mailbox? { Mailbox(sender: spec.sender) }
    /// How long the log keeps its messages.
    package var keep: Duration { spec.keep }

    /// Puts `values` in the place of the ``secretFields`` of their names.
    package mutating func reveal(_ values: [String: String]) {
        spec = ChannelSpec(lenient: spec.written.with(values.mapValues(Value.string)))
    }

    /// Whether a secret of the spec `former` would travel by `spec` as it has, or better protected.
    ///
    /// Else whoever may edit could have it sent to themselves, or in clear over their network. A
    /// field of a later release may have a say in that, so the specs are compared as they are
    /// written.
    package static func keepsSecrets(_ spec: Value, of former: Value) -> Bool {
        let free = ChannelSpec.table.names(with: .keepsSealed) + [ChannelSpec.name(of: \.startsTLS)]
        func way(of spec: Value) -> [String: Value]? {
            spec.object?.filter { !free.contains($0.key) }
        }
        let losesTLS = Self(former)?.demandsTLS == true && Self(spec)?.demandsTLS != true
        return way(of: spec) == way(of: former) && !losesTLS
    }

    /// Who gets what is written to `wanted`; one empty name stands for a channel's only audience.
    package func recipients(_ wanted: [String]) -> [String] {
        var seen: Set<String> = []
        let names = (wanted.isEmpty ? spec.recipients : wanted).map { String($0.trimmed) }.filter {
            seen.insert($0).inserted
        }
        return names.isEmpty ? [""] : names
    }

    /// Why nothing can be sent to `recipient`.
    package func validationError(ofRecipient recipient: String) -> String? {
        guard !recipient.isEmpty else {
            return type.needsRecipient
                ? "there is no recipient; write to, here or in the channel" : nil
        }
        let shown = recipient.cut(to: 80).plain
        return switch type.medium {
        case .mail:
            Mailbox(address: recipient) != nil
                ? nil : "\"\(shown)\" is not one address; write one such as ada@example.com"
        case .sms, .call:
            recipient.utf8.allSatisfy("+0123456789".utf8.contains)
                ? nil : "\"\(shown)\" is not one number; write one such as +15550100"
        case .chat, .program: nil
        }
    }

    /// Where its provider can tell of a delivery; empty unless it has `receipts`.
    package func receiptURL(of id: String, token: String) -> String {
        guard let master = spec.receipts else { return "" }
        return master + (master.hasSuffix("/") ? "" : "/") + "v1/messages/\(id)/receipts/\(token)"
    }

    /// The scheme, host and port of `url`.
    package static func origin(of url: String) -> String {
        let parts = url.split(separator: "://", maxSplits: 1)
        guard parts.count == 2 else { return "" }
        let authority = parts[1].prefix { !"/?#".contains($0) }
        return "\(parts[0])://\(authority.split(separator: "@").last ?? "")"
    }

    package var hasSecretURL: Bool { type.hasSecretURL || Self.mayHoldSecret(url) }

    /// Whether `url` has a user or a query.
    static func mayHoldSecret(_ url: String) -> Bool { url.contains("@") || url.contains("?") }

    /// Whether release 0.2.0 would overlook one of its fields, or send a wrong address.
    package var needsRelease3: Bool {
        let addresses = type.medium == .mail ? spec.recipients + [spec.sender] : []
        return spec.authorities != nil || !spec.replicas.isEmpty
            || addresses.contains { !$0.isEmpty && !String($0.trimmed).isMailbox }
    }
}

extension ChannelSpec {
    /// Those of the ``Channel/secretFields`` that name a secret, by name.
    package var secretReferences: [String: SecretReference] {
        (written.object ?? [:]).filter { Channel.secretFields.contains($0.key) }
            .compactMapValues { $0.string.flatMap(SecretReference.init) }
    }
}

extension Channel {
    /// `nil`: of no type that this release knows.
    init?(_ spec: ChannelSpec) {
        guard let type = spec.type else { return nil }
        self.init(type: type, spec: spec)
    }

    /// The fields of `spec` that have a mark in the place of a sealed value.
    package static func sealedFields(in spec: Value) -> [String] {
        secretFields.filter { spec[$0]?.string?.hasPrefix(sealedMark) == true }
    }

    /// The fields of a stored channel whose values it came without.
    package static func missingSecrets(inStored body: Value) -> [String] {
        body["sealed"]?.string == lostSeal ? sealedFields(in: body["spec"] ?? .null) : []
    }

    /// Reads a spec that was checked; `nil`: of no type that this release knows.
    package init?(_ spec: Value) {
        self.init(ChannelSpec(lenient: spec))
    }
}
