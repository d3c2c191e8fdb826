// Maintains the per-job columns and outlines that the scheduler's index is built from.

internal import SQLite
internal import Vocabulary

/// Caches outline numbers and reference counts in memory during a bulk load.
///
/// An outline holds the fields of a job that the scheduler uses. Jobs with equal ones share a row.
struct OutlineCounts {
    /// The entry limit, which bounds memory; an evicted outline may get a second number.
    private static let limit = 100_000

    private var numbers: [Digest: (number: Int64, users: Int64)] = [:]

    /// Returns the number of `outline`, and increments its reference count.
    mutating func acquire(_ outline: EncodedOutline, in connection: Connection) throws -> Int64 {
        let digest = outline.digest
        if let known = numbers[digest] {
            numbers[digest] = (known.number, known.users + 1)
            return known.number
        }
        if numbers.count >= Self.limit { try write(to: connection) }
        let number = try connection.addOutline(outline)
        numbers[digest] = (number, 1)
        return number
    }

    /// Writes the reference counts other than 1, which new rows start with, and clears the cache.
    mutating func write(to connection: Connection) throws {
        let sql = "UPDATE outline SET users=? WHERE number=?"
        for (number, users) in numbers.values where users != 1 {
            try connection.run(sql, [.integer(users), .integer(number)])
        }
        numbers = [:]
    }
}

/// A row of the table `entry`, which links one job to its outline.
struct EntryRow {
    static let columns = 8

    /// The number of the job's row in `object`.
    let number: Int64
    let uid: UID
    /// `nil` for a job that this release cannot read.
    let outline: Int64?
    let revision: Revision
    let created: Int64

    func bind(_ binder: inout Binder) {
        let bits = UIDBits(uid)
        binder.put(number)
        binder.put(Int64(bitPattern: bits?.high ?? 0))
        binder.put(Int64(bitPattern: bits?.low ?? 0))
        binder.put(.optional(bits == nil ? uid.text : nil))  // Text only if it has no bit form.
        binder.put(.optional(outline))
        binder.put(Int64(revision.epoch))
        binder.put(Int64(clamping: revision.sequence))
        binder.put(created)
    }
}

extension Connection {
    /// Updates the entry of the object in row `number`; `isNew` means that the row was just added.
    func updateEntry(_ record: ObjectRecord, in number: Int64, isNew: Bool) throws {
        guard record.key.kind == .job else { return }
        guard !record.isDeleted else { return try removeEntry(number) }
        let old = isNew ? nil : try self.outline(of: number)
        let encoded = EncodedOutline(of: record.body[...], in: record.key.tenant)
        try write(
            EntryRow(
                number: number,
                uid: record.uid,
                outline: encoded.map(acquireOutline),
                revision: record.revision,
                created: record.createdAt.unixMilliseconds
            )
        )
        // Release the old outline last, so that an unchanged one is not deleted and recreated.
        if let old { try releaseOutline(old) }
    }

    func removeEntry(_ number: Int64) throws {
        let old = try outline(of: number)
        try run("DELETE FROM entry WHERE number=?", [.integer(number)])
        if let old { try releaseOutline(old) }
    }

    private func write(_ entry: EntryRow) throws {
        try prepare("INSERT OR REPLACE INTO entry VALUES (?, ?, ?, ?, ?, ?, ?, ?)").run(entry.bind)
    }

    /// Builds the entries from the job documents, for a file that has none.
    func rebuildEntries() throws {
        let objects = try prepare(
            """
            SELECT number, tenant, uid, epoch, sequence, created, body FROM object
            WHERE kind='job' AND deleted=0
            """
        )
        defer { objects.reset() }
        var counts = OutlineCounts()
        while try objects.step() {
            let row = objects.row
            guard let revision = row.revision(at: 3) else { continue }
            let encoded = EncodedOutline(of: row.blob(6)[...], in: row.text(1))
            try write(
                EntryRow(
                    number: row.integer(0),
                    uid: UID(row.text(2)),
                    outline: encoded.map { try counts.acquire($0, in: self) },
                    revision: revision,
                    created: row.integer(5)
                )
            )
        }
        try counts.write(to: self)
    }

    /// Rebuilds the entries if release 0.1.0, which usually omitted the tenant, wrote any outlines.
    func addTenantsToOutlines() throws {
        // Only an outline with the tenant as its last field ends in `"}`; `x'22'` is the `"`.
        let sql = "SELECT EXISTS(SELECT 1 FROM outline WHERE substr(body, -2, 1)<>x'22')"
        guard try integer(sql) == 1 else { return }
        try inTransaction {
            try execute("DELETE FROM outline")
            try rebuildEntries()
        }
    }

    fileprivate func addOutline(_ outline: EncodedOutline) throws -> Int64 {
        let sql = "INSERT INTO outline(digest, users, body) VALUES (?, 1, ?)"
        try run(sql, [.blob(outline.digest.bytes), .blob(outline.bytes)])
        return lastInsertedRow
    }

    private func outline(of number: Int64) throws -> Int64? {
        let sql = "SELECT outline FROM entry WHERE number=?"
        return try query(sql, [.integer(number)]) { $0.optionalInteger(0) }.first ?? nil
    }

    private func acquireOutline(_ outline: EncodedOutline) throws -> Int64 {
        let sql = "SELECT number FROM outline WHERE digest=?"
        let known = try query(sql, [.blob(outline.digest.bytes)]) { $0.integer(0) }.first
        guard let known else { return try addOutline(outline) }
        try run("UPDATE outline SET users=users+1 WHERE number=?", [.integer(known)])
        return known
    }

    private func releaseOutline(_ number: Int64) throws {
        try run("UPDATE outline SET users=users-1 WHERE number=?", [.integer(number)])
        try run("DELETE FROM outline WHERE number=? AND users<=0", [.integer(number)])
    }
}
