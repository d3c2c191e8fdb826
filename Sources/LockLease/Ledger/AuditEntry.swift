// The audit log: who did what, kept newest first in the ledger.

package import Vocabulary

/// The actor behind an audited action, and how the request arrived.
package struct AuditSource: Equatable, Sendable {
    package var name: String
    /// The client's address; empty for a command on a member's host.
    package var address: String
    /// How the caller was authenticated, as in `token 5f0c0f1e9a3b` or `session`.
    package var via: String
    /// The master that took the request.
    package var master: String

    package init(name: String, address: String = "", via: String = "", master: String = "") {
        self.name = name
        self.address = address
        self.via = via
        self.master = master
    }
}

package struct AuditEntry: Equatable, Sendable {
    /// The most characters in a line of a diff.
    private static let lineLimit = 500
    /// The most lines of a diff, including the one that counts the omitted ones.
    private static let diffLimit = 50
    /// The tenant name used for actions on the whole cluster.
    package static let cluster = "*"

    package let source: AuditSource
    /// Noun and verb, as in `job.pause`.
    package let action: String
    package let subject: String
    package let tenant: String
    package let at: Instant
    /// The changes that the action made, one line per field.
    package let diff: [String]

    /// Creates an entry, truncating `diff` to 50 lines of 500 characters each.
    package init(
        _ action: String,
        _ subject: String,
        in tenant: String = cluster,
        by source: AuditSource,
        at: Instant,
        diff: [String] = []
    ) {
        self.source = source
        self.action = action
        self.subject = subject
        self.tenant = tenant
        self.at = at
        let kept = Self.diffLimit - 1
        let lines =
            diff.count > Self.diffLimit
            ? diff.prefix(kept) + ["… and \(diff.count - kept) more"] : diff
        self.diff = lines.map { line in
            line.unicodeScalars.count > Self.lineLimit
                ? String(line.unicodeScalars.prefix(Self.lineLimit - 1)) + "…" : line
        }
    }
}

extension AuditEntry: StoredValue {
    static let prefix = "audit/"
    /// The ledger key that holds the newest entry's number.
    static let counter = "local/audit"

    /// The lowest entry number for `moment`.
    ///
    /// Numbers follow the store's clock and never decrease. So they are in commit order, old
    /// entries form a range, and a backup's entries sort before those of the new cluster.
    package static func firstNumber(at moment: Instant) -> Int64 { moment.unixMilliseconds * 1_000 }

    /// The ledger key for entry `number`, inverted because etcd pages only in ascending order.
    static func key(_ number: Int64) -> String { prefix + (.max - max(0, number)).ledgerKey }

    package func write(to writer: inout ByteWriter) {
        for text in [
            action, subject, tenant, source.name, source.address, source.via, source.master,
        ] { writer.put(text) }
        writer.put(at)
        writer.put(each: diff) { $0.put($1) }
    }

    package init(from reader: inout ByteReader) throws(UnreadableValue) {
        (action, subject, tenant) = try (reader.text(), reader.text(), reader.text())
        source = try AuditSource(
            name: reader.text(),
            address: reader.text(),
            via: reader.text(),
            master: reader.text()
        )
        at = try reader.instant()
        diff = try reader.texts()
    }
}

extension LeaseStore {
    /// The newest entries numbered between `after` and `before`, newest first.
    ///
    /// Numbers are in commit order, so a caller that continues `after` the newest misses no entry.
    package func audit(
        after: Int64 = 0,
        before: Int64 = .max,
        limit: Int
    ) async throws(StoreError) -> [(number: Int64, entry: AuditEntry)] {
        var range = LedgerRange(under: AuditEntry.key(before))  // Higher numbers have lower keys.
        range.before = AuditEntry.key(after)
        return try await ledger(in: range, limit: limit).map { row throws(StoreError) in
            guard let rest = Int64(row.key.dropFirst(AuditEntry.prefix.count)), rest >= 0,
                let entry = ifValid({ try AuditEntry(row.value) })
            else { throw .corrupt("\(row.key) cannot be decoded") }
            return (.max - rest, entry)
        }
    }

    package func pruneAudit(before oldest: Instant) async throws(StoreError) {
        var range = LedgerRange(under: AuditEntry.prefix)
        range.after = AuditEntry.key(AuditEntry.firstNumber(at: oldest))
        try await clear(range)
    }
}
