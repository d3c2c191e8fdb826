// SQL reads that fill a slice: the in-memory part of the store on which one call is decided.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// One statement of a round trip that loads a slice.
struct SliceRead {
    let step: Step
    /// Adds the statement's result to a slice.
    let add: (inout Slice, Rows) throws -> Void

    /// A statement whose result does not go into the slice.
    static func plain(_ step: Step) -> Self { Self(step: step) { _, _ in } }

    static var begin: Self { plain(.begin) }

    static func jobs(where condition: String, _ values: [Parameter], _ mode: SliceLockMode) -> Self
    {
        Self(step: Step(SliceQuery.cursors(where: condition, mode), values)) { slice, rows in
            for (job, turn) in try rows.all("a job", { ($0.job(), $0.integer()) }) {
                slice.model.add(job)
                slice.turns[job.uid] = turn  // The version of the job's row.
            }
        }
    }

    static func openRuns(where condition: String, _ values: [Parameter]) -> Self {
        runs(SliceQuery.openRuns(where: condition), values)
    }

    static func closedRuns(where condition: String, _ values: [Parameter]) -> Self {
        runs(
            "SELECT \(StoredRun.postgresColumns.names()) FROM closed_run WHERE \(condition)",
            values
        )
    }

    private static func runs(_ sql: String, _ values: [Parameter]) -> Self {
        Self(step: Step(sql, values)) { slice, rows in
            for run in try rows.runs() { slice.model.add(run) }
        }
    }

    static func pendingStarts(where condition: String, _ values: [Parameter]) -> Self {
        pendingStarts(SliceQuery.pendingStarts(where: condition), values)
    }

    /// One pending start per job, which is enough to know that any is waiting.
    static func anyStarts(where condition: String, _ values: [Parameter]) -> Self {
        let sql = """
            SELECT DISTINCT ON (uid) \(StoredStart.postgresColumns.names()) FROM pending
            WHERE \(condition) ORDER BY uid
            """
        return pendingStarts(sql, values)
    }

    private static func pendingStarts(_ sql: String, _ values: [Parameter]) -> Self {
        Self(step: Step(sql, values)) { slice, rows in
            for start in try rows.all("a trigger", { $0.pending() }) { slice.model.add(start) }
        }
    }

    static func objects(_ sql: String, _ values: [Parameter]) -> Self {
        Self(step: Step(sql, values)) { slice, rows in
            for object in try rows.all("an object", { $0.object() }) { slice.model.add(object) }
        }
    }

    static func sessions(where condition: String, _ values: [Parameter]) -> Self {
        Self(step: Step(SliceQuery.sessions(where: condition), values)) { slice, rows in
            for view in try rows.all("a session", { $0.session() }) { slice.model.add(view) }
        }
    }

    static func lockedSession(_ session: SessionID) -> Self {
        sessions(where: "id=$1 FOR NO KEY UPDATE", [.integer(session)])
    }

    static func ledger(_ keys: [String], locking: Bool = false) -> Self {
        let sql = PostgresLeaseStore.ledgerQuery + (locking ? " ORDER BY key FOR UPDATE" : "")
        return Self(step: Step(sql, [.texts(keys)])) { slice, rows in
            slice.model.ledger.merge(try rows.ledger()) { $1 }
        }
    }
}

extension PostgresLeaseStore {
    var clockRead: SliceRead {
        SliceRead(step: Step("SELECT \(SliceQuery.clock(1))", [clock])) { $0.now = $1.clock }
    }

    /// Takes the job list lock in shared mode, which excludes edits.
    var sharedListLock: Step {
        Step("SELECT pg_advisory_xact_lock_shared($1::int4, 0)", [lockSpace])
    }
    /// Takes the job list lock exclusively, until the transaction ends.
    var listLock: Step { Step("SELECT pg_advisory_xact_lock($1::int4, 0)", [lockSpace]) }

    /// Loads a new slice in one round trip.
    func loadSlice(_ reads: [SliceRead]) throws -> Slice {
        var slice = Slice(settings: settings)
        try extend(&slice, with: reads)
        return slice
    }

    /// Adds to `slice` in one round trip, and returns the result of each statement.
    @discardableResult
    func extend(_ slice: inout Slice, with reads: [SliceRead]) throws -> [Rows] {
        let results = try client.roundTrip(reads.map(\.step))
        for (read, rows) in zip(reads, results) { try read.add(&slice, rows) }
        return results
    }
}
