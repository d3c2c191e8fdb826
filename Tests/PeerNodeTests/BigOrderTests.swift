// Guards against one tenant's orders that hold up trust, kills, or another's orders.

import Foundation
import LockLease
import Platform
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode
@testable import Runner

@Suite(.tags(.integration), .serialized)
final class BigOrderTests: Sendable {
    let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    let loop = EventLoop(name: "node")
    let reports = Mutex<[RunReport]>([])

    deinit {
        loop.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// An order that by default fills the window, so that the next waits until a ping is answered.
    private func order(of tenant: String, bytes: Int = OrderQueue.window) -> RunOrder {
        var task = ShellTask(command: "exit 3")
        task.input = String(repeating: "x", count: bytes)
        let plain = RunOrder.order(.shell(task))
        return RunOrder(
            grant: plain.grant,
            name: ObjectKey(tenant: tenant, kind: .job, name: "parts"),
            spec: plain.spec,
            node: plain.node,
            session: plain.session
        )
    }

    private func link(ordering orders: [RunOrder]) async -> RunnerConnection {
        let link = RunnerConnection(
            loop: loop,
            dataFolder: folder,
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            launch: { _ in nil },
            notify: { [self] news in
                if case .reports(let ended) = news { reports.withLock { $0 += ended } }
            }
        )
        await link.open()
        for order in orders { await link.start(order) }
        return link
    }

    /// Answers `count` pings, each of which lets the node send further orders.
    private func answerPings(_ count: Int, at runner: ScriptedRunner) async throws {
        for place in 0..<count {
            try await requireEventually { runner.pings.count > place }
            runner.sendEvent(.callback(runner.pings[place], isKnown: false))
        }
    }

    @Test func `trust and kill messages wait behind at most one order, and tenants alternate`()
        async throws
    {
        let runner = try ScriptedRunner(in: folder, on: loop, versions: ProtocolVersions(1...2))
        let parts = (0..<5).map { _ in order(of: "bank") }
        let small = order(of: "shop", bytes: 1)
        let link = await link(ordering: parts)
        try await requireEventually { !runner.started.isEmpty }
        await link.start(small)
        let trust = SessionTrust.inAnHour
        let kill = parts[0].kill(grace: .zero)
        await link.rely(on: trust)
        await link.kill(kill)
        try await requireEventually { runner.received.contains(.kill(kill)) }
        #expect(runner.received.suffix(2) == [.trust(trust), .kill(kill)])
        #expect(runner.started == [parts[0].grant.run])
        try await answerPings(5, at: runner)
        var expected = parts.map(\.grant.run)
        // The bank was already waiting for its second turn when the shop's order arrived.
        expected.insert(small.grant.run, at: 2)
        #expect(runner.started == expected)
        await link.close()
    }

    @Test func `a queued order is killed in the queue, and other messages follow it`()
        async throws
    {
        let runner = try ScriptedRunner(in: folder, on: loop)
        let parts = (0..<3).map { _ in order(of: "bank") }
        let link = await link(ordering: parts)
        await link.giveBack(parts[2].grant.run)
        await link.kill(parts[1].kill(grace: .zero))
        #expect(reports.withLock { $0.map(\.state) } == [.killed])
        try await answerPings(2, at: runner)
        #expect(runner.started == [parts[0].grant.run, parts[2].grant.run])
        // The last message is the second ping.
        #expect(runner.received.dropLast().last == .giveBack(parts[2].grant.run))
        await link.close()
    }

    @Test func `an order that no runner would accept fails, and the next one is sent`() async throws
    {
        let runner = try ScriptedRunner(in: folder, on: loop)
        var huge = order(of: "bank", bytes: 1)
        huge.grant.inputs["parameters.a"] = String(repeating: "x", count: LineChannel.lineLimit)
        let next = order(of: "bank", bytes: 1)
        let link = await link(ordering: [huge, next])
        try await requireEventually { runner.started == [next.grant.run] }
        #expect(reports.withLock { $0.map(\.reason) }.first?.hasSuffix("Make them smaller") == true)
        await link.close()
    }

    @Test func `a runner receives trust and kill messages while it decodes an order`() async throws
    {
        let runner = try await RunnerFixture(folder: folder)
        let open = RunOrder.shell("sleep 60")
        await runner.runFixture.manager.start(open)
        let gate = DispatchSemaphore(value: 0)
        defer { gate.signal() }
        // The decoder is blocked until the gate is signalled.
        await runner.runnerServer?.decoder.compute({ gate.wait() }, then: { _ in })
        let big = order(of: "bank")
        let trust = SessionTrust.of(big.session, for: .seconds(7_200))
        let requests: [RunnerRequest] = [
            .hello(ProtocolVersions(1...2), address: ""), .start(big),
            .callback(1, big.grant.run, token: "", CallbackOutcome(succeeded: true)),
            .trust(trust), .kill(open.kill(grace: .zero)),
        ]
        let node = LineChannel(try Socket.connected(to: "door", in: folder + "/runner"), on: loop)
        let news = Mutex<[RunnerEvent?]>([])
        loop.call {
            node.start { event in
                guard case .line(let line) = event else { return }
                news.withLock { $0.append(RunnerEvent(line: line)) }
            }
            for request in requests { node.send(request.line) }
        }
        #expect(try await runner.runFixture.report(of: open).state == .killed)
        #expect(await runner.runFixture.manager.trust == trust)
        // Unlike trust and kill messages, the callback waits for the order before it.
        #expect(!news.withLock { $0.contains(.callback(1, isKnown: false)) })
        gate.signal()
        try await requireEventually { runner.runFixture.journal.contains(big.grant.run.text) }
        #expect(try await runner.runFixture.report(of: big).exit == .code(3))
        try await requireEventually { news.withLock { $0.contains(.callback(1, isKnown: false)) } }
        await runner.end()
    }

    @Test(arguments: [ProtocolVersions(1...3), runnerProtocolVersions])
    func `a claim is one message, unless the runner is older`(
        _ versions: ProtocolVersions
    )
        async throws
    {
        let runner = try ScriptedRunner(in: folder, on: loop, versions: versions)
        let link = await link(ordering: [])
        let orders = (0..<5).map { _ in order(of: "bank", bytes: 1) }
        let runs = orders.map(\.grant.run)
        await link.start(orders)
        try await requireEventually { runner.started == runs }
        await link.acknowledge(runs)
        let batch = try #require(OrderBatch(leading: orders[...]))
        let expected: [RunnerRequest] =
            versions == runnerProtocolVersions
            ? [.startBatch(batch), .recordedBatch(runs)]
            : orders.map { .start($0) } + runs.map { .recorded($0) }
        try await requireEventually { runner.received == expected }
        await link.close()
    }

    @Test func `small orders of several tenants share a message`() {
        var queue = OrderQueue()
        for tenant in ["bank", "shop", "bank", "shop", "bank"] {
            var small = order(of: tenant, bytes: 1)
            // An order counts as small only if it has the cached encoding of its job.
            small.body = StoredBody(Array("{}".utf8), of: Job(spec: small.spec))
            queue.add(small)
        }
        // A tenant's small orders stay together in its turn, so the bank's three come first.
        let lines = OrderQueue.encode(of: queue.next, filling: queue.capacity, inBatches: true)
        #expect(
            lines.map { $0.orders.map(\.name.tenant) } == [
                ["bank", "bank", "bank", "shop", "shop"]
            ]
        )
    }

    @Test func `a batch is encoded again if one of its orders was killed meanwhile`() throws {
        var queue = OrderQueue()
        let orders = (0..<3).map { _ in order(of: "bank", bytes: 1) }
        for order in orders { queue.add(order) }
        // A capacity of one byte gives a single message, which is the batch of all three orders.
        let line = try #require(
            OrderQueue.encode(of: queue.next, filling: 1, inBatches: true).first
        )
        // Removing the one order succeeds; removing the batch that contains it then fails.
        let removals = [queue.remove(orders[1]), queue.removeOrders(of: line)]
        #expect(removals == [true, false] && queue.next == [orders[0], orders[2]])
    }
}
