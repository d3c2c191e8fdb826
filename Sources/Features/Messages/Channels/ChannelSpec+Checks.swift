// Validates a channel's addresses and credentials.

internal import Fields
internal import Vocabulary

extension ChannelSpec {
    static let webSchemes = ["https://", "http://"]
    static let mailSchemes = ["smtp://", "smtps://"]

    /// Checks the constraints that involve several fields.
    static func check(_ spec: Self, _ members: MappingMembers<Self>) {
        guard let channel = Channel(spec) else { return }
        if channel.type.medium == .mail, let sender = members[\.sender],
            sender.string != nil, channel.sender == nil
        {
            let advice = "one address, such as rota@example.com or Rota <rota@example.com>"
            members.location(of: \.sender).reportInvalid(sender, write: advice)
        }
        if channel.type == .mail, members.has(\.user) != members.has(\.secret) {
            members.report(\.user, Reasons.messages.userWithoutSecret())
        }
        for validationError in spec.recipients.compactMap(channel.validationError) {
            members.report(\.recipients, .relaying(validationError))
        }
    }

    /// Requires `{{secret}}` in the `Authorization` header.
    ///
    /// A channel has only one secret, so a second credential for a proxy could not be hidden.
    static func checkHeaders(_ headers: Value, at location: DocumentLocation) {
        for (name, text) in (headers.object ?? [:]).sorted(by: { $0.key < $1.key })
        where name.lowercased() == "authorization" && text.string?.contains("{{secret}}") == false {
            location.report(Reasons.messages.channelSecretExposed(name, "{{secret}}"))
        }
    }
}

extension Format<String> {
    /// A URL with one of `schemes`, or a string that starts with one of `others`.
    static func address(schemes: [String], or others: [String] = []) -> Self {
        secretText(bytes: 4_096).checked { url, location in
            let isAddress =
                schemes.contains { url.hasPrefix($0) && url != $0 }
                && url.utf8.allSatisfy { $0 > 0x20 }  // It has no spaces, tabs or line breaks.
            guard !isAddress, !others.contains(where: url.hasPrefix) else { return }
            location.report(Reasons.messages.addressInvalid(schemes[0]))
        }
    }

    /// A channel's destination: a URL, a secret reference, or an encrypted URL's placeholder.
    static func channelURL(schemes: [String]) -> Self {
        address(schemes: schemes, or: SecretReference.prefixes + [Channel.encryptedPrefix])
            .orSecretReference
            .templates(Channel.parse)
    }

    /// The URL of an additional server, which is not encrypted and so must not contain a secret.
    static var replicaURL: Self {
        address(schemes: ChannelSpec.webSchemes).checked { url, location in
            if Channel.mayHoldSecret(url) { location.report(Reasons.messages.replicaWithSecret()) }
        }
    }

    /// This format, with a check that anything starting like a secret reference is a valid one.
    var orSecretReference: Self {
        inspected { value, location in
            guard let text = value.string, SecretReference.isIndicated(by: text),
                SecretReference(text: text) == nil
            else { return }
            location.report(Reasons.messages.secretReferenceInvalid())
        }
    }
}
