// What of a channel nobody may read in the list.

internal import Documents
internal import Fields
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
        let channel = Channel(written)
        let old = rules.opened(key, by: vault)?.spec.written
        let isSameWay = rules.channels[key].flatMap { channel?.keepsSecrets(of: $0) } ?? false
        var hidden: [String: Value] = [:]
        for name in Channel.secretFields {
            guard let text = written[name]?.string, !text.hasPrefix(Channel.fileMark) else {
                continue
            }
            let isURL = name == ChannelSpec.name(of: \.url)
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
            } else if !isURL || channel?.hasSecretURL == true {
                hidden[name] = .string(text)
                isChanged = isChanged || hidden[name] != old?[name]
                let shown = Channel.sealedMark + (isURL ? Channel.origin(of: text) : "hidden")
                spec = spec.with([name: .string(shown)])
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
}
