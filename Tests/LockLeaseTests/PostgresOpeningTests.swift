import LockLease
import Postgres
import PostgresStore
import TestSupport
import Testing
import Vocabulary

/// What a schema must look like before it is written to, and the errors otherwise.
@Suite struct `A schema for a PostgreSQL store` {
    private let soon = PostgresFixture.soon
    let url: String
    /// The name at the end of `url`, which some tests also use as the name of a role.
    var schema: String { url.split(separator: "=").last.map(String.init) ?? "" }

    init() throws {
        url = try PostgresServer.freshURL()
    }

    @Test(.tags(.integration))
    func `whose pending starts warn of something is used as any other`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        // A claim moves the job's cursor, so this trigger makes the server warn during the claim.
        _ = try fixture.connection().execute(
            """
            CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN RAISE WARNING ''watched''; RETURN NULL; END';
            CREATE TRIGGER watch AFTER UPDATE ON cursor FOR EACH STATEMENT EXECUTE FUNCTION warn();
            """,
            until: PostgresFixture.soon
        )
        fixture.clock.advance(by: .seconds(60))
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let run = PlannedRun(
            scheduledTime: StoreFixture.at(60),
            run: RunID("warned"),
            cause: .schedule
        )
        let item = ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: StoreFixture.at(0),
                to: StoreFixture.at(60),
                runs: [run],
                skips: []
            )
        )
        // The claim is sent only once, so the warning must not leave its commit in doubt.
        let outcomes = try await fixture.other.claim(session, id: RequestID("w"), items: [item])
        _ = try #require(outcomes.first).grant()
        _ = try await fixture.other.pulse()
    }

    @Test(.tags(.integration)) func `is created by the first process, even if all start at once`()
        async throws
    {
        let stores = try (0..<6).map { _ in try PostgresLeaseStore(url: url) }
        let ids = try await withThrowingTaskGroup(of: String.self) { group in
            for store in stores { group.addTask { try await store.identify().id } }
            return try await group.reduce(into: Set<String>()) { $0.insert($1) }
        }
        #expect(ids.count == 1)
        #expect(ids.first?.count == 26)  // This is the length of a ULID.
        let again = try PostgresLeaseStore(url: url)
        #expect(try await again.identify().id == ids.first)
    }

    @Test(.tags(.integration)) func `that holds foreign tables is left untouched`()
        async throws
    {
        let admin = try PostgresFixture.connection(to: url)
        try admin.execute(
            "CREATE SCHEMA \(schema); CREATE TABLE \(schema).orders(id int)",
            until: soon
        )
        let store = try PostgresLeaseStore(url: url)
        let error = await expectFailure(\.isIncompatible) { try await store.identify() }
        #expect(error?.description.contains("not Rota's (orders)") == true)
        let tables = "SELECT count(*) FROM pg_tables WHERE schemaname='\(schema)'"
        #expect(try admin.run([.once(tables)], until: soon)[0].first?.integer(0) == 1)
    }

    @Test(.tags(.integration)) func `of a newer release is left untouched`() async throws {
        let store = try PostgresLeaseStore(url: url)
        _ = try await store.identify()
        let admin = try PostgresFixture.connection(to: url)
        _ = try admin.run([.once("INSERT INTO migration VALUES(99, now())")], until: soon)
        let later = try PostgresLeaseStore(url: url)
        let error = await expectFailure(\.isIncompatible) { try await later.identify() }
        #expect(error?.description.contains("Run the newer release") == true)
    }

    @Test(.tags(.integration)) func `works for a user with privileges on that schema only`()
        async throws
    {
        let admin = try PostgresFixture.connection(to: url)
        try admin.execute(
            """
            CREATE ROLE \(schema) LOGIN PASSWORD 'plain';
            CREATE SCHEMA \(schema) AUTHORIZATION \(schema)
            """,
            until: soon
        )
        let place = try #require(url.split(separator: "@").last)
        let fixture = try PostgresFixture(on: "postgres://\(schema):plain@\(place)")
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(60))
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let item = try await fixture.nextItem(job)
        let outcomes = try await fixture.other.claim(session, id: RequestID("1"), items: [item])
        #expect(outcomes[0].grants.count == 1)
        #expect(try await fixture.other.prune(StoreRetention()) == 0)
        #expect(try await fixture.other.examine().isEmpty)
    }

    @Test(.tags(.integration)) func `that cannot be created names the privilege to grant`()
        async throws
    {
        let admin = try PostgresFixture.connection(to: url)
        try admin.execute("CREATE ROLE \(schema) LOGIN PASSWORD 'plain'", until: soon)
        let place = try #require(url.split(separator: "@").last)
        let store = try PostgresLeaseStore(url: "postgres://\(schema):plain@\(place)")
        let error = await expectFailure(\.isIncompatible) { try await store.identify() }
        #expect(error?.description.contains("GRANT CREATE ON DATABASE postgres") == true)
        #expect(error?.description.contains("GRANT USAGE, CREATE ON SCHEMA") == true)
    }

    @Test(.tags(.integration)) func `is not reached with a wrong password or database`()
        async throws
    {
        let place = try #require(url.split(separator: "@").last)
        let wrong = try PostgresLeaseStore(url: "postgres://rota:s3cret@\(place)")
        let error = await expectFailure(\.isIncompatible) { try await wrong.identify() }
        #expect(error?.description.contains("authentication failed for the user rota") == true)
        #expect(error?.description.contains("s3cret") == false)
        let missing = try PostgresLeaseStore(url: url.replacing("/postgres?", with: "/nowhere?"))
        let second = await expectFailure(\.isIncompatible) { try await missing.identify() }
        #expect(second?.description.contains("CREATE DATABASE") == true)
    }

    @Test(arguments: [
        ("postgres://u:s3cret@h/db?schema=Röta", "\"Röta\" is not a valid schema name"),
        ("postgres://u:s3cret@h/db?schema=pg_x", "not starting with a digit or pg_"),
        ("postgres://u:s3cret@h:port/db?x=1", "in the postgres:// URL"),
        ("postgres://u:s3cret@[::1/db", "in the postgres:// URL"),
    ])
    func `is named by a valid setting`(text: String, reason: String) throws {
        let error = try #require(throws: StoreError.self) { try PostgresLeaseStore(url: text) }
        #expect(error.isIncompatible)
        #expect(error.description.contains(reason), "\(error)")
        #expect(!error.description.contains("s3cret"))
    }

    @Test(.tags(.integration))
    func `notifies waiting processes of a change`() async throws {
        // Without a notification, each of these waits would hang; a pooler passes none on.
        let fixture = try PostgresFixture {
            if !PostgresServer.isPooled { $0.pulseInterval = .forever }
        }
        let job = try await fixture.put()
        let seen = try await fixture.store.pulse()
        #expect(try await fixture.store.pulse(after: seen, within: .milliseconds(50)) == seen)
        async let news = fixture.store.pulse(after: seen, within: .forever)
        _ = try await fixture.other.addManualStart(job.key, id: RequestID("1"), author: "ann")
        #expect(try await news.pendingStarts == seen.pendingStarts + 1)
        // A caller that has not seen the latest state does not wait.
        let later = try await fixture.store.pulse(after: seen, within: .forever)
        #expect(later.pendingStarts == seen.pendingStarts + 1)
        let waiting = Task { try await fixture.store.pulse(after: later, within: .forever) }
        waiting.cancel()
        #expect(try await waiting.value == later)
    }
}
