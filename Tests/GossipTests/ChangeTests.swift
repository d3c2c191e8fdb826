@testable import Gossip
import GossipSimulator
import TestSupport
import Testing
import Vocabulary

@Suite struct `Changes` {
    @Test func `reach every member in a few milliseconds`() {
        let cluster = Simulator(20, seed: 1)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        var missed = 0
        for round in 0..<40 {
            cluster.commit(on: round % 20)
            cluster.run(for: .milliseconds(20))
            missed += cluster.nodes.count { $0.list.position != cluster.store.position }
        }
        // A push may miss a member by chance, here in at most 20 of 40 × 20 checks; the
        // announcements that follow repair that.
        #expect(missed <= 20)
        cluster.run(for: .seconds(1))
        #expect(cluster.areListsEqual)
        #expect(cluster.areListsPrefixes)
    }

    @Test func `too large for a packet are announced and fetched`() {
        let cluster = Simulator(8, seed: 2)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        cluster.commit(on: 3, body: 200_000)
        cluster.run(for: .milliseconds(300))
        #expect(cluster.areListsEqual)
    }

    @Test(.tags(.randomized))
    func `are always a prefix of the store's history, and converge after the faults`() {
        for seed in 1...24 as ClosedRange<UInt64> {
            let cluster = Simulator(7, seed: seed)
            cluster.startAll()
            cluster.run(for: .seconds(4))
            var chance = SeededGenerator(seed: seed)
            for round in 0..<60 {
                cluster.conditions = NetworkConditions(
                    loss: round % 3 == 0 ? 0.4 : 0.1,
                    duplication: 0.1,
                    latency: 100...30_000
                )
                if round % 20 == 5 { cluster.nodes[6].partitionID = 1 }
                if round % 20 == 15 { cluster.nodes[6].partitionID = 0 }
                if round == 30 { cluster.crash(5) }
                if round == 45 { cluster.restart(5, keepsList: seed % 2 == 0) }
                let isLarge = Int.random(in: 0..<10, using: &chance) == 0
                // Only members 0 to 4 write, because 5 crashes and 6 is cut off.
                let writer = Int.random(in: 0..<5, using: &chance)
                cluster.commit(on: writer, body: isLarge ? 5_000 : 100)
                cluster.run(for: .milliseconds(100))
                #expect(cluster.areListsPrefixes, "seed \(seed), round \(round)")
            }
            cluster.conditions = NetworkConditions()
            let took = cluster.run(
                until: { $0.areListsEqual && $0.areViewsEqual },
                atMost: .seconds(30)
            )
            #expect(took != nil, "seed \(seed)")
        }
    }

