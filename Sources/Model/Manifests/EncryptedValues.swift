// An object's encrypted values, which only cluster members can read.

internal import Documents
internal import Fields
package import Sealing
package import Vocabulary

/// The secret values stored next to a spec, keyed by field name and encrypted together.
///
/// They are bound to their object's `ObjectKey`, so a copy in another tenant's object cannot be
/// decrypted.
package struct EncryptedValues: Sendable {
    /// The body field that holds the encrypted values.
    package static let field = "sealed"
    /// The body field for the time at which a user last set the values.
    ///
    /// The object's modification time cannot tell this, because key rotation also changes it.
    package static let timeField = "sealed_at"

    private let key: ObjectKey
    private let body: Value

    package init(of record: ObjectRecord) {
        key = record.key
        body = ifValid { try Value(stored: record.body) } ?? .null
    }

    /// Encrypts `values` for storage in the body of the object at `key`.
    package static func encrypt(
        _ values: [String: Value],
        for key: ObjectKey,
        by vault: Vault
    ) -> String {
        vault.seal(JSON.bytes(.object(values)), for: key.description)
    }

    /// The stored ciphertext; `nil` if the body has none.
    package var ciphertext: String? { body[Self.field]?.string }

    /// The time at which a user last changed the values, if the body records it.
    package var writtenAt: Instant? { body[Self.timeField]?.instant }

    /// Decrypts the values; returns `nil` if there are none, or `vault` has no key for them.
    package func decrypted(by vault: Vault) -> [String: Value]? {
        guard let bytes = ciphertext.flatMap({ vault.open($0, for: key.description) }) else {
            return nil
        }
        return JSON.parseIfValid(bytes, limit: bytes.count)?.object
    }

    /// Returns the secret fields that must be set because `vault` cannot decrypt values for them.
    package func missingFields(for vault: Vault) -> [String] {
        guard let kind = key.kind.manifestKind, decrypted(by: vault) == nil else { return [] }
        return kind.descriptor.spec.encryptedFields(in: body[Manifest.Key.spec] ?? .null)
    }

    /// Returns the body with its values decrypted by `old` and encrypted again by `new`.
    ///
    /// Returns `nil` if `new` can already decrypt them, or if `old` cannot.
    package func body(movedFrom old: Vault, to new: Vault) -> [UInt8]? {
        guard decrypted(by: new) == nil, let values = decrypted(by: old) else { return nil }
        let ciphertext = Self.encrypt(values, for: key, by: new)
        return JSON.bytes(body.with([Self.field: .string(ciphertext)]))
    }
}

extension ManifestKind {
    /// Whether objects of this kind may have ``EncryptedValues``.
    package var hasEncryptedValues: Bool {
        shape.mergedFields.contains { $0.traits.contains(.secret) }
    }
}
