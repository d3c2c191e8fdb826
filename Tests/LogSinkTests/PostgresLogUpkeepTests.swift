// Which process prunes a central log store, and how the logs of earlier releases are counted.

import LogSink
import Postgres
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration))
struct PostgresLogUpkeepTests {
    let url: String
    let sink: PostgresLogSink

    /// Twelve jobs in twelve tenants have 60 logs of 10 bytes each, and there is no inventory yet.
    ///
    /// That makes 720 logs, of the runs 1001 to 1720, and 7,200 bytes.
    init() async throws {
        url = try PostgresServer.freshURL()
        sink = try PostgresLogSink(url: url)
        // This read creates the tables; the script then drops those that earlier releases lack.
        _ = try await PostgresLogReader(url: url).lengths(of: [RunID("none")])
        try execute(
            """
            DROP TABLE log_entry, log_job, log_share, log_upkeep, log_failure, log_use;
            DROP FUNCTION mark_removed_logs CASCADE;
            INSERT INTO log(run, job, byte_limit, keep_runs, keep_age, opened_at, closed_at, kept)
            SELECT 1000 + n, n % 12, 99, 60, 1e9, n, n, 10 FROM generate_series(1, 720) AS n;
            INSERT INTO log_tenant SELECT DISTINCT job, job FROM log; COMMIT
            """
        )
    }

    /// Runs `script` in a transaction, which it has to end itself.
    @discardableResult
    private func execute(_ script: String) throws -> Connection {
        let schema = try #require(url.split(separator: "=").last)
        let address = try ServerAddress(String(url.split(separator: "?")[0]))
        let end = ContinuousClock.now.advanced(by: .deadline)
        let connection = try Connection(to: address, within: .deadline, until: end)
        try connection.execute("BEGIN; SET LOCAL search_path = \(schema); \(script)", until: end)
        return connection
    }

    private func policy(totalBytes bytes: Int64) -> LogRetention {
        let now = Instant(unixSeconds: 1_000)
        return LogRetention(age: .seconds(9_000), runsPerJob: 99, totalBytes: bytes, now: now)
    }

    @Test func `what an earlier release has written or removed is counted`() async throws {
        #expect(try await sink.prune(policy(totalBytes: 7_200)).count == 0)
        // Deleting 24 logs leaves 6,960 bytes; reaching 6,000 then takes another 96 logs.
        try execute("DELETE FROM log WHERE id <= 24; COMMIT")
        #expect(try await sink.prune(policy(totalBytes: 6_960)).count == 0)
        #expect(try await sink.prune(policy(totalBytes: 6_000)).overLimit == 96)
        // The oldest 24 + 96 logs are gone.
        let last = try await sink.lengths(of: [RunID("1120"), RunID("1121")])
        #expect(Array(last.keys) == [RunID("1121")])
    }

    @Test func `the jobs' sizes are counted again after an earlier release has pruned`()
        async throws
    {
        #expect(try await sink.prune(policy(totalBytes: 7_200)).count == 0)
        // Earlier releases do not maintain `log_use`, the bytes per job, so make it incomplete.
        try execute("DELETE FROM log_use WHERE job <> '0'; COMMIT")
        #expect(try await sink.prune(policy(totalBytes: 6_000)).overLimit == 120)
    }

    @Test(arguments: [
        "DELETE FROM log WHERE id BETWEEN 400 AND 423",
        """
        TRUNCATE log, chunk RESTART IDENTITY;
        INSERT INTO log(run, job, byte_limit, keep_runs, keep_age, opened_at)
        SELECT 5000 + n, n % 12, 99, 60, 1e9, n FROM generate_series(1, 24) AS n
        """,
    ])
    func `no log is pruned to make room for logs that were already deleted`(
        sql: String
    ) async throws {
        #expect(try await sink.prune(policy(totalBytes: 7_200)).count == 0)
        // The audit rechecks only logs after the id `audited`, so it cannot notice the deletion.
        try execute("\(sql); UPDATE log_upkeep SET audited = 719; COMMIT")
        #expect(try await sink.prune(policy(totalBytes: 6_960)).count == 0)
    }

    @Test func `an upgrade does not wait for a backup, and a failure is deleted with its log`()
        async throws
    {
        // This is the lock that `pg_dump` holds. Adding a log then creates the dropped tables.
        let backup = try execute("LOCK TABLE log, chunk IN ACCESS SHARE MODE")
        var log = WholeLog(LogBatch(), of: RunID("new"), job: UID("job"), keep: Retention())
        log.hasFailed = true
        try await sink.add([log])
        func failures() throws -> Int {
            let end = ContinuousClock.now.advanced(by: .deadline)
            return try backup.run([.once("TABLE log_failure")], until: end)[0].count
        }
        #expect(try failures() == 1)
        try execute("DELETE FROM log WHERE run = 'new'; COMMIT")
        #expect(try failures() == 0)
    }

    @Test func `one sink removes logs, until it misses a round`() async throws {
        let other = try PostgresLogSink(url: url)
        #expect(try await sink.prune(policy(totalBytes: 7_190)).count == 1)
        #expect(try await other.prune(policy(totalBytes: 0)).count == 0)
        // Another sink may take over once the last round began more than 90 seconds ago.
        try execute("UPDATE log_upkeep SET began = began - interval '2min'; COMMIT")
        #expect(try await other.prune(policy(totalBytes: 7_180)).count == 1)
        #expect(try await sink.prune(policy(totalBytes: 0)).count == 0)
    }

    @Test func `a lock ends the round, and the next one continues`() async throws {
        #expect(try await sink.prune(policy(totalBytes: 7_200)).count == 0)
        let holder = try execute("LOCK TABLE log IN SHARE MODE")
        let error = await #expect(throws: LogError.self) {
            try await sink.prune(policy(totalBytes: 7_190))
        }
        // 55P03 is PostgreSQL's `lock_not_available`.
        #expect(error?.description.contains("55P03") == true)
        try holder.execute("COMMIT", until: .now.advanced(by: .deadline))
        #expect(try await sink.prune(policy(totalBytes: 7_190)).count == 1)
    }
}
