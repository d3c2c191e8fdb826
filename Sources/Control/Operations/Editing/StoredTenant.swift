// A tenant's settings as stored in the ledger.

internal import LockLease
internal import Manifests
internal import Vocabulary

/// A tenant's settings, split over two entries because release 0.2.0 refuses unknown quotas.
struct StoredTenant {
    private static let settings = LedgerKind.settings.prefix
    /// The key prefix of the entry with the quotas that were introduced after release 0.2.0.
    private static let laterQuotas = LedgerKind.laterQuotas.prefix

    let name: String
    let spec: TenantSpec
    private let entries: [String: Value]

    static func keys(of name: String) -> [String] { [settings + name, laterQuotas + name] }

    /// Decodes the settings from the ledger's `entries` under ``keys(of:)``.
    init(_ name: String, among entries: [String: Value]) throws {
        self.name = name
        self.entries = entries
        spec = try TenantSpec(
            stored: entries[Self.settings + name],
            newerQuotas: entries[Self.laterQuotas + name]
        )
    }

    var exists: Bool { entries[Self.settings + name] != nil }

    /// The compare-and-set writes that replace the settings with `new`; `nil` removes them.
    func writes(replacingBy new: TenantSpec?) -> [LedgerWrite] {
        zip(Self.keys(of: name), [new?.stored.spec, new?.stored.laterQuotas]).flatMap {
            LedgerWrite.replace($0, entries[$0], by: $1)
        }
    }
}

extension Ledger {
    /// Reads a tenant's stored settings, with one read of the store.
    func tenant(_ name: String) async throws -> StoredTenant {
        try StoredTenant(name, among: try await values(StoredTenant.keys(of: name)))
    }
}
