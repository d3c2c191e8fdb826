// Access to the ledger, the store's key-value area for users, the audit log and other records.

internal import Documents
package import LockLease
internal import Manifests
package import Vocabulary
internal import Platform

/// Reads and writes JSON in the ledger; an entry that is not JSON is ignored and reported.
package struct Ledger: Sendable {
    /// The most attempts of a change that conflicts with others.
    private static let attemptLimit = 20

    private let store: any LeaseStore

    package init(_ store: any LeaseStore) { self.store = store }

    /// The documents of those keys that have one.
    package func values(_ keys: [String]) async throws -> [String: Value] {
        try await store.ledger(keys: keys).reduce(into: [:]) {
            $0[$1.key] = document($1.value, at: $1.key)
        }
    }

    func value(_ key: String) async throws -> Value? { try await values([key])[key] }

    /// The entry at `key`, undecoded.
    package func bytes(_ key: String) async throws -> [UInt8]? {
        try await store.ledger(key)
    }

    /// All documents under `prefix` in order, each with the rest of its key.
    func values(under prefix: String) async throws -> [(name: String, value: Value)] {
        try await store.ledger(under: prefix).map {
            (String($0.key.dropFirst(prefix.count)), document($0.value, at: $0.key) ?? .null)
        }
    }

    private func document(_ bytes: [UInt8], at key: String) -> Value? {
        store.decoded(bytes, at: key) { try JSON.parse($0) }
    }

    /// The first `limit` entries of `range`, undecoded.
    func entries(in range: LedgerRange, limit: Int) async throws -> [LedgerEntry] {
        try await store.ledger(in: range, limit: limit)
    }

    /// Makes `writes` in one commit; throws ``Problem/concurrentChange`` if an expectation fails.
    package func post(_ writes: [LedgerWrite]) async throws {
        try await store.post(writes)
    }

    /// Commits `new` at `key` if the entry still holds `old`; `nil` means absent.
    func replace(_ key: String, _ old: Value?, by new: Value?) async throws {
        try await post(LedgerWrite.replace(key, old, by: new))
    }

    /// Runs the read-modify-write `change`, and retries it while concurrent writes conflict.
    package static func retrying<Answer>(
        _ change: () async throws -> Answer
    ) async throws -> Answer {
        for attempt in 1..<attemptLimit {
            do { return try await change() } catch {
                guard error.problem == .concurrentChange else { throw error }
                await Task.pause(for: .milliseconds(Int.random(in: 0...5 * attempt)))
            }
        }
        return try await change()
    }
}

extension LedgerWrite {
    /// The compare-and-set writes that replace the document `old` with `new`; `nil` means absent.
    package static func replace(_ key: String, _ old: Value?, by new: Value?) -> [Self] {
        [.expect(key, old.map { JSON.bytes($0) }), .setting(key, to: new)]
    }

    /// The writes that replace `old` at `key` with a random value, as an optimistic lock.
    ///
    /// Of several commits that have read the same `old` and include these writes, only one
    /// succeeds.
    static func renew(_ key: String, _ old: Value?) -> [Self] {
        replace(key, old, by: .string(RequestID.random.text))
    }

    /// The write that stores `document`, or removes the entry if that is `nil`.
    package static func setting(_ key: String, to document: Value?) -> Self {
        document.map { .put(key, JSON.bytes($0)) } ?? .remove(key)
    }
}
