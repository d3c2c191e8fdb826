// The store's metadata row, recorded request outcomes, and lookups of single rows by key.

internal import LockLease
internal import SQLite
internal import Vocabulary

struct StoreMeta {
    var head: Position
    var storeID: String
    /// The current period of history, whose number rises when a restored store is accepted.
    var epoch: UInt32 { prunedThrough.epoch }
    /// The total number of writes, including those counted in the sessions' rows.
    var writes: Int64
    /// A counter that rises when nodes should look for pending starts again.
    var pendingStarts: Int64
    /// A counter that rises when there are new orders to kill runs.
    var kills: Int64
    /// The newest commit that pruning removed from the change log.
    var prunedThrough: Revision
    /// The highest fencing token of any job that pruning removed.
    var fenceFloor: FencingToken
}

extension StoreFile {
    func meta() throws(StoreError) -> StoreMeta {
        let sql = """
            SELECT head_epoch, sequence, digest, store_id,
            writes + (SELECT coalesce(sum(beat), 0) FROM session), triggers, kills, epoch, floor,
            fence_floor FROM meta
            """
        let found = try first(sql) { row in
            row.decoded { columns, row in
                StoreMeta(
                    head: columns.position(row),
                    storeID: columns.text(row),
                    writes: columns.integer(row),
                    pendingStarts: columns.integer(row),
                    kills: columns.integer(row),
                    prunedThrough: columns.revision(row),
                    fenceFloor: FencingToken(columns.integer(row))
                )
            }
        }
        guard let meta = found ?? nil else {
            throw .corrupt("\(path): the store's metadata row is missing")
        }
        return meta
    }

    // MARK: Remembered requests

    func recordedOutcome(_ id: RequestID) throws(StoreError) -> PackedReader? {
        try first("SELECT outcome FROM request WHERE id=?", [.text(id.text)]) {
            PackedReader($0.blob(0))
        }
    }

    /// Decodes the outcome of an earlier request, and throws if that was of another kind.
    func recordedOutcome<Outcome>(
        _ id: RequestID,
        unpack: (inout PackedReader) -> Outcome?
    ) throws(StoreError) -> Outcome? {
        guard var packed = try recordedOutcome(id) else { return nil }
        guard let outcome = unpack(&packed) else {
            throw .unavailable("request ID \(id) was already used for a different request")
        }
        return outcome
    }

    /// Records a request's outcome, and occasionally deletes expired ones.
    func recordOutcome(_ id: RequestID, _ outcome: PackedBytes, at now: Instant) throws {
        try pruneRequests(at: now)
        let values: [SQLValue] = [.text(id.text), .instant(now), .blob(outcome.bytes)]
        try insert(values, into: "request(id, at, outcome)")
    }

    /// Deletes expired requests in rare batches; singly, each would cost a claim two synced pages.
    private func pruneRequests(at now: Instant) throws(StoreError) {
        let retention = settings.requestRetention
        let slack = retention / 16  // Nothing is deleted until a row has been expired this long.
        let due = now - (retention + slack)
        // Rows are deleted oldest first, so a cached oldest time stays a valid lower bound.
        if let oldestRequest, oldestRequest >= due { return }
        oldestRequest = try first("SELECT at FROM request ORDER BY number LIMIT 1") {
            $0.instant(0)
        }
        guard let oldestRequest, oldestRequest < due else { return }
        try run(
            """
            DELETE FROM request WHERE number IN (
                SELECT number FROM (SELECT number, at FROM request ORDER BY number LIMIT 1000)
                WHERE at < ?)
            """,
            [.instant(now - retention)]
        )
    }

    // MARK: Rows by key

    func object(_ key: ObjectKey) throws(StoreError) -> ObjectRecord? {
        let sql = """
            SELECT \(StoreSchema.objectColumns) FROM object
            WHERE tenant=? AND kind=? AND name=?
            """
        let values: [SQLValue] = [.text(key.tenant), .text(key.kind.rawValue), .text(key.name)]
        return try decodeAll("\(key)", sql, values) { $0.object($1) }.first
    }

    func storedRun(_ id: RunID) throws(StoreError) -> StoredRun? {
        let sql = "SELECT \(StoredRun.columns) FROM run WHERE id=?"
        return try decodeAll("run \(id)", sql, [.text(id.text)]) { $0.run($1) }.first
    }

    func pending(_ id: PendingStartID) throws(StoreError) -> StoredStart? {
        let sql = "SELECT \(StoredStart.columns) FROM pending WHERE id=?"
        return try decodeAll("\(id)", sql, [.integer(id.rawValue)]) { $0.pending($1) }.first
    }

    /// Returns the runs that match `condition`, and throws if any row is invalid.
    func storedRuns(
        by index: String? = nil,
        where condition: String,
        _ values: [SQLValue]
    ) throws(StoreError) -> [StoredRun] {
        let table = index.map { "run INDEXED BY \($0)" } ?? "run"
        let sql = "SELECT \(StoredRun.columns) FROM \(table) WHERE \(condition)"
        return try decodeAll("a run", sql, values) { $0.run($1) }
    }

    /// Returns the pending starts that match `condition`, and throws if any row is invalid.
    func pendingStarts(
        where condition: String,
        _ values: [SQLValue]
    ) throws(StoreError) -> [StoredStart] {
        let sql = "SELECT \(StoredStart.columns) FROM pending WHERE \(condition)"
        return try decodeAll("a trigger", sql, values) { $0.pending($1) }
    }

    /// Decodes every row of a query, and throws if any is invalid.
    func decodeAll<Value>(
        _ what: @autoclosure () -> String,
        _ sql: String,
        _ values: [SQLValue],
        read: (inout ColumnReader<Row>, borrowing Row) -> Value?
    ) throws(StoreError) -> [Value] {
        let results = try rows(sql, values) { $0.decoded(by: read) }
        let valid = results.compactMap { $0 }
        guard valid.count == results.count else {
            throw .corrupt("\(path): cannot decode the row of \(what())")
        }
        return valid
    }
}
