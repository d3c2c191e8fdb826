// The SQL of a replica (a member's copy of the job list): converts rows to records and back.

internal import SQLite
internal import Vocabulary

extension Connection {
    /// Reads the metadata row: the current position, and how much history is retained.
    func meta() throws -> ReplicaMeta? {
        let sql = """
            SELECT epoch, sequence, digest, floor_epoch, floor_sequence, floor_digest,
                   tomb_epoch, tomb_sequence, live, first, next, log_bytes FROM meta
            """
        let rows = try query(sql) { row -> ReplicaMeta? in
            guard let position = row.position(at: 0), let horizon = row.position(at: 3),
                let tombstoneHorizon = row.revision(at: 6)
            else { return nil }
            return ReplicaMeta(
                position: position,
                horizon: horizon,
                tombstoneHorizon: tombstoneHorizon,
                live: row.integer(8),
                firstLogged: row.integer(9),
                nextLogged: row.integer(10),
                logBytes: row.integer(11)
            )
        }
        return rows.count == 1 ? rows[0] : nil
    }

    func write(_ meta: ReplicaMeta) throws {
        let sql = "INSERT OR REPLACE INTO meta VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"
        let numbers = [meta.live, meta.firstLogged, meta.nextLogged, meta.logBytes]
        try run(
            sql,
            meta.position.columns + meta.horizon.columns + meta.tombstoneHorizon.columns
                + numbers.map { .integer($0) }
        )
    }

    /// Reads the checksum of each bucket (hash partition) of objects.
    func bucketSums() throws -> BucketSums {
        var sums = BucketSums()
        let rows = try query("SELECT number, count, high, low FROM bucket") { row in
            let high = UInt128(UInt64(bitPattern: row.integer(2)))
            let low = UInt128(UInt64(bitPattern: row.integer(3)))
            return (Int(row.integer(0)), BucketSum(count: row.integer(1), sum: high << 64 | low))
        }
        for (bucket, sum) in rows where sums.buckets.indices.contains(bucket) {
            sums[bucket] = sum
        }
        return sums
    }

    func write(_ sum: BucketSum, of bucket: Int) throws {
        let statement = try prepare("INSERT OR REPLACE INTO bucket VALUES (?, ?, ?, ?)")
        try statement.run {
            $0.put(bucket)
            $0.put(sum.count)
            $0.put(Int64(truncatingIfNeeded: sum.sum >> 64))
            $0.put(Int64(truncatingIfNeeded: sum.sum))
        }
    }

    /// Appends `batch` to the log and returns its stored size in bytes.
    func append(_ batch: ChangeBatch, number: Int64) throws -> Int64 {
        let bytes = BatchCodec.bytes(batch.records)
        try run(
            "INSERT INTO log VALUES (?, ?, ?, ?, ?, ?)",
            [.integer(number)] + batch.position.columns
                + [.integer(batch.committedAt.unixMilliseconds), .blob(bytes)]
        )
        return Int64(bytes.count)
    }

    /// Returns the row number of `key`, whether it is undeleted, and the digest of the whole row.
    ///
    /// Column 7 is `deleted` and 13 is `number`. `NULL` replaces the body, which is not needed.
    func stored(_ key: ObjectKey) throws -> (number: Int64, isLive: Bool, digest: Digest)? {
        let sql = """
            SELECT tenant, kind, name, uid, version, epoch, sequence, deleted, NULL, digest,
                   created, updated, author, number
            FROM object WHERE tenant=? AND kind=? AND name=?
            """
        return try prepare(sql).first {
            $0.put(key.tenant)
            $0.put(key.kind.rawValue)
            $0.put(key.name)
        } row: { row in
            (row.integer(13), row.integer(7) == 0, RowCodec.digest(of: row))
        }
    }

