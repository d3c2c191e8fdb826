// Applies gossiped commits (batches) to the replica, and fetches missing ones.
//
// A position identifies a point in the history of commits. Fetching is called repair, and replacing
// the whole replica with a peer's snapshot is called installing.

package import Vocabulary

extension GossipMachine {
    private static let shortPause = Duration.milliseconds(10)
    /// The number of consecutive peers without the missing changes before a longer pause.
    private static let peerSwitchLimit = 4

    /// How long to wait before repairing a gap, since a peer may be about to push the batch.
    private var gapRepairDelay: Duration { Self.shortPause + changes.window }

    // Receiving.

    mutating func receive(
        _ batch: ChangeBatch,
        from address: PeerAddress,
        at now: MonotonicInstant
    ) {
        guard changes.isNew(batch.position.revision), !changes.hasQuarantined else { return }
        let size = PacketCodec.size(of: .batch(batch))
        push(batch, size: size, from: address, at: now)
        // A batch that does not fit in the buffer is fetched later.
        if changes.canHold(size, tuning) { changes.hold(batch, size: size) }
        changes.source = address
        changes.hasNewBatches = true
    }

    /// Applies together all batches that arrived in the current event.
    mutating func applyNewBatches(at now: MonotonicInstant) {
        guard changes.hasNewBatches else { return }
        changes.hasNewBatches = false
        applyNext()
        if !changes.isApplying { scheduleRepair(gapRepairDelay, from: changes.source, at: now) }
    }

    /// Hands the replica the held batches that follow on from its position, unless it is busy.
    mutating func applyNext() {
        guard !changes.isApplying, changes.repair != .installing else { return }
        changes.dropApplied()
        let chain = changes.applicable()
        guard !chain.isEmpty else { return }
        changes.applyingThrough = chain.last?.position.revision
        outbox.append(.apply(chain))
    }

    /// Continues after the replica has tried to apply batches, and recovers if it could not.
    mutating func handleApplied(_ outcome: ReplicaApplyResult, at now: MonotonicInstant) {
        changes.applyingThrough = nil
        switch outcome {
        case .applied(let position), .gap(let position): recordProgress(position)
        case .diverged(let position):
            let theirs = changes.applicable().last?.position ?? position
            recordProgress(position)
            changes.dropHeld()
            outbox.append(.report(.historiesDiffer(mine: position, theirs: theirs)))
            return install(at: now)
        case .refused(let position, let revision):
            recordProgress(position)
            return quarantine(revision, at: now)
        case .failed(let position):
            recordProgress(position)
            changes.dropHeld()
            changes.failures += 1
            let pause = backoff(after: changes.failures)
            changes.pausedUntil = now + pause
            changes.avoidedPeer = changes.source
            changes.repair = .waiting(until: now + pause, prefer: nil)
            return
        }
        changes.failures = 0
        if case .applying(let source, let before) = changes.repair {
            continueRepair(from: source, before: before, at: now)
        }
        applyNext()
        if !changes.isApplying, !changes.held.isEmpty {
            scheduleRepair(gapRepairDelay, from: changes.source, at: now)
        }
    }

    /// After fetched batches are applied, decides whether to fetch more, stop or switch peers.
    mutating func continueRepair(
        from source: PeerAddress,
        before: Revision,
        at now: MonotonicInstant
    ) {
        guard changes.applied.revision > before else { return switchPeer(from: source, at: now) }
        changes.avoidedPeer = nil
        changes.emptyResponseCount = 0
        applyNext()
        if changes.isApplying {
            changes.repair = .applying(from: source, before: changes.applied.revision)
        } else if isBehind {
            changes.repair = .waiting(until: now, prefer: isAhead(source) ? source : nil)
        } else {
            changes.repair = .idle
            announce(at: now)
        }
    }

    /// Switches to another peer that is ahead, after `source` had no applicable batches.
    private mutating func switchPeer(from source: PeerAddress, at now: MonotonicInstant) {
        guard isBehind else {
            changes.repair = .idle
            return
        }
        changes.emptyResponseCount += 1
        guard changes.emptyResponseCount <= Self.peerSwitchLimit else {
            return retry(without: source, at: now)
        }
        changes.avoidedPeer = source
        let until = now + jitter(below: Self.shortPause)
        changes.repair = .waiting(until: until, prefer: nil)
    }

    private mutating func recordProgress(_ position: Position) {
        // The result may be outdated by a batch that the local replica received first.
        guard position.revision > changes.applied.revision else { return }
        move(to: position)
        outbox.append(.advanced(position))
    }

