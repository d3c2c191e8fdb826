import Gossip
import GossipSimulator
import TestSupport
import Testing
import Vocabulary

/// The one member of twenty that gets changes first, and its clock.
private struct Publisher {
    struct Sent {
        let frames: [Frame]
        let address: PeerAddress
        let at: MonotonicInstant
    }

    let tuning = GossipTuning()
    private(set) var now = MonotonicInstant(sinceBoot: .seconds(100))
    private(set) var sent: [Sent] = []
    private var machine: GossipMachine
    private var alarms: [MonotonicInstant] = []
    var list = ModelList()

    init() {
        var tuning = tuning
        tuning.probesNewcomers = false
        machine = GossipMachine(
            me: Simulator.member(NodeName("me"), PeerAddress("10.0.0.0:1"), bootEpoch: 5),
            contacts: [],
            position: .start,
            tuning: tuning,
            seed: 1
        )
        handleEvent(.start)
        for number in 1..<20 {
            let name = NodeName("n\(number)")
            let address = PeerAddress("10.0.0.\(number):1")
            let statement = Statement(Simulator.member(name, address, bootEpoch: 5), by: name)
            handleEvent(.packet([.statement(statement)], from: address))
        }
        // Nobody answers probes here, but no member is declared failed within this time.
        advance(by: .milliseconds(50))
        sent = []
    }

    mutating func handleEvent(_ event: GossipEvent) {
        for action in machine.handle(event, at: now) {
            switch action {
            case .send(let frames, let address):
                sent.append(Sent(frames: frames, address: address, at: now))
            case .wake(let due): alarms.append(due)
            case .apply(let batches):
                _ = list.apply(batches)
                handleEvent(.applied(.applied(list.position)))
            default: break
            }
        }
    }

    /// Lets time go by, with every alarm at its instant.
    mutating func advance(by duration: Duration) {
        let end = now.advanced(by: duration)
        while let due = alarms.min(), due <= end {
            alarms.removeAll { $0 <= due }
            now = max(now, due)
            handleEvent(.wake)
        }
        now = end
    }

    /// The list here gets one more change, which is to be passed on.
    @discardableResult
    mutating func publish(body: Int) -> ChangeBatch {
        let batch = list.next(body: body)
        _ = list.apply([batch])
        handleEvent(.published(batch))
        return batch
    }

    /// Packets with changes in them, in the order sent.
    var pushes: [Sent] {
        sent.filter { !$0.batches.isEmpty }
    }

    /// The highest revision that was pushed or announced to each member.
    var told: [PeerAddress: Revision] {
        var told: [PeerAddress: Revision] = [:]
        for packet in sent {
            for frame in packet.frames {
                switch frame {
                case .batch(let batch):
                    told[packet.address] = max(
                        told[packet.address] ?? .zero,
                        batch.position.revision
                    )
                case .have(let sender):
                    told[packet.address] = max(
                        told[packet.address] ?? .zero,
                        sender.position.revision
                    )
                default: break
                }
            }
        }
        return told
    }
}

extension Publisher.Sent {
    var batches: [ChangeBatch] {
        frames.compactMap { if case .batch(let batch) = $0 { batch } else { nil } }
    }
}

/// Guards against a single change that waits, oversized packets, bursts that are pushed one by one,
/// and the end of a burst that is never announced.
@Suite struct `Pushed changes` {
    @Test func `go out at once from a quiet member, to several others`() {
        var publisher = Publisher()
        let before = publisher.now
        let batch = publisher.publish(body: 150)
        // This fires the alarms that are already due, without letting time pass.
        publisher.advance(by: .zero)
        let pushes = publisher.pushes
        #expect(pushes.allSatisfy { $0.batches == [batch] && $0.at == before })
        let addresses = pushes.map(\.address)
        #expect(Set(addresses).count == addresses.count)
        // Three members are chosen at random, and the fourth is the next one by name.
        #expect(addresses.count == 4)
        #expect(!addresses.contains(PeerAddress("10.0.0.0:1")))
    }

