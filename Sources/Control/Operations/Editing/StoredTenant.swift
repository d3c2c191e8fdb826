// A tenant's settings as they stand in the ledger.

internal import LockLease
internal import Manifests
internal import Vocabulary

/// The settings are two entries, since release 0.2.0 refuses a quota that it does not know.
struct StoredTenant {
    static let laterQuotas = LedgerKind.laterQuotas.prefix

    let name: String
    let spec: TenantSpec
    private let entries: [String: Value]

    static func keys(of name: String) -> [String] { [Editor.tenants + name, laterQuotas + name] }

    /// `entries`: What the ledger has under ``keys(of:)``.
    init(_ name: String, among entries: [String: Value]) throws(Problem) {
        self.name = name
        self.entries = entries
        spec = try TenantSpec(
            stored: entries[Editor.tenants + name],
            laterQuotas: entries[Self.laterQuotas + name]
        )
    }

    /// Whether anybody has set anything for it.
    var exists: Bool { entries[Editor.tenants + name] != nil }

    /// The writes that put `new` in its place unless somebody else was faster; `nil` removes it.
    func writes(replacingBy new: TenantSpec?) -> [LedgerWrite] {
        zip(Self.keys(of: name), [new?.stored.spec, new?.stored.laterQuotas]).flatMap {
            LedgerWrite.replace($0, entries[$0], by: $1)
        }
    }
}

extension Ledger {
    /// One read of the store.
    func tenant(_ name: String) async throws(Problem) -> StoredTenant {
        try StoredTenant(name, among: try await values(StoredTenant.keys(of: name)))
    }
}
