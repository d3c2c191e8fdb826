@testable import Gossip
import GossipSimulator
import TestSupport
import Testing
import Vocabulary

/// Missing changes asked for by datagrams.
@Suite struct `Requests for missing changes` {
    /// A cluster that has settled with some changes, and what the store would commit next.
    private func cluster(_ count: Int, seed: UInt64) -> (cluster: Simulator, next: [ChangeBatch]) {
        let cluster = Simulator(count, seed: seed)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        for _ in 0..<3 { cluster.commit(on: 0) }
        cluster.run(for: .seconds(2))
        var next: [ChangeBatch] = []
        for _ in 0..<4 { next.append(cluster.commitSilently()) }
        return (cluster, next)
    }

    private func announcement(_ head: Position, _ peer: Member) -> GossipEvent {
        let sender = Sender(name: peer.name, bootEpoch: peer.bootEpoch, position: head)
        return .packet([.have(sender)], from: peer.address)
    }

    private func members(of machine: GossipMachine) -> [Member] {
        machine.members.filter { $0.name != NodeName("n0") }
    }

    /// Wakes `machine` until it sends a request, for at most a second.
    ///
    /// Returns the revision of a request by datagram, or the number of one on a stream, and the
    /// peer that is asked.
    private func nextRequest(
        of machine: inout GossipMachine,
        _ now: inout MonotonicInstant
    ) -> (want: Revision?, stream: UInt64?, from: PeerAddress?) {
        for _ in 0..<200 {
            now = now.advanced(by: .milliseconds(5))
            for action in machine.handle(.wake, at: now) {
                switch action {
                case .send(let frames, let address):
                    for case .want(let revision) in frames { return (revision, nil, address) }
                case .exchange(let number, .pull, let address): return (nil, number, address)
                default: break
                }
            }
        }
        return (nil, nil, nil)
    }

    private func applied(_ actions: [GossipAction]) -> [ChangeBatch] {
        actions.flatMap { action -> [ChangeBatch] in
            if case .apply(let batches) = action { batches } else { [] }
        }
    }

    @Test func `are answered for members, with equal replies to equal requests`() {
        let (cluster, _) = cluster(4, seed: 1)
        let peers = members(of: cluster.nodes[0].machine)
        let after = Revision(epoch: 1, sequence: 2)
        let packets = peers.map { ReceivedPacket([.want(after: after)], from: $0.address) }
        let stranger = ReceivedPacket([.want(after: after)], from: PeerAddress("10.9.9.9:1"))
        let actions = cluster.nodes[0].machine.handle(
            .packets([stranger] + packets + [packets[0]]),
            at: cluster.time
        )
        // The stranger is ignored, and the repeated request is answered once.
        let supplies = actions.filter { if case .supply = $0 { true } else { false } }
        #expect(supplies == [.supply(after: after, to: peers.map(\.address))])
    }

    @Test func `return a finite number of packets within the size limit`() throws {
        let cluster = Simulator(2, seed: 2)
        cluster.startAll()
        cluster.run(for: .seconds(3))
        for round in 0..<40 { cluster.commitSilently(body: round == 30 ? 2_000 : 300) }
        let log = try #require(cluster.store.changes(after: .zero, limit: 100))
        let packets = cluster.nodes[0].machine.responsePackets(of: log)
        #expect(packets.count > 2)
        for packet in packets {
            #expect(PacketCodec.encode(packet).count <= GossipTuning().packetLimit)
        }
        var given: [ChangeBatch] = []
        for case .requestedBatch(let batch) in packets.joined() { given.append(batch) }
        // Batch 30 fits in no packet, and the later ones are useless without it.
        #expect(given == Array(log[..<30]))
        let ends = packets.map { if case .endOfBatches? = $0.last { true } else { false } }
        #expect(ends == Array(repeating: false, count: packets.count - 1) + [true])
        let nothing = cluster.nodes[0].machine.responsePackets(of: [])
        #expect(nothing.count == 1)
    }

