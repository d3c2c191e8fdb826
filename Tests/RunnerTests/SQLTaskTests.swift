// SQL tasks through the manager, against real databases behind Debian's drivers.

import LockLease
import Platform
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

/// Unless a test says otherwise, an order is attempt 2 of `nightly` for 2027-01-15T08:00:00Z.
///
/// The SQLSTATE codes are IM002 (no such data source), 23505 (unique violation) and 22012 (division
/// by zero).
@Suite(.tags(.integration)) struct SQLTaskTests {
    typealias Kind = TestDatabase.Kind
    static let kinds = Kind.allCases

    private func task(_ database: TestDatabase, _ statement: String) -> SQLTask {
        var connection = database.connection
        // The password stands where a secret's value would, filled in already.
        if let password = database.password { connection += ";Pwd=\(password)" }
        return SQLTask(connection: connection, statement: statement)
    }

    @Test(arguments: kinds) func `rows are the output, with their columns' names above`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        let statement =
            #"SELECT 1 AS id, 'a\#tb\c' AS text, NULL AS none "#
            + "UNION ALL SELECT 2, '☂', NULL"
        let order = RunOrder.sql(task(database, statement))
        let report = try await fixture.run(order)
        #expect(report.state == .succeeded && report.exit == nil && report.reason.isEmpty)
        #expect(
            try await fixture.log(of: order) == [
                "out id\ttext\tnone", #"out 1\#ta\tb\\c\#t\N"#, #"out 2\#t☂\#t\N"#, "note 2 rows",
            ]
        )
    }

    @Test func `a connection reaches what the host allows, whatever was filled in`() async throws {
        var named = HostRule()
        named.databases = ["warehouse"]
        var confined = HostRule()
        confined.directories = ["/srv"]
        // No host lets a connection name a library. With `databases`, only those data sources are
        // allowed, and with `directories` any source, but with no setting other than `Uid`.
        let plain = HostRule()
        for (rule, connection, words) in [
            (plain, "Driver=/tmp/evil.so", "driver must be the name of a driver"),
            (plain, "DSN={{job}};LoadExt=/tmp/evil.so", "loadext accesses files on the node"),
            (named, "DSN=other", "does not allow this database: write one of warehouse"),
            (named, "DSN=warehouse;Database=/etc/x", "does not allow this database"),
            (confined, "Driver=SQLite3;Database=/etc/x", "use a data source from /etc/odbc.ini"),
        ] {
            let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
            let order = RunOrder.sql(SQLTask(connection: connection, statement: "SELECT 1"))
            let report = try await fixture.run(order)
            #expect(report.state == .failed && report.reason.contains(words), "\(report.reason)")
        }
        for (rule, connection) in [(named, "DSN=warehouse;Uid=x"), (confined, "warehouse")] {
            let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
            let order = RunOrder.sql(SQLTask(connection: connection, statement: "SELECT 1"))
            // The rule allows these, so they reach the driver manager, which has no such source.
            #expect(try await fixture.run(order).reason.contains("IM002"))
        }
    }

    @Test(arguments: kinds) func `rows beyond the limit are counted, not printed`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        var many = task(
            database,
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) "
                + "SELECT i FROM n"
        )
        many.rowLimit = 2
        let order = RunOrder.sql(many)
        #expect(try await fixture.run(order).state == .succeeded)
        let log = try await fixture.log(of: order)
        #expect(log == ["out i", "out 1", "out 2", "note 5000 rows, of which 4998 are not shown"])
    }

    @Test(arguments: kinds) func `template values are bound as parameters, never as SQL`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        #expect(
            try await fixture.run(.sql(task(database, "CREATE TABLE t (a VARCHAR(99))"))).state
                == .succeeded
        )
        var insert = task(database, "INSERT INTO t VALUES (?), (?), (?)")
        insert.parameters = ["{{job}} {{attempt}} {{instant}}", "'); DROP TABLE t; --", nil]
        let order = RunOrder.sql(insert)
        #expect(try await fixture.run(order).state == .succeeded)
        #expect(try await fixture.log(of: order) == ["note 3 rows changed"])
        let read = RunOrder.sql(task(database, "SELECT a FROM t ORDER BY a IS NULL, a DESC"))
        _ = try await fixture.run(read)
        #expect(
            try await fixture.log(of: read) == [
                "out a", "out nightly 2 2027-01-15T08:00:00Z", "out '); DROP TABLE t; --",
                #"out \N"#, "note 3 rows",
            ]
        )
    }

    @Test(arguments: kinds) func `a failure says why, and nothing of it takes effect`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        _ = try await fixture.run(.sql(task(database, "CREATE TABLE t (a INTEGER PRIMARY KEY)")))
        let order = RunOrder.sql(task(database, "INSERT INTO t VALUES (1), (2), (1)"))
        let report = try await fixture.run(order)
        #expect(report.state == .failed)
        #expect(report.reason.contains("running `INSERT INTO t"))
        #expect(report.reason.contains("SQLSTATE"))
        if kind == .postgres { #expect(report.reason.contains("23505")) }
        let log = try await fixture.log(of: order)
        #expect(log.contains("note rolled back: nothing of it took effect"))
        let count = RunOrder.sql(task(database, "SELECT count(*) AS n FROM t"))
        _ = try await fixture.run(count)
        #expect(try await fixture.log(of: count) == ["out n", "out 0", "note 1 row"])
    }

    @Test func `statements of one task take effect together, and a procedure can be called`()
        async throws
    {
        let database = try TestDatabase(.postgres)
        let fixture = try RunFixture()
        let setUp = """
            CREATE TABLE t (a INTEGER);
            CREATE PROCEDURE fill(n INTEGER) LANGUAGE SQL
                AS 'INSERT INTO t SELECT generate_series(1, n)';
            CREATE FUNCTION sum_of() RETURNS BIGINT LANGUAGE SQL AS 'SELECT sum(a) FROM t'
            """
        #expect(try await fixture.run(.sql(task(database, setUp))).state == .succeeded)
        var call = task(database, "CALL fill(?)")
        call.parameters = ["4"]
        #expect(try await fixture.run(.sql(call)).state == .succeeded)
        let both = RunOrder.sql(task(database, "SELECT sum_of() AS s; SELECT 'x' AS y"))
        #expect(try await fixture.run(both).state == .succeeded)
        #expect(
            try await fixture.log(of: both)
                == ["out s", "out 10", "note 1 row", "out y", "out x", "note 1 row"]
        )
        let broken = RunOrder.sql(task(database, "DELETE FROM t; SELECT 1 / 0"))
        let report = try await fixture.run(broken)
        #expect(report.state == .failed && report.reason.contains("22012"))
        let count = RunOrder.sql(task(database, "SELECT count(*) AS n FROM t"))
        _ = try await fixture.run(count)
        // The DELETE was rolled back, so the four rows of `fill` remain.
        #expect(try await fixture.log(of: count).contains("out 4"))
        // PostgreSQL refuses VACUUM inside a transaction.
        var plain = task(database, "VACUUM t")
        plain.isTransaction = false
        #expect(try await fixture.run(.sql(plain)).state == .succeeded)
    }

    @Test func `a timeout and a kill cancel the statement in the database`() async throws {
        let database = try TestDatabase(.postgres)
        let fixture = try RunFixture()
        let sleep = task(database, "SELECT pg_sleep(300)")
        // If the timeout came before the statement began, nothing is rolled back, so try again.
        let report: RunReport = try await withGrowingTimeout(from: .milliseconds(300)) { timeout in
            let late = RunOrder.sql(sleep) {
                $0.timeout = timeout
                $0.killGrace = .seconds(30)
            }
            let report = try await fixture.run(late)
            let log = try await fixture.log(of: late)
            return log.contains("note rolled back: nothing of it took effect") ? report : nil
        }
        #expect(report.state == .timedOut && !report.reason.contains("KILL"))
        let order = RunOrder.sql(sleep) { $0.killGrace = .seconds(30) }
        await fixture.manager.start(order)
        // The pattern is split so that this query does not match itself.
        let seen = "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%pg_sleep(30' || '0)%'"
        try await requireEventually {
            try await firstRow(seen, database, fixture) == "out 1"
        }
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
        try await requireEventually {
            let active = seen + " AND state = 'active'"
            return try await firstRow(active, database, fixture) == "out 0"
        }
    }

    private func firstRow(
        _ statement: String,
        _ database: TestDatabase,
        _ fixture: RunFixture
    ) async throws -> String? {
        let order = RunOrder.sql(task(database, statement))
        _ = try await fixture.run(order)
        return try await fixture.log(of: order).dropFirst().first
    }

    @Test func `an unreachable database fails the run with the driver's error`() async throws {
        let fixture = try RunFixture()
        let nobody = SQLTask(
            connection: "Driver=PostgreSQL Unicode;Server=127.0.0.1;Port=1;Uid=a;Database=b",
            statement: "SELECT 1"
        )
        let report = try await fixture.run(.sql(nobody))
        #expect(report.state == .failed && report.reason.contains("connecting"))
        let nothing = SQLTask(connection: "no-such-source", statement: "SELECT 1")
        #expect(try await fixture.run(.sql(nothing)).reason.contains("IM002"))
        var secretive = SQLTask(connection: "no-such-source", statement: "SELECT 1")
        secretive.password = "{{secret.NONE}}"
        let reason = try await fixture.run(.sql(secretive)).reason
        #expect(reason.contains("{{secret.NONE}} has no value"))
    }

    @Test func `a driver that hangs is abandoned at KILL`() async throws {
        let fixture = try RunFixture()
        // A server that accepts the connection and never responds.
        let silent = try SilentServer()
        let task = SQLTask(
            connection: "Driver=PostgreSQL Unicode;Server=127.0.0.1;Port=\(silent.port);"
                + "Uid=a;Database=b;SSLmode=disable",
            statement: "SELECT 1"
        )
        let report: RunReport = try await withGrowingTimeout(from: .milliseconds(200)) { timeout in
            let report = try await fixture.run(.sql(task) { $0.timeout = timeout })
            return report.reason.contains("KILL") ? report : nil
        }
        #expect(report.state == .timedOut)
        #expect(report.reason.hasSuffix("was sent KILL; its server has not confirmed the end"))
        silent.stop()
    }
}

