// Runs that stay "running", and kills that do not kill: what users of other schedulers report.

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
struct StuckRunTests {
    @Test func `children that survive the kill of their parent`() async throws {
        let fixture = try RunFixture()
        // Grandchildren, some in their own groups and sessions, all of which ignore TERM.
        let order = RunOrder.shell(
            """
            trap '' TERM
            for i in 1 2 3; do setsid sh -c 'sleep 81 & sleep 82; :' & done
            (sleep 83; :) & echo up; wait; wait
            """
        )
        await fixture.manager.start(order)
        // The script makes about a dozen processes; the kill comes once most of them exist.
        try await requireEventually { processes(of: order).count >= 8 }
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
        #expect(processes(of: order).isEmpty)
    }

    @Test func `a run that stays busy after its process was killed from outside`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.shell("sleep 84 & echo $$; wait")
        await fixture.manager.start(order)
        let leader = try await firstNumber(order, fixture)
        kill(leader, SIGKILL)
        let report = try await fixture.report(of: order)
        #expect(report.state == .failed && report.exit == .signal(9))
        #expect(report.reason.contains("which Rota did not send"))
        #expect(processes(of: order).isEmpty)
    }

    @Test func `a run whose process was reaped by another waiter`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.shell("echo $$; exec sleep 84")
        await fixture.manager.start(order)
        let leader = try await firstNumber(order, fixture)
        // The runner's loop is blocked, so that this test reaps the process first.
        let (isHeld, gate) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
        fixture.loop.call {
            isHeld.signal()
            gate.wait()
        }
        hold(isHeld)
        kill(leader, SIGKILL)
        var status: Int32 = 0
        let reaped = unsafe waitpid(leader, &status, 0)
        gate.signal()
        #expect(reaped == leader)
        let report = try await fixture.report(of: order)
        #expect(report.state == .failed && report.exit == nil)
        #expect(
            report.reason.hasPrefix("it exited with an unknown status: cannot get the exit status")
        )
    }

    @Test func `a stopped process that does not react to a kill`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.shell("echo $$; kill -STOP $$; sleep 85") {
            $0.killGrace = .seconds(60)
        }
        await fixture.manager.start(order)
        _ = try await firstNumber(order, fixture)
        await fixture.manager.kill(order.kill())
        let report = try await fixture.report(of: order)
        // Rota sends CONT after TERM, so the process ends without waiting for the grace period.
        #expect(report.state == .killed && report.exit == .signal(15))
    }

    @Test func `a process outside the run that holds its output open`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.shell("echo $$; exec sleep 86")
        await fixture.manager.start(order)
        let leader = try await firstNumber(order, fixture)
        let loop = EventLoop(name: "outside")
        defer { loop.stop() }
        let script = "exec 3>/proc/\(leader)/fd/1; exec sleep 87"
        let holder = try ChildProcess.spawn(
            ChildCommand(program: "/bin/sh", arguments: ["-c", script]),
            on: loop
        ) { _ in }
        try await requireEventually {
            let link = "/proc/\(holder.processID)/fd/3"
            return (try? FileManager.default.destinationOfSymbolicLink(atPath: link))?
                .hasPrefix("pipe:") == true
        }
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
        let log = try await fixture.log(of: order)
        #expect(
            log.last?.hasPrefix("note a process outside the run still holds the output open")
                == true
        )
        #expect(ProcessTable.entry(of: holder.processID)?.isZombie == false)
        holder.endTree(.kill)
        try await requireEventually { holder.isTreeGone() }
        holder.release()
    }

    @Test func `a run that is finishing for hours while its log is being written`() async throws {
        let fixture = try RunFixture(sink: SilentSink())
        let order = RunOrder.shell("echo a; exit 3")
        #expect(try await fixture.run(order).exit == .code(3))
        #expect(await fixture.manager.active.isEmpty)
    }

    @Test func `a task that starts processes faster than they are killed`() async throws {
        await #expect(processExitsWith: .success) {
            try ChildReaper.adoptOrphans()
            let fixture = try RunFixture()
            let order = RunOrder.shell(
                "trap '' TERM; echo $$; while :; do setsid sleep 88 & sleep 0.02; done"
            )
            await fixture.manager.start(order)
            try await requireEventually { StuckRunTests().processes(of: order).count >= 10 }
            await fixture.manager.kill(order.kill())
            let report = try await fixture.report(of: order)
            try #require(report.state == .killed && report.exit == .signal(9))
            try #require(StuckRunTests().processes(of: order).isEmpty)
        }
    }

    @Test func `a kill that hits a process with a reused id`() async throws {
        let loop = EventLoop(name: "numbers")
        defer { loop.stop() }
        let watch = ExitWatch()
        let other = try ChildProcess.spawn(
            ChildCommand(program: "/bin/sleep", arguments: ["89"]),
            on: loop
        ) { watch.add($0) }
        let now = try #require(ProcessTable.entry(of: other.processID))
        // This stands for an earlier process that had the same id: only its start time differs.
        let dead = ProcessEntry(
            processID: now.processID,
            parent: now.parent,
            group: now.group,
            session: now.session,
            startTime: now.startTime - 1
        )
        ProcessTree.signal(.kill, [dead])
        // Had KILL come before it, this would not have ended the process.
        ProcessTree.signal(.terminate, [now])
        try await requireEventually { watch.exit != nil }
        #expect(watch.exit == .signal(15))
        other.release()
    }

    @Test func `a daemon that forked twice and hides is gone within its grace and a second`()
        async throws
    {
        // In a process of its own, which may take in orphans without disturbing other tests.
        await #expect(processExitsWith: .success) {
            try ChildReaper.adoptOrphans()
            let fixture = try RunFixture()
            // The daemon prints its pid and survives TERM. It has its own session, an empty
            // environment and closed streams, and its parent exits at once.
            let order = RunOrder.shell(
                """
                trap '' TERM
                setsid sh -c 'setsid env -i /bin/sh -c "
                    trap : TERM
                    echo \\$\\$
                    exec <&- >&- 2>&-
                    while :; do /bin/sleep 0.02; done" &
                exit 0' &
                while :; do sleep 0.02; done
                """
            )
            await fixture.manager.start(order)
            let daemon = try await StuckRunTests().firstNumber(order, fixture)
            try await requireEventually { ProcessTable.entry(of: daemon)?.parent == getpid() }
            await fixture.manager.kill(order.kill(grace: .seconds(1)))
            let report = try await fixture.report(of: order)
            try #require(ProcessTable.entry(of: daemon) == nil)
            try #require(report.state == .killed)
            try #require(report.reason.contains("was sent KILL"))
        }
    }

    /// Blocks on `semaphore`, which Swift does not allow directly in an asynchronous function.
    private func hold(_ semaphore: DispatchSemaphore) { semaphore.wait() }

    /// The first line that the task prints, a process id.
    func firstNumber(_ order: RunOrder, _ fixture: RunFixture) async throws -> Int32 {
        var number: Int32?
        try await requireEventually {
            let page = try? await fixture.sink.read(order.grant.run, from: 0, limit: 100)
            let text = page?.lines.first?.line.text
            number = text.flatMap { Int32(String(decoding: $0, as: UTF8.self)) }
            return number != nil
        }
        return try #require(number)
    }

    func processes(of order: RunOrder) -> [ProcessEntry] {
        let mark = ProcessMarker(order.grant.run.text)
        return ProcessTable.snapshot()
            .filter { !$0.isZombie && ProcessMarker(of: $0.processID) == mark }
    }
}

/// Remembers how a child ended.
private final class ExitWatch: Sendable {
    private let state = Mutex<ChildExit?>(nil)

    var exit: ChildExit? { state.withLock { $0 } }

    func add(_ event: ChildEvent) {
        if case .exited(let exit) = event { state.withLock { $0 = exit } }
    }
}

/// Never answers.
private struct SilentSink: LogSink {
    func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) { await park() }

    func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        await park()
        return 0
    }

    func record(_ facts: RunFacts, of run: RunID) async throws(LogError) { await park() }
    func close(_ run: RunID, hasFailed: Bool) async throws(LogError) { await park() }

    func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage { throw .noSuchLog(run) }

    func facts(of run: RunID) async throws(LogError) -> RunFacts { throw .noSuchLog(run) }
    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {}
    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs { PrunedLogs() }

    /// Waits for a stream that nobody ends.
    private func park() async {
        let (stream, queue) = AsyncStream.makeStream(of: Never.self)
        for await _ in stream {}
        queue.finish()
    }
}
