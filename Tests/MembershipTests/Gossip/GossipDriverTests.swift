import JobList
import Foundation
import Gossip
import Membership
import Platform
import Sealing
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration), .serialized)
struct `Gossip on loopback` {
    @Test(arguments: [3, 5])
    func `discovers all members and delivers each change to all`(count: Int) async throws {
        let testCluster = try PeerCluster()
        let names = Array(["a", "b", "c", "d", "e"].prefix(count))
        for name in names { try await testCluster.start(name) }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0) == names } })

        var slowest: [Duration] = []
        for round in 0..<60 {
            let writer = peers[round % count]
            let batch = writer.list.next()
            let outcome = try await writer.list.apply([batch])
            #expect(outcome == .applied(batch.position))
            let began = SystemClock.monotonic
            writer.driver.publish(batch)
            let arrived = await eventually {
                peers.allSatisfy { $0.list.current == batch.position }
            }
            #expect(arrived, "round \(round)")
            let latest = peers.compactMap { $0.list.arrivals[batch.position.revision] }.max()
            slowest.append(began.duration(to: latest ?? began))
        }
        // The latency is only printed. Of 60 rounds, index 30 is the median and 54 is 90%.
        slowest.sort()
        print(
            "publish to applied on all of \(count): median \(slowest[30].inSeconds * 1_000) ms,",
            "90% \(slowest[54].inSeconds * 1_000) ms, worst \(slowest[59].inSeconds * 1_000) ms"
        )
        #expect(peers.allSatisfy { $0.driver.counters.malformed == 0 })
        #expect(peers.allSatisfy { $0.driver.counters.refused == 0 })
        await testCluster.stopAll()
    }

    @Test func `discovers all members and delivers a change over IPv6`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b", "c"] {
            let seeds = testCluster.peers.first.map { ["[::1]:\($0.driver.boundPort)"] } ?? []
            try await testCluster.start(name, seeds: seeds) { $0.bindAddress = "[::1]:0" }
        }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0) == ["a", "b", "c"] } })
        let batch = peers[0].list.next()
        _ = try await peers[0].list.apply([batch])
        peers[0].driver.publish(batch)
        #expect(await eventually { peers.allSatisfy { $0.list.current == batch.position } })
        let addresses = peers[1].driver.members.map(\.address.text)
        #expect(addresses.allSatisfy { $0.hasPrefix("[::1]:") })
        await testCluster.stopAll()
    }

    @Test func `brings a late, empty peer up to date, including large batches`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b"] { try await testCluster.start(name) }
        let first = testCluster.peers[0]
        for round in 0..<300 {
            // The batch of round 7 needs several frames, and all together need more than one page.
            let batch = first.list.next(bodyLength: round == 7 ? 3_000_000 : 8_000)
            _ = try await first.list.apply([batch])
            first.driver.publish(batch)
        }
        let late = try await testCluster.start("late")
        #expect(await eventually { late.list.current == first.list.current })
        #expect(late.list.records == first.list.records)
        await testCluster.stopAll()
    }

    @Test func `installs a snapshot where changes are no longer kept`() async throws {
        let testCluster = try PeerCluster()
        try await testCluster.start("a")
        let first = testCluster.peers[0]
        for _ in 0..<1_200 { _ = try await first.list.apply([first.list.next()]) }
        await first.driver.listAdvanced(to: first.list.current)
        first.list.compact()
        let late = try await testCluster.start("late")
        #expect(await eventually { late.list.current == first.list.current })
        #expect(late.list.records == first.list.records)
        await testCluster.stopAll()
    }

    @Test func `refuses and counts peers with another key or cluster`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b"] { try await testCluster.start(name) }
        let first = testCluster.peers[0]
        let stranger = try await testCluster.start("stranger", key: SecretKey.random())
        let other = try await testCluster.start("other") { $0.clusterID = "elsewhere" }
        #expect(await eventually { alive(first) == ["a", "b"] })
        // Both outsiders contact `a` over a stream, at first once a second, and are refused.
        #expect(await eventually { first.driver.counters.refused >= 2 })
        #expect(alive(stranger) == ["stranger"])
        #expect(alive(other) == ["other"])
        #expect(alive(first) == ["a", "b"])
        await testCluster.stopAll()
    }

    @Test func `delivers a kill once and hints to all`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b", "c"] { try await testCluster.start(name) }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0).count == 3 } })
        let order = KillOrder(
            run: RunID("01ARZ3NDEKTSV4RRFFQ69G5FAV"),
            author: "ada",
            grace: nil,
            requestedAt: SystemClock.wall
        )
        let settled = Signal.settled([
            SettledShard(shard: VirtualShard(number: 7), through: SystemClock.wall)
        ])
        await peers[0].driver.send(.kill(order), to: NodeName("b"))
        await peers[0].driver.send(settled, to: nil)
        #expect(await eventually { peers[1].news.signals.count == 2 })
        #expect(await eventually { peers[2].news.signals == [settled] })
        #expect(
            Set(peers[1].news.signals.map { "\($0)" }) == ["\(Signal.kill(order))", "\(settled)"]
        )
        await peers[0].driver.announce(.pendingStarts)
        #expect(await eventually { peers.allSatisfy { $0.news.signals.last == .pendingStarts } })
        await testCluster.stopAll()
    }

    @Test func `finds its members again after a restart without seeds`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b", "c"] { try await testCluster.start(name) }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0).count == 3 } })
        let file = "\(testCluster.folder)/c.members"
        #expect(
            await eventually {
                let lines = (try? FileStore.read(file)).map { String(decoding: $0, as: UTF8.self) }
                // The file has one line for each of the two other members.
                return lines?.split(separator: "\n").count == 2
            }
        )
        let epoch = peers[0].driver.members.first { $0.name == NodeName("c") }?.bootEpoch
        await peers[2].driver.stop()
        let again = try await testCluster.start("c", seeds: [])
        #expect(await eventually { alive(again) == ["a", "b", "c"] })
        #expect(
            await eventually {
                let seen = peers[0].driver.members.first { $0.name == NodeName("c") }
                return seen?.state == .alive && (seen?.bootEpoch ?? 0) > (epoch ?? .max)
            }
        )
        await testCluster.stopAll()
    }

    @Test func `announces its departure, and spreads flags before it`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b", "c"] { try await testCluster.start(name) }
        let peers = testCluster.peers
        #expect(await eventually { peers.allSatisfy { alive($0).count == 3 } })
        await peers[2].driver.setFlags([.draining, .stale])
        #expect(
            await eventually {
                let seen = peers[0].driver.members.first { $0.name == NodeName("c") }
                return seen?.flags == [.draining, .stale]
            }
        )
        await peers[2].driver.leave()
        #expect(
            await eventually {
                peers[..<2].allSatisfy { peer in
                    peer.driver.members.first { $0.name == NodeName("c") }?.state == .left
                }
            }
        )
        // Nothing that is asked of a stopped peer hangs.
        await peers[2].driver.leave()
        await peers[2].driver.setFlags([])
        await testCluster.stopAll()
    }

    @Test func `continues after its peer's port was closed`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b"] { try await testCluster.start(name) }
        let peers = testCluster.peers
        #expect(await eventually { alive(peers[0]).count == 2 })
        await peers[1].driver.stop()
        #expect(
            await eventually {
                peers[0].driver.members.first { $0.name == NodeName("b") }?.state == .failed
            }
        )
        let third = try await testCluster.start("third")
        #expect(await eventually { alive(third) == ["a", "third"] && alive(peers[0]).count == 2 })
        await testCluster.stopAll()
    }

    @Test func `rejects replayed and modified packets`() async throws {
        let testCluster = try PeerCluster()
        let local = try #require(SocketAddress("127.0.0.1:0"))
        let tap = try Socket.datagrams(at: local)
        let place = try #require(tap.localAddress)
        // A contacts its seed, which is our tap; what it sends there is addressed to any member.
        try await testCluster.start("a", seeds: [place.description]) {
            $0.tuning.redialInterval = .milliseconds(100)
        }
        let second = try await testCluster.start("b", seeds: [])
        let target = try #require(SocketAddress(second.address))
        let buffer = DatagramBuffer(maxLength: 2_000)
        var packets: [[UInt8]] = []
        #expect(
            await eventually {
                if case .datagrams(let count) = buffer.receive(from: tap) {
                    packets += (0..<count).compactMap { buffer.datagram($0)?.bytes }
                }
                return packets.count >= 2
            }
        )
        // A bit is flipped in the header, in the contents, and in the last byte.
        for place in [5, 25, packets[0].count - 1] {
            var damaged = packets[0]
            damaged[place] ^= 1
            _ = tap.send(damaged, to: [target])
        }
        #expect(await eventually { second.driver.counters.refused == 3 })
        #expect(alive(second) == ["b"])
        _ = tap.send(packets[1], to: [target])
        #expect(await eventually { alive(second) == ["a", "b"] })
        // The first copy of `packets[0]` is only out of order; the other two packets are replays.
        for packet in [packets[0], packets[0], packets[1]] { _ = tap.send(packet, to: [target]) }
        #expect(await eventually { second.driver.counters.replayed == 2 })
        #expect(second.driver.counters.refused == 3)
        await testCluster.stopAll()
    }

    @Test func `tolerates garbage on both sockets`() async throws {
        let testCluster = try PeerCluster()
        for name in ["a", "b"] { try await testCluster.start(name) }
        let peers = testCluster.peers
        let target = try #require(SocketAddress(peers[0].address))
        let local = try #require(SocketAddress("127.0.0.1:0"))
        let socket = try Socket.datagrams(at: local)
        var chance = SeededGenerator(seed: 3)
        for _ in 0..<200 {
            let length = Int.random(in: 0..<1_400, using: &chance)
            var bytes = (0..<length).map { _ in UInt8.random(in: 0...255, using: &chance) }
            // With a packet's header, the garbage gets past the first check.
            if bytes.count > 4 { bytes.replaceSubrange(..<4, with: [0x53, 0x47, 1, 1]) }
            _ = socket.send(bytes, to: [target])
        }
        let streams = try (0..<3).map { _ in try Socket.connecting(to: target) }
        for stream in streams {
            #expect(
                await eventually {
                    (stream.write([UInt8](repeating: 0xFF, count: 64)[...]) ?? 0) > 0
                }
            )
        }
        // This leaves a margin, since some of the 200 datagrams may be dropped.
        #expect(await eventually { peers[0].driver.counters.refused >= 150 })
        #expect(await eventually { alive(peers[0]) == ["a", "b"] })
        let batch = peers[1].list.next()
        _ = try await peers[1].list.apply([batch])
        peers[1].driver.publish(batch)
        #expect(await eventually { peers[0].list.current == batch.position })
        await testCluster.stopAll()
    }

    @Test func `rejects invalid settings with an explanation`() throws {
        let testCluster = try PeerCluster()
        var settings = testCluster.settings("a", seeds: ["nowhere"])
        settings.bindAddress = "0.0.0.0:0"
        settings.key = nil
        settings.clusterID = ""
        #expect(
            settings.errors == [
                "cluster: the name is missing. Specify one",
                "gossip key: there is none, and 0.0.0.0:0 can be reached from other machines. "
                    + "Give the cluster's key, or listen at 127.0.0.1",
                "advertised address: other members cannot connect to 0.0.0.0:0. Set --advertise",
                "seed: 'nowhere' is not host:port",
            ]
        )
        #expect(throws: GossipError.settings(settings.errors)) {
            try GossipDriver(
                settings: settings,
                list: MemoryList(),
                log: DaemonLog(name: "a", minimumLevel: .error),
                onChange: { _ in }
            )
        }
    }
}
