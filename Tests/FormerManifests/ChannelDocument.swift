// What is said of a channel.

internal import Messages
package import Vocabulary

/// The spec of a channel.
package enum ChannelDocument {
    private static let common = [
        "type", "description", "url", "secret", "user", "from", "to", "rate", "language", "keep",
    ]

    private static func fieldNames(_ type: ChannelType?) -> [String] {
        switch type {
        case .mail: ["starttls"]
        case .aliyunSMS, .aliyunCall: ["template_code", "variables"]
        case .webhook, .twilioSMS, .twilioCall: ["receipts"]
        case .http: ["method", "headers", "body", "encoding", "success", "later", "id", "receipts"]
        case _: []
        }
    }

    /// Checks what somebody wrote; its secrets are still in what this answers, and in no fault.
    package static func spec(_ value: Value, at pointer: String) throws(Problem) -> Value {
        let type = ChannelType(rawValue: value.text("type"))
        try MappingReader.read(value, at: pointer, known: common + fieldNames(type)) { fields in
            fields.demand(["type"] + (type?.needs ?? []))
            fields.word("type", of: ChannelType.allCases.map(\.rawValue))
            fields.word("language", of: ["en", "zh"])
            for name in ["description", "user", "from", "template_code", "id", "secret"] {
                _ = fields.text(name, limit: 1_000)
            }
            _ = (
                fields.integer("rate", in: 1...6_000), fields.bool("starttls"),
                fields.duration("keep", in: .seconds(4 * 86_400) ... .seconds(400 * 86_400))
            )
            for name in Channel.secretFields
            where value.text(name).hasPrefix("file:")
                && SecretReference(text: value.text(name)) == nil
            {
                fields.fault(
                    name,
                    "this is no place for a secret; write one such as file:/etc/rota/secrets/chat"
                )
            }
            checkAddress(
                "url",
                schemes: type == .mail ? ["smtp://", "smtps://"] : ["https://", "http://"],
                or: ["file:", Channel.sealedMark],
                fields
            )
            checkAddress("receipts", schemes: ["https://", "http://"], fields)
            if type?.medium == .mail, let from = fields["from"], from.string?.isMailbox == false {
                fields.wrong("from", from, write: "one address, such as rota@example.com")
            }
            if type == .mail, (fields["user"] == nil) != (fields["secret"] == nil) {
                fields.fault("user", "write both user and secret, or neither")
            }
            for recipient in fields.oneOrMore("to") {
                if let flaw = Channel(value)?.flaw(ofRecipient: recipient) {
                    fields.fault("to", flaw)
                }
            }
            checkForm(fields)
        }
        return value.withoutNulls
    }

    private static func checkAddress(
        _ name: String,
        schemes: [String],
        or others: [String] = [],
        _ fields: MappingReader
    ) {
        guard let url = fields.text(name, limit: 4_096), !others.contains(where: url.hasPrefix)
        else { return }
        if !schemes.contains(where: { url.hasPrefix($0) && url != $0 })
            || url.utf8.contains(where: { $0 <= 0x20 })
        {
            fields.fault(name, "this is no address; write one such as \(schemes[0])HOST:PORT")
        }
    }

    private static func checkForm(_ fields: MappingReader) {
        fields.word("method", of: ["POST", "PUT", "GET"])
        fields.word("encoding", of: Channel.encodings.keys.sorted())
        for name in ["headers", "variables", "success", "later"] { fields.demandTexts(name) }
        _ = fields.text("body", limit: 8_192)
        for name in ["url", "headers", "variables", "body"] {
            fields.checkTexts(name, by: Channel.parse)
        }
        // A channel has one secret, so a second credential, for a proxy, could not be hidden.
        for (name, text) in fields["headers"]?.object ?? [:]
        where name.lowercased() == "authorization" && text.string?.contains("{{secret}}") == false {
            fields.fault("headers", "everybody would see \(name); write {{secret}} in it")
        }
    }
}
