// Notification channels: configured destinations for messages, such as a mail server or a chat.

internal import Fields
package import Vocabulary

/// A channel of a type that this release supports.
///
/// Its core is two pure functions: ``request(_:at:sheet:)`` and ``outcome(_:)``.
package struct Channel: Equatable, Sendable {
    /// The fields that may hold a ``SecretReference`` or be encrypted.
    package static let secretFields = ChannelSpec.table.names(with: .secret)
    /// The prefix of the placeholder that replaces an encrypted value in a secret field.
    package static let encryptedPrefix = "sealed:"
    /// The stand-in ciphertext for a channel applied from an export, which omits secrets.
    ///
    /// No key decrypts it, so notifiers of every release send nothing instead of the placeholders.
    package static let lostCiphertext = "lost"
    /// The host's own mailer, for `mailto` where a tenant has no channel for mail.
    package static let sendmail = Self(type: .sendmail, spec: ChannelSpec(type: .sendmail))

    package let type: ChannelType
    package private(set) var spec: ChannelSpec
    /// Whether `url` was a secret reference; stays true after ``spec`` gets the resolved value.
    let isURLSecretReference: Bool

    init(type: ChannelType, spec: ChannelSpec) {
        self.type = type
        self.spec = spec
        isURLSecretReference = spec.url.map(SecretReference.isIndicated) == true
    }

    /// Creates a channel, or returns `nil` if this release does not support its type.
    init?(_ spec: ChannelSpec) {
        guard let type = spec.type else { return nil }
        self.init(type: type, spec: spec)
    }

    /// Decodes a validated spec, or returns `nil` if this release does not support its type.
    package init?(_ spec: Value) { self.init(ChannelSpec(lenient: spec)) }

    var url: String { spec.url ?? type.standardURL }
    package var secret: String { spec.secret ?? "" }
    var rate: Int { spec.rate ?? type.standardRate }
    package var language: MessageLanguage { spec.language }
    /// Whether this is a mail channel that requires an encrypted connection.
    package var requiresTLS: Bool {
        let isRequiredByDefault = spec.user != nil || spec.authorities != nil
        return type == .mail && (spec.startsTLS ?? isRequiredByDefault)
    }
    /// Whether this is a mail channel that tries STARTTLS but also sends without it.
    package var prefersTLS: Bool {
        type == .mail && spec.startsTLS == nil && !requiresTLS
            && url.lowercased().hasPrefix("smtp://")
    }
    /// The sender of the channel's mail, or `nil` to let the mailer choose.
    package var sender: Mailbox? { Mailbox(sender: spec.sender) }
    /// The retention period of the channel's messages in the log.
    package var keep: Duration { spec.keep }

    /// The fields of `spec` that hold a placeholder for an encrypted value.
    package static func encryptedFields(in spec: Value) -> [String] {
        secretFields.filter { spec[$0]?.string?.hasPrefix(encryptedPrefix) == true }
    }

    /// The secret fields of a stored channel whose values were not supplied.
    package static func missingSecrets(inStored body: Value) -> [String] {
        body["sealed"]?.string == lostCiphertext ? encryptedFields(in: body["spec"] ?? .null) : []
    }

    /// Replaces the ``secretFields`` with the `values` of the same names.
    package mutating func reveal(_ values: [String: String]) {
        spec = ChannelSpec(lenient: spec.encoded.with(values.mapValues(Value.string)))
    }

    /// Whether a channel edited from `former` to `spec` may keep its encrypted secrets.
    ///
    /// It may only if it sends them to the same place with at least the same protection. Otherwise
    /// an editor could send a secret to themselves, or in cleartext over their network. The raw
    /// specs are compared, because a field from a later release might affect this.
    package static func keepsSecrets(_ spec: Value, of former: Value) -> Bool {
        let tlsField = ChannelSpec.name(of: \.startsTLS)
        let free = ChannelSpec.table.names(with: .keepsEncryptedValues) + [tlsField]
        func transport(of spec: Value) -> [String: Value]? {
            spec.object?.filter { !free.contains($0.key) }
        }
        let losesTLS = Self(former)?.requiresTLS == true && Self(spec)?.requiresTLS != true
        return transport(of: spec) == transport(of: former) && !losesTLS
    }

    /// Returns `wanted`, or else the default recipients, or `[""]` if there are none.
    package func recipients(_ wanted: [String]) -> [String] {
        let names = (wanted.isEmpty ? spec.recipients : wanted).map { String($0.trimmed) }
        return names.isEmpty ? [""] : names.withoutDuplicates
    }

    package func validationError(ofRecipient recipient: String) -> String? {
        guard !recipient.isEmpty else {
            return type.needsRecipient
                ? "there is no recipient; set the to field here or in the channel" : nil
        }
        let shown = recipient.truncated(to: 80).sanitized
        return switch type.medium {
        case .mail:
            Mailbox(address: recipient) != nil
                ? nil
                : "\"\(shown)\" is not a single mail address; write one such as ada@example.com"
        case .sms, .call:
            recipient.utf8.allSatisfy("+0123456789".utf8.contains)
                ? nil : "\"\(shown)\" is not a single phone number; write one such as +15550100"
        case .chat, .program: nil
        }
    }

    /// The callback URL for the provider's delivery receipt; empty unless `receipts` is set.
    package func receiptURL(of id: String, token: String) -> String {
        guard let master = spec.receipts else { return "" }
        return master + (master.hasSuffix("/") ? "" : "/") + "v1/messages/\(id)/receipts/\(token)"
    }

    /// The scheme, host and port of `url`.
    package static func origin(of url: String) -> String {
        parts(of: url).map { "\($0.scheme)://\($0.hosts)" } ?? ""
    }

    /// The ``origin(of:)`` for display, without a host that might be a piece of a password.
    package static func shownOrigin(of url: String) -> String {
        guard let parts = parts(of: url), parts.isAmbiguous else { return origin(of: url) }
        return "\(parts.scheme)://***"
    }

    /// `url` with any password escaped, since libcurl would take parts of it for the host.
    package static func escaped(_ url: String) -> String {
        parts(of: url).flatMap { $0.password == nil ? nil : $0.escaped } ?? url
    }

    private static func parts(of url: String) -> CredentialURL? {
        CredentialURL(url, hasFreePath: url.lowercased().hasPrefix("http"))
    }

    package var hasSecretURL: Bool { type.hasSecretURL || Self.mayHoldSecret(url) }

    /// Whether `url` has a user or a query.
    static func mayHoldSecret(_ url: String) -> Bool { url.contains("@") || url.contains("?") }

    /// Whether the channel uses a field or address syntax that requires Rota 0.3.0.
    package var needsRelease3: Bool {
        let addresses = type.medium == .mail ? spec.recipients + [spec.sender] : []
        return spec.authorities != nil || !spec.replicas.isEmpty
            || addresses.contains { !$0.isEmpty && !String($0.trimmed).isMailbox }
    }
}

extension ChannelSpec {
    /// The secret references among the ``Channel/secretFields``, keyed by field name.
    package var secretReferences: [String: SecretReference] {
        (encoded.object ?? [:]).filter { Channel.secretFields.contains($0.key) }
            .compactMapValues { $0.string.flatMap(SecretReference.init) }
    }
}
