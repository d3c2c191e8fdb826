// The daily partitions of earlier releases, while upkeep merges them.

import LockLease
import Postgres
import TestSupport
import Testing
import Vocabulary

@testable import PostgresStore

@Suite(.tags(.integration)) struct PostgresPartitionTests {
    /// Makes the first schema, with 2,500 runs (ids 1000 to 3499) of three jobs, and one skip.
    ///
    /// Run `n` belongs to job `n % 3`, and is lost if `n` is odd. The skip covers seven times. The
    /// empty table `failure` and the grant are there to check what the conversion does with them.
    private func fillPartitions(of fixture: PostgresFixture, by admin: Connection) async throws {
        try admin.execute(
            """
            CREATE SCHEMA \(fixture.schema);
            \(Migration.first.script(storeID: "old")) INSERT INTO migration VALUES(1, now());
            CREATE TABLE closed_run_1 PARTITION OF closed_run FOR VALUES FROM ('1') TO ('2');
            CREATE TABLE closed_run_2 PARTITION OF closed_run FOR VALUES FROM ('a') TO ('b');
            CREATE TABLE failure();
            GRANT SELECT ON closed_run TO pg_monitor;
            """,
            until: PostgresFixture.soon
        )
        let now = StoreFixture.start.unixMilliseconds
        for name in ["0", "1", "2"] {
            _ = try await fixture.put(name, policy: StoreFixture.policy(keep: 10_000))
        }
        try admin.execute(
            """
            INSERT INTO closed_run SELECT n, 'uid-' || n % 3, \(now), 1, 1, 1, 'default', n % 3,
                'schedule', '', false, 0, 0, n, 1, 1, 'a', 1,
                (ARRAY['succeeded', 'lost'])[n % 2 + 1], \(now), \(now)
            FROM generate_series(1000, 3499) AS n;
            INSERT INTO skip VALUES('uid-0', \(now), 1, 7, 'misfire', \(now));
            """,
            until: PostgresFixture.soon
        )
    }

    @Test func `are merged without a loss, and without waiting for a dump`() async throws {
        // Upkeep that waited for a lock would hang.
        let fixture = try PostgresFixture { $0.lockTimeout = .seconds(86_400) }
        let admin = try fixture.connection()
        try await fillPartitions(of: fixture, by: admin)
        var filter = RunFilter()
        filter.limit = 10_000
        let runs = try await fixture.store.runs(filter)
        // What another client does, and how many partitions are left once upkeep has done what it
        // can. A lock on the table prevents the conversion, so all three stay. A read of one
        // partition keeps only that one from being dropped.
        let stages: [(sql: String, partitions: Int64)] = [
            ("BEGIN; LOCK closed_run IN ACCESS SHARE MODE", 3),
            ("COMMIT; \(HistoryTables.conversion); COMMIT; BEGIN; TABLE closed_run_1", 1),
            ("COMMIT", 0),
        ]
        let count = Step.once(
            "SELECT count(*) FROM pg_inherits WHERE inhparent='closed_run'::regclass"
        )
        for (sql, partitions) in stages {
            try admin.execute(sql, until: PostgresFixture.soon)
            try await requireEventually {
                #expect(try await fixture.other.prune(StoreRetention()) == 0)
                return try admin.run([count], until: PostgresFixture.soon)[0].first?.integer(0)
                    == partitions
            }
            #expect(try await fixture.store.runs(filter) == runs && runs.count == 2_500)
            #expect(
                // The jobs' newest runs are 3497 to 3499, of which the odd ones are lost.
                try await fixture.store.lastFailures(in: "default").map(\.id.text) == [
                    "3499", "3497",
                ]
            )
            let skips = try await fixture.store.skips(
                of: UID("uid-0"),
                from: .epoch,
                through: StoreFixture.start,
                limit: 9
            )
            #expect(skips.map(\.count) == [7])
        }
        let grant = Step("SELECT has_table_privilege('pg_monitor', 'closed_run', 'SELECT')")
        #expect(try admin.run([grant], until: PostgresFixture.soon)[0].first?.flag(0) == true)
        // The stale `failure` table was replaced by one with the two newest runs that are lost.
        #expect(try admin.run([Step("TABLE failure")], until: PostgresFixture.soon)[0].count == 2)
    }

    @Test func `that are empty do not make the first round fail`() async throws {
        let fixture = try PostgresFixture()
        let admin = try fixture.connection()
        try await fillPartitions(of: fixture, by: admin)
        let query = Step.once("SELECT \(HistoryTables.isMerged)")
        try await requireEventually {
            await #expect(throws: Never.self) { try await fixture.other.prune(StoreRetention()) }
            return try admin.run([query], until: PostgresFixture.soon)[0].first?.flag(0) == true
        }
    }
}
