internal import Documents
internal import Manifests
internal import Vocabulary

/// A validated spec, split for storing into its public fields and its encrypted values.
struct SpecWithEncryptedValues {
    var spec: Value
    /// The ``EncryptedValues``, as stored in the body.
    var encrypted: String?
    /// When the encrypted values last changed, for kinds that record this.
    var encryptedAt: Instant?
    /// Whether the spec contained a plain-text value, which is now encrypted.
    var hasPlainValue = false
    /// Whether an encrypted value differs from the stored one.
    var isChanged = false
    /// Warnings about what must still be set before the object can be used.
    var warnings: [Reason] = []

    /// The body to store in the job list.
    var body: [UInt8] {
        var members = [Manifest.Key.spec.rawValue: spec]
        members[EncryptedValues.field] = encrypted.map(Value.string)
        members[EncryptedValues.timeField] = encryptedAt.map { .of($0) }
        return JSON.bytes(.object(members))
    }
}
