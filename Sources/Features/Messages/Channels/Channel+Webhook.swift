// Builds requests according to Standard Webhooks 1.0.0.

internal import Fields
internal import Sealing
internal import Vocabulary

extension Channel {
    private static let webhookSecretPrefix = "whsec_"

    func webhook(_ message: Message, _ now: Instant) -> ChannelRequest {
        let about = Value.sparse([
            "tenant": .string(message.tenant), "job": .string(message.job),
            "run": .string(message.run), "to": .string(message.address.recipient),
            "alert": message.alert?.encoded ?? .null, "receipt": .string(message.receiptURL),
            "possibly_sent_before": .bool(message.mayBeSent),
        ])
        let event: Value = [
            "type": .string(message.alert?.eventType ?? "message"),
            "timestamp": .of(message.created),
            "data": message.document.value.with(about.object ?? [:]),
        ]
        var request = ChannelRequest.json(url, event)
        request.headers += [
            ("webhook-id", message.id), ("webhook-timestamp", "\(now.unixSeconds)"),
        ]
        if !secret.isEmpty {
            let signature = webhookSignature(id: message.id, at: now, body: request.body)
            request.headers.append(("webhook-signature", signature))
        }
        return request
    }

    /// Signs with each space-separated key in the secret, which allows rotation without downtime.
    func webhookSignature(id: String, at now: Instant, body: [UInt8]) -> String {
        WebhookSignature.all(by: secret, id: id, time: "\(now.unixSeconds)", body: body)
            .joined(separator: " ")
    }

    /// The signing keys that a receiver might derive from `word`, one word of the secret.
    ///
    /// `whsec_` followed by valid base64 gives one key. Any other word gives its own bytes, which
    /// some receivers use, and then, if possible, its lenient base64 decoding, which the reference
    /// libraries use.
    fileprivate static func webhookKeys(of word: Substring) -> [[UInt8]] {
        let digits = word.trimmingPrefix(webhookSecretPrefix)
        if word.hasPrefix(webhookSecretPrefix), let key = Base64.bytes(String(digits)) {
            return [key]
        }
        return [Array(word.utf8), decoded(looseBase64: digits)].compactMap(\.self)
    }

    /// Decodes base64 with any padding or none, ignoring leftover bits at the end.
    private static func decoded(looseBase64 text: Substring) -> [UInt8]? {
        let digits = text.prefix { $0 != "=" }
        guard !digits.isEmpty, digits.count % 4 != 1,
            text.dropFirst(digits.count).allSatisfy({ $0 == "=" })
        else { return nil }
        // Fill the last group with `A` (zero bits), and cut off the bytes that this adds.
        let filling = String(repeating: "A", count: (4 - digits.count % 4) % 4)
        return Base64.bytes(digits + filling).map { Array($0.prefix(digits.count * 3 / 4)) }
    }
}

extension Message.Alert {
    /// Whether the alert only reports a finished run, rather than an incident.
    package var isOfRun: Bool { incident.isEmpty }

    /// The event type; clients rely on one type for all closings, which ``ending`` distinguishes.
    fileprivate var eventType: String {
        if isOfRun { return "run.\(kind.rawValue)" }
        return isRecovery ? "incident.recovered" : "incident.\(kind.rawValue)"
    }
}

/// The signatures of Standard Webhooks.
package enum WebhookSignature {
    /// Signs with each word of `secret`; `time` is in Unix seconds, exactly as in the header.
    package static func all(by secret: String, id: String, time: String, body: [UInt8]) -> [String]
    {
        let signed = "\(id).\(time).".utf8Bytes + body
        return keys(in: secret).map { "v1," + Base64.text(Hashing.hmacSHA256(signed, key: $0)) }
    }

    /// The signing keys that the words of `secret` stand for.
    package static func keys(in secret: String) -> [[UInt8]] {
        secret.split(separator: " ").flatMap(Channel.webhookKeys)
    }
}