    /// Writes `record` into the row `number`, or into a new one.
    func write(_ record: ObjectRecord, over number: Int64?) throws {
        let sql =
            number == nil
            ? "INSERT INTO object(\(RowCodec.columns)) VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?)"
            : """
            UPDATE object SET tenant=?, kind=?, name=?, uid=?, version=?, epoch=?, sequence=?,
                deleted=?, body=?, digest=?, created=?, updated=?, author=? WHERE number=?
            """
        try prepare(sql).run { binder in
            binder.put(record.key.tenant)
            binder.put(record.key.kind.rawValue)
            binder.put(record.key.name)
            binder.put(record.uid.text)
            binder.put(record.version.rawValue)
            binder.put(Int64(record.revision.epoch))
            binder.put(Int64(clamping: record.revision.sequence))
            binder.put(record.isDeleted ? 1 : 0)
            binder.put(blob: record.body[...])
            binder.put(blob: record.digest.bytes[...])
            binder.put(record.createdAt.unixMilliseconds)
            binder.put(record.updatedAt.unixMilliseconds)
            binder.put(record.author)
            if let number { binder.put(number) }
        }
    }

    /// Returns the rows of `object` that match `condition`, in the order it specifies.
    ///
    /// - Throws: ``ReplicaError/corrupt(_:)`` if a row cannot be decoded.
    func records(where condition: String, _ values: [SQLValue]) throws -> [ObjectRecord] {
        let sql = "SELECT \(RowCodec.columns) FROM object WHERE \(condition)"
        return try query(sql, values) { $0.record }.map { record in
            guard let record else { throw ReplicaError.corrupt("a row of object cannot be read") }
            return record
        }
    }

    /// Returns the object with `uid`, unless it is deleted.
    func record(uid: UID) throws -> ObjectRecord? {
        try records(where: "uid=? AND deleted=0", [.text(uid.text)]).first
    }

    /// Batches with numbers in `numbers`; `previous` is the position before the first.
    func batches(_ numbers: Range<Int64>, after previous: Position) throws -> [ChangeBatch] {
        let rows = try query(
            "SELECT epoch, sequence, digest, records FROM log WHERE number>=? AND number<?"
                + " ORDER BY number",
            [.integer(numbers.lowerBound), .integer(numbers.upperBound)]
        ) { ($0.position(at: 0), $0.blob(3)) }
        var last = previous
        return try rows.map { position, bytes in
            guard let position, let records = BatchCodec.records(bytes, revision: position.revision)
            else { throw ReplicaError.corrupt("a row of log cannot be read") }
            defer { last = position }
            return ChangeBatch(previous: last, position: position, records: records)
        }
    }
}

extension Row {
    func revision(at index: Int32) -> Revision? {
        guard let epoch = UInt32(exactly: integer(index)),
            let sequence = UInt64(exactly: integer(index + 1))
        else { return nil }
        return Revision(epoch: epoch, sequence: sequence)
    }

    func position(at index: Int32) -> Position? {
        guard let revision = revision(at: index), let digest = Digest(bytes: blob(index + 2)) else {
            return nil
        }
        return Position(revision: revision, digest: digest)
    }

    /// Decodes a row that has the columns of ``RowCodec/columns``; `nil` if it is invalid.
    var record: ObjectRecord? {
        guard let kind = ObjectKind(rawValue: text(1)), let revision = revision(at: 5),
            let digest = Digest(bytes: blob(9))
        else { return nil }
        return ObjectRecord(
            key: ObjectKey(tenant: text(0), kind: kind, name: text(2)),
            uid: UID(text(3)),
            version: Version(integer(4)),
            revision: revision,
            isDeleted: integer(7) != 0,
            body: blob(8),
            digest: digest,
            createdAt: Instant(unixMilliseconds: integer(10)),
            updatedAt: Instant(unixMilliseconds: integer(11)),
            author: text(12)
        )
    }
}

extension Revision {
    var columns: [SQLValue] {
        [.integer(Int64(epoch)), .integer(Int64(clamping: sequence))]
    }
}

extension Position {
    var columns: [SQLValue] { revision.columns + [.blob(digest.bytes)] }
}

extension ObjectKey {
    /// SQL conditions that compare a row's key with the three values of ``columns``.
    static let isEqual = "tenant=? AND kind=? AND name=?"
    static let isAfter = "(tenant, kind, name)>(?, ?, ?)"

    var columns: [SQLValue] { [.text(tenant), .text(kind.rawValue), .text(name)] }
}

extension ObjectKey? {
    /// The values for ``ObjectKey/isAfter``; `nil` comes before all keys.
    var lowerBound: [SQLValue] { self?.columns ?? [.text(""), .text(""), .text("")] }
}
