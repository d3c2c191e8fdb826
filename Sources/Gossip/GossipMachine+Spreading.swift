// Spreads job list commits (batches): pushed at once at low volume, grouped at higher volume, and
// only announced, for peers to fetch, at high volume.

internal import Vocabulary

extension GossipMachine {
    /// Starts spreading a job list change that this member was the first to apply.
    mutating func publish(_ batch: ChangeBatch, at now: MonotonicInstant) {
        // The replica may already have reported this batch as one that arrived another way.
        guard batch.position.revision > changes.pushedThrough else { return }
        if batch.position.revision > changes.applied.revision { move(to: batch.position) }
        let size = PacketCodec.size(of: .batch(batch))
        push(batch, size: size, from: nil, at: now)
        applyNext()
    }

    /// Records that the local job list reached `position` by means other than gossip.
    mutating func advance(to position: Position, at now: MonotonicInstant) {
        guard position.revision > changes.applied.revision else { return }
        // Announce only a position beyond the batches being applied, which were already forwarded.
        let needsAnnouncement = changes.applyingThrough.map { position.revision > $0 } ?? true
        move(to: position)
        // Delay the announcement, since the batch's source may be about to publish it.
        if needsAnnouncement { changes.announceDue.lower(to: now + tuning.announceDelay) }
        applyNext()
    }

    /// Continues from `position` of another history, and forgets what belonged to the former one.
    mutating func restart(at position: Position) {
        changes.dropHeld()
        changes.quarantined = []
        changes.pushedThrough = position.revision
        changes.announcedThrough = min(changes.announcedThrough, position.revision)
        move(to: position)
    }

    /// Queues `batch` for enough peers that nearly all members get it if each forwards it once.
    mutating func push(
        _ batch: ChangeBatch,
        size: Int,
        from source: PeerAddress?,
        at now: MonotonicInstant
    ) {
        // The pending announcement covers this batch too.
        guard !changes.mustAnnounce else { return }
        guard size <= tuning.payloadLimit, changes.outgoingBytes + size <= tuning.pushLimit else {
            // Peers that lack the batch will fetch it, along with all earlier ones.
            changes.switchToAnnouncing(tuning)
            return changes.announceDue.lower(to: changes.nextSendTime(after: now))
        }
        changes.push(.init(frame: .batch(batch), size: size, source: source), at: now)
        changes.pushedThrough = max(changes.pushedThrough, batch.position.revision)
    }

    mutating func pushIfDue(at now: MonotonicInstant) {
        guard let due = changes.pushDue, due <= now else { return }
        let source = changes.outgoing.first?.source
        let isOneSource = changes.outgoing.allSatisfy { $0.source == source }
        let targets = pushTargets(excluding: isOneSource ? source : nil)
        for frames in changes.takeOutgoing(tuning, at: now) { send(frames, to: targets) }
        startTail(at: now)
    }

    /// Picks random peers for speed, plus the next member by name, which forms a ring of all.
    ///
    /// Three random peers alone would miss one member in twenty; the ring covers those.
    private mutating func pushTargets(excluding source: PeerAddress?) -> [PeerAddress] {
        let next = roster.successor(of: me.name)?.address
        let count = max(3, RoughLogarithm.naturalCeiling(roster.presentCount + 1) - 1)
        var targets = randomPeers(count) { $0.address != source && $0.address != next }
        if let next, next != source { targets.append(next) }
        return targets
    }

    // Announcing.

    mutating func announceIfDue(at now: MonotonicInstant) {
        guard let due = changes.announceDue, due <= now else { return }
        // Batches that are being pushed need no announcement.
        let needsAnnouncement =
            changes.mustAnnounce || changes.pushedThrough < changes.applied.revision
        let hasAdvanced = changes.applied.revision > changes.announcedThrough
        if needsAnnouncement, hasAdvanced { announce(at: now) }
        changes.lastSentAt = now
        // While batches are being applied, keep announcing, since one may not have been pushed.
        changes.mustAnnounce = changes.mustAnnounce && changes.isApplying
        changes.announceDue = changes.mustAnnounce ? now + changes.window : nil
    }

    /// Sends this member's position to random peers, so that those behind can fetch changes.
    mutating func announce(at now: MonotonicInstant) {
        let targets = randomPeers(fanOut)
        send([.have(sender)], to: targets)
        changes.announcedThrough = changes.applied.revision
        startTail(at: now)
    }

    /// The number of peers that receive each announcement.
    ///
    /// - SeeAlso: Eugster et al., "Epidemic Information Dissemination", 2004: ln n and a constant
    ///   leave each member out with a probability of e^-constant.
    private var fanOut: Int { RoughLogarithm.naturalCeiling(roster.presentCount + 1) + 3 }

    /// Schedules the tail: repeated announcements for peers that missed the last change.
    private mutating func startTail(at now: MonotonicInstant) {
        changes.tailLeft = tuning.tailTicks
        changes.tailDue = changes.tailDue ?? now + tuning.tailInterval
    }

    mutating func announceTailIfDue(at now: MonotonicInstant) {
        guard let due = changes.tailDue, due <= now else { return }
        let targets = randomPeers(tuning.tailFanOut)
        send([.have(sender)], to: targets)
        changes.tailLeft -= 1
        changes.tailDue = changes.tailLeft > 0 ? now + tuning.tailInterval : nil
    }
}