    @Test func `always go to the next member by name, and to others at random`() {
        var publisher = Publisher()
        var others: Set<PeerAddress> = []
        for _ in 0..<20 {
            let before = publisher.pushes.count
            publisher.publish(body: 150)
            publisher.advance(by: .milliseconds(30))
            let addresses = publisher.pushes[before...].map(\.address)
            #expect(addresses.contains(PeerAddress("10.0.0.1:1")), "n1 comes after me")
            others.formUnion(addresses)
        }
        // Twenty rounds of random choices reach most of the 19 other members.
        #expect(others.count > 15)
    }

    // `body` is in bytes. A change above `payloadLimit` (1,024) is announced instead of pushed.
    @Test(arguments: [(10, 150), (100, 150), (1_000, 150), (30, 1_100), (40, 700), (3, 20_000)])
    func `in a burst are batched into packets, and all are announced`(
        count: Int,
        body: Int
    ) throws {
        var publisher = Publisher()
        for _ in 0..<count {
            publisher.publish(body: body)
            publisher.advance(by: .microseconds(100))
        }
        publisher.advance(by: .milliseconds(300))
        let limit = publisher.tuning.packetLimit
        for packet in publisher.sent {
            #expect(PacketCodec.encode(packet.frames).count <= limit)
        }
        for push in publisher.pushes {
            let revisions = push.batches.map(\.position.revision)
            #expect(revisions == revisions.sorted())
            for batch in push.batches {
                #expect(PacketCodec.size(of: .batch(batch)) <= publisher.tuning.payloadLimit)
            }
        }
        // The bytes pushed to one member at once are limited. `pushLimit` counts only the batches,
        // so 100 bytes are allowed for the rest of the packets.
        var bytesPerWindow: [MonotonicInstant: Int] = [:]
        let first = publisher.pushes.first?.address
        for push in publisher.pushes where push.address == first {
            bytesPerWindow[push.at, default: 0] += PacketCodec.encode(push.frames).count
        }
        #expect(bytesPerWindow.values.allSatisfy { $0 <= publisher.tuning.pushLimit + 100 })
        let moments = Set(publisher.pushes.map(\.at)).count
        let span = Duration.microseconds(100) * count
        // There is at most one push per `pushWindow`, plus one at each end of the burst.
        #expect(moments <= 2 + Int(span / publisher.tuning.pushWindow))
        // The end of the burst has reached several members, by a push or by an announcement.
        let head = publisher.list.position.revision
        #expect(publisher.told.values.count { $0 == head } >= 5)
    }

    @Test func `are batched during a sustained burst, even if its rate varies`() {
        var publisher = Publisher()
        let count = 100
        for number in 0..<count {
            publisher.publish(body: 150)
            publisher.advance(by: .milliseconds(number % 5 == 4 ? 20 : 9))
        }
        let moments = Set(publisher.pushes.map(\.at)).count
        // Without batching, there would be one push for each change.
        #expect(moments < count * 2 / 3)
    }

    @Test func `are pushed at once again after the burst`() {
        var publisher = Publisher()
        for _ in 0..<500 { publisher.publish(body: 150) }
        publisher.advance(by: .milliseconds(500))
        let before = publisher.now
        let batch = publisher.publish(body: 150)
        publisher.advance(by: publisher.tuning.longestPushWindow)
        let push = publisher.pushes.last { $0.batches.contains(batch) }
        #expect(push.map { before.duration(to: $0.at) <= publisher.tuning.pushWindow } == true)
    }

    @Test(arguments: [1, 10, 300, 1_500])
    func `reach every member soon, however many come at once`(count: Int) {
        let cluster = Simulator(20, seed: UInt64(count))
        cluster.startAll()
        cluster.run(for: .seconds(5))
        let before = cluster.packets
        // All changes are committed through the node with index 3.
        for _ in 0..<count { cluster.commit(on: 3) }
        let took = cluster.run(until: { $0.areListsEqual }, atMost: .seconds(3))
        #expect(took != nil)
        // Gossip alone has delivered the changes, without a read of the store.
        #expect(cluster.nodes.allSatisfy { $0.storeAsked == 0 })
        // Sharing packets is what makes a flood cheaper than as many single changes.
        let each = (cluster.packets - before) / count
        #expect(each <= (count == 1 ? 1_000 : 250), "\(each) packets for each change")
    }
}
