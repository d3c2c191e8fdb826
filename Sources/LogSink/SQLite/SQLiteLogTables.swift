// The SQL statements that read and write the embedded log store.

internal import Documents
internal import SQLite
internal import Vocabulary

/// One connection to a log file; confine it to the actor that opened it.
struct SQLiteLogTables {
    let connection: Connection
    /// Whether the file has the column `has_failed`; one without it can only be read.
    var hasOutcomes = true

    /// SQL for whether a log's run has failed.
    var hasFailed: String { hasOutcomes ? "has_failed" : "0" }

    /// SQL for a log's place in the window `runs`, counting only the logs with the same outcome.
    static func place(by hasFailed: String) -> String {
        """
        CASE WHEN \(hasFailed) THEN sum(\(hasFailed)) OVER runs
            ELSE sum(NOT \(hasFailed)) OVER runs END
        """
    }

    // MARK: Reading

    func row(of run: RunID) throws(SQLiteError) -> LogRow? {
        let sql = "SELECT \(LogRow.columns), \(hasFailed) FROM log WHERE run = ?"
        return try connection.query(sql, [.text(run.text)]) { LogRow($0) }.first
    }

    /// Returns the first page of each existing log of `runs`, by one statement.
    func firstPages(of runs: [RunID], limit: Int) throws(SQLiteError) -> [RunID: LogPage] {
        // The chunks of a page begin within `limit` bytes of the start of the head or of the tail.
        let sql = """
            SELECT \(LogRow.columns), \(hasFailed), wanted.key, start, lines
            FROM json_each(?1) AS wanted CROSS JOIN log ON run = wanted.value
            LEFT JOIN chunk ON chunk.log = log.id
                AND (start <= ?2 OR start - tail_start BETWEEN 0 AND ?2)
            """
        var found = [(row: LogRow, chunks: [LogChunk])?](repeating: nil, count: runs.count)
        _ = try connection.query(sql, [Self.list(runs[...]), .integer(limit)]) { row in
            let index = Int(row.integer(8))  // `wanted.key` is the index in `runs`.
            if found[index] == nil { found[index] = (LogRow(row), []) }
            guard !row.isNull(9) else { return }  // No chunk was joined to this log.
            found[index]?.chunks.append(LogChunk(start: row.integer(9), packed: row.blob(10)))
        }
        var pages = [RunID: LogPage](minimumCapacity: runs.count)
        for case (let run, let log?) in zip(runs, found) {
            var page = log.row.page(from: 0, limit: limit)
            for chunk in log.chunks.sorted(by: { $0.start < $1.start }) {
                guard page.add(chunk) else { break }
            }
            pages[run] = page.page
        }
        return pages
    }

    /// A JSON array, which lets one statement handle any number of runs.
    private static func list(_ runs: ArraySlice<RunID>) -> SQLValue {
        .text(String(decoding: JSON.bytes(.array(runs.map { .string($0.text) })), as: UTF8.self))
    }

    /// Returns the length of each existing log of `runs`.
    func lengths(of runs: ArraySlice<RunID>) throws(SQLiteError) -> [RunID: LogLength] {
        let found = try connection.query(
            """
            SELECT wanted.key, end_offset, closed_at
            FROM json_each(?) AS wanted CROSS JOIN log ON run = wanted.value
            """,
            [Self.list(runs)]
        ) { row in
            let run = runs[runs.startIndex + Int(row.integer(0))]
            return (run, LogLength(end: row.integer(1), isComplete: !row.isNull(2)))
        }
        return Dictionary(found) { $1 }
    }

