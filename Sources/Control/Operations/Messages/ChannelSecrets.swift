// What of a channel nobody may read in the list.

internal import Documents
internal import Messages
internal import Sealing
internal import Vocabulary

/// A channel's spec, parted into what everybody sees and what is sealed.
struct ChannelSecrets {
    /// The fields that have no say in where a secret is sent, or in which place of a request.
    ///
    /// A field that is not named here cannot change while a sealed value is kept.
    private static let freeFields: Set = [
        "description", "secret", "user", "from", "to", "rate", "language", "keep", "template_code",
        "receipts", "method", "encoding", "success", "later", "id",
    ]

    private(set) var spec: Value
    private(set) var sealed: String?
    /// Whether a sealed value is another than before.
    private(set) var isChanged = false

    /// `sealed:` in `written` keeps the value that `present` has.
    init(
        _ written: Value,
        key: ObjectKey,
        present: ObjectRecord?,
        vault: Vault,
        at pointer: String
    ) throws(Problem) {
        spec = written
        var rules = MessageRules()
        rules.add(key, body: (try? JSON.parse(present?.body ?? [])) ?? .null)
        let (shown, old) = (rules.channels[key]?.spec, rules.opened(key, by: vault)?.spec)
        let isSameWay = shown.map { Self.isSameWay(written, as: $0) } ?? false
        var hidden: [String: Value] = [:]
        for name in Channel.secretFields {
            guard let text = written[name]?.string, !text.hasPrefix("file:") else { continue }
            if text.hasPrefix(Channel.sealedMark) {
                guard isSameWay, let kept = old?[name] else {
                    let detail =
                        """
                        a sealed value stays only in its own cluster, with its own url, headers \
                        and body, and with no less TLS; write it again, or file:PATH
                        """
                    throw Self.refusal(of: name, detail, at: pointer)
                }
                hidden[name] = kept
            } else if name == "secret" || Channel(written)?.hasSecretURL == true {
                hidden[name] = .string(text)
                isChanged = isChanged || hidden[name] != old?[name]
                spec = spec.with([
                    name: .string(
                        Channel.sealedMark + (name == "url" ? Channel.origin(of: text) : "hidden")
                    )
                ])
            }
        }
        if let flaw = Channel(written.with(hidden))?.flawOfHost {
            throw Self.refusal(of: flaw.field, flaw.detail, at: pointer)
        }
        if !hidden.isEmpty {
            sealed = vault.seal(JSON.bytes(.object(hidden)), for: key.description)
        }
    }

    private static func refusal(of field: String, _ detail: String, at pointer: String) -> Problem {
        Problem(
            .fieldInvalid,
            "\(field): \(detail).",
            faults: [.init(pointer: "\(pointer)/\(field)", detail: detail)]
        )
    }

    /// Whether a secret would travel as it has so far, or better protected.
    ///
    /// Else whoever may edit could have it sent to himself, or in clear over his network.
    private static func isSameWay(_ written: Value, as stored: Value) -> Bool {
        func way(_ spec: Value) -> [String: Value]? {
            spec.object?.filter { !freeFields.contains($0.key) && $0.key != "starttls" }
        }
        let losesTLS = Channel(stored)?.demandsTLS == true && Channel(written)?.demandsTLS != true
        return way(written) == way(stored) && !losesTLS
    }
}
