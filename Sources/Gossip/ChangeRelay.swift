internal import Vocabulary

/// Tracks the replica's position, the batches waiting to be applied, and any repair of a gap.
///
/// A batch is one commit to the job list, and the head is the replica's latest position.
struct ChangeRelay: Equatable, Sendable {
    /// The progress of fetching missing batches from a peer.
    enum Repair: Equatable, Sendable {
        case idle
        /// A batch is missing, but a push may still deliver it.
        case waiting(until: MonotonicInstant, prefer: PeerAddress?)
        /// Changes were requested by datagram when the replica was at `before`.
        case requesting(from: PeerAddress, before: Revision, until: MonotonicInstant)
        case fetching
        /// A snapshot is replacing the replica.
        case installing
        /// The fetched batches are being applied.
        case applying(from: PeerAddress, before: Revision)
    }

    /// A received batch that waits to be applied, with its encoded size.
    struct Held: Equatable, Sendable {
        let batch: ChangeBatch
        let size: Int
    }

    /// The peers that requested the changes after one revision.
    struct ChangeRequest: Equatable, Sendable {
        let revision: Revision
        var addresses: [PeerAddress]
    }

    struct Outgoing: Equatable, Sendable {
        let frame: Frame
        let size: Int
        let source: PeerAddress?  // The peer that the frame came from, if any.
    }

    static let maxHeldBatches = 4_096
    static let maxBatchesPerApply = 1_000
    static let maxQuarantined = 64

    /// The replica's position: its last revision, and a digest of the history up to it.
    var applied: Position
    /// Received and not applied yet, in order of revision.
    private(set) var held: [Held] = []
    private(set) var heldBytes = 0
    /// The last revision of the batches being applied, or `nil` if there are none.
    var applyingThrough: Revision?
    var repair = Repair.idle
    /// Whether the current event delivered a batch that may be applicable.
    var hasNewBatches = false
    /// The requests for changes received during the current event.
    var requests: [ChangeRequest] = []
    /// The number of consecutive peers that were asked and had no changes for this member.
    var emptyResponseCount = 0
    /// A peer that does not respond to datagram requests for changes.
    var unresponsivePeer: PeerAddress?
    /// The peer that failed to help in the last repair.
    var avoidedPeer: PeerAddress?
    /// Where the last batches came from.
    var source: PeerAddress?
    /// The time before which fetching is pointless, because writing the replica failed.
    var pausedUntil: MonotonicInstant?
    /// The frames waiting to be pushed.
    private(set) var outgoing: [Outgoing] = []
    private(set) var outgoingBytes = 0
    private(set) var pushDue: MonotonicInstant?
    /// The last revision that was pushed, or will be.
    var pushedThrough: Revision
    /// The interval between pushes, which grows with the volume of changes.
    private(set) var window = Duration.milliseconds(2)
    /// When the last push or announcement was sent.
    var lastSentAt: MonotonicInstant?
    /// When to announce the head, unless the batches up to it are pushed first.
    var announceDue: MonotonicInstant?
    /// Whether to announce the head regardless of pushes, because there was too much to push.
    var mustAnnounce = false
    /// The last head revision that was announced widely.
    var announcedThrough = Revision.zero
    /// How many times in a row applying batches to the replica has failed.
    var failures = 0
    /// Sorted revisions beyond `applied` that are accepted only from the store, not from members.
    var quarantined: [Revision] = []
    /// When to query the store directly, unless a member supplies the changes first.
    var storeDue: MonotonicInstant?
    /// The number of consecutive store queries without progress.
    var storeQueryCount = 0
    /// How many more times to repeat the announcement of the head, and when to do so next.
    var tailLeft = 0
    var tailDue: MonotonicInstant?
    /// The last peer position reported as diverging from ours, so that it is not reported twice.
    var reportedHead: Position?

    init(applied: Position) {
        self.applied = applied
        pushedThrough = applied.revision
    }

    var isApplying: Bool { applyingThrough != nil }

    var nextDue: MonotonicInstant? {
        var next = tailDue
        switch repair {
        case .waiting(let until, _), .requesting(_, _, let until): next.lower(to: until)
        case .idle, .fetching, .installing, .applying: break
        }
        next.lower(to: pushDue)
        next.lower(to: announceDue)
        next.lower(to: storeDue)
        return next
    }