    /// Returns closed logs that are not empty or expired, newest first, until a limit is reached.
    func lastClosed(_ limits: ClosedLog.Limits, at now: Instant) throws(SQLiteError) -> [ClosedLog]
    {
        try connection.query(
            """
            WITH newest AS (
                SELECT run, job, byte_limit, keep_runs, keep_age, closed_at, kept FROM log
                WHERE closed_at >= ?1 - ?2 AND ?1 - closed_at <= keep_age AND kept > 0
                ORDER BY closed_at DESC, run DESC LIMIT ?3
            ), summed AS (
                SELECT *, sum(kept) OVER (ORDER BY closed_at DESC, run DESC) AS total FROM newest
            )
            SELECT run, job, byte_limit, keep_runs, keep_age FROM summed
            WHERE total - kept < ?4 ORDER BY total
            """,
            [
                .integer(now.unixMilliseconds), .integer(limits.age.milliseconds),
                .integer(limits.count), .integer(limits.bytes),
            ]
        ) { row in
            var keep = Retention()
            keep.logBytes = Int(row.integer(2))
            keep.runs = Int(row.integer(3))
            keep.age = .milliseconds(row.integer(4))
            return ClosedLog(run: RunID(row.text(0)), job: UID(row.text(1)), keep: keep)
        }
    }

    func facts(of run: RunID) throws(LogError) -> RunFacts {
        let sql = "SELECT facts FROM log WHERE run = ?"
        let texts = try LogError.translating {
            try connection.query(sql, [.text(run.text)]) { $0.optionalText(0) }
        }
        guard let text = texts.first else { throw .noSuchLog(run) }
        return RunFacts(stored: text)
    }

    /// Returns a buffer for appending to the log that `row` describes.
    func buffer(of row: LogRow) throws(SQLiteError) -> LogBuffer {
        let starts = try connection.query(
            "SELECT start FROM chunk WHERE log = ? AND start >= ? ORDER BY start",
            [.integer(row.number), .integer(row.missing.upperBound)]
        ) { $0.integer(0) }
        return LogBuffer(row, tailChunks: starts)
    }

    func page(of row: LogRow, from offset: Int64, limit: Int) throws(SQLiteError) -> LogPage {
        var page = row.page(from: offset, limit: limit)
        var next: Int64 = 0  // The offset from which chunks are read next.
        if page.start > 0 {
            next = try connection.integer(
                "SELECT max(start) FROM chunk WHERE log = ? AND start <= ?",
                [.integer(row.number), .integer(page.start)]
            )
        }
        let sql =
            "SELECT start, lines FROM chunk WHERE log = ? AND start >= ? ORDER BY start LIMIT ?"
        let count = LogRow.chunkCount(for: limit)
        while true {
            let values: [SQLValue] = [.integer(row.number), .integer(next), .integer(count)]
            let chunks = try connection.query(sql, values) {
                LogChunk(start: $0.integer(0), packed: $0.blob(1))
            }
            for chunk in chunks where !page.add(chunk) { return page.page }
            guard let last = chunks.last, chunks.count == count else { return page.page }
            next = last.start + 1
        }
    }

    /// Runs `body` on one consistent snapshot of the file.
    func reading<Result>(_ body: () throws -> Result) throws(LogError) -> Result {
        try LogError.translating { try connection.execute("BEGIN") }
        defer { if connection.isInTransaction { bestEffort { try connection.execute("COMMIT") } } }
        return try LogError.translating(body)
    }

    // MARK: Writing

    /// Stores the changes in `buffer`; returns `false` if the stored log has changed meanwhile.
    ///
    /// Call it within a transaction, which should be rolled back in that case.
    func store(_ buffer: LogBuffer) throws(SQLiteError) -> Bool {
        let layout = buffer.layout
        let updatedRows = try connection.run(
            """
            UPDATE OR FAIL log
            SET end_offset = ?, head_end = ?, tail_start = ?, is_head_full = ?, kept = ?
            WHERE id = ? AND end_offset = ? AND closed_at IS NULL
            """,
            [
                .integer(layout.end), .integer(layout.missing.lowerBound),
                .integer(layout.missing.upperBound), .integer(layout.isHeadFull ? 1 : 0),
                .integer(layout.kept), .integer(buffer.number), .integer(layout.storedEnd),
            ]
        )
        guard updatedRows == 1 else { return false }
        let change = layout.change
        try write(change.writes, of: buffer.number)
        let dropped = change.dropped
        guard !dropped.isEmpty else { return true }
        try connection.run(
            "DELETE FROM chunk WHERE log = ? AND start >= ? AND start < ?",
            [.integer(buffer.number), .integer(dropped.lowerBound), .integer(dropped.upperBound)]
        )
        return true
    }

