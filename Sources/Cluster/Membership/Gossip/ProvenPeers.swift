// Which peers have proven to use this member's store, and what waits for the others.

internal import Gossip
internal import Platform
internal import Vocabulary

/// A packet that has been decrypted and decoded.
struct OpenedPacket {
    let frames: [Frame]
    let key: KeyID
    let source: SocketAddress
    /// Its length in bytes, as it arrived.
    let size: Int
}

/// A packet that waits until its peer has proven to use this member's store.
enum PostponedPacket {
    case received(OpenedPacket)
    case outgoing([UInt8], to: SocketAddress)
}

/// The peers that have proven to use this member's store, and the packets that wait for a proof.
struct ProvenPeers {
    enum Peer: Hashable, Sendable {
        /// Whoever listens at an address; this decides what is sent.
        case address(SocketAddress)
        /// The process that marks its packets with this number; this decides what is received.
        case process(UInt64)
    }

    /// The most peers that are remembered, and that are checked at the same time.
    private static let limit = 16_384
    private static let waitingLimit = 32

    /// The epoch of the job list in which each peer was proven.
    private var epochs: [Peer: UInt32] = [:]
    private var waiting: [Peer: [PostponedPacket]] = [:]

    /// Whether `peer` is proven, and has not accepted a restored store since, as `position` shows.
    func contains(_ peer: Peer, at position: Position? = nil) -> Bool {
        guard let provenEpoch = epochs[peer] else { return false }
        let shownEpoch = position?.revision.epoch ?? 0
        return provenEpoch >= shownEpoch
    }

    /// Keeps `packet` until `peer` is judged, and returns whether a check has to begin.
    mutating func postpone(_ packet: PostponedPacket, for peer: Peer) -> Bool {
        let count = waiting[peer]?.count ?? 0
        let mayCheck = count > 0 || waiting.count < Self.limit
        guard count < Self.waitingLimit, mayCheck else { return false }
        waiting[peer, default: []].append(packet)
        return count == 0
    }

    /// Records the epoch in which `peer` was proven; `nil` withdraws an earlier proof.
    mutating func record(_ peer: Peer, provenIn epoch: UInt32?) {
        if epochs.count >= Self.limit { forgetAll() }
        epochs[peer] = epoch
    }

    /// Ends the check of `peer`, and returns the packets that have waited for it.
    mutating func endCheck(of peer: Peer) -> [PostponedPacket] {
        waiting.removeValue(forKey: peer) ?? []
    }

    mutating func forgetAll() { epochs = [:] }
}
