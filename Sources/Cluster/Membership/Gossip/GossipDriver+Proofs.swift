// Keeps gossip among the members of one store: other traffic waits for a proof, or is dropped.

internal import Gossip
internal import Platform
internal import Synchronization
package import Vocabulary

extension GossipDriver {
    /// The pauses after which a peer is asked again whether it has read this member's registration.
    private static let proofPauses = [20, 40, 80, 160, 320, 640].map(Duration.milliseconds)
    /// The least time between two checks of a peer that was refused.
    private static let refusalPause = Duration.seconds(1)

    /// Whether this process has yet to commit its registration, with which proofs begin.
    nonisolated var needsRegistration: Bool { proof != nil && proof?.registeredAt == nil }

    /// Records this process's first registration; peers accepted without one are checked again.
    func recordRegistration(at revision: Revision) {
        guard needsRegistration else { return }
        proof?.registeredAt = revision
        provenPeers.forgetAll()
    }

    /// Reports that the replica now holds another history, at `position`; safe from any thread.
    package nonisolated func listReplaced(at position: Position) {
        expected.withLock { $0 = position.revision }
        loop.call { [weak self] in
            self?.assumeIsolated { driver in
                // One of them may have supplied the former history.
                driver.provenPeers.forgetAll()
                driver.handle(.replaced(position))
            }
        }
    }

    /// Whether traffic with `peer` may pass now; `frames` is what it has sent, if anything.
    func isProven(_ peer: ProvenPeers.Peer, sending frames: [Frame] = []) -> Bool {
        proof == nil || provenPeers.contains(peer, at: frames.position)
    }

    /// Holds `packet` back until `peer` is checked at `address`; drops it if too many are waiting.
    func postpone(
        _ packet: PostponedPacket,
        until peer: ProvenPeers.Peer,
        isProvenAt address: SocketAddress
    ) {
        guard provenPeers.postpone(packet, for: peer) else { return }
        let frames: [Frame] = if case .received(let packet) = packet { packet.frames } else { [] }
        let name = frames.lazy.compactMap(\.sender).first?.name
        backgroundQueue.post(.prove(peer, at: address, name, frames.position))
    }

    /// Performs the check that ``postpone(_:until:isProvenAt:)`` has asked for.
    func prove(
        _ peer: ProvenPeers.Peer,
        at address: SocketAddress,
        _ name: NodeName?,
        _ position: Position?
    ) async {
        let epoch = await provenEpoch(at: address, name, position)
        provenPeers.record(peer, provenIn: epoch)
        guard epoch != nil else {
            await Task.pause(for: Self.refusalPause)  // No new check starts until this one ends.
            _ = provenPeers.endCheck(of: peer)  // This drops the postponed packets.
            return
        }
        resume(provenPeers.endCheck(of: peer))
    }

    /// Whether a stream may carry data to or from `address`; `sender` is who has spoken on it.
    func admitsStream(with address: SocketAddress, from sender: Sender? = nil) async -> Bool {
        guard proof != nil else { return true }
        if sender == nil, isProven(.address(address)) { return true }
        return await provenEpoch(at: address, sender?.name, sender?.position) != nil
    }

    /// Judges the peer at `address`, and returns the epoch in which it is proven, if it is.
    ///
    /// The peer is asked for its position unless it has `shown` one, and again while it catches up.
    private func provenEpoch(
        at address: SocketAddress,
        _ name: NodeName?,
        _ shown: Position?
    ) async -> UInt32? {
        guard let proof else { return nil }
        var shown = shown
        var finding = StoreProof.Finding.unproven
        for pause in [.zero] + Self.proofPauses where finding == .unproven {
            if pause > .zero, await !Task.pause(for: pause) { return nil }
            if shown == nil { shown = await askPosition(of: address) }
            // Taking the position clears it, so that the next round asks the peer again.
            guard let position = shown.take() else { return nil }
            let peer = PeerEvidence(address: address.description, name: name, position: position)
            do {
                finding = try await proof.finding(on: peer, at: ownAddress.text)
            } catch {
                log.debug("gossip.proof-failed", ["peer": peer.address, "why": "\(error)"])
                return nil
            }
            guard finding == .sameStore else { continue }
            let epoch = max(position.revision.epoch, proof.registeredAt?.epoch ?? 0)
            provenPeers.record(.address(address), provenIn: epoch)
            // The peer accepts this member in turn only once it has read the peer's registration.
            if position.revision > machine.position.revision { backgroundQueue.post(.catchUp) }
            return epoch
        }
        provenPeers.record(.address(address), provenIn: nil)
        warn(of: finding, at: address)
        return nil
    }

    /// Reads a peer's position by a request that tells it nothing, and that every release answers.
    private func askPosition(of address: SocketAddress) async -> Position? {
        do throws(GossipStreamError) {
            let request = StreamRequest.audit(.root(Position.start.digest, at: .start))
            switch try await streamService.send(request, at: address) {
            case .audit(.otherPosition(let position)): return position
            case .audit: return .start  // The peer is at the position that was asked about.
            default: throw .malformed
            }
        } catch {
            recordFailure(error, with: address.description)
            return nil
        }
    }

    private func warn(of finding: StoreProof.Finding, at address: SocketAddress) {
        guard shouldWarn("store", of: address.description) else { return }
        let why =
            finding == .otherStore
            ? "the peer's job list has changes that this member's store does not have"
            : "one of the two members cannot reach its store, or their stores differ"
        log.warning(
            "gossip.other-store",
            [
                "peer": address.description, "why": why,
                "fix": "nothing, if one of them uses a copy of the store. Otherwise give both the "
                    + "same store, and run rota doctor --local on each",
            ]
        )
    }
}

extension [Frame] {
    /// The latest position in the job list that the sender of these frames is known to have had.
    fileprivate var position: Position? {
        var latest: Position?
        for frame in self {
            let position =
                switch frame {
                case .batch(let batch), .requestedBatch(let batch): batch.position
                default: frame.sender?.position
                }
            if let position, position.revision >= (latest?.revision ?? .zero) { latest = position }
        }
        return latest
    }
}
