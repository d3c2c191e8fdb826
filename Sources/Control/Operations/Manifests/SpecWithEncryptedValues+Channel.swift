// Separates and encrypts the secret fields of a channel.

internal import Documents
internal import Fields
internal import Manifests
internal import Messages
internal import Sealing
internal import Vocabulary

extension SpecWithEncryptedValues {
    /// Encrypts the secret fields of a channel's spec, leaving `encrypted:` placeholders in it.
    ///
    /// A placeholder in `written`, as in an export, keeps the stored secret if the destination is
    /// unchanged. A placeholder that cannot be resolved is an error. It is only a warning if
    /// `written` supplies no other secret and nothing is lost: the channel is new, already lacks
    /// its secrets, or keeps its destination and a ciphertext that this node cannot decrypt.
    init(channel written: Value, of target: ManifestTarget, _ vault: Vault) throws {
        let (key, present, pointer) = (target.key, target.present, target.pointer)
        self.init(spec: written)
        var missing: [String] = []
        let body = JSON.parseIfValid(present?.body ?? []) ?? .null
        let channel = Channel(written)
        let old = Self.decrypted(key, body: body, by: vault)
        let isSameDestination = body["spec"].map { Channel.keepsSecrets(written, of: $0) } ?? false
        let hasNothingToLose = present == nil || !Channel.missingSecrets(inStored: body).isEmpty
        let mayLack = hasNothingToLose || (old == nil && isSameDestination)
        var hidden: [String: Value] = [:]
        for name in Channel.secretFields {
            guard let text = written[name]?.string, !SecretReference.isIndicated(by: text) else {
                continue
            }
            let isURL = name == ChannelSpec.name(of: \.url)
            if text.hasPrefix(Channel.encryptedPrefix) {
                if isSameDestination, let kept = old?[name] {
                    hidden[name] = kept
                } else {
                    missing.append(name)
                }
            } else if !isURL || channel?.hasSecretURL == true {
                hidden[name] = .string(text)
                isChanged = isChanged || hidden[name] != old?[name]
                hasPlainValue = true
                let shown =
                    Channel.encryptedPrefix + (isURL ? Channel.shownOrigin(of: text) : "hidden")
                spec = spec.with([name: .string(shown)])
            }
        }
        // All of a channel's secrets are encrypted as one value, so they must be written together.
        if let name = missing.first, !mayLack || !hidden.isEmpty {
            throw Self.refusal(of: name, Problems.messages.encryptedValueNotKept(), at: pointer)
        }
        let url = channel?.spec.secretReferences[ChannelSpec.name(of: \.url)]
        if url?.storedName != nil, let name = hidden.keys.min() ?? missing.first {
            throw Self.refusal(of: name, Problems.messages.inlineSecretWithStoredURL(), at: pointer)
        }
        if let validationError = Channel(written.with(hidden))?.errorInHost {
            let (field, reason) = (validationError.field, Reason.relaying(validationError.detail))
            // An unchanged channel must not block the rest of an export.
            guard spec == body["spec"], !isChanged else {
                throw Self.refusal(of: field, reason, at: pointer)
            }
            warnings = [Reasons.validation.atField(field, reason)]
        }
        if !hidden.isEmpty {
            encrypted = EncryptedValues.encrypt(hidden, for: key, by: vault)
        } else if !missing.isEmpty {
            // A master with a newer key may be able to decrypt what this one cannot.
            encrypted =
                present.flatMap { EncryptedValues(of: $0).ciphertext } ?? Channel.lostCiphertext
            warnings = [Reasons.warnings.cannotDecrypt(missing)]
        }
        guard let channel else { return }
        warnings += channel.spec.ignoredFields.map {
            Reasons.warnings.ignoredByChannel($0, channel.type.rawValue)
        }
    }

    /// The spec of a stored channel with its secrets; `nil` if they cannot be decrypted.
    private static func decrypted(_ key: ObjectKey, body: Value, by vault: Vault) -> Value? {
        var rules = MessageRules()
        rules.add(key, body: body)
        return rules.decrypted(key, by: vault)?.spec.encoded
    }

    private static func refusal(of field: String, _ reason: Reason, at pointer: String) -> Problem {
        Problem(invalid: field, reason).at("\(pointer)/\(field)", reason)
    }
}
