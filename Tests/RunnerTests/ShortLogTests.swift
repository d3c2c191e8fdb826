import LockLease
import LogSink
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

/// Guards against a line that waits for its run's end, and an end that is reported before its log.
@Suite struct `The log of a short run` {
    private let now = MonotonicInstant(sinceBoot: .zero)
    private let run = RunID("R")

    private func unopenedLog(printing text: String) -> RunLog {
        let log = RunLog(job: UID("a"), keep: Retention())
        log.canStoreWhole = true
        log.hide([Array("sesame".utf8)])
        log.append(Array(text.utf8), from: .out, within: .max, quietPeriod: .zero, at: now, .epoch)
        return log
    }

    /// Starts `order` as if another run had just begun, however slow this machine is.
    private func start(_ order: RunOrder, in manager: isolated RunManager) {
        manager.logWriter.shortLogs.lastBegin = SystemClock.monotonic.advanced(by: .seconds(60))
        manager.start(order)
    }

    /// Runs that end within the call that starts them, each with a line that says why.
    private func startRefusedRuns(_ count: Int, in manager: isolated RunManager) -> [RunOrder] {
        manager.rely(on: nil)  // Without a trusted session, no run starts.
        let orders = (0..<count).map { _ in
            RunOrder.order(.worker(WorkerTask(app: "a", handler: "h")))
        }
        for order in orders { start(order, in: manager) }
        return orders
    }

    @Test func `is stored whole, with its results and without its secrets`() {
        // Nothing is written while the run goes on; the whole log is available once it ends.
        let log = unopenedLog(printing: "::set a=1\nopen sesame")
        #expect(log.next(at: now) == nil)
        #expect(log.takeWhole(of: run) == nil)
        log.finish(at: now, .epoch)
        let whole = log.takeWhole(of: run)
        let text = String(decoding: whole?.lines.text ?? [], as: UTF8.self)
        #expect(
            whole?.facts.results == ["a": "1"] && text.contains("open ") && !text.contains("sesame")
        )
    }

    @Test func `is kept as a failure log if the run failed, unless a timer has a retry left`() {
        let timer = Cause.timer(TimerKey("a"))
        // Each run is a second attempt, and so the last one unless the job has two retries.
        // A scheduled run counts unless it was successful. A timer's run counts if it was killed
        // or lost, or if it failed or timed out and gets no retry.
        let cases: [(Cause, RunState, retries: Int, RetryAdvice?, isFailure: Bool)] = [
            (.schedule, .succeeded, 1, nil, false), (.schedule, .failed, 2, nil, true),
            (.schedule, .returned, 1, nil, true), (timer, .skipped, 1, nil, false),
            (timer, .failed, 1, nil, true), (timer, .failed, 2, nil, false),
            (timer, .failed, 2, .never, true), (timer, .timedOut, 2, nil, false),
            (timer, .killed, 2, nil, true), (timer, .lost, 2, nil, true),
            (timer, .returned, 1, nil, false),
        ]
        for (cause, state, retries, advice, isFailure) in cases {
            let order = RunOrder.order(.shell(ShellTask(command: "true")), cause: cause) {
                $0.retries.limit = retries
            }
            var report = RunReport(order.grant, state, nil, .unexplained)
            report.retry = advice
            #expect(
                report.keepsLogAsFailure(of: order) == isFailure,
                "\(cause) \(state) \(retries)"
            )
        }
    }

    @Test func `is opened as soon as it is no longer short`() {
        let log = unopenedLog(printing: String(repeating: "a\n", count: WholeLog.byteLimit))
        #expect(log.next(at: now) != nil)
        log.finish(at: now, .epoch)
        #expect(log.takeWhole(of: run) == nil)
    }

    @Test func `has lost nothing if only the response was lost`() {
        let log = unopenedLog(printing: "a\n")
        log.finish(at: now, .epoch)
        _ = log.takeWhole(of: run)
        // The retry finds the log closed, which shows that the first write was stored.
        log.failed(.append(LogBatch(), at: 0), .closed(run), at: now, .epoch)
        #expect(log.isComplete && log.lostBytes == 0)
    }

    @Test func `shows its first line while the task goes on`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.shell("echo a; sleep 600")
        await start(order, in: fixture.manager)
        try await requireEventually {
            // The log ends after two bytes: `a` and its newline.
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 9))?.end == 2
        }
        await fixture.manager.kill(order.kill(grace: .zero))
        #expect(try await fixture.report(of: order).state == .killed)
    }

    @Test(arguments: [true, false])
    func `delays its report, except for a new node`(hasNewNode: Bool) async throws {
        let fixture = try RunFixture()
        func begin(_ manager: isolated RunManager) -> RunOrder {
            let order = startRefusedRuns(1, in: manager)[0]
            // The report is held until the log is stored, but a node's connection releases it.
            if hasNewNode { manager.nodeConnected(servingAt: "") }
            #expect(manager.reported.count == 1 && fixture.reports.count == (hasNewNode ? 1 : 0))
            return order
        }
        let order = await begin(fixture.manager)
        try await requireEventually { await !fixture.manager.isWriting }
        #expect(fixture.reports.map(\.run) == [order.grant.run])
    }

    @Test func `gives a shared log store time to reach its disk`() async throws {
        let fixture = try RunFixture(sink: FlakySink(isShared: true))
        // A report waits up to 2 s for a shared log store, but only 100 ms for a local one.
        let earliest = SystemClock.monotonic + .seconds(2)
        func reportDeadline(_ manager: isolated RunManager) -> MonotonicInstant? {
            let run = startRefusedRuns(1, in: manager)[0].grant.run
            return manager.reporter.heldReports[run]?.until
        }
        let deadline = try #require(await reportDeadline(fixture.manager))
        #expect(deadline >= earliest)
    }

    @Test func `is written at once if the run is alone`() async throws {
        let sink = FlakySink()
        let fixture = try RunFixture(sink: sink)
        let order = RunOrder.shell("echo a")
        _ = try await fixture.run(order)
        // `batchSizes` lists only the calls that store logs whole.
        #expect(try await fixture.log(of: order) == ["out a"] && sink.batchSizes == [])
    }

    @Test func `shares its commit with runs that end at the same time`() async throws {
        let sink = FlakySink()
        let fixture = try RunFixture(sink: sink)
        for order in await startRefusedRuns(300, in: fixture.manager) {
            _ = try await fixture.log(of: order)
        }
        // A commit holds at most 256 logs. `tries` counts ordinary appends, and none is needed.
        #expect(sink.batchSizes == [256, 44] && sink.tries == 0)
    }

    @Test(arguments: [FlakySink.Availability.unavailable, .losingResponses])
    func `is stored once when the sink recovers`(availability: FlakySink.Availability) async throws
    {
        let sink = FlakySink(availability)
        let fixture = try RunFixture(sink: sink)
        let order = await startRefusedRuns(1, in: fixture.manager)[0]
        _ = try await fixture.report(of: order)
        #expect(await fixture.manager.isSinkDegraded)
        sink.availability = .working
        #expect(try await fixture.log(of: order).count == 1)
        try await requireEventually { fixture.journal.isEmpty }
    }
}

extension RunManager {
    fileprivate var isSinkDegraded: Bool { logWriter.isSinkDegraded }
}