    /// Whether the next changes must come from the store.
    var hasQuarantined: Bool { !quarantined.isEmpty }

    /// Stops accepting `revision` from members, so that it must be read from the store.
    mutating func quarantine(_ revision: Revision) {
        guard revision > applied.revision, !quarantined.contains(revision) else { return }
        quarantined.append(revision)
        quarantined.sort()
        if quarantined.count > Self.maxQuarantined { quarantined.removeLast() }
    }

    /// Whether a batch of this revision is neither applied, nor waiting, nor quarantined.
    func isNew(_ revision: Revision) -> Bool {
        guard revision > applied.revision, !quarantined.contains(revision) else { return false }
        let index = index(of: revision)
        return index == held.count || held[index].batch.position.revision != revision
    }

    func canHold(_ size: Int, _ tuning: GossipTuning) -> Bool {
        held.count < Self.maxHeldBatches && heldBytes + size <= tuning.heldLimit
    }

    mutating func hold(_ batch: ChangeBatch, size: Int) {
        held.insert(Held(batch: batch, size: size), at: index(of: batch.position.revision))
        heldBytes += size
    }

    mutating func dropApplied() {
        quarantined.removeAll { $0 <= applied.revision }
        let count = held.prefix { $0.batch.position.revision <= applied.revision }.count
        guard count > 0 else { return }
        for held in held[..<count] { heldBytes -= held.size }
        held.removeFirst(count)
    }

    mutating func dropHeld(from revision: Revision = .zero) {
        let index = index(of: revision)
        for held in held[index...] { heldBytes -= held.size }
        held.removeSubrange(index...)
    }

    /// The first index in `held` whose revision is at least `revision`.
    private func index(of revision: Revision) -> Int {
        var (low, high) = (0, held.count)
        while low < high {
            let middle = (low + high) / 2
            if held[middle].batch.position.revision < revision {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return low
    }

    /// The held batches that form an unbroken chain from `applied`.
    ///
    /// A batch that starts before the replica's position belongs to another history, and is left
    /// for the replica to judge.
    func applicable() -> [ChangeBatch] {
        var chain: [ChangeBatch] = []
        var end = applied.revision
        for held in held.prefix(Self.maxBatchesPerApply) {
            guard held.batch.previous.revision <= end else { break }
            chain.append(held.batch)
            end = held.batch.position.revision
        }
        return chain
    }

    // Pushing.

    /// Queues `item` to be pushed at the end of this event, or one window after the last send.
    mutating func push(_ item: Outgoing, at now: MonotonicInstant) {
        outgoing.append(item)
        outgoingBytes += item.size
        pushDue = pushDue ?? nextSendTime(after: now)
    }

    func nextSendTime(after now: MonotonicInstant) -> MonotonicInstant {
        lastSentAt.map { max(now, $0 + window) } ?? now
    }

    /// Dequeues the waiting frames, grouped into packets.
    ///
    /// Under sustained load the window widens, because members that handle every change separately
    /// slow down the writer.
    mutating func takeOutgoing(_ tuning: GossipTuning, at now: MonotonicInstant) -> [[Frame]] {
        var packets: [[Frame]] = []
        var freeInLastPacket = 0
        for item in outgoing {
            if item.size > freeInLastPacket {
                packets.append([])
                freeInLastPacket = tuning.packetLimit - 1  // A packet begins with a version byte.
            }
            packets[packets.count - 1].append(item.frame)
            freeInLastPacket -= item.size
        }
        let isSoon = lastSentAt.map { $0.duration(to: now) < tuning.burstThreshold } ?? false
        let isSustained = isSoon || outgoing.count > 1
        window =
            isSustained
            ? min(tuning.longestPushWindow, window * 2) : max(tuning.pushWindow, window / 2)
        lastSentAt = now
        dropOutgoing()
        return packets
    }

    /// Drops the queued pushes and announces the head instead, when there is too much to push.
    mutating func switchToAnnouncing(_ tuning: GossipTuning) {
        dropOutgoing()
        window = min(tuning.longestAnnounceWindow, window * 2)
        mustAnnounce = true
    }

    private mutating func dropOutgoing() {
        outgoing = []
        outgoingBytes = 0
        pushDue = nil
    }
}
