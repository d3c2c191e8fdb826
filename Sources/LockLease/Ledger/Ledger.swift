// The ledger: ordered key-value data that the store keeps beside the job list, outside gossip.

package import Vocabulary

/// One operation on the ledger; all operations of one call are applied atomically.
///
/// Keys are strings without NUL, ordered bytewise. The first segment names the owner, as in
/// `user/ada`.
package enum LedgerWrite: Equatable, Sendable {
    /// The call fails with ``StoreError/ledgerChanged(_:)`` unless the key has this value, or none.
    ///
    /// A call has at most ten of these.
    case expect(String, [UInt8]?)
    case put(String, [UInt8])
    case remove(String)
    /// Appends an entry to the audit log.
    case audit(AuditEntry)

    static let expiries = "expiry/"

    /// Schedules the removal of every key that begins with `prefix`, at or after `end`.
    package static func expire(_ prefix: String, at end: Instant) -> Self {
        .put("\(expiries)\(end.unixMilliseconds.ledgerKey)/\(prefix)", Array(prefix.utf8))
    }
}

package struct LedgerEntry: Equatable, Sendable {
    package let key: String
    package let value: [UInt8]

    package init(key: String, value: [UInt8]) {
        self.key = key
        self.value = value
    }
}

/// A range of ledger keys, exclusive at both ends.
package struct LedgerRange: Equatable, Sendable {
    /// How many entries are read at a time.
    fileprivate static let pageSize = 500

    package var after: String
    package var before: String

    /// Creates the range of all keys that extend `prefix`.
    package init(under prefix: String) {
        after = prefix
        before = prefix + "\u{10FFFF}"
    }
}

extension Int64 {
    /// The number zero-padded, so that non-negative values sort correctly as strings.
    package var ledgerKey: String { Swift.max(0, self).padded(to: 19) }
}

extension LeaseStore {
    package func ledger(_ key: String) async throws(StoreError) -> [UInt8]? {
        try await ledger(keys: [key])[key]
    }

    /// Returns all entries under `prefix` in order; the paged read is not a consistent snapshot.
    package func ledger(under prefix: String) async throws(StoreError) -> [LedgerEntry] {
        var range = LedgerRange(under: prefix)
        var found: [LedgerEntry] = []
        while true {
            let page = try await ledger(in: range, limit: LedgerRange.pageSize)
            found += page
            guard page.count == LedgerRange.pageSize, let last = page.last else { return found }
            range.after = last.key
        }
    }

    /// Removes what has expired by `now`.
    package func pruneLedger(at now: Instant) async throws(StoreError) {
        var due = LedgerRange(under: LedgerWrite.expiries)
        due.before = LedgerWrite.expiries + now.unixMilliseconds.ledgerKey
        let expired = try await ledger(in: due, limit: LedgerRange.pageSize)
        guard !expired.isEmpty else { return }
        let prefixes = expired.map { String(decoding: $0.value, as: UTF8.self) }.withoutDuplicates
        for prefix in prefixes { try await clear(LedgerRange(under: prefix)) }
        // Such a range leaves out the key that is the prefix itself.
        try await post(prefixes.map { .remove($0) })
        try await post(expired.map { .remove($0.key) })
        if expired.count == LedgerRange.pageSize, !Task.isCancelled {
            try await pruneLedger(at: now)
        }
    }

    /// Removes the keys in `range` in small commits, so that other calls can proceed in between.
    func clear(_ range: LedgerRange) async throws(StoreError) {
        while case let page = try await ledger(in: range, limit: 250), !page.isEmpty {
            try await post(page.map { .remove($0.key) })
        }
    }
}
