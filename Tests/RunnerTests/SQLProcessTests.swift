// Statements run apart from the runner: what their processes get, and what they cannot do to it.

import Foundation
import Glibc
import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.tags(.integration)) struct `The process of a statement` {
    private static let counting = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
    private static let endless = counting + ") SELECT count(*) FROM n"

    private func task(_ statement: String) -> SQLTask {
        SQLTask(connection: "Driver=SQLite3;Database=:memory:", statement: statement)
    }

    /// Starts `order`, and returns the id of the process that runs its statement.
    private func startedProcess(of order: RunOrder, in fixture: RunFixture) async throws -> Int32 {
        await fixture.manager.start(order)
        try await requireEventually { await fixture.manager.process(of: order) != nil }
        let process = await fixture.manager.process(of: order)
        return try #require(process)
    }

    private func prestartedProcess(in fixture: RunFixture) async throws -> Int32 {
        #expect(try await fixture.run(.sql(task("SELECT 1"))).state == .succeeded)
        try await requireEventually { fixture.manager.spareIDs.count == 1 }
        return try #require(fixture.manager.spareIDs.first)
    }

    @Test func `ends its own run when its driver crashes, and no other`() async throws {
        let fixture = try RunFixture()
        let other = RunOrder.shell("sleep 60")
        await fixture.manager.start(other)
        let order = RunOrder.sql(task(Self.endless))
        kill(try await startedProcess(of: order, in: fixture), SIGKILL)
        let report = try await fixture.report(of: order)
        #expect(report.state == .failed)
        #expect(report.reason.hasPrefix("the database driver exited unexpectedly (signal 9"))
        #expect(report.reason.contains("It is unknown whether the statement took effect"))
        #expect(await fixture.manager.active == [other.grant.run])
        await fixture.manager.kill(other.kill())
        #expect(try await fixture.report(of: other).state == .killed)
    }

    @Test func `has no more memory than the host's rule gives a task`() async throws {
        // The hexadecimal text alone takes 200 MB.
        let hungry = task("SELECT length(hex(zeroblob(100000000)))")
        #expect(try await RunFixture().run(.sql(hungry)).state == .succeeded)
        var rule = HostRule()
        rule.limits.memory = 192 << 20
        let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
        let report = try await fixture.run(.sql(hungry))
        #expect(report.state == .failed && report.reason.contains("memory"), "\(report.reason)")
        #expect(try await fixture.run(.sql(task("SELECT 1"))).state == .succeeded)
    }

    @Test func `is not started as a user whom the rule does not allow`() async throws {
        var rule = HostRule()
        rule.users = ["backup"]
        let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
        let reason = try await fixture.run(.sql(task("SELECT 1"))).reason
        #expect(reason.contains("does not allow tasks as the user \(HostUser.own.name)"))
    }

    @Test func `gets, as another user, only the runner's variables that drivers need`() throws {
        try #require(ProcessVariables.value(of: "PWD") != nil && HostUser.own.name != "nobody")
        var host = TaskHost()
        let own = try SQLChildren.command(running: "/p", at: host.serving("shop")).environment
        #expect(own["PATH"] != nil && own["PWD"] != nil)
        host.taskUser = "nobody"
        let others = try SQLChildren.command(running: "/p", at: host.serving("shop")).environment
        #expect(others["PATH"] != nil && others["PWD"] == nil && others["USER"] == "nobody")
    }

    @Test func `is pre-started for the same tenant, and serves no other`() async throws {
        let fixture = try RunFixture()
        let spare = try await prestartedProcess(in: fixture)
        let foreign = RunOrder.order(.sql(task(Self.endless)), tenant: "bank")
        let own = RunOrder.sql(task(Self.endless))
        #expect(try await startedProcess(of: foreign, in: fixture) != spare)
        #expect(try await startedProcess(of: own, in: fixture) == spare)
        for order in [foreign, own] {
            await fixture.manager.kill(order.kill())
            #expect(try await fixture.report(of: order).state == .killed)
        }
        // Each of the two tenants now has a spare. Signal 0 only tests whether a process exists.
        try await requireEventually { fixture.manager.spareIDs.count == 2 }
        let spares = fixture.manager.spareIDs
        await fixture.manager.stopSpares()
        await eventually("they are gone") { spares.allSatisfy { kill($0, 0) != 0 } }
    }

    @Test func `that was pre-started is not used once the rule has changed`() async throws {
        let folder = try TestFolder()
        var host = RunnerHost()
        host.rulePath = try folder.write("", to: "rule")
        let fixture = try RunFixture(host: TaskHost(rules: .host(host)))
        let spare = try await prestartedProcess(in: fixture)
        try folder.write("limit files 99", to: "rule")
        let order = RunOrder.sql(task(Self.endless))
        let process = try await startedProcess(of: order, in: fixture)
        let limits = try String(contentsOfFile: "/proc/\(process)/limits", encoding: .utf8)
        #expect(limits.contains(#/Max open files +99 /#))
        await eventually("the former is gone") { kill(spare, 0) != 0 }
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
    }

    @Test func `that was pre-started is not left behind by a test`() async throws {
        // Nothing keeps the fixture, so it is released after this line.
        let spare = try await prestartedProcess(in: RunFixture())
        await eventually("it is reaped") { ProcessTable.entry(of: spare) == nil }
    }

    @Test func `that was pre-started and has died is replaced`() async throws {
        let fixture = try RunFixture()
        kill(try await prestartedProcess(in: fixture), SIGKILL)
        try await requireEventually { fixture.manager.spareIDs.isEmpty }
        #expect(try await fixture.run(.sql(task("SELECT 1"))).state == .succeeded)
    }

    @Test func `handles requests and rows larger than its socket buffer`() async throws {
        let fixture = try RunFixture()
        var many = task(
            Self.counting + " WHERE i < 900) SELECT length(?), hex(zeroblob(500)) FROM n"
        )
        many.parameters = [String(repeating: "x", count: 1_000_000)]
        let order = RunOrder.sql(many)
        #expect(try await fixture.run(order).state == .succeeded)
        let log = try await fixture.log(of: order)
        let row = "out 1000000\t" + String(repeating: "0", count: 1_000)
        #expect(log.count { $0 == row } == 900)
        let others = log.filter { $0 != row }
        // Besides the rows, the log has their header and the closing note.
        #expect(others.count == 2 && log.last == "note 900 rows", "\(others)")
    }

    @Test(arguments: ["{{secret.KEY}}", "{{json.secret.KEY}}"])
    func `leaks no secret that it is given to a log or a message`(form: String) async throws {
        let fixture = try RunFixture()
        var query = task("SELECT ? AS given, 'hunter2' AS other")
        query.parameters = [form]
        var message = MessageTask(channel: "ops", template: .null)
        message.query = query
        let orders = [TaskSpec.sql(query), .message(message)].map { task in
            var order = RunOrder.order(task) {
                $0.secrets = ["KEY": .stored("a"), "PW": .stored("b")]
            }
            order.secrets = DecryptedSecrets(["a": #"zebra\crossing"#, "b": "hunter2"])
            return order
        }
        #expect(try await fixture.run(orders[0]).state == .succeeded)
        #expect(try await fixture.log(of: orders[0]).contains("out ***\t***"))
        // The rows contain the secret parameter. Masking would alter the message, so it fails.
        let report = try await fixture.run(orders[1])
        #expect(report.state == .failed && report.reason.hasPrefix("nothing was sent"))
    }

    @Test func `logs no secret that comes back as bytes`() async throws {
        let fixture = try RunFixture()
        var query = task("SELECT CAST(? AS BLOB) AS given")
        query.parameters = ["{{secret.KEY}}"]
        var order = RunOrder.order(.sql(query)) { $0.secrets = ["KEY": .stored("a")] }
        order.secrets = DecryptedSecrets(["a": "hunter2"])
        #expect(try await fixture.run(order).state == .succeeded)
        #expect(try await fixture.log(of: order).contains(#"out \x***"#))
    }

    @Test func `hands a message its rows, and is gone when that run is killed`() async throws {
        let fixture = try RunFixture()
        var message = MessageTask(channel: "ops", template: .null)
        message.query = task("SELECT 'Ada' AS name, NULL AS none UNION ALL SELECT '☂', 'a\nb'")
        let order = RunOrder.order(.message(message))
        let process = try await startedProcess(of: order, in: fixture)
        try await requireEventually { await !fixture.manager.unansweredRequests.isEmpty }
        let tables = await fixture.manager.unansweredRequests.map { request in
            if case .messages(let messages) = request { messages.table } else { [[String]]() }
        }
        #expect(tables == [[["name", "none"], ["Ada", ""], ["☂", "a\nb"]]])
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
        #expect(kill(process, 0) != 0)
    }

    @Test(arguments: [
        SQLReply.output([0, 10, 255]), .output([]), .note("a\nb"), .row([""]), .row(["", "☂", ""]),
        .ended(.succeeded), .ended(.noRows), .ended(.failed("no\nway")),
    ])
    func `is understood by the runner, a line for each reply`(reply: SQLReply) {
        #expect(!reply.line.contains(0x0A) && SQLReply(line: reply.line) == reply)
    }

    @Test(arguments: ["", "x", "o!!", "Segmentation fault"])
    func `is not understood if something else writes to its socket`(line: String) {
        #expect(SQLReply(line: Array(line.utf8)) == nil)
    }

    @Test func `gets every field of its task`() throws {
        var task = task("CALL a(?, ?)")
        task.password = "{{job}}"
        task.parameters = ["{{attempt}}", nil]
        task.once = true
        task.skipsWithoutRows = true
        task.isTransaction = false
        task.rowLimit = 7
        task.outbox = "rota_outbox"
        // A field that is added to the task has to be set above, and to travel.
        #expect(Mirror(reflecting: task).children.count == 9)
        let order = RunOrder.sql(task)
        let values = TaskVariables.values(for: order, secrets: [:])
        var request = try SQLRequest(task, for: order, values: values, rule: HostRule())
        request.wantsTable = true
        #expect(SQLRequest(request.value) == request)
        // The fixture's order is for attempt 2 of the job "nightly".
        #expect(request.task.password == "nightly" && request.task.parameters == ["2", nil])
    }
}

extension RunManager {
    fileprivate func process(of order: RunOrder) -> Int32? {
        runs[order.grant.run]?.task?.processID
    }
}