    /// Records the replica's new position, and discards the batches up to it.
    mutating func move(to position: Position) {
        changes.applied = position
        me.position = position
        changes.dropApplied()
        // Any progress gives the members more time before the store is queried.
        changes.storeQueryCount = 0
        changes.emptyResponseCount = 0
        if !changes.hasQuarantined { changes.storeDue = nil }
    }

    // Falling back to the store.

    /// Quarantines `revision`: no member's copy is accepted, and later batches must wait for it.
    private mutating func quarantine(_ revision: Revision, at now: MonotonicInstant) {
        changes.quarantine(revision)
        changes.dropHeld(from: revision)
        changes.repair = .idle
        outbox.append(.report(.quarantined(revision)))
        let soon = now + jitter(below: tuning.storeJitter)
        changes.storeDue.lower(to: soon)
    }

    /// Schedules a store query after `delay` plus jitter, unless one is already scheduled.
    ///
    /// The jitter prevents a thundering herd when the whole cluster is behind.
    private mutating func scheduleStoreQuery(after delay: Duration, at now: MonotonicInstant) {
        guard changes.storeDue == nil else { return }
        changes.storeDue = now + delay + jitter(below: tuning.storeJitter)
    }

    mutating func queryStoreIfDue(at now: MonotonicInstant) {
        guard let due = changes.storeDue, due <= now else { return }
        changes.storeDue = nil
        guard isBehind || changes.hasQuarantined else { return }
        changes.storeQueryCount += 1
        scheduleStoreQuery(after: backoff(after: changes.storeQueryCount + 1), at: now)
        // A snapshot in transit from a member is progress, and the store would send the same.
        guard changes.repair != .installing else { return }
        outbox.append(.queryStore)
    }

    /// 1 s, 2 s, 4 s and so on, at most a minute.
    private func backoff(after failures: Int) -> Duration {
        min(.seconds(60), tuning.repairRetry * (1 << max(0, min(10, failures - 1))))
    }

    /// The replica positions of members that are present, or that failed within `span`.
    package func positionsSeen(within span: Duration, at now: MonotonicInstant) -> [Position] {
        roster.records.filter { record in
            if record.member.isPresent { return true }
            return record.member.state == .failed && record.since.duration(to: now) <= span
        }.map(\.member.position)
    }

    // Repairing.

    /// Whether received batches are still unapplied, or a present member has a later revision.
    private var isBehind: Bool {
        !changes.held.isEmpty
            || roster.records.contains {
                $0.member.isPresent && $0.member.position.revision > changes.applied.revision
            }
    }

    /// Whether `source` has a later revision than this replica; an unknown peer is assumed to.
    private func isAhead(_ source: PeerAddress) -> Bool {
        roster.member(at: source).map { $0.position.revision > changes.applied.revision } ?? true
    }

    /// Handles a peer's latest position: fetches if it is ahead, and reports a diverged history.
    mutating func recordHead(
        _ head: Position,
        at address: PeerAddress,
        _ now: MonotonicInstant,
        isAnnouncement: Bool
    ) {
        if head.revision == changes.applied.revision, head != changes.applied {
            guard changes.reportedHead != head else { return }
            changes.reportedHead = head
            outbox.append(.report(.historiesDiffer(mine: changes.applied, theirs: head)))
        }
        guard head.revision > changes.applied.revision else { return }
        let delay = isAnnouncement ? gapRepairDelay : tuning.headFetchDelay
        scheduleRepair(delay, from: address, at: now)
    }

    /// Schedules a fetch of the missing batches after about `delay`, unless they arrive first.
    private mutating func scheduleRepair(
        _ delay: Duration,
        from address: PeerAddress?,
        at now: MonotonicInstant
    ) {
        if let pause = changes.pausedUntil, pause > now { return }
        scheduleStoreQuery(after: tuning.storeQueryDelay, at: now)
        guard !changes.hasQuarantined else { return }
        let until = now + delay + jitter(below: Self.shortPause)
        switch changes.repair {
        case .idle:
            changes.repair = .waiting(until: until, prefer: address)
        case .waiting(let planned, _):
            // A planned fetch is only brought forward, and never redirected to the avoided peer.
            guard until < planned, address != changes.avoidedPeer else { return }
            changes.repair = .waiting(until: until, prefer: address)
        case .requesting, .fetching, .installing, .applying: break
        }
    }

