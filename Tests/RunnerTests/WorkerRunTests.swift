import LockLease
import LogSink
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary
import Workers

@testable import Runner

/// In a response, `go` tells the worker whether to continue, and 41 is the fixture's fencing token.
@Suite struct `A run in a worker` {
    private let fixture: RunFixture
    private let order = RunOrder.order(.worker(WorkerTask(app: "billing", handler: "close")))

    init() async throws {
        fixture = try RunFixture()
        await fixture.manager.start(order)
    }

    private func sendReport(
        _ state: String,
        _ text: String = "",
        to runner: RunFixture? = nil
    ) async throws -> Value? {
        let item: Value = [
            "run": .string(order.grant.run.text), "fence": 41, "state": .string(state),
            "text": .string(text),
        ]
        let report = try WorkReport(
            ["app": "billing", "worker": "web3/1/x", "runs": [item]],
            tenant: "default"
        )
        return await (runner ?? fixture).manager.handleReport(report).runs[order.grant.run.text]
    }

    /// The runner that finds the journal of the first.
    private func nextRunner() async throws -> RunFixture {
        let next = try RunFixture(sink: fixture.sink, folder: fixture.folder)
        await next.manager.adoptOrphans()
        return next
    }

    /// `taken` means that the node accepted the reported result, which ended the run.
    @Test func `ends once, with its results, however often the end is sent`() async throws {
        #expect(try await sendReport("started") == ["go": true])
        #expect(
            try await sendReport("succeeded", "::set rows=12\n") == ["go": false, "taken": true]
        )
        #expect(try await sendReport("failed") == ["go": false])
        #expect(try await fixture.report(of: order).results == ["rows": "12"])
        #expect(fixture.reports.map(\.state) == [.succeeded])
    }

    @Test func `records the build that started it`() async throws {
        let run = order.grant.run
        for state: Value in ["started", "succeeded"] {
            let item: Value = ["run": .string(run.text), "fence": 41, "state": state]
            let report: Value = ["app": "billing", "worker": "w/1/x", "build": 417, "runs": [item]]
            _ = await fixture.manager.handleReport(try WorkReport(report, tenant: "default"))
        }
        #expect(try await fixture.report(of: order).results.isEmpty)
        _ = try await fixture.log(of: order)  // Waits until the log is complete.
        #expect(try await fixture.sink.facts(of: run).build == 417)
    }

    @Test func `is not offered if its expanded payload is too large`() {
        var task = WorkerTask(app: "billing", handler: "close")
        // With a value of 1,000 bytes, this exceeds the limit of 256 KiB for a filled payload.
        task.payload = .string(String(repeating: "{{parameters.a}}", count: 300))
        var large = RunOrder.order(.worker(task))
        large.grant.inputs = ["parameters.a": "short"]
        #expect(large.offer != nil)
        large.grant.inputs = ["parameters.a": String(repeating: "x", count: 1_000)]
        #expect(large.offer == nil)
    }

    /// `{{open}}` stands for two literal braces, and the local time is the epoch at UTC-03:30.
    ///
    /// With `fillsNames`, the job needs a release after 0.3.0, which `hasNewerNames` reports.
    @Test(arguments: [
        ("{{scheduled_day}} {{scheduled_time}}", "1969-12-31 20:30:00"),
        ("{{ time_zone }} {{ own name }} {{", "America/St_Johns {{ own name }} {{"),
        ("{{ time_zone }} {{open}}job}} {{", "America/St_Johns {{job}} {{"),
        ("{{open}}job}} {{timer}} {{secret.S}}", "{{job}} {{timer}} {{secret.S}}"),
    ])
    func `is offered with known placeholders filled, others kept`(text: String, filled: String) {
        var task = WorkerTask(app: "billing", handler: "close")
        task.payload = .string(text)
        var order = RunOrder.order(.worker(task))
        order.localTime = LocalTime(.epoch, offsetSeconds: -12_600, zone: "America/St_Johns")
        order.spec.fillsNames = true
        #expect(order.offer?["payload"] == .string(filled) && order.spec.hasNewerNames)
        #expect(order.offer?["local_time"] == "1969-12-31T20:30:00-03:30")
    }

    /// Such a job lacks `fillsNames`, so these placeholders alone cause no expansion.
    @Test(arguments: ["{{ time_zone }}", "{{job}} {{json.instant}}", "{{open}}"])
    func `keeps names as text in a job of an earlier release`(text: String) {
        var task = WorkerTask(app: "billing", handler: "close")
        task.payload = .string(text)
        let order = RunOrder.order(.worker(task))
        #expect(order.offer?["payload"] == .string(text) && !order.spec.hasNewerNames)
    }

    @Test func `is given back if no worker has started it, and cannot be started then`()
        async throws
    {
        await fixture.manager.giveBack(order.grant.run)
        #expect(try await fixture.report(of: order).state == .returned)
        #expect(try await sendReport("started") == ["go": false])
    }

    @Test func `stays open while its handler ignores a kill`() async throws {
        _ = try await sendReport("started")
        await fixture.manager.kill(order.kill(grace: .zero))
        // Giving back has no effect on a run that a worker has started.
        await fixture.manager.giveBack(order.grant.run)
        #expect(try await sendReport("running")?["cancel"] != nil)
        #expect(fixture.reports.isEmpty)
        _ = try await sendReport("cancelled")
        #expect(try await fixture.report(of: order).state == .killed)
    }

    @Test func `stays open after its runner's death until its handler has stopped`() async throws {
        _ = try await sendReport("started")
        try await requireEventually {
            // Wait until the first runner has written a line to the log.
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 1))?.lines.isEmpty
                == false
        }
        let next = try await nextRunner()
        #expect(await next.manager.activeOrders.map(\.grant.run) == [order.grant.run])
        await next.manager.giveBack(order.grant.run)  // No effect, since the run has started.
        let answer = try await sendReport("running", to: next)
        #expect(answer?["go"] == true)
        #expect(answer?["cancel"] == "the runner of its node was ended")
        #expect(next.reports.isEmpty)
        _ = try await sendReport("cancelled", to: next)
        let report = try await next.report(of: order)
        #expect(report.state == .lost)
        #expect(report.reason == "the runner of its node was ended; its handler has stopped")
        #expect(
            try await next.log(of: order).last
                == "note \(RunManager.orphanNote(for: report.ending))"
        )
        try await requireEventually { next.journal.isEmpty }
    }

    @Test func `that is completed after its runner's death is not lost`() async throws {
        _ = try await sendReport("started", "::progress 50\n")
        let next = try await nextRunner()
        #expect(try await sendReport("succeeded", "::set rows=12\n", to: next)?["taken"] == true)
        let report = try await next.report(of: order)
        #expect(report.state == .succeeded && report.results == ["rows": "12"])
    }

    /// The first runner has received a result, or the start of a line that could set one.
    @Test(arguments: ["::set rows=12\n", "::se"])
    func `is not a success if its results were lost with its runner`(
        _ text: String
    ) async throws {
        _ = try await sendReport("started", text)
        let next = try await nextRunner()
        #expect(try await sendReport("succeeded", to: next) == ["go": false])
        #expect(try await next.report(of: order).state == .lost)
    }

    @Test(arguments: [true, false])
    func `that is killed is not a success after its runner's death`(
        isKilledBeforeDeath: Bool
    ) async throws {
        _ = try await sendReport("started")
        if isKilledBeforeDeath { await fixture.manager.kill(order.kill(grace: .seconds(60))) }
        _ = try await sendReport("running")
        let next = try await nextRunner()
        if !isKilledBeforeDeath { await next.manager.kill(order.kill(grace: .seconds(60))) }
        _ = try await sendReport("succeeded", to: next)
        #expect(try await next.report(of: order).state == .lost)
    }

    @Test func `is not begun after its runner's death, nor ordered again`() async throws {
        let next = try await nextRunner()
        await next.manager.start(order)
        #expect(try await sendReport("started", to: next) == ["go": false])
        #expect(next.reports.isEmpty)
    }

    @Test func `is abandoned by a stopping node only when its lease has ended`() async throws {
        // On a busy machine the trust may end before the run starts; then retry with a longer term.
        let (order, trust) = try await withGrowingTimeout(from: .seconds(2)) {
            term -> (RunOrder, SessionTrust)? in
            let order = RunOrder.order(self.order.spec.task) { $0.killGrace = .zero }
            let run = order.grant.run.text
            let item: Value = ["run": .string(run), "fence": 41, "state": "started"]
            let report = try WorkReport(
                ["app": "billing", "worker": "web3/1/x", "runs": [item]],
                tenant: "default"
            )
            let trust = SessionTrust.of(order.session, for: term)
            await fixture.manager.rely(on: trust)
            await fixture.manager.start(order)
            let answer = await fixture.manager.handleReport(report).runs[run]
            return answer == ["go": true] ? (order, trust) : nil
        }
        #expect(
            await fixture.manager.cancelledBy == trust.until.advanced(by: WorkerLease.cancelMargin)
        )
        await fixture.manager.stopAll(grace: .zero)
        #expect(SystemClock.monotonic > trust.until)
        #expect(try await fixture.report(of: order).state == .lost)
    }

    @Test func `is not begun under a session that is no longer trusted`() async throws {
        await fixture.manager.rely(on: .of(order.session, for: .zero))
        #expect(try await sendReport("started") == ["go": false])
    }
}