    @Test func `are complete on a member that starts empty and late`() {
        let cluster = Simulator(4, seed: 4)
        for index in 0..<3 { cluster.start(index) }
        cluster.run(for: .seconds(3))
        for _ in 0..<150 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(1))
        cluster.start(3)
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(2))
        #expect(took != nil)
    }

    @Test func `are fetched as a snapshot where they are no longer kept`() {
        let cluster = Simulator(4, seed: 5)
        for index in 0..<3 { cluster.start(index) }
        cluster.run(for: .seconds(3))
        for _ in 0..<30 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(1))
        for index in 0..<3 { cluster.nodes[index].list.compact() }
        cluster.start(3)
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(3))
        #expect(took != nil)
    }

    @Test func `of a store that was rolled back replace the lost ones`() {
        let cluster = Simulator(5, seed: 6)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        for _ in 0..<10 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(1))
        let backup = cluster.store
        for _ in 0..<10 { cluster.commit(on: 1) }
        cluster.run(for: .seconds(1))
        // The backup is restored under a new epoch; node 2 starts over from it and goes on.
        cluster.store = backup
        cluster.nodes[2].list = backup
        cluster.storeEpoch = 2
        let batch = cluster.commitSilently(body: 50)
        _ = cluster.nodes[2].list.apply([batch])
        cluster.sendEvent(.published(batch), on: 2)
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(5))
        #expect(took != nil)
        #expect(
            cluster.nodes.contains { node in
                node.notes.contains { if case .historiesDiffer = $0 { true } else { false } }
            }
        )
    }

    @Test func `that arrived by another path are announced to the other members`() {
        let cluster = Simulator(5, seed: 7)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        for _ in 0..<5 { cluster.commitSilently() }
        let missed = cluster.store.changes(after: .zero, limit: 100) ?? []
        _ = cluster.nodes[4].list.apply(missed)
        cluster.sendEvent(.advanced(cluster.nodes[4].list.position), on: 4)
        cluster.run(for: .milliseconds(200))
        #expect(cluster.areListsEqual)
    }

    /// Drives one new member by hand: it learns that `n0` is ahead, and asks it for the changes.
    ///
    /// They are compacted, so it installs a snapshot. By the time that is reported, it has a newer
    /// batch, and must not go back to the snapshot's position.
    @Test func `are never delivered twice, even if an install is reported late`() {
        let cluster = Simulator(3, seed: 9)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        for _ in 0..<3 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(1))
        for index in 0..<3 { cluster.nodes[index].list.compact() }
        var machine = GossipMachine(
            me: Simulator.member(NodeName("n9"), PeerAddress("10.0.0.9:1"), bootEpoch: 5),
            contacts: [],
            position: .start,
            seed: 1
        )
        var now = MonotonicInstant(sinceBoot: .seconds(1))
        var lastRequest: UInt64?
        // Remembers the number of the last pull or install, and returns the positions that were
        // delivered.
        func track(_ actions: [GossipAction]) -> [Position] {
            for case .exchange(let pull, .pull, _) in actions {
                lastRequest = pull
            }
            for case .install(let install, _, _) in actions { lastRequest = install }
            return actions.compactMap { if case .advanced(let place) = $0 { place } else { nil } }
        }
        let source = Sender(
            name: NodeName("n0"),
            bootEpoch: 1_000,
            position: cluster.store.position
        )
        let member = Simulator.member(source.name, cluster.nodes[0].address, bootEpoch: 1_000)
        let claim = Frame.statement(Statement(member, by: NodeName("n1")))
        let have = [claim, Frame.have(source)]
        _ = track(machine.handle(.start, at: now))
        _ = track(machine.handle(.packet(have, from: cluster.nodes[0].address), at: now))
        for _ in 0..<100 where lastRequest == nil {
            now = now.advanced(by: .milliseconds(10))
            _ = track(machine.handle(.wake, at: now))
        }
        guard let pull = lastRequest else { return #expect(Bool(false), "nothing was fetched") }
        let reply = StreamReply.compacted(oldest: cluster.store.position.revision)
        _ = track(machine.handle(.responded(pull, reply), at: now))
        guard let install = lastRequest, install != pull else {
            return #expect(Bool(false), "no snapshot was asked for")
        }
        // The list takes the snapshot, then a batch that comes from here; the report is late.
        let next = cluster.store.next(body: 1)
        let position = cluster.store.position
        _ = track(machine.handle(.published(next), at: now))
        #expect(track(machine.handle(.installed(install, position), at: now)).isEmpty)
        #expect(machine.position == next.position)
    }

    @Test func `arrive by probes alone when every push and announcement is lost`() {
        let cluster = Simulator(4, seed: 8)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        cluster.conditions.loss = 1
        cluster.commit(on: 0)
        cluster.run(for: .milliseconds(400))
        cluster.conditions.loss = 0
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(3))
        #expect(took != nil)
    }

    @Test func `that no member has are fetched from the store after two seconds`() {
        let cluster = Simulator(4, seed: 9)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        // The push is lost. Probes later reveal the newer position, but every fetch from a member
        // fails, so each of the others asks the store once.
        cluster.conditions.isStreamLost = true
        cluster.conditions.loss = 1
        cluster.commit(on: 0)
        cluster.run(for: .milliseconds(500))
        cluster.conditions.loss = 0
        cluster.run(for: .milliseconds(1_500))
        #expect(cluster.nodes.allSatisfy { $0.storeAsked == 0 })
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(6))
        #expect(took != nil)
        #expect(cluster.nodes[1...].allSatisfy { $0.storeAsked == 1 })
    }

    @Test func `that are in flight from members are not fetched from the store`() {
        let cluster = Simulator(6, seed: 10)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        for round in 0..<200 {
            // Every seventh change is too large for a packet, and must be fetched from a member.
            cluster.commit(on: round % 6, body: round % 7 == 0 ? 9_000 : 100)
            cluster.run(for: .milliseconds(60))
        }
        cluster.run(for: .seconds(5))
        #expect(cluster.areListsEqual)
        #expect(cluster.nodes.allSatisfy { $0.storeAsked == 0 })
    }

    @Test func `that were refused are fetched from the store, never again from a member`() {
        let cluster = Simulator(5, seed: 11)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        cluster.isStoreUp = false
        let poison = cluster.store.next(body: 100).position.revision
        cluster.nodes[3].list.refused = [poison]
        for _ in 0..<20 {
            cluster.commit(on: 0)
            cluster.run(for: .seconds(3))
        }
        let node = cluster.nodes[3]
        // Member 3 treats the first batch as damaged. It refuses and reports it once, and then asks
        // only the store, at growing intervals. It stays behind while the store is down.
        #expect(node.list.refusals == 1)
        #expect(node.notes.count { $0 == .quarantined(poison) } == 1)
        #expect((4...10).contains(node.storeAsked))
        #expect(node.list.position.revision < poison)
        #expect(cluster.state(of: 3, seenBy: 0) == .alive)
        cluster.isStoreUp = true
        // The interval between requests grows to at most 60 seconds.
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(70))
        #expect(took != nil)
        cluster.commit(on: 1)
        cluster.run(for: .seconds(1))
        #expect(cluster.areListsEqual)
        #expect(cluster.nodes[3].list.refusals == 1)
    }

    @Test func `that a member refused are refused once more after its restart, then recovered`() {
        let cluster = Simulator(5, seed: 12)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        cluster.isStoreUp = false
        let poison = cluster.store.next(body: 100).position.revision
        cluster.nodes[3].list.refused = [poison]
        cluster.commit(on: 0)
        cluster.run(for: .seconds(2))
        cluster.crash(3)
        cluster.restart(3, keepsList: true)
        cluster.run(for: .seconds(30))
        #expect(cluster.nodes[3].list.refusals == 2)
        cluster.isStoreUp = true
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(70))
        #expect(took != nil)
    }

    @Test func `are tracked by the positions of members that were seen within a given time`() {
        let cluster = Simulator(4, seed: 13)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        for _ in 0..<5 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(2))
        let behind = cluster.store.position
        cluster.crash(3)
        for _ in 0..<5 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(60))
        func seen(_ span: Duration) -> [Position] {
            cluster.nodes[0].machine.positionsSeen(within: span, at: cluster.time)
        }
        #expect(seen(.seconds(3_600)).contains(behind))
        #expect(!seen(.seconds(10)).contains(behind))
        // These are members 1 and 2; member 0 does not list itself.
        #expect(seen(.seconds(10)).count == 2)
    }
}

