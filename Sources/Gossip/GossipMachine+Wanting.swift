// Requests missing changes by datagram, which needs no connection and wakes no other thread.

package import Vocabulary

extension GossipMachine {
    /// The maximum number of changes read for one datagram request.
    package static let giftCount = 96
    /// The maximum number of packets in one response.
    private static let giftPackets = 24
    /// The response timeout, after which the request is repeated over a stream.
    private static let giftPatience = Duration.milliseconds(250)
    /// The number of consecutive empty responses before using a stream, which reveals the cause.
    private static let barrenLimit = 3

    // Responding.

    /// Records a request for changes; identical requests in one event share the same packets.
    mutating func receiveWant(after revision: Revision, from address: PeerAddress) {
        // A short request yields a long response, so respond only to known members' addresses.
        guard roster.isPresent(at: address) else { return }
        if let place = changes.wants.firstIndex(where: { $0.revision == revision }) {
            guard !changes.wants[place].addresses.contains(address) else { return }
            changes.wants[place].addresses.append(address)
        } else {
            changes.wants.append(.init(revision: revision, addresses: [address]))
        }
    }

    mutating func answerWants() {
        guard !changes.wants.isEmpty else { return }
        for want in changes.wants {
            outbox.append(.supply(after: want.revision, to: want.addresses))
        }
        changes.wants = []
    }

    /// Packs `batches` into response packets, the last of which carries the end marker.
    ///
    /// A batch too large for a packet ends the response, and must be fetched over a stream.
    package func gift(of batches: [ChangeBatch]) -> [[Frame]] {
        let end = Frame.gaveAll(sender)
        let room = tuning.packetLimit - 1
        var packets: [[Frame]] = []
        var left = 0
        for batch in batches {
            let frame = Frame.given(batch)
            let size = PacketCodec.size(of: frame)
            guard size <= room else { break }
            if size > left {
                guard packets.count < Self.giftPackets else { break }
                packets.append([])
                left = room
            }
            packets[packets.count - 1].append(frame)
            left -= size
        }
        if packets.isEmpty || PacketCodec.size(of: end) > left { packets.append([]) }
        packets[packets.count - 1].append(end)
        return packets
    }

    // Requesting.

    /// Whether a datagram request is worthwhile; it is not for an empty replica, which needs
    /// everything.
    func canWant(from source: PeerAddress) -> Bool {
        changes.emptyResponseCount < Self.barrenLimit && changes.mute != source
            && changes.applied.revision > .zero && roster.isPresent(at: source)
    }

    mutating func want(from source: PeerAddress, at now: MonotonicInstant) {
        let have = changes.applied.revision
        changes.repair = .wanting(from: source, before: have, until: now + Self.giftPatience)
        send([.want(after: have)], to: source)
    }

    mutating func receive(
        given batch: ChangeBatch,
        from address: PeerAddress,
        at now: MonotonicInstant
    ) {
        guard changes.isNew(batch.position.revision), !changes.isPoisoned else { return }
        let size = PacketCodec.size(of: .given(batch))
        guard changes.held.count < ChangeRelay.heldCount,
            changes.heldBytes + size <= tuning.heldLimit
        else { return }
        changes.hold(batch, size: size)
        changes.source = address
        guard case .wanting(address, let before, _) = changes.repair else {
            changes.hasFresh = true
            return
        }
        // Wait for the rest of the response, so that all of it is applied together.
        changes.repair = .wanting(from: address, before: before, until: now + Self.giftPatience)
    }

    /// Applies a completed response, and continues with any peer that has more.
    mutating func receiveEnd(from address: PeerAddress, at now: MonotonicInstant) {
        guard case .wanting(address, let before, _) = changes.repair else { return }
        changes.mute = nil
        changes.repair = .settling(from: address, before: before)
        applyNext()
        guard !changes.isApplying else { return }
        settle(from: address, before: before, at: now)
    }

    /// Falls back to a stream after a timeout; the peer's release may lack datagram requests.
    mutating func giveUpWanting(from source: PeerAddress) {
        changes.mute = source
        applyNext()
        fetch(from: source)
    }
}
