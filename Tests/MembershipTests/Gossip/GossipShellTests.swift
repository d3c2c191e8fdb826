import Dispatch
import Gossip
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Membership

/// What the shell does around the machine; guards against local changes that are not forwarded, a
/// transfer slot that is never released, and a reachable host that is not reported.
@Suite(.tags(.integration), .serialized)
struct `A gossip shell` {
    @Test(arguments: [1, 7, 60, 300])
    func `forwards changes that its list received by another path`(count: Int) async throws {
        let testCluster = try PeerCluster()
        // No member learns of it through a probe.
        for name in ["a", "b", "c"] {
            try await testCluster.start(name) { $0.tuning.probeInterval = .seconds(3_600) }
        }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0).count == 3 } })
        let first = peers[0]
        for _ in 0..<count { _ = try await first.list.apply([first.list.next()]) }
        first.driver.listMoved(to: first.list.current)
        #expect(
            await eventually { peers.allSatisfy { $0.list.current == first.list.current } }
        )
        #expect(peers.allSatisfy { $0.list.records == first.list.records })
        // Reports of the present position and of an old one are ignored, and do not keep the next
        // change from being forwarded.
        for peer in peers { peer.driver.listMoved(to: peer.list.current) }
        peers[1].driver.listMoved(to: .start)
        let next = peers[2].list.next()
        _ = try await peers[2].list.apply([next])
        peers[2].driver.listMoved(to: next.position)
        #expect(await eventually { peers.allSatisfy { $0.list.current == next.position } })
        await testCluster.stopAll()
    }

    @Test func `sends two snapshots at a time, and tells other peers that it is busy`() async throws
    {
        let testCluster = try PeerCluster()
        let full = try await testCluster.start("full")
        for _ in 0..<10 { _ = try await full.list.apply([full.list.next()]) }
        let address = try #require(SocketAddress(full.address))
        let loop = EventLoop(name: "guest")
        defer { loop.stop() }
        let guest = StreamService(
            loop: loop,
            keys: GossipKeys(key: testCluster.key, clusterID: "test"),
            list: MemoryList(),
            name: NodeName("guest")
        )
        func ask() async -> StreamReply? {
            try? await guest.send(
                .snapshot(after: nil, base: nil),
                at: address,
                timeout: .seconds(30)
            )
        }
        // Block reads of the list, so that the first two requests keep their slots.
        full.list.pages.close()
        async let first = ask()
        async let second = ask()
        #expect(await eventually { full.list.pages.waiting == 2 })
        #expect(await ask() == .busy)
        #expect(await ask() == .busy)
        full.list.pages.open()
        for reply in [await first, await second] {
            guard case .chunk(let chunk)? = reply else {
                Issue.record("\(String(describing: reply)) is no chunk")
                continue
            }
            #expect(chunk.count == 10 && chunk.position == full.list.current)
        }
        // Neither request fetches more, yet a slot becomes free for a later one.
        #expect(await eventually { if case .chunk? = await ask() { true } else { false } })
        await guest.closeAll()
        await testCluster.stopAll()
    }

    @Test func `waits longer for a silent member whose host accepts connections`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b", "stopped", "dead"] {
            try await testCluster.start(name) {
                $0.tuning.probeInterval = .milliseconds(300)
                $0.tuning.suspendedGrace = .seconds(60)
            }
        }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0).count == 4 } })
        // The loop of `stopped` is blocked, so its kernel accepts connections but nobody answers,
        // as after SIGSTOP. `dead` closes its port, and so gets no grace period.
        let goOn = DispatchSemaphore(value: 0)
        let loop = await peers[2].driver.loop
        loop.call { goOn.wait() }
        await peers[3].driver.stop()
        func state(_ name: String, seenBy peer: Peer) -> MemberState? {
            peer.driver.members.first { $0.name == NodeName(name) }?.state
        }
        #expect(
            await eventually {
                peers[..<2].allSatisfy { state("dead", seenBy: $0) == .failed }
            }
        )
        #expect(peers[..<2].allSatisfy { state("stopped", seenBy: $0) == .alive })
        goOn.signal()
        await testCluster.stopAll()
    }
}
