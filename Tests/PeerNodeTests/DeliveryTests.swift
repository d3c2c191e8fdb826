// The delivery of one send attempt from the notifier to a runner, on this node or on another.

import Gossip
import Messages
import Platform
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

private func delivery(
    by spec: Value = ["type": "sendmail"],
    within left: Duration? = nil
) throws -> MessageDelivery {
    let address = MessageAddress(channel: "ops", recipient: "root")
    let message = Message(key: [], tenant: "shop", to: address, MessageDocument(), at: .epoch)
    var delivery = MessageDelivery(message, by: try #require(Channel(spec)))
    delivery.deadline = left.map { SystemClock.monotonic.advanced(by: $0) }
    return delivery
}

@Suite(.tags(.integration))
final class `A delivery to the runner`: Sendable {
    private let folder: TestFolder
    private let loop = EventLoop(name: "node")

    init() throws { folder = try TestFolder() }

    deinit { loop.stop() }

    private func link(timeLimit: Duration = .seconds(5)) -> RunnerConnection {
        RunnerConnection(
            loop: loop,
            dataFolder: folder.path("data"),
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            timeout: timeLimit,
            launch: { _ in nil },
            notify: { _ in }
        )
    }

    @Test func `without a runner is a host failure, unless its deadline has passed`() async throws {
        let timely = await link().deliver(try delivery(within: .seconds(3_600)))
        #expect(timely.outcome == .later && timely.isHostFailure)
        let late = await link().deliver(try delivery(within: .zero))
        #expect(late.outcome == .later && !late.isHostFailure)
    }

    @Test func `is withheld from a runner of release 0.2.0 that would ignore a field`() async throws
    {
        let runner = try ScriptedRunner(
            in: folder.path("data"),
            on: loop,
            versions: ProtocolVersions(1...2)
        )
        let link = link(timeLimit: .milliseconds(20))
        await link.open()
        // A sender with a display name needs protocol version 3, which this runner lacks.
        let spec: Value = ["type": "sendmail", "from": "Rota <rota@x.example>"]
        let attempt = await link.deliver(try delivery(by: spec))
        #expect(
            attempt.outcome == .later && attempt.isHostFailure && attempt.isHeldUp
                && runner.received.isEmpty
        )
        await link.close()
    }

    @Test func `does not outlast its connection`() async throws {
        let runner = try ScriptedRunner(in: folder.path("data"), on: loop)
        let link = link(timeLimit: .seconds(600))
        await link.open()
        let handed = try delivery(within: .seconds(3_600))
        async let attempt = link.deliver(handed)
        try await requireEventually { runner.received.count == 1 }
        await link.close()
        // A new delivery was certainly not sent, but the one in progress may have been.
        #expect(await link.deliver(handed).outcome == .later)
        #expect(await attempt.outcome == .unknown)
    }

    @Test func `is abandoned when the runner stops responding, and must not be sent later`()
        async throws
    {
        let runner = try ScriptedRunner(in: folder.path("data"), on: loop)
        let link = link(timeLimit: .seconds(1))
        await link.open()
        let handed = try delivery(within: .seconds(3_600))
        runner.answerNextPing()
        let attempt = await link.deliver(handed)
        #expect(attempt == .hostFailure(.unknown, "the node's runner did not respond").heldUp)
        // The first ping was answered, and the unanswered second one ended the delivery.
        #expect(runner.pings.count == 2)
        guard case .deliver(_, let received) = runner.received[0] else {
            Issue.record("it has heard \(runner.received)")
            return
        }
        // The runner was given a shortened deadline, which has passed by now.
        #expect(received.expiredAttempt(at: SystemClock.monotonic) != nil)
        await link.close()
    }
}

@Suite(.tags(.integration))
final class `The liveness of a runner`: Sendable {
    // A node checks twice a second.
    private static let checksBeforePing = 6
    private static let checksAfterPing = 20

    private let folder: TestFolder
    private let loop = EventLoop(name: "node")
    private let link: RunnerConnection

    init() throws {
        folder = try TestFolder()
        link = RunnerConnection(
            loop: loop,
            dataFolder: folder.path("data"),
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            launch: { _ in nil },
            notify: { _ in }
        )
    }

    deinit { loop.stop() }

    private func checksUntilSilent() async -> Int? {
        for count in 1...100 where await link.checkSilence() { return count }
        return nil
    }

    @Test func `is lost ten seconds after a ping, and restored by the reply`() async throws {
        let runner = try ScriptedRunner(in: folder.path("data"), on: loop)
        await link.open()
        #expect(await checksUntilSilent() == Self.checksBeforePing + Self.checksAfterPing)
        try await requireEventually { runner.pings.count == 1 }
        // This is the reply to the ping.
        runner.sendEvent(.callback(runner.pings[0], isKnown: false))
        try await requireEventually { await !link.checkSilence() }
        await link.close()
    }

    @Test func `is lost if no runner ever starts`() async {
        #expect(await checksUntilSilent() == Self.checksBeforePing + Self.checksAfterPing)
    }
}

@Suite struct `A delivery to another node` {
    /// Offers a delivery to one node for each of `replies`, which they give in that order.
    private func offer(
        within left: Duration? = nil,
        _ replies: [MessageRelay.Reply]
    ) async throws -> (attempt: Attempt?, askedCount: Int) {
        let carriers = replies.indices.map { index in
            Member(
                name: NodeName("n\(index)"),
                role: .node,
                address: PeerAddress("127.0.0.1:1"),
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
            )
        }
        var askedCount = 0
        let attempt = await MessageRelay.offer(try delivery(within: left), to: carriers) { _ in
            askedCount += 1
            return replies[askedCount - 1]
        }
        return (attempt, askedCount)
    }

    @Test func `moves on to the next node if the fault is local to that node`() async throws {
        let denied = MessageRelay.Reply.tried(.hostFailure(.refused, "denied"))
        let sent = Attempt(.sent, "")
        // Each pair is the resulting attempt and the number of nodes that were asked. A node that
        // is too old makes no attempt, and a host failure is not reported as that of this node.
        #expect(try await offer([denied, .tooOld, .tried(sent)]) == (sent, 3))
        #expect(try await offer([denied]) == (Attempt(.refused, "denied"), 1))
        #expect(try await offer([.tooOld]) == (nil, 1))
    }

    @Test func `is not passed on once it may have been sent`() async throws {
        let replies: [MessageRelay.Reply] = [.tried(.hostFailure(.unknown, "hung")), .tooOld]
        #expect(try await offer(replies) == (Attempt(.unknown, "hung"), 1))
    }

    @Test func `is not passed on after its deadline`() async throws {
        let (attempt, askedCount) = try await offer(within: .zero, [.tried(Attempt(.sent, ""))])
        #expect(attempt?.outcome == .later && askedCount == 0)
    }
}