@Suite struct `Signals` {
    let order = KillOrder(
        run: RunID("01ARZ3NDEKTSV4RRFFQ69G5FAV"),
        author: "ada",
        grace: .seconds(3),
        requestedAt: Instant(unixMilliseconds: 1_763_702_400_250)
    )

    @Test(.tags(.randomized))
    func `that kill are delivered once, despite loss and duplication`() {
        for seed in 1...20 as ClosedRange<UInt64> {
            let cluster = Simulator(4, seed: seed)
            cluster.startAll()
            cluster.run(for: .seconds(2))
            cluster.conditions = NetworkConditions(
                loss: 0.2,
                duplication: 0.3,
                latency: 100...5_000
            )
            cluster.sendEvent(.sendSignal(.kill(order), to: NodeName("n2")), on: 0)
            cluster.run(for: .seconds(1))
            #expect(cluster.nodes[2].delivered == [.kill(order)], "seed \(seed)")
            #expect(cluster.nodes[1].delivered.isEmpty)
        }
    }

    @Test func `that kill a dead member's run are reported as unanswered`() {
        let cluster = Simulator(3, seed: 1)
        cluster.startAll()
        cluster.run(for: .seconds(2))
        cluster.crash(2)
        cluster.sendEvent(.sendSignal(.kill(order), to: NodeName("n2")), on: 0)
        cluster.run(for: .seconds(2))
        #expect(cluster.nodes[0].notes == [.killUnacknowledged(order.run, by: NodeName("n2"))])
    }

    @Test func `that settle a shard reach every member once`() {
        let cluster = Simulator(5, seed: 2)
        cluster.startAll()
        cluster.run(for: .seconds(2))
        let shards = (0..<VirtualShard.count).map {
            SettledShard(
                shard: VirtualShard(number: $0),
                through: Instant(unixMilliseconds: 1_763_702_400_000 + Int64($0 % 3) * 60_000)
            )
        }
        cluster.sendEvent(.sendSignal(.settled(shards), to: nil), on: 1)
        cluster.sendEvent(.sendSignal(.pendingStarts, to: nil), on: 1)
        cluster.run(for: .milliseconds(100))
        for index in [0, 2, 3, 4] {
            let settled = cluster.nodes[index].delivered.flatMap { signal -> [SettledShard] in
                if case .settled(let part) = signal { part } else { [] }
            }
            #expect(Set(settled) == Set(shards))
            // The shards may arrive in several signals, but none of them twice.
            #expect(settled.count == shards.count)
            #expect(cluster.nodes[index].delivered.contains(.pendingStarts))
        }
        #expect(cluster.nodes[1].delivered.isEmpty)
    }
}