    /// Inserts `log` as closed; does nothing and returns `false` if its run already has a log.
    ///
    /// Only a file that holds copies can record an `origin`.
    func insert(
        _ log: WholeLog,
        from origin: NodeName?,
        at now: Instant
    ) throws(SQLiteError) -> Bool {
        let layout = log.layout
        try connection.prepare(origin == nil ? Self.insertOwnLog : Self.insertCopy).run { row in
            row.put(now.unixMilliseconds)
            row.put(log.run.text)
            row.put(log.job.text)
            row.put(max(0, log.keep.logBytes))
            row.put(max(0, log.keep.runs))
            row.put(log.keep.age.storedAge)
            row.put(layout.end)
            row.put(layout.headEnd)
            row.put(layout.tailStart)
            row.put(layout.isHeadFull ? 1 : 0)
            row.put(layout.kept)
            row.put(log.facts.isEmpty ? .null : .text(log.facts.text))
            row.put(log.hasFailed ? 1 : 0)
            if let origin { row.put(origin.text) }
        }
        let count = connection.changeCount
        if count == 1 { try write(layout.change.writes, of: connection.lastInsertedRow) }
        return count == 1
    }

    private static let insertOwnLog = insertion(withOrigin: false)
    private static let insertCopy = insertion(withOrigin: true)

    private static func insertion(withOrigin: Bool) -> String {
        """
        INSERT OR FAIL INTO log(opened_at, closed_at, run, job, byte_limit, keep_runs, keep_age,
            end_offset, head_end, tail_start, is_head_full, kept,
            facts, has_failed\(withOrigin ? ", origin" : ""))
        VALUES(?1, ?1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?\(withOrigin ? ", ?" : ""))
        ON CONFLICT(run) DO NOTHING
        """
    }

    private func write(_ chunks: [LogChunk], of log: Int64) throws(SQLiteError) {
        for chunk in chunks {
            try connection.run(
                """
                INSERT INTO chunk(log, start, size, lines) VALUES(?, ?, ?, ?)
                ON CONFLICT(log, start) DO UPDATE SET size = excluded.size, lines = excluded.lines
                """,
                [.integer(log), .integer(chunk.start), .integer(chunk.size), .blob(chunk.packed)]
            )
        }
    }

    // MARK: Retention

    /// Records the tenant of each job, unless one is recorded already.
    func remember(_ tenants: [UID: String]) throws(SQLiteError) {
        let sql = "INSERT OR IGNORE INTO log_tenant VALUES(?, ?)"
        for (job, tenant) in tenants { try connection.run(sql, [.text(job.text), .text(tenant)]) }
    }

    func remove(_ logs: ArraySlice<ExpiredLog>) throws(SQLiteError) {
        for log in logs {
            try connection.run("DELETE FROM chunk WHERE log = ?", [.integer(log.number)])
            try connection.run("DELETE FROM log WHERE id = ?", [.integer(log.number)])
        }
    }
}

extension LogRow {
    fileprivate static let columns =
        "log.id, byte_limit, end_offset, head_end, tail_start, is_head_full, closed_at"

    /// Reads a result that begins with ``columns`` and whether the run has failed.
    fileprivate init(_ row: borrowing Row) {
        self.init(
            number: row.integer(0),
            limit: row.integer(1),
            end: row.integer(2),
            headEnd: row.integer(3),
            tailStart: row.integer(4),
            isHeadFull: row.integer(5) != 0,
            isClosed: !row.isNull(6),
            hasFailed: row.integer(7) != 0
        )
    }
}

extension LogError {
    /// Runs `body`, converting SQLite errors to log errors.
    static func translating<Result>(_ body: () throws -> Result) throws(LogError) -> Result {
        do {
            return try body()
        } catch let error as SQLiteError where error.primaryCode == SQLiteError.full {
            throw .full(error.message)
        } catch {
            throw .unavailable("\(error)")
        }
    }
}
