// A store whose server limits its connections, closes them, and changes their password.

import LockLease
import Postgres
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PostgresStore

@Suite(.tags(.integration)) struct PostgresConnectionTests {
    private final class Setting: Sendable { let url = Mutex("") }

    private let role: String
    private let url: String
    private let admin: Connection
    private var settings = PostgresStoreSettings()

    init() throws {
        let fresh = PostgresServer.direct(try PostgresServer.freshURL())
        // The role is named after the fresh schema, which is the URL's last parameter.
        role = String(try #require(fresh.split(separator: "=").last))
        url = "postgres://\(role):first@\(try #require(fresh.split(separator: "@").last))"
        admin = try PostgresFixture.connection(to: fresh)
        settings.callTimeout = .deadline
        try execute("CREATE ROLE \(role) LOGIN PASSWORD 'first'")
        try execute("CREATE SCHEMA AUTHORIZATION \(role)")
    }

    private func execute(_ sql: String) throws {
        try admin.execute(sql, until: PostgresFixture.soon)
    }

    private func dropConnections() throws {
        // Before PostgreSQL 14, pg_terminate_backend cannot wait for the end.
        try execute(
            """
            DO $$ BEGIN LOOP
                PERFORM pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename='\(role)';
                EXIT WHEN NOT FOUND;
                PERFORM pg_sleep(0.01), pg_stat_clear_snapshot();
            END LOOP; END $$
            """
        )
    }

    @Test func `a closed connection is replaced without an error, with the new password`()
        async throws
    {
        let setting = Setting()
        let store = try PostgresLeaseStore(
            url: url,
            currentURL: { setting.url.withLock { $0 } },
            settings: settings
        )
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        try execute("ALTER ROLE \(role) PASSWORD 'second'")
        try dropConnections()
        setting.url.withLock { $0 = url.replacing(":first@", with: ":second@") }
        #expect(try await store.renew(session).beat == Beat(1))
    }

    @Test(arguments: [
        // A restore shows as a table with a new OID, or as a write counter that went down.
        "ALTER TABLE meta RENAME TO old; CREATE TABLE meta AS TABLE old",
        "UPDATE meta SET writes=0",
    ])
    func `a store that was restored meanwhile is not used before it is identified`(
        restore: String
    ) async throws {
        let store = try PostgresLeaseStore(url: url, settings: settings)
        try await store.post([.put("welcomed", [1])])
        _ = try await store.identify()
        try dropConnections()
        try execute("SET ROLE \(role); \(restore)")
        await expectFailure(\.isUnavailable) { try await store.sessions() }
        _ = try await store.identify()
        #expect(try await store.sessions().isEmpty)
    }

    @Test func `a schema that was dropped for a restore is not made again`() async throws {
        let store = try PostgresLeaseStore(url: url, settings: settings)
        _ = try await store.identify()
        try execute("DROP SCHEMA \(role) CASCADE; CREATE SCHEMA AUTHORIZATION \(role)")
        let error = await expectFailure(\.isIncompatible) { try await store.identify() }
        #expect(error?.description.contains("contains no store") == true)
    }

    @Test func `all threads work on one connection if the server grants no more`() async throws {
        try execute("ALTER ROLE \(role) CONNECTION LIMIT 1")
        let store = try PostgresLeaseStore(url: url, settings: settings)
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let seen = try await store.pulse()
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 1...10 {
                group.addTask { _ = try await store.renew(session) }
                group.addTask { _ = try await store.pulse(after: seen, within: .zero) }
                group.addTask { _ = try await store.forUpkeep.prune(StoreRetention()) }
                group.addTask { try await store.post([.put("welcomed", [1])]) }
            }
        }
        // Each of the ten renewals counts as one heartbeat.
        #expect(try await store.sessions().map(\.beat) == [Beat(10)])
        // The refusal is reported: a member wants 3 connections by default, and the role allows 1.
        #expect(try await store.examine().map(\.code) == ["store-connection-refused"])
        #expect(
            try await store.connectionBudget()
                == .direct(available: 1, perMember: 3, hasLogs: false)
        )
    }

    @Test func `no other client of the server or pooler finds a setting or a lock`() async throws {
        // Two stores use the server first. A plain client then looks for session state they left.
        let fixtures = try [PostgresFixture(), PostgresFixture()]
        for fixture in fixtures {
            let job = try await fixture.put()
            let start = try await fixture.other.addManualStart(
                job.key,
                id: RequestID("1"),
                author: "ann"
            )
            #expect(start.id == PendingStartID(1))
            _ = try await fixture.other.pulse(after: fixture.other.pulse(), within: .zero)
        }
        let application = try Connection(
            to: ServerAddress(PostgresServer.url()),
            within: .deadline,
            until: PostgresFixture.soon
        )
        let leftovers = """
            SELECT name FROM pg_settings WHERE setting<>reset_val AND source='session'
                AND name<>'application_name'
            UNION ALL SELECT locktype FROM pg_locks
                WHERE locktype='advisory' AND pid=pg_backend_pid()
            UNION ALL SELECT name FROM pg_prepared_statements WHERE name NOT LIKE 'PGBOUNCER%'
            UNION ALL SELECT pg_listening_channels()
            """
        // The pooler hands out its server processes in turn.
        for _ in 1...20 {
            #expect(
                try application.run([.once(leftovers)], until: PostgresFixture.soon)[0].map {
                    $0.text(0)
                } == []
            )
        }
        #expect(
            try await (fixtures[0].other.connectionBudget() == .pooled) == PostgresServer.isPooled
        )
    }
}
