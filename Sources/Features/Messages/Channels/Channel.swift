// One way to people.

package import Vocabulary

/// A channel's spec.
///
/// It is two pure functions: ``request(_:at:sheet:)`` and ``outcome(_:)``.
package struct Channel: Equatable, Sendable {
    /// The fields that may name a file, or be sealed.
    package static let secretFields = ["url", "secret"]
    /// What stands in a spec in the place of a sealed value.
    package static let sealedMark = "sealed:"
    /// The host's own mailer, for `mailto` where a tenant has no channel for mail.
    package static let sendmail = Self(type: .sendmail, spec: ["type": "sendmail"])

    package let type: ChannelType
    package var spec: Value
    /// Whether `url` was written as `file:PATH`; it stays so once ``spec`` has the file's content.
    let hasURLInFile: Bool

    init(type: ChannelType, spec: Value) {
        self.type = type
        self.spec = spec
        hasURLInFile = spec.text("url").hasPrefix("file:")
    }

    var url: String { spec["url"]?.string ?? type.standardURL }
    var secret: String { spec.text("secret") }
    var rate: Int { spec.count("rate") ?? type.standardRate }
    package var language: String { spec["language"]?.string ?? "en" }
    /// Whether it is a mail server that is spoken to only over an encrypted connection.
    package var demandsTLS: Bool {
        type == .mail && (spec["starttls"]?.bool ?? (spec["user"]?.string != nil))
    }
    /// How long the log keeps its messages.
    package var keep: Duration { spec.duration("keep") ?? .seconds(30 * 86_400) }

    /// Who gets what is written to `wanted`; one empty name stands for a channel's only audience.
    package func recipients(_ wanted: [String]) -> [String] {
        var seen: Set<String> = []
        let names = (wanted.isEmpty ? spec.texts("to") : wanted).map { String($0.trimmed) }.filter {
            seen.insert($0).inserted
        }
        return names.isEmpty ? [""] : names
    }

    /// Why nothing can be sent to `recipient`.
    package func flaw(ofRecipient recipient: String) -> String? {
        guard !recipient.isEmpty else {
            return type.needsRecipient
                ? "there is no recipient; write to, here or in the channel" : nil
        }
        let shown = recipient.cut(to: 80).plain
        return switch type.medium {
        case .mail:
            recipient.isMailbox
                ? nil : "\"\(shown)\" is not one address; write one such as ada@example.com"
        case .sms, .call:
            recipient.utf8.allSatisfy("+0123456789".utf8.contains)
                ? nil : "\"\(shown)\" is not one number; write one such as +15550100"
        case .chat, .program: nil
        }
    }

    /// Where its provider can tell of a delivery; empty unless it has `receipts`.
    package func receiptURL(of id: String, token: String) -> String {
        guard let master = spec["receipts"]?.string else { return "" }
        return master + (master.hasSuffix("/") ? "" : "/") + "v1/messages/\(id)/receipts/\(token)"
    }

    /// The scheme, host and port of `url`.
    package static func origin(of url: String) -> String {
        let parts = url.split(separator: "://", maxSplits: 1)
        guard parts.count == 2 else { return "" }
        let authority = parts[1].prefix { !"/?#".contains($0) }
        return "\(parts[0])://\(authority.split(separator: "@").last ?? "")"
    }

    package var hasSecretURL: Bool { type.hasSecretURL || url.contains("@") || url.contains("?") }
}

extension Channel {
    /// `nil`: of no type that this release knows.
    package init?(_ spec: Value) {
        guard let type = ChannelType(rawValue: spec.text("type")) else { return nil }
        self.init(type: type, spec: spec)
    }
}
