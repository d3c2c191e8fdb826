// Requests as Standard Webhooks 1.0.0 has them.

internal import Fields
internal import Sealing
internal import Vocabulary

extension Channel {
    private static let webhookSecretMark = "whsec_"

    func webhook(_ message: Message, _ now: Instant) -> ChannelRequest {
        let about = Value.sparse([
            "tenant": .string(message.tenant), "job": .string(message.job),
            "run": .string(message.run), "to": .string(message.address.recipient),
            "alert": message.alert?.written ?? .null, "receipt": .string(message.receiptURL),
            "possibly_sent_before": .bool(message.mayBeSent),
        ])
        var request = ChannelRequest.json(
            url,
            [
                "type": .string(message.alert?.eventType ?? "message"),
                "timestamp": .of(message.created),
                "data": message.document.value.with(about.object ?? [:]),
            ]
        )
        request.headers += [
            ("webhook-id", message.id), ("webhook-timestamp", "\(now.unixSeconds)"),
        ]
        if !secret.isEmpty {
            request.headers.append(
                ("webhook-signature", webhookSignature(id: message.id, at: now, body: request.body))
            )
        }
        return request
    }

    /// Signatures by each word of the secret, so that it can be changed without a gap.
    func webhookSignature(id: String, at now: Instant, body: [UInt8]) -> String {
        WebhookSignature.all(by: secret, id: id, time: "\(now.unixSeconds)", body: body).joined(
            separator: " "
        )
    }

    /// The keys that a receiver may make of `word`.
    ///
    /// The reference libraries decode it also without its mark or its padding. Other receivers
    /// take the letters of such a word as they are, and find their signature first.
    fileprivate static func webhookKeys(of word: Substring) -> [[UInt8]] {
        let digits = word.trimmingPrefix(webhookSecretMark)
        if word.hasPrefix(webhookSecretMark), let key = Base64.bytes(String(digits)) {
            return [key]
        }
        return [Array(word.utf8), decoded(looseBase64: digits)].compactMap(\.self)
    }

    /// Takes any padding or none, and ignores the bits that are left over at the end.
    private static func decoded(looseBase64 text: Substring) -> [UInt8]? {
        let digits = text.prefix { $0 != "=" }
        guard !digits.isEmpty, digits.count % 4 != 1,
            text.dropFirst(digits.count).allSatisfy({ $0 == "=" })
        else { return nil }
        let filling = String(repeating: "A", count: (4 - digits.count % 4) % 4)
        return Base64.bytes(digits + filling).map { Array($0.prefix(digits.count * 3 / 4)) }
    }
}

extension Message.Alert {
    /// Whether it tells only of a run's end, and of no incident.
    package var isOfRun: Bool { incident.isEmpty }

    /// Programs rely on one type for every end of an incident; ``ending`` says which it is.
    fileprivate var eventType: String {
        if isOfRun { return "run.\(kind.rawValue)" }
        return isRecovery ? "incident.recovered" : "incident.\(kind.rawValue)"
    }
}

/// The signatures of Standard Webhooks.
package enum WebhookSignature {
    /// One by each word of `secret`; `time` is in Unix seconds, as the header has it.
    package static func all(by secret: String, id: String, time: String, body: [UInt8]) -> [String]
    {
        let signed = "\(id).\(time).".utf8Bytes + body
        return secret.split(separator: " ").flatMap(Channel.webhookKeys)
            .map { "v1," + Base64.text(Hashing.hmacSHA256(signed, key: $0)) }
    }
}
