internal import Gossip
internal import Platform

/// The packets of one event, in order.
struct PacketOutbox {
    private var packets: [(packet: [UInt8], addresses: [SocketAddress])] = []
    private var last: [Frame] = []

    /// Adds a packet of `frames`, or only `address` if the last packet had the same frames.
    ///
    /// A packet can safely go to many peers: none gets it twice, and no other bytes use its nonce.
    mutating func add(
        _ frames: [Frame],
        to address: SocketAddress,
        encrypting encrypt: ([Frame]) -> [UInt8]
    ) {
        // The comparison is cheap: the same array matches at once, and others differ early.
        if let index = packets.indices.last, frames == last,
            !packets[index].addresses.contains(address)
        {
            packets[index].addresses.append(address)
        } else {
            packets.append((encrypt(frames), [address]))
            last = frames
        }
    }

    /// Adds a packet that is meant for one address alone.
    mutating func add(encrypted packet: [UInt8], to address: SocketAddress) {
        packets.append((packet, [address]))
        last = []
    }

    /// Removes and returns the packets, for the caller to send.
    mutating func flush() -> [(packet: [UInt8], addresses: [SocketAddress])] {
        guard !packets.isEmpty else { return [] }
        return exchange(&self, with: Self()).packets
    }
}