    @Test func `return the missing changes without a stream, and these are not pushed on`() throws {
        let (cluster, next) = cluster(4, seed: 3)
        var machine = cluster.nodes[0].machine
        var now = cluster.time
        let peer = members(of: machine)[0]
        let head = try #require(next.last).position
        _ = machine.handle(announcement(head, peer), at: now)
        let asked = nextRequest(of: &machine, &now)
        #expect(asked.want == machine.position.revision)
        #expect(asked.from == peer.address)
        let sender = Sender(name: peer.name, bootEpoch: peer.bootEpoch, position: head)
        let packets = next.map { ReceivedPacket([.requestedBatch($0)], from: peer.address) }
        let end = ReceivedPacket([.endOfBatches(sender)], from: peer.address)
        let actions = machine.handle(.packets(packets + [end]), at: now)
        // All of it in one transaction.
        #expect(applied(actions) == next)
        var sent = actions
        sent += machine.handle(.applied(.applied(head)), at: now)
        #expect(machine.position == head)
        var announced = false
        for case .send(let frames, _) in sent {
            for frame in frames {
                if case .have = frame { announced = true }
                if case .batch = frame { Issue.record("what was asked for was pushed on") }
            }
        }
        #expect(announced)
    }

    @Test func `without a reply are repeated on a stream`() throws {
        let (cluster, next) = cluster(4, seed: 4)
        var machine = cluster.nodes[0].machine
        var now = cluster.time
        let peer = members(of: machine)[0]
        _ = machine.handle(announcement(try #require(next.last).position, peer), at: now)
        #expect(nextRequest(of: &machine, &now).want != nil)
        let again = nextRequest(of: &machine, &now)
        #expect(again.stream != nil)
        #expect(again.from == peer.address)
    }

    @Test func `that return nothing are soon sent to another peer`() throws {
        let (cluster, next) = cluster(4, seed: 5)
        var machine = cluster.nodes[0].machine
        var now = cluster.time
        let peers = members(of: machine)
        let head = try #require(next.last).position
        _ = machine.handle(announcement(head, peers[0]), at: now)
        _ = machine.handle(announcement(head, peers[1]), at: now)
        let asked = nextRequest(of: &machine, &now)
        let source = try #require(peers.first { $0.address == asked.from })
        // The peer answers without any batches, as if it had lost them in a restart.
        let sender = Sender(
            name: source.name,
            bootEpoch: source.bootEpoch,
            position: machine.position
        )
        _ = machine.handle(.packet([.endOfBatches(sender)], from: source.address), at: now)
        let began = now
        let other = nextRequest(of: &machine, &now)
        #expect(other.want != nil)
        #expect(other.from != source.address)
        #expect(began.duration(to: now) <= .milliseconds(50))
    }

    @Test func `for the whole list use a stream at once`() throws {
        let (cluster, next) = cluster(3, seed: 6)
        cluster.restart(0, keepsList: false)
        cluster.run(for: .milliseconds(1))
        var machine = cluster.nodes[0].machine
        var now = cluster.time
        #expect(machine.position == .start)
        let peers = cluster.nodes[1].machine.members.filter { $0.name == NodeName("n2") }
        let peer = try #require(peers.first)
        let last = try #require(next.last)
        _ = machine.handle(announcement(last.position, peer), at: now)
        let asked = nextRequest(of: &machine, &now)
        #expect(asked.want == nil)
        #expect(asked.stream != nil)
        #expect(asked.from == peer.address)
    }
}

@Suite struct `Pushes` {
    /// With purely random targets, about every fifth change would miss one of the 50 members.
    @Test(.tags(.randomized))
    func `reach every member when no packet is lost`() {
        let cluster = Simulator(50, seed: 21)
        cluster.startAll()
        cluster.run(for: .seconds(6))
        var missed = 0
        for round in 0..<200 {
            cluster.commit(on: round % 50)
            cluster.run(for: .milliseconds(25))
            missed += cluster.nodes.count { $0.list.position != cluster.store.position }
        }
        #expect(missed <= 2)
    }

    @Test func `of changes that arrived together are sent together`() {
        let cluster = Simulator(4, seed: 22)
        cluster.startAll()
        cluster.run(for: .seconds(5))
        let batches = [cluster.commitSilently(), cluster.commitSilently()]
        var machine = cluster.nodes[1].machine
        let from = cluster.nodes[0].address
        let receivedPackets = batches.map { ReceivedPacket([.batch($0)], from: from) }
        let actions = machine.handle(.packets(receivedPackets), at: cluster.time)
        let sent = actions.compactMap { action -> [Frame]? in
            guard case .send(let frames, _) = action else { return nil }
            let pushed = frames.filter { if case .batch = $0 { true } else { false } }
            return pushed.isEmpty ? nil : pushed
        }
        #expect(!sent.isEmpty)
        #expect(sent.allSatisfy { $0 == batches.map { .batch($0) } })
    }
}
