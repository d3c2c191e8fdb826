import LockLease
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary
import Workers

@testable import Runner

@Suite(.timeLimit(.minutes(1))) struct `A run in a worker` {
    private let fixture: RunFixture
    private let order = RunOrder.order(.worker(WorkerTask(app: "billing", handler: "close")))

    init() async throws {
        fixture = try RunFixture()
        await fixture.keeper.start(order)
    }

    private func say(_ state: String, _ text: String = "") async throws -> Value? {
        let item: Value = [
            "run": .string(order.grant.run.text), "fence": 41, "state": .string(state),
            "text": .string(text),
        ]
        let report = try WorkReport(
            ["app": "billing", "worker": "web3/1/x", "runs": [item]],
            tenant: "default"
        )
        return await fixture.keeper.hear(report).runs[order.grant.run.text]
    }

    @Test func `ends once, with its results, however often the end is sent`() async throws {
        #expect(try await say("started") == ["go": true])
        #expect(try await say("succeeded", "::set rows=12\n") == ["go": false, "taken": true])
        #expect(try await say("failed") == ["go": false])
        #expect(try await fixture.report(of: order).results == ["rows": "12"])
        #expect(fixture.reports.map(\.state) == [.succeeded])
    }

    @Test func `goes back if nobody has started it, and cannot be started then`() async throws {
        await fixture.keeper.giveBack(order.grant.run)
        #expect(try await fixture.report(of: order).state == .returned)
        #expect(try await say("started") == ["go": false])
    }

    @Test func `stays open while its handler ignores a kill`() async throws {
        _ = try await say("started")
        await fixture.keeper.kill(order.kill(grace: .zero))
        await fixture.keeper.giveBack(order.grant.run)
        #expect(try await say("running")?["cancel"] != nil)
        #expect(fixture.reports.isEmpty)
        _ = try await say("cancelled")
        #expect(try await fixture.report(of: order).state == .killed)
    }

    @Test func `is not begun under a session that is no longer trusted`() async throws {
        await fixture.keeper.rely(on: .of(order.session, for: .zero))
        #expect(try await say("started") == ["go": false])
    }
}
