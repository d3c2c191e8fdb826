// Lists the logs in a node's files by their origin, which is the node that wrote them.

internal import SQLite
package import Vocabulary

/// A log in a node's file, without its lines.
package struct HeldLog: Equatable, Sendable {
    /// The most logs of one origin that are listed.
    static let listLimit = 200_000

    package let run: RunID
    package let job: UID
    package let keep: Retention
    package let length: LogLength
    /// When the log was closed, or opened if it is still open.
    package let time: Instant
}

/// The logs that a full file removes next: those of `tenant` that were closed up to `time`.
package struct LogCutoff: Equatable, Sendable {
    package let tenant: String
    package let time: Instant

    package init(tenant: String, time: Instant) {
        self.tenant = tenant
        self.time = time
    }
}

extension SQLiteLogTables {
    /// Lists the logs of `origin`, or all, that are within their job's `keep.runs`, newest first.
    func heldLogs(of origin: NodeName?, margin: Int) throws(LogError) -> [HeldLog] {
        // `wanted` is the newest log's limit less `margin`; `place` counts failed runs separately.
        let sql = """
            SELECT * FROM (
                SELECT run, job, byte_limit, first_value(keep_runs) OVER runs - ?1 AS wanted,
                    first_value(keep_age) OVER runs, end_offset, closed_at,
                    coalesce(closed_at, opened_at), \(Self.place(by: hasFailed)) AS place
                FROM log \(origin == nil ? "" : "WHERE origin = ?2")
                WINDOW runs AS (PARTITION BY job ORDER BY run DESC)
            ) WHERE place <= wanted
            ORDER BY run DESC LIMIT \(HeldLog.listLimit)
            """
        var values: [SQLValue] = [.integer(margin)]
        if let origin { values.append(.text(origin.text)) }
        return try LogError.translating {
            try connection.query(sql, values) { row in
                var keep = Retention()
                keep.logBytes = Int(row.integer(2))
                keep.runs = Int(row.integer(3))
                keep.age = .milliseconds(row.integer(4))
                return HeldLog(
                    run: RunID(row.text(0)),
                    job: UID(row.text(1)),
                    keep: keep,
                    length: LogLength(end: row.integer(5), isComplete: !row.isNull(6)),
                    time: Instant(unixMilliseconds: row.integer(7))
                )
            }
        }
    }
}

// These need a file that was opened with `holdsCopies`.
extension SQLiteLogSink {
    /// Lists the logs that `origin` itself would keep, newest first.
    ///
    /// `margin` is what was added to each job's `keep.runs` when the copies were stored.
    package func heldLogs(of origin: NodeName, margin: Int) throws(LogError) -> [HeldLog] {
        try tables.heldLogs(of: origin, margin: margin)
    }

    /// Returns the origins of all logs, with one index lookup for each origin.
    package func origins() throws(LogError) -> [NodeName] {
        var found: [NodeName] = []
        let sql = "SELECT origin FROM log WHERE origin > ? ORDER BY origin LIMIT 1"
        while let next = try texts(sql, .text(found.last?.text ?? "")).first {
            found.append(NodeName(next))
        }
        return found
    }

    /// Returns the newest logs whose origin was never recorded, as by an earlier release.
    package func runsWithoutOrigin(limit: Int) throws(LogError) -> [RunID] {
        let sql = "SELECT run FROM log WHERE origin IS NULL ORDER BY id DESC LIMIT ?"
        return try texts(sql, .integer(limit)).map { RunID($0) }
    }

    /// Records the origin of `runs`; with `nil` they stay readable, but are no longer listed.
    ///
    /// Without `replacing`, an origin that has been recorded is kept.
    package func setOrigin(
        _ origin: NodeName?,
        of runs: [RunID],
        replacing: Bool = true
    ) throws(LogError) {
        // A `nil` origin is stored as ''. NULL means never recorded, and `IS NOT ?1` matches it.
        let former = replacing ? "NOT ?1" : "NULL"
        let sql = "UPDATE log SET origin = ?1 WHERE run = ?2 AND origin IS \(former)"
        try write {
            for run in runs {
                try tables.connection.run(sql, [.text(origin?.text ?? ""), .text(run.text)])
            }
        }
    }

    /// Gives a closed copy the ``HeldLog/time`` of its source, so that it keeps its age.
    package func backdate(_ run: RunID, to time: Instant) throws(LogError) {
        let sql = "UPDATE log SET closed_at = min(closed_at, ?) WHERE run = ?"
        _ = try write {
            try tables.connection.run(sql, [.integer(time.unixMilliseconds), .text(run.text)])
        }
    }

    /// The largest tenant and its oldest closing time; `nil` unless the logs exceed `bytes`.
    package func cutoff(ifOver bytes: Int64) throws(LogError) -> LogCutoff? {
        let sql = """
            SELECT coalesce(tenant, ''), coalesce(min(closed_at), 0)
            FROM log LEFT JOIN log_tenant USING (job)
            GROUP BY tenant ORDER BY sum(kept) DESC LIMIT 1
            """
        return try LogError.translating {
            guard try tables.connection.integer("SELECT sum(kept) FROM log") > bytes else {
                return nil
            }
            return try tables.connection.query(sql, []) { row in
                LogCutoff(tenant: row.text(0), time: Instant(unixMilliseconds: row.integer(1)))
            }.first
        }
    }
}
