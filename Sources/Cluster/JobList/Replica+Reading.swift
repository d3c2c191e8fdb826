// Reads from the replica (the local job list): single objects, pages of objects, and past changes.
//
// A horizon is the revision up to which changes, or records of deletions, have been dropped.

package import Gossip
internal import SQLite
internal import Sealing
internal import Synchronization
package import Vocabulary

extension Replica {
    /// The object called `key`; `nil` if there is none or it is deleted.
    package nonisolated func record(_ key: ObjectKey) async throws(ReplicaError) -> ObjectRecord? {
        let version = version
        if let known = recordCache.content(of: key, at: version) { return known }
        let condition = "\(ObjectKey.isEqual) AND deleted=0"
        let record = try await reading { try $0.records(where: condition, key.columns).first }
        let bytes = key.tenant.utf8.count + key.name.utf8.count + (record?.body.count ?? 0)
        recordCache.keep(record, of: key, bytes: bytes, at: version)
        return record
    }

    /// The object whose uid is `uid`; `nil` if there is none or it is deleted.
    package nonisolated func record(uid: UID) async throws(ReplicaError) -> ObjectRecord? {
        try await reading { try $0.record(uid: uid) }
    }

    /// Returns live objects of one kind in key order after `key`; the result is empty at the end.
    ///
    /// A page holds at most `limit` objects and about ``ReplicaSettings/pageBytes``, so a short
    /// page is not necessarily the last. A `nil` tenant selects all tenants, ordered by tenant,
    /// then name.
    package nonisolated func records(
        kind: ObjectKind,
        tenant: String?,
        after key: ObjectKey?,
        limit: Int
    ) async throws(ReplicaError) -> [ObjectRecord] {
        let kindValue = SQLValue.text(kind.rawValue)
        guard let tenant else {
            let start = key ?? ObjectKey(tenant: "", kind: kind, name: "")
            // Without the unary plus, SQLite sorts all remaining jobs for each page. Other kinds
            // are looked up tenant by tenant, to avoid scanning a million jobs.
            let bounds =
                kind == .job
                ? "\(ObjectKey.isAfter) AND +kind=?"
                : "tenant IN (\(Self.tenants)) AND (+tenant, kind, name)>(?, ?, ?) AND kind=?"
            let values = start.columns + [kindValue]
            return try await page(where: "\(bounds) AND deleted=0", values, limit: limit).records
        }
        var after = ObjectKey(tenant: tenant, kind: kind, name: "")
        if let key, key > after { after = key }
        let isPastRange = after.tenant != tenant || after.kind != kind
        if isPastRange { return [] }
        return try await page(
            where: "tenant=? AND kind=? AND name>? AND deleted=0",
            [.text(tenant), kindValue, .text(after.name)],
            limit: limit
        ).records
    }

    /// A query for the distinct tenants, which takes one index seek per tenant.
    private static let tenants = """
        WITH RECURSIVE next(name) AS (
            SELECT min(tenant) FROM object
            UNION ALL
            SELECT (SELECT min(tenant) FROM object WHERE tenant>next.name)
            FROM next WHERE name NOT NULL)
        SELECT name FROM next
        """

    /// How many objects of one kind and tenant are not deleted.
    package nonisolated func count(
        kind: ObjectKind,
        tenant: String
    ) async throws(ReplicaError) -> Int {
        try await reading { connection in
            let values: [SQLValue] = [.text(tenant), .text(kind.rawValue)]
            let own = "WHERE tenant=? AND kind=?"
            let all = try connection.integer("SELECT count(*) FROM object \(own)", values)
            // Checking for deletion requires reading the row. So scan either the tenant's rows or
            // all tenants' tombstones, whichever are fewer.
            let tombstones = try connection.integer(
                "SELECT count(*) FROM (SELECT 1 FROM object WHERE deleted=1 LIMIT ?)",
                [.integer(all)]
            )
            let index = tombstones < all ? "object_gone" : "object_key"
            let sql = "SELECT count(*) FROM object INDEXED BY \(index) \(own) AND deleted=1"
            return Int(all - (try connection.integer(sql, values)))
        }
    }

    /// Whether there is a job or a calendar of `tenant`.
    package nonisolated func hasTenant(_ tenant: String) async -> Bool {
        for kind in [ObjectKind.job, .calendar] {
            let first = await ifSuccessful {
                try await records(kind: kind, tenant: tenant, after: nil, limit: 1)
            }
            if first?.isEmpty == false { return true }
        }
        return false
    }

