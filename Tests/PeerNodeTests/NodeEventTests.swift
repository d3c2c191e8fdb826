// The events that a node passes between its parts, also while its store is slow or unavailable.

import Foundation
import Gossip
import HTTPService
import LockLease
import MemberAPI
import Membership
import Platform
import Runner
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite(.tags(.integration)) final class NodeEventTests: Sendable {
    private let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    private let store = SlowStore()
    private let session = SessionID(7)

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// Returns the parts of a node that uses the test's `store`, and `runner` if one is given.
    private func parts(runner: RunnerConnection? = nil) async throws -> NodeContext {
        let name = NodeName("n1")
        try FileStore.makeFolder(folder)
        let member = MemberSettings(
            name: name,
            dataFolder: folder,
            storeURL: "sqlite://\(folder)/store.db",
            keyRing: KeyRing(keyless: "test")
        )
        let log = DaemonLog(name: "test", minimumLevel: .error)
        var parts = try await NodeContext.make(
            NodeSettings(member),
            server: MemberServer(member, log: log),
            log: log
        )
        parts.services.store = store
        parts.runner = runner ?? parts.runner
        return parts
    }

    /// Forwards events while `work` runs.
    private func whileRoutingEvents(_ work: (NodeContext) async throws -> Void) async throws {
        let parts = try await parts()
        let routing = Task { await parts.routeEvents() }
        defer {
            store.gate.open()
            parts.eventQueue.close()
        }
        try await work(parts)
        store.gate.open()
        parts.eventQueue.close()
        await routing.value
        parts.loop.stop()
    }

    private func trust(_ parts: NodeContext, for time: Duration) {
        let until = SystemClock.monotonic.advanced(by: time)
        parts.eventQueue.post(.session(.trusted(session, until: until)))
    }

    @Test func `a trust update overtakes a slow read of pending starts`() async throws {
        try await whileRoutingEvents { parts in
            let pendingStarts = NodeEvent.gossip(.signal(.pendingStarts, from: NodeName("n2")))
            parts.eventQueue.post(pendingStarts)
            try await requireEventually { store.asked == 1 }
            for _ in 0..<2 { parts.eventQueue.post(pendingStarts) }
            trust(parts, for: .seconds(3_600))
            try await requireEventually { await parts.dispatcher.isTrusted }
            store.gate.open()
            // The two signals that arrived during the first read cause only one more read.
            try await requireEventually { store.asked == 2 }
        }
        #expect(store.asked == 2)
    }

    @Test func `a trust update overtakes a session's note that waits for the store`() async throws {
        try await whileRoutingEvents { parts in
            // This expires at once, but starts saving the session, which waits for the store.
            trust(parts, for: .zero)
            trust(parts, for: .seconds(3_600))
            try await requireEventually { await parts.dispatcher.isTrusted }
        }
    }

    @Test func `a failed write of the session file is retried at the next renewal`() async throws {
        store.failures.withLock { $0 = 1 }
        store.gate.open()
        try await whileRoutingEvents { parts in
            trust(parts, for: .seconds(3_600))
            try await requireEventually { store.failures.withLock { $0 } == 0 }
            #expect(!FileStore.exists(folder + "/session"))
            // A renewal every now and then, as in production.
            try await requireEventually {
                trust(parts, for: .seconds(3_600))
                return FileStore.exists(folder + "/session")
            }
        }
    }

    /// A stopping node waits until no run is open and then until the completion queue is empty, so
    /// a result that was in neither would be lost.
    @Test func `a result is in the completion queue once its run is no longer open`() async throws {
        let parts = try await parts()
        defer { parts.loop.stop() }
        let order = RunOrder.order(.shell(ShellTask(command: "true")))
        await parts.dispatcher.handle(.adopted([order]))
        await parts.dispatcher.recordEnds([RunReport(order.grant, .succeeded, nil, .unexplained)])
        try await requireEventually { await parts.dispatcher.status.openRuns == 0 }
        #expect(await parts.completions.has(order.grant.run))
    }

    @Test func `the end of a forgotten run reaches the completions through the queue`() async throws
    {
        try await whileRoutingEvents { parts in
            let end = Completion(
                run: RunID("R"),
                fence: FencingToken(1),
                state: .returned,
                ending: .unexplained
            )
            parts.eventQueue.post(.dispatcher(.finish(.init(session: session, completion: end))))
            try await requireEventually { await parts.completions.has(end.run) }
        }
    }

    @Test func `a node that waits for its runner exits when it is told to`() async throws {
        let loop = EventLoop(name: "test")
        let launches = Mutex(0)
        let parts = try await parts(
            runner: RunnerConnection(
                loop: loop,
                dataFolder: folder,
                address: "127.0.0.1:9",
                log: DaemonLog(name: "test", minimumLevel: .error),
                launch: { _ throws(SystemError) in
                    launches.withLock { $0 += 1 }
                    throw SystemError(code: 13, while: "start a runner")
                },
                notify: { _ in }
            )
        )
        let server = try await MemberServer(parts.settings.member, log: parts.log)
        let node = Node(context: parts, server: server)
        let (stopping, stop) = AsyncStream.makeStream(of: Void.self)
        let hasEnded = Mutex(false)
        let running = Task {
            await node.run(until: stopping, grace: .seconds(1))
            hasEnded.withLock { $0 = true }
        }
        // Every launch fails, so a second one shows that the node is still waiting for a runner.
        try await requireEventually { launches.withLock { $0 } > 1 }
        stop.yield()
        try await requireEventually { hasEnded.withLock { $0 } }
        await running.value
        loop.stop()
        parts.loop.stop()
    }
}

/// Blocks until it is released, and then first reports itself unavailable a given number of times.
private final class SlowStore: PartialStore {
    let failures = Mutex(0)
    let gate = Gate()
    private let count = Mutex(0)

    /// How often it was asked for pending starts.
    var asked: Int { count.withLock { $0 } }

    func startOutlook(perJob limit: Int) async -> PendingStartOutlook {
        count.withLock { $0 += 1 }
        await gate.opened()
        return PendingStartOutlook(due: [], next: nil, clock: .epoch)
    }

    func identify() async throws(StoreError) -> StoreIdentity {
        await gate.opened()
        let fails = failures.withLock { failures in
            defer { failures = max(0, failures - 1) }
            return failures > 0
        }
        guard !fails else { throw .unavailable("for a moment") }
        return StoreIdentity(id: "s", schema: 1, head: .start, writes: 1, clock: nil)
    }
}
