// The values of an object that only members can read.

internal import Documents
internal import Fields
package import Sealing
package import Vocabulary

/// What a stored body keeps beside its spec: values by the names of their fields, sealed as one.
///
/// They open only under the key of their own object, so a copy in another tenant's is of no use.
package struct SealedValues: Sendable {
    /// Their place in the body.
    package static let field = "sealed"
    /// That of the time at which people wrote them; a change of keys edits the object too.
    package static let timeField = "sealed_at"

    private let key: ObjectKey
    private let body: Value

    package init(of record: ObjectRecord) {
        key = record.key
        body = ifValid { try Value(stored: record.body) } ?? .null
    }

    /// What the body of `key` holds for `values`.
    package static func seal(
        _ values: [String: Value],
        for key: ObjectKey,
        by vault: Vault
    ) -> String {
        vault.seal(JSON.bytes(.object(values)), for: key.description)
    }

    /// As the body holds them; `nil` if it has none.
    package var text: String? { body[Self.field]?.string }

    /// When people last changed them, where the body says it.
    package var writtenAt: Instant? { body[Self.timeField]?.instant }

    /// The values; `nil` if there are none, or `vault` has no key for them.
    package func opened(by vault: Vault) -> [String: Value]? {
        guard let bytes = text.flatMap({ vault.open($0, for: key.description) }) else { return nil }
        return JSON.parseIfValid(bytes, limit: bytes.count)?.object
    }

    /// The fields that have to be written before the object is of use to those who have `vault`.
    package func missingFields(for vault: Vault) -> [String] {
        guard let kind = key.kind.manifestKind, opened(by: vault) == nil else { return [] }
        return kind.described.spec.sealedFields(in: body[Manifest.Key.spec] ?? .null)
    }

    /// The body with its values sealed by `new`; `nil` unless only `old` opens them.
    package func body(movedFrom old: Vault, to new: Vault) -> [UInt8]? {
        guard opened(by: new) == nil, let values = opened(by: old) else { return nil }
        let text = Self.seal(values, for: key, by: new)
        return JSON.bytes(body.with([Self.field: .string(text)]))
    }
}

extension ManifestKind {
    /// Whether its objects may have ``SealedValues``.
    package var hasSealedValues: Bool {
        shape.mergedFields.contains { $0.traits.contains(.secret) }
    }
}
