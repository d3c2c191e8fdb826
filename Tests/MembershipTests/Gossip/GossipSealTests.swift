@testable import Gossip
import Sealing
import Testing
import Vocabulary

@testable import Membership

@Suite struct `Encrypted packets` {
    private let keys = GossipKeys(key: .random(), clusterID: "test")

    @Test func `name their key, and decrypt only with that key`() throws {
        let ring = keys.ring
        let (wider, id) = try ring.adding(.random(), at: .epoch, by: "li")
        let both = GossipKeys(wider)
        var old = PacketCipher(keys: keys)
        var new = PacketCipher(keys: GossipKeys(try wider.using(id)))
        var open = PacketCipher(keys: both)
        #expect(open.decrypt(old.encrypt([1])) == .packet([1], under: .first))
        #expect(open.decrypt(new.encrypt([2])) == .packet([2], under: id))
        #expect(old.decrypt(new.encrypt([3])) == .refused(.unknownKey(id)))
        // A packet that names a key other than the one it was sealed with is refused as foreign.
        var lying = new.encrypt([4])
        // The fourth byte is the key's id.
        lying[3] = KeyID.first.rawValue
        #expect(open.decrypt(lying) == .refused(.foreign))
    }

    @Test func `stay readable in flight while the key ring changes`() throws {
        var sender = PacketCipher(keys: keys)
        var receiver = PacketCipher(keys: GossipKeys(keys.ring))
        let (wider, id) = try keys.ring.adding(.random(), at: .epoch, by: "li")
        #expect(keys.install(wider))
        #expect(receiver.decrypt(sender.encrypt([1])) == .packet([1], under: .first))
        #expect(keys.install(try wider.using(id)))
        // The sender now uses the new key, which the receiver was never given.
        #expect(receiver.decrypt(sender.encrypt([2])) == .refused(.unknownKey(id)))
    }

    @Test func `never use a nonce twice, also across keys`() throws {
        var seal = PacketCipher(keys: keys, session: 7)
        let packets = (0..<100).map { _ in seal.encrypt([]) }
        // Bytes 4 to 19 are the session and the counter, which make the nonce.
        #expect(Set(packets.map { Array($0[4..<20]) }).count == 100)
    }

    @Test func `are refused if any bit of the header or contents is changed`() {
        var sender = PacketCipher(keys: keys)
        let packet = sender.encrypt([1, 2, 3])
        for place in packet.indices {
            var receiver = PacketCipher(keys: keys)
            var damaged = packet
            damaged[place] ^= 1
            guard case .refused = receiver.decrypt(damaged) else {
                Issue.record("byte \(place) may be changed")
                continue
            }
            #expect(receiver.decrypt(packet) == .packet([1, 2, 3], under: .first))
        }
        for count in 0..<packet.count {
            var receiver = PacketCipher(keys: keys)
            #expect(receiver.decrypt(Array(packet[..<count])) == .refused(.foreign))
        }
    }

    @Test func `from another cluster are refused, even with the same key`() {
        let key = SecretKey.random()
        var here = PacketCipher(keys: GossipKeys(key: key, clusterID: "here"))
        var there = PacketCipher(keys: GossipKeys(key: key, clusterID: "there"))
        #expect(there.decrypt(here.encrypt([1])) == .refused(.foreign))
    }

    @Test func `without a key belong to a cluster by its name`() {
        var here = PacketCipher(keys: GossipKeys(key: nil, clusterID: "here"))
        var same = PacketCipher(keys: GossipKeys(key: nil, clusterID: "here"))
        var keyed = PacketCipher(keys: GossipKeys(key: .random(), clusterID: "here"))
        #expect(same.decrypt(here.encrypt([1])) == .packet([1], under: .unkeyed))
        #expect(keyed.decrypt(here.encrypt([1])) == .refused(.unknownKey(.unkeyed)))
    }