    /// Asks a peer for the missing batches when due; a timed-out request is repeated by stream.
    mutating func repairIfDue(at now: MonotonicInstant) {
        if case .requesting(let source, _, let until) = changes.repair, until <= now {
            // The datagram got no response, perhaps because the peer's release is too old for it.
            changes.unresponsivePeer = source
            applyNext()
            return fetch(from: source)
        }
        guard case .waiting(let until, let preferred) = changes.repair, until <= now else {
            return
        }
        guard isBehind, !changes.hasQuarantined else {
            changes.repair = .idle
            return
        }
        guard !changes.isApplying else {
            changes.repair = .waiting(until: now + Self.shortPause, prefer: preferred)
            return
        }
        guard let source = repairSource(preferring: preferred) else {
            changes.repair = .waiting(until: now + tuning.repairRetry, prefer: nil)
            return
        }
        if canRequestChanges(from: source) {
            requestChanges(from: source, at: now)
        } else {
            fetch(from: source)
        }
    }

    /// Requests the missing batches from `source` over a stream.
    private mutating func fetch(from source: PeerAddress) {
        changes.repair = .fetching
        exchange(.pull(after: changes.applied.revision), with: source, for: .pull(from: source))
    }

    /// Picks a peer that is likely to have the missing batches.
    private mutating func repairSource(preferring preferred: PeerAddress?) -> PeerAddress? {
        if let preferred, preferred != changes.avoidedPeer { return preferred }
        let present = roster.present
        let ahead = present.filter { $0.position.revision > changes.applied.revision }
        let candidates = (ahead.isEmpty ? present : ahead).map(\.address)
        let others = candidates.filter { $0 != changes.avoidedPeer }
        return sample(1, of: others.isEmpty ? candidates : others).first
    }

    mutating func receive(_ reply: StreamReply, to number: UInt64, at now: MonotonicInstant) {
        guard let purpose = purposes.removeValue(forKey: number) else { return }
        switch (purpose, reply) {
        case (.pushPull(let address), .roster(let theirs)):
            mergeRoster(theirs, from: address, at: now)
        case (.pushPull(let address), .difference(let theirs, let wanted)):
            mergeRoster(theirs, wanted: wanted, from: address, at: now)
        case (.probe(let probe), .pong(let responder)):
            recordContact(responder, from: prober.probe?.address ?? me.address, at: now)
            receiveAck(probe, from: responder, at: nil, now: now)
        case (.verifyNewcomer(let probe), .pong(let responder)):
            handleNewcomerReply(probe, responder, onStream: true, at: now)
        case (.pull(let source), .batches(let batches)):
            acceptFetched(batches, from: source, at: now)
        case (.pull(let source), .compacted):
            changes.source = source
            install(at: now)
        case (.pull, .tooLarge(let revision)):
            // No peer can send this batch; those that applied it read it from the store.
            quarantine(revision, at: now)
        case (.pull(let source), _), (.install(let source), _): retry(without: source, at: now)
        case (.pushPull, _), (.probe, _), (.verifyNewcomer, _): break
        }
    }

    mutating func exchangeFailed(_ number: UInt64, at now: MonotonicInstant) {
        switch purposes.removeValue(forKey: number) {
        case .pull(let source), .install(let source): retry(without: source, at: now)
        case .pushPull, .probe, .verifyNewcomer, nil: break
        }
    }

    private mutating func acceptFetched(
        _ batches: [ChangeBatch],
        from source: PeerAddress,
        at now: MonotonicInstant
    ) {
        guard case .fetching = changes.repair else { return }
        changes.source = source
        for batch in batches where changes.isNew(batch.position.revision) {
            changes.hold(batch, size: StreamCodec.size(of: batch))
        }
        changes.repair = .applying(from: source, before: changes.applied.revision)
        applyNext()
        guard !changes.isApplying else { return }
        // None of the batches is applicable, or a push delivered them in the meantime.
        if isBehind { retry(without: source, at: now) } else { changes.repair = .idle }
    }

    /// Schedules another fetch after a pause, from a peer other than `source` if there is one.
    private mutating func retry(without source: PeerAddress, at now: MonotonicInstant) {
        changes.avoidedPeer = source
        let until = now + tuning.repairRetry + jitter(below: tuning.repairJitter)
        changes.repair = .waiting(until: until, prefer: nil)
        applyNext()
    }

    /// Requests a snapshot from a peer whose history differs or is too far ahead.
    private mutating func install(at now: MonotonicInstant) {
        guard let source = changes.source ?? repairSource(preferring: nil) else {
            changes.repair = .idle
            return
        }
        let number = nextNumber()
        purposes[number] = .install(from: source)
        changes.repair = .installing
        outbox.append(.install(number, from: source, above: changes.applied.revision))
    }

    mutating func handleInstalled(_ number: UInt64, _ position: Position, at now: MonotonicInstant)
    {
        guard case .install(let source)? = purposes.removeValue(forKey: number) else { return }
        let before = changes.applied.revision
        recordProgress(position)
        changes.repair = .applying(from: source, before: before)
        continueRepair(from: source, before: before, at: now)
        applyNext()
    }
}
