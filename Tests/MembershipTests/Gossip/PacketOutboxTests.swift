@testable import Gossip
import Platform
import Testing
import Vocabulary

@testable import Membership

/// Guards against one ciphertext for two packets to the same address, packets that are reordered or
/// left for later, and an unknown peer's packet that others get as well.
@Suite struct `Packets of one event` {
    private let addresses: [SocketAddress]
    private let one: [Frame]
    private let other: [Frame]

    init() throws {
        addresses = try (1...3).map { try #require(SocketAddress("10.0.0.\($0):7946")) }
        func frames(_ name: String) -> [Frame] {
            [.have(Sender(name: NodeName(name), bootEpoch: 1, position: .start))]
        }
        one = frames("one")
        other = frames("other")
    }

    /// Numbers what it seals, so that no two packets are alike.
    private struct Sealer {
        var sealed: [[Frame]] = []

        mutating func seal(_ frames: [Frame]) -> [UInt8] {
            sealed.append(frames)
            return [UInt8(sealed.count)]
        }
    }

    @Test func `with equal contents are encrypted once, and sent to all`() {
        var outbox = PacketOutbox()
        var sealer = Sealer()
        for address in addresses { outbox.add(one, to: address) { sealer.seal($0) } }
        let packets = outbox.flush()
        #expect(packets.map(\.packet) == [[1]])
        #expect(packets.map(\.addresses) == [addresses])
        #expect(sealer.sealed == [one])
    }

    @Test func `to the same address are never the same packet`() {
        var outbox = PacketOutbox()
        var sealer = Sealer()
        for address in [addresses[0], addresses[1], addresses[0], addresses[1], addresses[0]] {
            outbox.add(one, to: address) { sealer.seal($0) }
        }
        // The receiver would take a second copy of a packet for a replay.
        let packets = outbox.flush()
        for packet in packets { #expect(Set(packet.addresses).count == packet.addresses.count) }
        #expect(packets.flatMap(\.addresses).count == 5)
        // The first address needs three packets, and the second shares two of them.
        #expect(packets.count == 3)
        #expect(sealer.sealed == [one, one, one])
    }

    @Test func `keep their order`() {
        var outbox = PacketOutbox()
        var sealer = Sealer()
        for frames in [one, other, one] { outbox.add(frames, to: addresses[0]) { sealer.seal($0) } }
        outbox.add(one, to: addresses[1]) { sealer.seal($0) }
        let packets = outbox.flush()
        #expect(packets.map(\.packet) == [[1], [2], [3]])
        // The second address can share only the last packet.
        #expect(packets.map(\.addresses.count) == [1, 1, 2])
        #expect(sealer.sealed == [one, other, one])
    }

    @Test func `to an unknown peer are not shared with others`() {
        var outbox = PacketOutbox()
        var sealer = Sealer()
        outbox.add(one, to: addresses[0]) { sealer.seal($0) }
        // A packet for a peer that is not a member is added already encrypted.
        outbox.add(encrypted: [99], to: addresses[1])
        // Only the last packet can be shared, and never such a one, so `one` is encrypted again.
        outbox.add(one, to: addresses[2]) { sealer.seal($0) }
        let packets = outbox.flush()
        #expect(packets.map(\.packet) == [[1], [99], [2]])
        #expect(packets.map(\.addresses) == addresses.map { [$0] })
    }

    @Test func `are removed once taken, together with their encrypted form`() {
        var outbox = PacketOutbox()
        var sealer = Sealer()
        #expect(outbox.flush().isEmpty)
        outbox.add(one, to: addresses[0]) { sealer.seal($0) }
        #expect(outbox.flush().count == 1)
        #expect(outbox.flush().isEmpty)
        // What went out cannot be added to.
        outbox.add(one, to: addresses[1]) { sealer.seal($0) }
        let packets = outbox.flush()
        #expect(packets.map(\.packet) == [[2]])
        #expect(packets.map(\.addresses) == [[addresses[1]]])
    }
}