// MARK: Once

extension SQLTaskTests {
    private func insertOnce(_ database: TestDatabase) -> SQLTask {
        var task = task(database, "INSERT INTO effects VALUES (?)")
        task.parameters = ["{{run}}"]
        task.once = true
        return task
    }

    private func createEffectsTable(_ database: TestDatabase, _ fixture: RunFixture) async throws {
        let table = task(database, "CREATE TABLE effects (run VARCHAR(64))")
        #expect(try await fixture.run(.sql(table)).state == .succeeded)
    }

    @Test(arguments: kinds) func `with once, a second attempt does nothing and succeeds`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        try await createEffectsTable(database, fixture)
        let first = RunOrder.sql(insertOnce(database))
        #expect(try await fixture.run(first).state == .succeeded)
        // Its node died before it could report: the same instant comes again.
        let second = RunOrder.sql(insertOnce(database))
        let report = try await fixture.run(second)
        #expect(report.state == .succeeded)
        let note = "note already committed by run \(first.grant.run); nothing was done"
        #expect(try await fixture.log(of: second) == [note])
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 1")
        // Another shard of the same scheduled time is a separate effect.
        let part = RunOrder.order(.sql(insertOnce(database)), shard: Shard(index: 2, of: 3))
        #expect(try await fixture.run(part).state == .succeeded)
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 2")
    }

    @Test(arguments: kinds) func `with once, timers of one due time have an effect each`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        try await createEffectsTable(database, fixture)
        // The keys differ only in their 200th character.
        let long = String(repeating: "k", count: 199)
        // A timer that is set again has a new round, so only the last row repeats an earlier one.
        for (key, round) in [("a", nil), ("b", nil), ("a", "2"), ("b", nil)] {
            var order = RunOrder.sql(insertOnce(database))
            order.grant = Grant(
                run: order.grant.run,
                key: order.grant.key,
                cause: .timer(TimerKey(long + key)),
                fence: order.grant.fence,
                digest: order.grant.digest
            )
            order.grant.inputs[InputName.round] = round
            #expect(try await fixture.run(order).state == .succeeded)
        }
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 3")
    }

    @Test(arguments: kinds) func `with once, an attempt with an older fence is refused`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        try await createEffectsTable(database, fixture)
        let newer = RunOrder.sql(insertOnce(database), fence: 43)
        #expect(try await fixture.run(newer).state == .succeeded)
        let report = try await fixture.run(.sql(insertOnce(database), fence: 41))
        #expect(report.state == .failed)
        #expect(
            report.reason.contains(
                "refused: run \(newer.grant.run) already committed with the newer fencing token 43"
            )
        )
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 1")
    }

    @Test(arguments: kinds) func `with once, a failure leaves no row and is tried again`(
        kind: Kind
    ) async throws {
        let database = try TestDatabase(kind)
        let fixture = try RunFixture()
        // The table of the effects is not there yet.
        #expect(try await fixture.run(.sql(insertOnce(database))).state == .failed)
        try await createEffectsTable(database, fixture)
        #expect(try await fixture.run(.sql(insertOnce(database))).state == .succeeded)
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 1")
    }

    @Test func `with once, only one of many concurrent attempts takes effect`() async throws {
        let database = try TestDatabase(.postgres)
        let fixture = try RunFixture()
        try await createEffectsTable(database, fixture)
        let orders = (0..<12).map { _ in RunOrder.sql(insertOnce(database)) }
        for order in orders { await fixture.manager.start(order) }
        for order in orders {
            let report = try await fixture.report(of: order)
            #expect(report.state == .succeeded, "\(report.reason)")
        }
        #expect(try await firstRow("SELECT count(*) FROM effects", database, fixture) == "out 1")
    }

    @Test func `with once, a user who cannot create the table is told what to create`() async throws
    {
        let database = try TestDatabase(.postgres)
        let fixture = try RunFixture()
        try await createEffectsTable(database, fixture)
        var readOnly = insertOnce(database)
        readOnly.connection = readOnly.connection.replacing(
            "ConnSettings={",
            with: "ConnSettings={SET default_transaction_read_only = on; "
        )
        let report = try await fixture.run(.sql(readOnly))
        #expect(report.state == .failed)
        #expect(report.reason.contains("CREATE TABLE rota_guard"))
    }
}
