internal import Vocabulary

/// The membership updates to gossip, at most one per member, and how often each has been sent.
struct BroadcastQueue: Equatable, Sendable {
    private struct Broadcast: Equatable, Sendable {
        let about: NodeName
        let accuser: NodeName
        /// The sequence number; only the member's latest, kept in `serials`, is valid.
        let serial: UInt64
        let isUrgent: Bool
    }

    /// How many updates that do not fit may be skipped while filling a packet.
    private static let skipLimit = 3
    /// A packet with no more free bytes than this counts as full.
    private static let minRoom = 32

    /// Two FIFO queues per transmit count, the urgent one first; a slice drops its head in O(1).
    private var queues: [ArraySlice<Broadcast>] = []
    private var serials: [NodeName: UInt64] = [:]
    private var lastSerial: UInt64 = 0
    private var entries = 0  // The length of all queues, including superseded updates.

    var isEmpty: Bool { serials.isEmpty }
    var count: Int { serials.count }

    /// Queues a new update about `name`, with a transmit count of zero.
    ///
    /// `accuser` has detected the change. Suspicions and refutations are urgent, and go first at
    /// equal counts.
    mutating func add(_ name: NodeName, by accuser: NodeName, isUrgent: Bool) {
        lastSerial += 1
        serials[name] = lastSerial
        enqueue(
            Broadcast(about: name, accuser: accuser, serial: lastSerial, isUrgent: isUrgent),
            transmitCount: 0
        )
        if entries > 2 * serials.count + 64 { dropSuperseded() }
    }

    /// Discards all updates, for when there is no member to send them to.
    mutating func removeAll() {
        queues = []
        serials = [:]
        entries = 0
    }

    /// Returns the frames that fit `capacity`, least sent first; drops those sent `limit` times.
    ///
    /// `frame` builds a member's update, or returns `nil` if it is obsolete. An update larger than
    /// `maxFrameSize` is dropped, and reaches the others through roster comparison.
    ///
    /// - Complexity: O(frames returned).
    mutating func nextFrames(
        capacity: Int,
        maxFrameSize: Int,
        limit: Int,
        frame: (_ about: NodeName, _ accuser: NodeName) -> Frame?
    ) -> [Frame] {
        var left = capacity
        var frames: [Frame] = []
        var dequeued: [(Broadcast, Int)] = []
        var skipped = 0
        for rank in queues.indices where left > Self.minRoom && skipped < Self.skipLimit {
            let timesSent = rank / 2
            for _ in 0..<queues[rank].count where left > Self.minRoom && skipped < Self.skipLimit {
                guard let broadcast = queues[rank].popFirst() else { break }
                entries -= 1
                guard serials[broadcast.about] == broadcast.serial else { continue }
                guard let frame = frame(broadcast.about, broadcast.accuser),
                    case let size = PacketCodec.size(of: frame), size <= maxFrameSize
                else {
                    serials[broadcast.about] = nil
                    continue
                }
                guard size <= left else {
                    skipped += 1
                    dequeued.append((broadcast, timesSent))
                    continue
                }
                left -= size
                frames.append(frame)
                dequeued.append((broadcast, timesSent + 1))
            }
        }
        for (broadcast, times) in dequeued {
            if times < limit {
                enqueue(broadcast, transmitCount: times)
            } else {
                serials[broadcast.about] = nil
            }
        }
        return frames
    }

    private mutating func enqueue(_ broadcast: Broadcast, transmitCount: Int) {
        let rank = 2 * transmitCount + (broadcast.isUrgent ? 0 : 1)
        while queues.count <= rank { queues.append([]) }
        queues[rank].append(broadcast)
        entries += 1
    }

    private mutating func dropSuperseded() {
        queues = queues.map { queue in queue.filter { serials[$0.about] == $0.serial }[...] }
        entries = queues.reduce(0) { $0 + $1.count }
    }
}
