// Real shell tasks through the manager: outcomes, output, ends, and nothing left behind.

import Foundation
import LockLease
import LogSink
import Platform
import Runner
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite(.reapsLeftovers, .tags(.integration), .serialized)
struct RunManagerTests {
    let fixture: RunFixture

    init() throws {
        fixture = try RunFixture()
    }

    @Test func `a run is reported with its key, fence and exit`() async throws {
        let order = RunOrder.shell("exit 3")
        let report = try await fixture.run(order)
        #expect(
            report
                == RunReport(
                    run: order.grant.run,
                    key: order.grant.key,
                    fence: FencingToken(41),  // This is the default of test orders.
                    state: .failed,
                    exit: .code(3),
                    ending: RunEnding(Reasons.endings.exited(3))
                )
        )
        #expect(try await fixture.run(.shell("true")).state == .succeeded)
        #expect(await fixture.manager.active.isEmpty)
        try await requireEventually { fixture.journal.isEmpty }
    }

    @Test func `output is logged by line and by stream, including an unterminated line`()
        async throws
    {
        let order = RunOrder.shell("echo a; echo b; printf c")
        _ = try await fixture.run(order)
        #expect(try await fixture.log(of: order) == ["out a", "out b", "out c"])
        let folder = try TestFolder()
        defer { withExtendedLifetime(folder) {} }
        let wait = "until [ -e \(folder.path("gate")) ]; do sleep 0.01; done"
        let both = RunOrder.shell("echo x >&2; \(wait); echo y; printf z >&2")
        await fixture.manager.start(both)
        try await requireEventually {
            // `end` counts bytes, so 2 means that "x\n" is logged before the task prints more.
            (try? await fixture.sink.read(both.grant.run, from: 0, limit: 100))?.end == 2
        }
        try folder.write("", to: "gate")
        _ = try await fixture.report(of: both)
        #expect(try await fixture.log(of: both) == ["err x", "out y", "err z"])
    }

    @Test func `output can be read while the task runs`() async throws {
        // /dev/zero has no newline, so `read` keeps the task running until it is killed.
        let order = RunOrder.shell("echo early; read x < /dev/zero; sleep 60")
        await fixture.manager.start(order)
        try await requireEventually {
            let page = try? await fixture.sink.read(order.grant.run, from: 0, limit: 100)
            return page?.end == 6  // These are the bytes of "early\n".
        }
        await fixture.manager.kill(order.kill(grace: .zero))
        #expect(try await fixture.report(of: order).state == .killed)
    }

    @Test func `a task is told which run it is, and only that`() async throws {
        let order = RunOrder.shell("env | sort") { spec in
            guard case .shell(var task) = spec.task else { return }
            task.environment = ["MINE": "1", "LANG": "de_DE", "ROTA_FENCE": "999"]
            task.directory = "/"
            spec.task = .shell(task)
        }
        _ = try await fixture.run(order)
        // Each line begins with "out ". The expected values are those of every test order.
        let lines = try await fixture.log(of: order).map { String($0.dropFirst(4)) }
        for expected in [
            "MINE=1", "LANG=de_DE", "ROTA_JOB=nightly", "ROTA_RUN_ID=\(order.grant.run)",
            "ROTA_SCHEDULED_AT=2027-01-15T08:00:00Z", "ROTA_ATTEMPT=2", "ROTA_FENCE=41",
            "ROTA_NODE=n1", "ROTA_SHARD=1/1", "ROTA_TENANT=default",
            "TRACEPARENT=\(order.grant.trace.traceparent)",
        ] { #expect(lines.contains(expected)) }
        let allowed: Set = [
            "HOME", "LANG", "MINE", "PATH", "PWD", "SHELL", "SHLVL", "_", "OLDPWD", "TRACEPARENT",
            "PYTHONUNBUFFERED",
        ]
        for line in lines where !line.hasPrefix("ROTA_") {
            #expect(allowed.contains(String(line.prefix { $0 != "=" })), "\(line)")
        }
    }

    @Test func `standard input is the job's text`() async throws {
        let order = RunOrder.shell("cat") { spec in
            guard case .shell(var task) = spec.task else { return }
            task.input = "one\ntwo"
            spec.task = .shell(task)
        }
        _ = try await fixture.run(order)
        #expect(try await fixture.log(of: order) == ["out one", "out two"])
    }

    @Test func `a missing shell or folder fails the run with an explanation in its log`()
        async throws
    {
        for (change, part) in [
            ({ (task: inout ShellTask) in task.shell = "/no/shell" }, "no program `/no/shell`"),
            ({ $0.directory = "/no/folder" }, "no folder `/no/folder`"),
        ] {
            let order = RunOrder.shell("true") { spec in
                guard case .shell(var task) = spec.task else { return }
                change(&task)
                spec.task = .shell(task)
            }
            let report = try await fixture.run(order)
            #expect(report.state == .failed)
            #expect(report.reason.contains(part))
            #expect(try await fixture.log(of: order) == ["note \(report.reason)"])
            try await requireEventually { fixture.journal.isEmpty }
        }
    }

    @Test func `a timeout ends the whole tree`() async throws {
        let order = RunOrder.shell("sleep 61 & sleep 62 & wait") { $0.timeout = .milliseconds(100) }
        let report = try await fixture.run(order)
        #expect(report.state == .timedOut)
        #expect(report.reason == "took longer than its timeout of 100ms")
        #expect(try await fixture.log(of: order) == ["note \(report.reason)"])
        #expect(processes(of: order).isEmpty)
    }

    @Test func `a kill is reported when no process is left, whether or not TERM sufficed`()
        async throws
    {
        let order = RunOrder.shell(
            "trap '' TERM; (sleep 63; sleep 64) & echo up; while :; do sleep 0.02; done"
        )
        await fixture.manager.start(order)
        try await requireEventually { processes(of: order).count >= 3 }
        await fixture.manager.kill(order.kill())
        // The first order is from ann, and a second one does not replace its author.
        await fixture.manager.kill(order.kill(by: "bob"))
        let report = try await fixture.report(of: order)
        #expect(processes(of: order).isEmpty)
        #expect(report.state == .killed)
        #expect(report.exit == .signal(9))
        #expect(report.reason.hasPrefix("killed by ann; it did not end on TERM"))
        #expect(try await fixture.log(of: order).contains("note killed by ann"))
    }

    @Test func `a kill that comes before its run keeps it from starting`() async throws {
        let order = RunOrder.shell("echo started")
        await fixture.manager.kill(order.kill())
        let report = try await fixture.run(order)
        #expect(report.state == .killed)
        #expect(try await fixture.log(of: order) == ["note killed by ann"])
    }

    @Test func `a repeated order, or kills after the end, change nothing`() async throws {
        let order = RunOrder.shell("echo once")
        await fixture.manager.start(order)
        await fixture.manager.start(order)
        _ = try await fixture.report(of: order)
        await fixture.manager.start(order)
        await fixture.manager.kill(order.kill())
        // Running another task gives a second report time to arrive, if there were one.
        _ = try await fixture.run(.shell("true"))
        #expect(fixture.reports.filter { $0.run == order.grant.run }.count == 1)
        #expect(try await fixture.log(of: order) == ["out once"])
    }

    @Test func `a task's background processes are terminated after a while`() async throws {
        let order = RunOrder.shell("sleep 6500 & echo done")
        let report = try await fixture.run(order)
        #expect(report.state == .succeeded)
        #expect(processes(of: order).isEmpty)
        #expect(try await fixture.log(of: order).first == "out done")
    }

    @Test func `10 MB of output are kept within the limit`() async throws {
        let order = RunOrder.shell("seq 1 1500000") { $0.keep.logBytes = 100_000 }
        #expect(try await fixture.run(order).state == .succeeded)
        let lines = try await fixture.log(of: order)
        #expect(lines.first == "out 1")
        #expect(lines.last == "out 1500000")
        let page = try await fixture.sink.read(order.grant.run, from: 0, limit: 1)
        // This is the size of all that seq prints; the head and the tail of it are kept.
        #expect(page.end == 10_888_896)
        // The bytes before and after the missing range together fit the limit.
        #expect(page.missing.lowerBound + page.end - page.missing.upperBound <= 100_000)
    }

    /// Starts a long task, and returns once it is at work.
    private func begunOrder() async throws -> RunOrder {
        let order = RunOrder.shell("echo up; exec sleep 66")
        await fixture.manager.start(order)
        try await requireEventually {
            // The log has 3 bytes once the task has printed "up\n".
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
        }
        return order
    }

    @Test func `a lost session ends every run as lost, and returns later orders`() async throws {
        let orders = try await [begunOrder(), begunOrder(), begunOrder()]
        await fixture.manager.rely(on: nil)
        for order in orders {
            #expect(try await fixture.report(of: order).state == .lost)
        }
        let late = try await fixture.run(.shell("true"))
        #expect(late.state == .returned)
        await fixture.manager.rely(on: .inAnHour)
        #expect(try await fixture.run(.shell("true")).state == .succeeded)
    }

    @Test func `runs end by themselves once their session is trusted no longer`() async throws {
        let order = try await begunOrder()
        // All test orders belong to session 7.
        await fixture.manager.rely(on: .of(SessionID(7), for: .milliseconds(300)))
        let report = try await fixture.report(of: order)
        #expect(report.state == .lost)
        #expect(report.exit == .signal(15))
    }

    @Test func `another session ends the runs of the one before`() async throws {
        let order = try await begunOrder()
        // The test orders belong to session 7.
        await fixture.manager.rely(on: .of(SessionID(8), for: .seconds(3_600)))
        #expect(try await fixture.report(of: order).state == .lost)
        #expect(try await fixture.run(.shell("true")).state == .returned)
    }

    @Test func `runs of an untrusted session get no longer grace than other nodes wait`()
        async throws
    {
        let order = RunOrder.shell("trap '' TERM; echo up; while :; do sleep 0.02; done") { spec in
            spec.killGrace = .seconds(3_600)
        }
        await fixture.manager.start(order)
        try await requireEventually {
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
        }
        let short = Duration.milliseconds(100)
        await fixture.manager.rely(on: .of(SessionID(7), for: short, grace: short))
        #expect(try await fixture.report(of: order).exit == .signal(9))
    }

    @Test func `stopping waits for a run that ends within the grace period`() async throws {
        let short = RunOrder.shell("sleep 0.1; echo done")
        await fixture.manager.start(short)
        await fixture.manager.stopAll(grace: .forever)
        #expect(try await fixture.report(of: short).state == .succeeded)
        #expect(try await fixture.log(of: short) == ["out done"])
    }

    @Test func `stopping ends longer runs, and refuses new ones`() async throws {
        let long = try await begunOrder()
        await fixture.manager.stopAll(grace: .milliseconds(100))
        #expect(try await fixture.report(of: long).state == .lost)
        let late = try await fixture.run(.shell("true"))
        #expect(late.state == .returned)
        #expect(late.reason == "its node was stopped")
        await fixture.manager.stopAll(grace: .zero)
    }

    @Test func `runs that end in one loop iteration share one process scan`() async throws {
        let count = Mutex(0)
        let snapshot: @Sendable () -> ProcessSnapshot = {
            ProcessSnapshot(reaper: getpid()) { _ in
                nil
            } entries: {
                count.withLock { $0 += 1 }
                return ProcessTable.snapshot()
            }
        }
        let fixture = try RunFixture(snapshot: snapshot)
        let orders = (0..<20).map { _ in
            RunOrder.shell("trap '' TERM; echo up; while :; do sleep 0.05; done")
        }
        for order in orders { await fixture.manager.start(order) }
        for order in orders {
            try await requireEventually {
                (try? await fixture.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
            }
        }
        #expect(count.withLock(\.self) == 0)
        await fixture.manager.rely(on: nil)
        try await requireEventually { count.withLock(\.self) > 0 }
        // All of them ignore TERM, so nothing has checked whether they are gone.
        #expect(count.withLock(\.self) == 1)
        // The kills only cut the grace short; the runs were already ending as lost.
        for order in orders { await fixture.manager.kill(order.kill(grace: .zero)) }
        for order in orders { #expect(try await fixture.report(of: order).state == .lost) }
    }

    @Test func `a failing sink loses output, not runs`() async throws {
        let fixture = try RunFixture(sink: BrokenSink())
        #expect(try await fixture.run(.shell("seq 1 100000; exit 4")).exit == .code(4))
        await fixture.manager.stopAll(grace: .zero)
    }

    @Test func `hundreds of runs at once leave neither descriptors nor zombies`() async throws {
        // In a process of its own: other tests open descriptors at the same time.
        await #expect(processExitsWith: .success) {
            let fixture = try RunFixture()
            _ = try await fixture.run(.shell("true"))
            let before = try ProcessResources.descriptors().count
            let orders = (0..<200).map { RunOrder.shell("echo \($0); exit \($0 % 3)") }
            for order in orders { await fixture.manager.start(order) }
            for (number, order) in orders.enumerated() {
                let report = try await fixture.report(of: order)
                try #require(report.exit == .code(Int32(number % 3)))
                try #require(try await fixture.log(of: order) == ["out \(number)"])
            }
            // The first run counts too.
            try #require(fixture.reports.count == 201)
            // A few may be the testing library's own; a leak would be hundreds.
            try #require(try ProcessResources.descriptors().count < before + 10)
            try await requireEventually { fixture.journal.isEmpty }
            try await requireEventually { ProcessResources.children().isEmpty }
        }
    }

    func processes(of order: RunOrder) -> [ProcessEntry] {
        let run = "\(order.grant.run)"
        return ProcessTable.snapshot()
            .filter {
                !$0.isZombie && ProcessTable.variable("ROTA_RUN_ID", of: $0.processID) == run
            }
    }
}

/// Refuses everything.
private struct BrokenSink: LogSink {
    func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        throw .full("test")
    }

    func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        throw .full("test")
    }

    func record(_ facts: RunFacts, of run: RunID) async throws(LogError) { throw .full("test") }
    func close(_ run: RunID, hasFailed: Bool) async throws(LogError) { throw .full("test") }

    func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage { throw .noSuchLog(run) }

    func facts(of run: RunID) async throws(LogError) -> RunFacts { throw .noSuchLog(run) }
    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {}
    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs { PrunedLogs() }
}
