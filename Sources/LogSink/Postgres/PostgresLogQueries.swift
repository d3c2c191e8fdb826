internal import Postgres
internal import Vocabulary

/// Builds the statements that read and write the central log store, and decodes their results.
///
/// A log is a row of `log`, plus rows of `chunk` that hold its lines. One that exceeds its size
/// limit keeps only its start (head) and its end (tail); the range between them is missing.
enum PostgresLogQueries {
    private static let fields = """
        id, byte_limit, end_offset, head_end, tail_start, is_head_full, closed_at IS NOT NULL
        """

    static func row(of run: RunID) -> Step {
        Step("SELECT \(fields) FROM log WHERE run = $1", [.text(run.text)])
    }

    /// Decodes the result of ``row(of:)`` or `rowAndChunks`; `nil` if there is no such log.
    static func row(_ response: Rows) -> LogRow? {
        guard let row = response.first, let number = row.integer(0), let limit = row.integer(1),
            let end = row.integer(2), let headEnd = row.integer(3), let start = row.integer(4),
            let isHeadFull = row.flag(5), let isClosed = row.flag(6)
        else { return nil }
        return LogRow(
            number: number,
            limit: limit,
            end: end,
            headEnd: headEnd,
            tailStart: start,
            isHeadFull: isHeadFull,
            isClosed: isClosed
        )
    }

    /// Where the chunks of the tail of `run` start.
    static func tailChunks(of run: RunID) -> Step {
        Step(
            """
            SELECT start FROM chunk JOIN log ON log.id = chunk.log
            WHERE run = $1 AND start >= tail_start ORDER BY start
            """,
            [.text(run.text)]
        )
    }

    /// Selects the row of `run` joined with up to `count` chunks, from the one at `offset` on.
    ///
    /// An offset in the missing range starts at the tail. With no chunks, the row is returned once.
    static func rowAndChunks(of run: RunID, from offset: Int64, count: Int) -> Step {
        Step(
            """
            SELECT \(fields), found.start, found.lines
            FROM log LEFT JOIN LATERAL (
                SELECT start, lines FROM chunk WHERE chunk.log = log.id AND start >= coalesce(
                    (SELECT max(start) FROM chunk WHERE chunk.log = log.id AND start <=
                        CASE WHEN $2 >= head_end AND $2 < tail_start THEN tail_start ELSE $2 END),
                    0)
                ORDER BY start LIMIT $3
            ) AS found ON true
            WHERE run = $1 ORDER BY found.start
            """,
            [.text(run.text), .integer(offset), .integer(count)]
        )
    }

    /// Decodes the chunks of `rowAndChunks`, which follow the seven columns of `fields`.
    static func chunks(_ response: Rows) -> [LogChunk] {
        response.map { row -> LogChunk? in
            guard let start = row.integer(7), let lines = row.bytes(8) else { return nil }
            return LogChunk(start: start, packed: lines)
        }.compactMap { $0 }
    }

    static func open(_ run: RunID, job: UID, keep: Retention, at now: Instant) -> Step {
        Step(
            """
            INSERT INTO log(run, job, byte_limit, keep_runs, keep_age, opened_at)
            VALUES($1, $2, $3, $4, $5, $6) ON CONFLICT(run) DO NOTHING
            """,
            [
                .text(run.text), .text(job.text), .integer(max(0, keep.logBytes)),
                .integer(max(0, keep.runs)), .integer(keep.age.storedAge),
                .integer(now.unixMilliseconds),
            ]
        )
    }

    /// Inserts `log` as closed unless its run has a log; returns a row if it was inserted.
    static func insert(_ log: WholeLog, at now: Instant) -> Step {
        let layout = log.layout
        let chunks = layout.change.writes
        return Step(
            """
            WITH made AS (
                INSERT INTO log(opened_at, closed_at, run, job, byte_limit, keep_runs, keep_age,
                    end_offset, head_end, tail_start, is_head_full, kept, facts)
                VALUES($1, $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
                ON CONFLICT(run) DO NOTHING RETURNING id
            ), marked AS (
                INSERT INTO log_failure SELECT id FROM made WHERE $13
            ), written AS (
                INSERT INTO chunk(log, start, lines)
                SELECT id, new.start, new.lines
                FROM made, unnest($14::int8[], $15::bytea[]) AS new(start, lines)
            )
            SELECT id FROM made
            """,
            [
                .integer(now.unixMilliseconds), .text(log.run.text), .text(log.job.text),
                .integer(max(0, log.keep.logBytes)), .integer(max(0, log.keep.runs)),
                .integer(log.keep.age.storedAge), .integer(layout.end),
                .integer(layout.headEnd),
                .integer(layout.tailStart), .flag(layout.isHeadFull), .integer(layout.kept),
                .text(log.facts.isEmpty ? nil : log.facts.text), .flag(log.hasFailed),
                .integers(chunks.map(\.start)), .blobs(chunks.map(\.packed)),
            ]
        )
    }

    /// Makes the transaction's commit wait for the disk, which also saves all earlier commits.
    ///
    /// It waits for no standby, so that the loss of one does not block the logs.
    static let waitForDisk = Step("SELECT set_config('synchronous_commit', 'local', true)")

    static func close(_ run: RunID, hasFailed: Bool, at now: Instant) -> Step {
        Step(
            """
            WITH closed AS (
                UPDATE log SET closed_at = $2 WHERE run = $1 AND closed_at IS NULL RETURNING id
            )
            INSERT INTO log_failure SELECT id FROM closed WHERE $3 ON CONFLICT DO NOTHING
            """,
            [.text(run.text), .integer(now.unixMilliseconds), .flag(hasFailed)]
        )
    }

    /// Stores the changes in `buffer` and returns a row, unless the log has changed meanwhile.
    static func store(_ buffer: LogBuffer) -> Step {
        let layout = buffer.layout
        let change = layout.change
        return Step(
            """
            WITH moved AS (
                UPDATE log SET end_offset = $3, head_end = $4, tail_start = $5,
                    is_head_full = $6, kept = $7
                WHERE id = $1 AND end_offset = $2 AND closed_at IS NULL RETURNING id
            ), written AS (
                INSERT INTO chunk(log, start, lines)
                SELECT id, new.start, new.lines
                FROM moved, unnest($8::int8[], $9::bytea[]) AS new(start, lines)
                ON CONFLICT (log, start) DO UPDATE SET lines = excluded.lines
            ), dropped AS (
                DELETE FROM chunk WHERE log = (SELECT id FROM moved)
                AND start >= $10 AND start < $11
            )
            SELECT id FROM moved
            """,
            [
                .integer(buffer.number), .integer(layout.storedEnd), .integer(layout.end),
                .integer(layout.missing.lowerBound), .integer(layout.missing.upperBound),
                .flag(layout.isHeadFull), .integer(layout.kept),
                .integers(change.writes.map(\.start)), .blobs(change.writes.map(\.packed)),
                .integer(change.dropped.lowerBound), .integer(change.dropped.upperBound),
            ]
        )
    }

    /// Records the tenant of each job, unless one is recorded already.
    static func remember(_ tenants: [UID: String]) -> Step {
        // Sorted, so that two nodes cannot deadlock.
        let rows = tenants.sorted { $0.key < $1.key }
        return Step(
            """
            INSERT INTO log_tenant SELECT * FROM unnest($1::text[], $2::text[])
            ON CONFLICT DO NOTHING
            """,
            [.texts(rows.map(\.key.text)), .texts(rows.map(\.value))]
        )
    }
}
