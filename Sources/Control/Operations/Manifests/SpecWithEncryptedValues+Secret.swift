// Separates and encrypts the value of a secret.

internal import Fields
internal import Manifests
internal import Sealing
internal import Vocabulary

extension SpecWithEncryptedValues {
    /// Encrypts the value in a secret's spec; if it has none, keeps the stored ciphertext.
    init(secret written: Value, of target: ManifestTarget, _ vault: Vault, at now: Instant) {
        var secret = SecretSpec(lenient: written)
        let values = secret.value.take().map { [SecretSpec.name(of: \.value): Value.string($0)] }
        let stored = target.present.map(EncryptedValues.init)
        let old = stored?.decrypted(by: vault)
        self.init(spec: secret.encoded)
        hasPlainValue = values != nil
        isChanged = hasPlainValue && values != old
        if let values, isChanged {
            encrypted = EncryptedValues.encrypt(values, for: target.key, by: vault)
            encryptedAt = now
        } else {
            encrypted = stored?.ciphertext
            encryptedAt = stored?.writtenAt
        }
        guard values == nil, old == nil else { return }  // Warn only if there is no value at all.
        warnings = [Reasons.warnings.secretWithoutValue(target.key.name)]
    }
}
