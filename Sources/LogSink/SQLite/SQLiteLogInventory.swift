// Finds the logs to remove from the embedded log store without reading those of idle jobs.

internal import SQLite
internal import Vocabulary

/// Tracks for each job how many bytes its logs take, and when one of them can next expire.
///
/// The table is in memory, so the file stays compatible with earlier releases. Temporary triggers
/// keep it current. It is rebuilt when the policy changes or another process has written the file.
struct SQLiteLogInventory {
    private let connection: Connection
    /// The file version and the policy's limits that the table was built for.
    private var builtFor: [Int64] = []

    init(_ connection: Connection) throws(SQLiteError) {
        self.connection = connection
        try connection.execute(Self.table)
    }

    /// Returns a batch of closed logs that exceed the age or count limit of `policy` or their job.
    ///
    /// It first rebuilds the table if that is outdated. When no such log is left, it schedules each
    /// job's next check, and forgets the jobs without logs, including their recorded tenants.
    mutating func surplus(under policy: LogRetention) throws(SQLiteError) -> [ExpiredLog] {
        let (runs, age) = (Int64(max(0, policy.runsPerJob)), policy.age.storedAge)
        let present = [try connection.integer("PRAGMA data_version"), runs, age]
        if builtFor != present { try connection.execute(Self.rebuild) }
        builtFor = present
        let times: [SQLValue] = [.integer(policy.now.unixMilliseconds), .integer(age)]
        let limits: [SQLValue] = [.integer(runs), .integer(ExpiredLog.batch)]
        let found = try connection.query(Self.surplusOfDueJobs, times + limits) {
            ExpiredLog(number: $0.integer(0), run: RunID($0.text(1)))
        }
        if found.isEmpty {
            _ = try connection.run(Self.reschedule, times)
            try connection.execute(Self.forgetJobsWithoutLogs)
        }
        return found
    }

    /// Divides the size limit among the jobs, if they exceed it; call ``surplus(under:)`` first.
    func shares(under policy: LogRetention) throws(SQLiteError) -> LogShares {
        let isOver = try connection.integer("SELECT sum(kept) FROM job_logs") > policy.totalBytes
        let sql = """
            SELECT job, coalesce(tenant, ''), kept FROM job_logs LEFT JOIN log_tenant USING (job)
            WHERE ?
            """
        // The parameter is the whole `WHERE` condition, so no job is listed within the limit.
        let uses = try connection.query(sql, [.integer(isOver ? 1 : 0)]) {
            LogShares.Use(job: $0.text(0), tenant: $0.text(1), bytes: $0.integer(2))
        }
        return LogShares(uses, limit: policy.totalBytes)
    }

    /// Returns the next logs that exceed their `shares`; none once there are no more.
    func surplus(beyond shares: inout LogShares) throws(SQLiteError) -> [ExpiredLog] {
        let sql = """
            SELECT id, run, kept, closed_at FROM log WHERE id IN (
                SELECT id FROM log WHERE job = ? AND closed_at IS NOT NULL
                ORDER BY closed_at, run LIMIT \(LogShares.logsPerJob))
            """
        while !shares.nextJobs.isEmpty {
            var logs: [LogShares.Log] = []
            for job in shares.nextJobs {
                logs += try connection.query(sql, [.text(job)]) {
                    let id = ExpiredLog(number: $0.integer(0), run: RunID($0.text(1)))
                    return .init(id: id, job: job, bytes: $0.integer(2), closedAt: $0.integer(3))
                }
            }
            let chosen = shares.choose(among: logs)
            if !chosen.isEmpty { return chosen.map(\.id) }
        }
        return []
    }

    // MARK: Statements

    /// A job is examined once `due` has passed, and any change of its logs makes it due.
    ///
    /// If a constraint can abort a statement that has a trigger, SQLite first copies each page that
    /// the statement changes, which triples its cost. So `kept` has no `NOT NULL`, and the triggers
    /// and frequent writes say `OR FAIL`; an error rolls back their whole transaction anyway.
    private static let table = """
        ATTACH ':memory:' AS inventory;
        CREATE TABLE inventory.job_logs(
            job TEXT PRIMARY KEY, kept INTEGER, due INTEGER DEFAULT \(Int64.min)
        ) WITHOUT ROWID;
        \(trigger("INSERT", on: "log", adding: "NEW.job, NEW.kept"))
        \(trigger("UPDATE", on: "log", adding: "NEW.job, NEW.kept - OLD.kept"))
        \(trigger("DELETE", on: "log", adding: "OLD.job, -OLD.kept"))
        \(trigger("INSERT", on: "log_tenant", adding: "NEW.job, 0"))
        """

    /// SQL for a trigger that adds bytes to a job's total, and resets `due` to the distant past.
    private static func trigger(_ event: String, on table: String, adding row: String) -> String {
        """
        CREATE TEMP TRIGGER \(table)_\(event) AFTER \(event) ON main.\(table) BEGIN
            INSERT OR FAIL INTO job_logs(job, kept) VALUES(\(row))
            ON CONFLICT(job) DO UPDATE SET kept = kept + excluded.kept, due = excluded.due;
        END;
        """
    }

    private static let rebuild = """
        DELETE FROM job_logs;
        INSERT INTO job_logs(job, kept) SELECT job, sum(kept) FROM log GROUP BY job;
        INSERT OR IGNORE INTO job_logs(job, kept) SELECT job, 0 FROM log_tenant;
        """

    /// Selects the expired logs of due jobs; the retention of a job's newest run applies to all.
    ///
    /// `?1` is now, `?2` and `?3` the policy's age and count limits, and `?4` the batch size.
    private static let surplusOfDueJobs = """
        SELECT id, run FROM (
            SELECT id, run, closed_at, \(SQLiteLogTables.place(by: "has_failed")) AS place,
                first_value(keep_runs) OVER runs AS keep_runs,
                first_value(keep_age) OVER runs AS keep_age
            FROM log WHERE job IN (SELECT job FROM job_logs WHERE due < ?1)
            WINDOW runs AS (PARTITION BY job ORDER BY run DESC)
        ) WHERE closed_at IS NOT NULL
            AND (place > min(?3, keep_runs) OR closed_at < ?1 - min(?2, keep_age))
        LIMIT ?4
        """

    /// Sets `due` to when a job's oldest log can next expire, or to null if the job has no logs.
    private static let reschedule = """
        UPDATE job_logs SET due =
            (SELECT min(coalesce(closed_at, ?1)) FROM log WHERE job = job_logs.job) +
            (SELECT min(?2, keep_age) FROM log WHERE job = job_logs.job ORDER BY run DESC LIMIT 1)
        WHERE due < ?1
        """

    private static let forgetJobsWithoutLogs = """
        DELETE FROM log_tenant WHERE job IN (SELECT job FROM job_logs WHERE due IS NULL);
        DELETE FROM job_logs WHERE due IS NULL;
        """
}
