// What of a channel nobody may read in the list.

internal import Documents
internal import Messages
internal import Sealing
internal import Vocabulary

/// A channel's spec, parted into what everybody sees and what is sealed.
struct ChannelSecrets {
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
        // Else whoever may edit could have a secret sent to himself.
        let isSameWay = ["type", "url", "headers", "body", "variables"].allSatisfy {
            written[$0] == shown?[$0]
        }
        var hidden: [String: Value] = [:]
        for name in Channel.secretFields {
            guard let text = written[name]?.string, !text.hasPrefix("file:") else { continue }
            if text.hasPrefix(Channel.sealedMark) {
                guard isSameWay, let kept = old?[name] else {
                    let detail =
                        """
                        a sealed value stays only in its own cluster and with its own url; \
                        write it again, or file:PATH
                        """
                    throw Problem(
                        .fieldInvalid,
                        "\(name): \(detail).",
                        faults: [.init(pointer: "\(pointer)/\(name)", detail: detail)]
                    )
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
        if !hidden.isEmpty {
            sealed = vault.seal(JSON.bytes(.object(hidden)), for: key.description)
        }
    }
}