    /// Returns a page of objects and tombstones in key order; only an empty page marks the end.
    package nonisolated func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) async throws(ReplicaError) -> (records: [ObjectRecord], position: Position) {
        try await page(where: ObjectKey.isAfter, key.lowerBound, limit: limit)
    }

    /// Returns the rows after `key` in encoded form, as one page of a snapshot for another member.
    package nonisolated func chunk(
        after key: ObjectKey?,
        limit: Int
    ) async throws(ReplicaError) -> (chunk: SnapshotChunk, lastKey: ObjectKey?) {
        try await reading { connection in
            let meta = try connection.requireMeta()
            let sql = """
                SELECT \(RowCodec.columns) FROM object WHERE (tenant, kind, name)>(?, ?, ?)
                ORDER BY tenant, kind, name LIMIT ?
                """
            let statement = try connection.prepare(sql)
            defer { statement.reset() }
            try statement.bind(key.lowerBound + [.integer(max(1, limit))])
            var rows = ByteWriter(capacity: limit * 512)
            var head = ByteWriter()  // A scratch buffer for encoding each row.
            var (count, lastOffset) = (0, 0)  // The last row is decoded below for its key.
            while rows.bytes.count < settings.pageBytes, try statement.step() {
                lastOffset = rows.bytes.count
                RowCodec.append(statement.row, to: &rows, by: &head)
                count += 1
            }
            let chunk = SnapshotChunk(
                position: meta.position,
                tombstoneCutoff: meta.tombstoneHorizon,
                count: count,
                // Only an empty chunk marks the end, even if this one has the last rows.
                isLast: count == 0,
                digest: Hashing.digest(rows.bytes),
                rows: rows.bytes
            )
            return (chunk, ifValid { try RawRow(chunk.rows, at: &lastOffset).key(in: chunk.rows) })
        }
    }

    /// Returns up to `limit` commits after `revision`, from memory or else from the log on disk.
    package nonisolated func changes(
        after revision: Revision,
        limit: Int
    ) async throws(ReplicaError) -> [ChangeBatch] {
        if let known = recent(after: revision, limit: limit) { return known }
        return try await reading { connection in
            let meta = try connection.requireMeta()
            let horizon = meta.horizon.revision
            if revision >= meta.position.revision { return [] }
            var start = (position: meta.horizon, number: meta.firstLogged)
            if revision != horizon {
                guard let logged = try connection.logged(revision) else {
                    throw ReplicaError.compacted(horizon: horizon)
                }
                start = (logged.position, logged.number + 1)
            }
            let sizes = try connection.query(
                "SELECT length(records) FROM log WHERE number>=? ORDER BY number LIMIT ?",
                [.integer(start.number), .integer(max(0, limit))]
            ) { $0.integer(0) }
            let end = start.number + Int64(sizes.prefixCount(within: settings.pageBytes))
            return try connection.batches(start.number..<end, after: start.position)
        }
    }

    /// Returns the latest state of each object changed after `revision`, including tombstones, in
    /// order of change; about `limit` records, never splitting a revision.
    ///
    /// - Throws: ``ReplicaError/compacted(horizon:)`` below the tombstone horizon, where a deletion
    ///   might be missing.
    nonisolated func latest(
        after revision: Revision,
        limit: Int
    ) async throws(ReplicaError) -> (records: [ObjectRecord], position: Position) {
        try await reading { connection in
            let meta = try connection.requireMeta()
            guard revision >= meta.tombstoneHorizon else {
                throw ReplicaError.compacted(horizon: meta.tombstoneHorizon)
            }
            // Find the revision of the page's last row, and then read through all of its rows.
            let ends = try connection.query(
                """
                SELECT epoch, sequence FROM object WHERE (epoch, sequence)>(?, ?)
                ORDER BY epoch, sequence LIMIT ?
                """,
                revision.columns + [.integer(max(1, limit))]
            ) { $0.revision(at: 0) }
            guard let end = ends.last ?? nil else { return ([], meta.position) }
            let records = try connection.records(
                where: """
                    (epoch, sequence)>(?, ?) AND (epoch, sequence)<=(?, ?)
                    ORDER BY epoch, sequence, tenant, kind, name
                    """,
                revision.columns + end.columns
            )
            return (records, meta.position)
        }
    }

    /// Returns the range of the retained history, and whether it includes `revision`.
    nonisolated func bounds(of revision: Revision) async throws(ReplicaError) -> HistoryBounds {
        try await reading { connection in
            let meta = try connection.requireMeta()
            let isBound = [meta.position.revision, meta.horizon.revision].contains(revision)
            return (meta, try isBound || connection.logged(revision) != nil)
        }
    }

    /// Records in key order: at most `limit`, and within the page's bytes.
    private nonisolated func page(
        where condition: String,
        _ values: [SQLValue],
        limit: Int
    ) async throws(ReplicaError) -> (records: [ObjectRecord], position: Position) {
        let ordered = "\(condition) ORDER BY tenant, kind, name LIMIT ?"
        return try await reading { connection in
            let sizes = try connection.query(
                "SELECT length(body) FROM object WHERE \(ordered)",
                values + [.integer(max(0, limit))]
            ) { $0.integer(0) }
            let count = sizes.prefixCount(within: settings.pageBytes)
            let records = try connection.records(where: ordered, values + [.integer(count)])
            return (records, try connection.requireMeta().position)
        }
    }

    /// Runs `work` on the read connection, after applying any pending log entries to the objects.
    ///
    /// If the file proves to be corrupt, it is replaced by an empty one and the error is rethrown.
    nonisolated func reading<Result: Sendable>(
        _ work: @Sendable (Connection) throws -> Result
    ) async throws(ReplicaError) -> Result {
        if recent.hasPending { try await flush() }
        let generation = reader.generation.withLock(\.self)
        do throws(ReplicaError) {
            return try await reader.read(work)
        } catch {
            if case .corrupt = error { try await handleDamage(in: generation) }
            throw error
        }
    }
}

/// A replica's metadata, which bounds its history, and whether a given revision is part of that.
typealias HistoryBounds = (meta: ReplicaMeta, isKnown: Bool)

extension Connection {
    /// Returns the replica's metadata, treating a file without any as corrupt.
    func requireMeta() throws -> ReplicaMeta {
        if let meta = try meta() { return meta }
        throw ReplicaError.corrupt("the job list file has no metadata row")
    }

    /// Returns the log entry of `revision`, or `nil` if it is not in the log.
    func logged(_ revision: Revision) throws -> LogEntry? {
        try logEntries("WHERE epoch=? AND sequence=?", revision.columns).first
    }
}

extension [Int64] {
    /// The estimated bytes of a row besides its body or its records.
    private static let rowOverhead: Int64 = 256

    /// How many leading sizes fit into `bytes`; the first always does.
    fileprivate func prefixCount(within bytes: Int) -> Int {
        var sum: Int64 = 0
        for (index, size) in enumerated() {
            sum += size + Self.rowOverhead
            if index > 0, sum > bytes { return index }
        }
        return count
    }
}
