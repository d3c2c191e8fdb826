import LockLease
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite(.timeLimit(.minutes(1))) struct `A report behind many starts` {
    private let now = MonotonicInstant(sinceBoot: .zero)
    private let report = RunReport(RunOrder.shell("true").grant, .succeeded, nil, "")

    private func backlog(of count: Int) -> StartBacklog {
        var backlog = StartBacklog()
        backlog.orders += repeatElement(.shell("true"), count: count)
        return backlog
    }

    /// Gives an untrusted keeper a backlog, and one run that ends at once.
    private func flood(_ keeper: isolated RunKeeper) -> [RunID] {
        keeper.rely(on: nil)
        let last = RunOrder.order(.worker(WorkerTask(app: "a", handler: "h")))
        let orders = (0..<2 * StartBacklog.least).map { _ in RunOrder.shell("true") } + [last]
        for order in orders { keeper.start(order) }
        return orders.map(\.grant.run)
    }

    @Test func `does not wait behind a few`() {
        var backlog = backlog(of: StartBacklog.least - 1)
        #expect(backlog.add(report, at: now) == [report])
    }

    @Test func `waits until few are left`() {
        var backlog = backlog(of: StartBacklog.least)
        #expect(backlog.add(report, at: now).isEmpty)
        backlog.orders.removeFirst()
        #expect(backlog.takeReports(dueAt: now) == [report])
        #expect(backlog.takeReports().isEmpty)
    }

    @Test func `waits no longer for those that follow it`() {
        var backlog = backlog(of: 1_000)
        let due = now.advanced(by: StartBacklog.patience)
        #expect(backlog.add(report, at: now).isEmpty)
        #expect(backlog.add(report, at: due.advanced(by: .milliseconds(-1))).isEmpty)
        #expect(backlog.takeReports(dueAt: due).count == 2)
        #expect(backlog.add(report, at: due).isEmpty)
    }

    @Test func `is on the disk meanwhile, and a new node gets it at once`() async throws {
        let world = try RunFixture()
        func begin(_ keeper: isolated RunKeeper) -> [RunID] {
            let runs = flood(keeper)
            #expect(world.reports.isEmpty)
            #expect(keeper.journal.entries.compactMap(\.report?.run) == runs.suffix(1))
            keeper.nodeCame(servingAt: "")
            #expect(world.reports.map(\.run) == runs.suffix(1))
            return runs
        }
        let runs = await begin(world.keeper)
        await world.keeper.stopAll(grace: .zero)
        #expect(world.reports.map(\.run).sorted() == runs.sorted())
    }

    @Test func `comes although no other run ends`() async throws {
        let world = try RunFixture()
        let long = RunOrder.shell("sleep 600")
        func begin(_ keeper: isolated RunKeeper) {
            for _ in 0..<StartBacklog.least { keeper.start(long) }
            keeper.report(report)
        }
        await begin(world.keeper)
        try await requireEventually { world.reports == [report] }
        await world.keeper.stopAll(grace: .zero)
    }

    @Test func `is of a run that has started, although a stop came first`() async throws {
        let world = try RunFixture()
        func stop(_ keeper: isolated RunKeeper) async {
            for _ in 0..<3 { keeper.start(.shell("true")) }
            await keeper.stopAll(grace: .seconds(30))
        }
        await stop(world.keeper)
        #expect(world.reports.map(\.state) == [.succeeded, .succeeded, .succeeded])
    }
}
