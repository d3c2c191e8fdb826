// How long a runner keeps its node's session from being declared dead.

import LockLease
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode
@testable import Runner

/// The term is the ``HoldDeadline``, until which the session does not count as dead.
///
/// While the end of a run is not recorded in the store, the term lasts until the session expires,
/// at `trust.until` plus `trust.grace`. A restarted node can then still report that end.
@Suite(.tags(.integration), .serialized)
final class RunnerHoldTests {
    private let folder: TestFolder
    private let loop = EventLoop(name: "node")
    private let trust = SessionTrust.inAnHour
    private let path: String
    private let runner: RunnerFixture
    private let link: RunnerConnection

    init() async throws {
        folder = try TestFolder()
        path = folder.path("1.hold")
        runner = try await RunnerFixture(folder: folder.path("node"))
        link = RunnerConnection(
            loop: loop,
            dataFolder: folder.path("node"),
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            launch: { _ in nil },
            notify: { _ in }
        )
        await link.open()
        await link.hold(path)
        await link.rely(on: trust)
    }

    deinit { loop.stop() }

    private func runToItsEnd() async throws -> RunID {
        let order = RunOrder.shell("true")
        await link.start(order)
        try await requireEventually { await !link.has(order.grant.run) }
        return order.grant.run
    }

    /// What is left of the hold once the node has hung up.
    private func termWithoutNode() async throws -> HoldDeadline {
        await link.close()
        try await requireEventually { (try? FileLock.isHeld(path: path)) == false }
        await runner.end()
        return HoldDeadline(ofHoldFile: path)
    }

    @Test(arguments: [false, true])
    func `an unrecorded end keeps the session for its term`(runnerLeavesFirst: Bool) async throws {
        _ = try await runToItsEnd()
        if runnerLeavesFirst { await runner.closeServer() }
        let term = try await termWithoutNode()
        #expect(!term.hasPassed(at: trust.until))
        #expect(term.hasPassed(at: trust.until.advanced(by: trust.grace)))
    }

    @Test func `the term is written while other runs go on, since the runner may die`() async throws
    {
        await link.start(.shell("sleep 60"))
        _ = try await runToItsEnd()
        await link.close()
        try await requireEventually { !HoldDeadline(ofHoldFile: path).hasPassed(at: trust.until) }
        #expect(try FileLock.isHeld(path: path) == true)
        await runner.end()
    }

    @Test func `an end that would be repeated holds the session for the term while the node runs`()
        async throws
    {
        var order = RunOrder.shell("true")
        order.spec.nodeLoss = .retry(limit: 1)
        await link.start(order)
        try await requireEventually { !HoldDeadline(ofHoldFile: path).hasPassed(at: trust.until) }
        #expect(try await !termWithoutNode().hasPassed(at: trust.until))
    }

    @Test func `a node that dies while stopping also holds the session for the term`() async throws
    {
        _ = try await runToItsEnd()
        await link.stop(grace: .zero)
        #expect(try await !termWithoutNode().hasPassed(at: trust.until))
    }

    @Test func `a recorded end delays no takeover`() async throws {
        try await link.acknowledge([runToItsEnd()])
        try await requireEventually { runner.runFixture.journal.isEmpty }
        #expect(try await termWithoutNode().hasPassed(at: SystemClock.monotonic))
    }

    @Test func `a run that is lost anyway delays no takeover`() async throws {
        // A run that is stopped before its command has started is returned, not lost.
        let started = folder.path("started")
        await link.start(.shell(": > \(started); sleep 60"))
        try await requireEventually { FileStore.exists(started) }
        let now = SystemClock.monotonic
        // The node's trust in its session ends now, so the runner stops the run.
        await link.rely(on: SessionTrust(session: trust.session, until: now, grace: .seconds(5)))
        try await requireEventually { await link.runs.isEmpty }
        #expect(try await termWithoutNode().hasPassed(at: now))
    }
}
