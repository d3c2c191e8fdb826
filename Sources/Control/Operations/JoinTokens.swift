package import API
internal import Fields
package import LockLease
internal import Sealing
internal import Vocabulary

/// The credentials with which hosts join a cluster without a person.
///
/// They are always read from the store itself, so that a revocation is immediate.
package struct JoinTokens: Sendable {
    private static let digestField = "digest"

    private let ledger: Ledger

    package init(_ store: any LeaseStore) { ledger = Ledger(store) }

    /// All tokens in the order of their names, including expired ones.
    package func all() async throws -> [JoinTokenView] {
        try await ledger.values(under: LedgerKind.joinToken.prefix).map {
            JoinTokenView(lenient: $0.value)
        }
    }

    /// Stores `token` with the `digest` of its secret; returns `false` if its name is taken.
    package func add(
        _ token: JoinTokenView,
        digest: String,
        audit: AuditEntry
    ) async throws -> Bool {
        let key = LedgerKind.joinToken.key(token.name)
        guard try await ledger.bytes(key) == nil else { return false }
        let stored = token.value.with([Self.digestField: .string(digest)])
        try await ledger.post(LedgerWrite.replace(key, nil, by: stored) + [.audit(audit)])
        return true
    }

    /// The token called `name`, if it exists and its secret has `digest`.
    package func token(_ name: String, digest: String) async throws -> JoinTokenView? {
        guard let stored = try await ledger.value(LedgerKind.joinToken.key(name)),
            Hashing.areEqual(Array(stored.text(Self.digestField).utf8), Array(digest.utf8))
        else { return nil }
        return JoinTokenView(lenient: stored)
    }

    /// Revokes the token called `name`; returns `false` if there is none.
    package func remove(_ name: String, audit: AuditEntry) async throws -> Bool {
        let key = LedgerKind.joinToken.key(name)
        guard try await ledger.bytes(key) != nil else { return false }
        try await ledger.post([.remove(key), .audit(audit)])
        return true
    }
}