    @Test func `are accepted once, even if late, but not if too old`() {
        var sender = PacketCipher(keys: keys)
        var receiver = PacketCipher(keys: keys)
        // The window has 1,024 packets, so after number 1,099 the oldest one accepted is 76.
        let packets = (0..<1_100).map { sender.encrypt([UInt8($0 % 256)]) }
        #expect(receiver.decrypt(packets[1_099]) != .refused(.replayed))
        #expect(receiver.decrypt(packets[76]) != .refused(.replayed))
        #expect(receiver.decrypt(packets[75]) == .refused(.replayed))
        for place in [76, 1_099] {
            #expect(receiver.decrypt(packets[place]) == .refused(.replayed))
        }
        // A packet that is sent back to its own sender counts as a replay.
        #expect(sender.decrypt(packets[5]) == .refused(.replayed))
    }

    @Test func `use bounded memory for any number of sessions`() {
        var windows = ReplayWindows()
        for session in 0..<UInt64(ReplayWindows.sessionLimit + 10) {
            #expect(windows.accept(1, of: session) == true)
        }
        #expect(windows.sessionCount == ReplayWindows.sessionLimit)
        let newest = UInt64(ReplayWindows.sessionLimit + 9)
        #expect(windows.accept(1, of: newest) == false)
    }

    @Test func `that query an unknown peer are padded beyond the longest reply`()
        throws
    {
        // The reply is made as long as possible, with large values in every field.
        let longest = NodeName(String(repeating: "n", count: 127))
        let far = Position(
            revision: Revision(epoch: .max, sequence: .max),
            digest: Digest(high: .max, low: .max)
        )
        let vitals = PeerHealth(
            load: MemberLoad(running: .max, slots: .max),
            healthScore: 8,
            rosterDigest: .max,
            wallClock: Instant(rfc3339: "9999-12-31T23:59:59Z")
        )
        let answerer = Sender(name: longest, bootEpoch: 1 << 61, position: far, health: vitals)
        let answer = PacketCodec.encode([.ack(.max, from: answerer)])
        #expect(answer.count <= PacketFilter.pingLength)

        let asker = Sender(name: NodeName("a"), bootEpoch: 1, position: .start)
        let ping = Frame.ping(1, target: nil, from: asker)
        for frames in [[ping], [ping, .signalAck(7)]] {
            let plain = PacketCodec.encode(frames)
            // Padding takes at least three bytes, and fills a ping up to 256 (`pingLength`).
            for limit in [0, plain.count + 2, plain.count + 3, 200, 255, 256, 1_000] {
                let asked = PacketFilter.paddedIfPing(plain, of: frames, upTo: limit)
                #expect(try PacketCodec.decode(asked) == frames)
                #expect(asked.count <= max(plain.count, min(limit, 256)))
                if limit >= 256 { #expect(asked.count == PacketFilter.pingLength) }
            }
        }
        // A packet without a ping is not padded.
        let told = PacketCodec.encode([.signalAck(7)])
        #expect(PacketFilter.paddedIfPing(told, of: [.signalAck(7)], upTo: 1_000) == told)
    }

    @Test func `to an unknown peer are no longer than its request`() {
        let sender = Sender(name: NodeName("a"), bootEpoch: 1, position: .start)
        let statement = Frame.statement(
            Statement(
                Member(
                    name: NodeName("b"),
                    role: .node,
                    address: PeerAddress("10.0.0.1:7946"),
                    version: MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
                ),
                by: NodeName("a")
            )
        )
        let asked = [Frame.ping(1, target: nil, from: sender), statement]
        var seal = PacketCipher(keys: keys)
        let received = seal.encrypt(PacketCodec.encode(asked)).count
        let answer = [.ack(1, from: sender)] + [Frame](repeating: statement, count: 20)
        let told = PacketFilter.limitedReply(answer, fitting: received)
        #expect(told.first == .ack(1, from: sender))
        #expect(told.count < answer.count)
        #expect(seal.encrypt(PacketCodec.encode(told)).count <= received)
        #expect(PacketFilter.limitedReply(answer, fitting: 10).isEmpty)
    }
}
