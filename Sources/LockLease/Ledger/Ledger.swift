// What the store keeps beside the list, and gossip does not carry: values under ordered keys.

package import Vocabulary

/// One step of a change to the ledger; the steps of one call happen together or not at all.
///
/// Keys are text without NUL, in the order of their bytes. The first word names the owner, as in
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

    /// Has upkeep remove every key that begins with `prefix`, from `end` on.
    package static func expire(_ prefix: String, at end: Instant) -> Self {
        .put("\(expiries)\(end.unixMilliseconds.ledgerKey)/\(prefix)", Array(prefix.utf8))
    }
}

/// A key of the ledger with its value.
package struct LedgerEntry: Equatable, Sendable {
    package let key: String
    package let value: [UInt8]

    package init(key: String, value: [UInt8]) {
        self.key = key
        self.value = value
    }
}

/// The keys of the ledger between two texts, which are both left out.
package struct LedgerRange: Equatable, Sendable {
    package var after: String
    package var before: String

    /// The keys that go on from `prefix`.
    package init(under prefix: String) {
        after = prefix
        before = prefix + "\u{10FFFF}"
    }
}

extension Int64 {
    /// Digits that sort as the numbers from zero on do.
    package var ledgerKey: String { Swift.max(0, self).padded(to: 19) }
}

extension LeaseStore {
    /// The value under one key.
    package func ledger(_ key: String) async throws(StoreError) -> [UInt8]? {
        try await ledger(keys: [key])[key]
    }

    /// Every entry under `prefix`, in order; read page by page, and so not of one moment.
    package func ledger(under prefix: String) async throws(StoreError) -> [LedgerEntry] {
        var range = LedgerRange(under: prefix)
        var found: [LedgerEntry] = []
        while true {
            let page = try await ledger(in: range, limit: 500)
            found += page
            guard page.count == 500, let last = page.last else { return found }
            range.after = last.key
        }
    }

    /// Removes what has expired by `now`.
    package func pruneLedger(at now: Instant) async throws(StoreError) {
        var due = LedgerRange(under: LedgerWrite.expiries)
        due.before = LedgerWrite.expiries + now.unixMilliseconds.ledgerKey
        let expired = try await ledger(in: due, limit: 500)
        for entry in expired {
            try await clear(LedgerRange(under: String(decoding: entry.value, as: UTF8.self)))
        }
        if !expired.isEmpty { try await post(expired.map { .remove($0.key) }) }
        if expired.count == 500, !Task.isCancelled { try await pruneLedger(at: now) }
    }

    /// Removes the keys of `range` in small commits, between which others get on.
    func clear(_ range: LedgerRange) async throws(StoreError) {
        while case let page = try await ledger(in: range, limit: 250), !page.isEmpty {
            try await post(page.map { .remove($0.key) })
        }
    }
}
