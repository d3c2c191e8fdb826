// Requests missing job list changes by datagram, which is cheaper than opening a stream.

package import Vocabulary

extension GossipMachine {
    /// The maximum number of changes read for one datagram request.
    package static let maxResponseBatches = 96
    /// The maximum number of packets in one response.
    private static let maxResponsePackets = 24
    /// The response timeout, after which the request is repeated over a stream.
    private static let responseTimeout = Duration.milliseconds(250)
    /// The number of consecutive empty responses before using a stream, which reveals the cause.
    private static let emptyResponseLimit = 3

    // Responding.

    /// Records a request for changes; identical requests in one event share the same packets.
    mutating func queueChangeRequest(after revision: Revision, from address: PeerAddress) {
        // A short request yields a long response, so respond only to known members' addresses.
        guard roster.isPresent(at: address) else { return }
        if let index = changes.requests.firstIndex(where: { $0.revision == revision }) {
            guard !changes.requests[index].addresses.contains(address) else { return }
            changes.requests[index].addresses.append(address)
        } else {
            changes.requests.append(.init(revision: revision, addresses: [address]))
        }
    }

    mutating func serveChangeRequests() {
        for want in changes.requests {
            outbox.append(.supply(after: want.revision, to: want.addresses))
        }
        changes.requests = []
    }

    /// Packs `batches` into response packets, the last of which carries the end marker.
    ///
    /// A batch too large for a packet ends the response, and must be fetched over a stream.
    package func responsePackets(of batches: [ChangeBatch]) -> [[Frame]] {
        let end = Frame.endOfBatches(sender)
        let capacity = tuning.packetLimit - 1  // A packet begins with a version byte.
        var packets: [[Frame]] = []
        var left = 0
        for batch in batches {
            let frame = Frame.requestedBatch(batch)
            let size = PacketCodec.size(of: frame)
            guard size <= capacity else { break }
            if size > left {
                guard packets.count < Self.maxResponsePackets else { break }
                packets.append([])
                left = capacity
            }
            packets[packets.count - 1].append(frame)
            left -= size
        }
        if packets.isEmpty || PacketCodec.size(of: end) > left { packets.append([]) }
        packets[packets.count - 1].append(end)
        return packets
    }

    // Requesting.

    /// Whether to ask by datagram; a member with an empty job list needs too much for that.
    func canRequestChanges(from source: PeerAddress) -> Bool {
        changes.emptyResponseCount < Self.emptyResponseLimit && changes.unresponsivePeer != source
            && changes.applied.revision > .zero && roster.isPresent(at: source)
    }

    mutating func requestChanges(from source: PeerAddress, at now: MonotonicInstant) {
        let revision = changes.applied.revision
        let deadline = now + Self.responseTimeout
        changes.repair = .requesting(from: source, before: revision, until: deadline)
        send([.want(after: revision)], to: source)
    }

    mutating func receive(
        requested batch: ChangeBatch,
        from address: PeerAddress,
        at now: MonotonicInstant
    ) {
        guard changes.isNew(batch.position.revision), !changes.hasQuarantined else { return }
        let size = PacketCodec.size(of: .requestedBatch(batch))
        guard changes.canHold(size, tuning) else { return }
        changes.hold(batch, size: size)
        changes.source = address
        guard case .requesting(address, let before, _) = changes.repair else {
            changes.hasNewBatches = true  // It is not part of an awaited response; apply it now.
            return
        }
        // Wait for the rest of the response, so that all of it is applied together.
        let deadline = now + Self.responseTimeout
        changes.repair = .requesting(from: address, before: before, until: deadline)
    }

    /// Applies a completed response, and continues with any peer that has more.
    mutating func receiveEnd(from address: PeerAddress, at now: MonotonicInstant) {
        guard case .requesting(address, let before, _) = changes.repair else { return }
        changes.unresponsivePeer = nil
        changes.repair = .applying(from: address, before: before)
        applyNext()
        guard !changes.isApplying else { return }
        continueRepair(from: address, before: before, at: now)
    }
}
