// Who is to be the notifier.

internal import Gossip
internal import Membership
internal import Operations
internal import Sealing
internal import Vocabulary

/// Who holds the notifier's office, as one read of the store has it.
package struct Leadership: Sendable {
    package let record: [UInt8]?
    /// The nodes that have a session.
    package let living: Set<String>

    package init(record: [UInt8]?, living: Set<String>) {
        self.record = record
        self.living = living
    }
}

/// Whether this node asks about the office, takes it, or leaves it; pure.
struct LeaderElection {
    /// So many nodes stand by, the first by rank; the others leave the store alone.
    static let count = 3
    /// For so long a node counts as one that has handed over.
    static let handOverPause = Duration.seconds(300)
    /// So long after a hand-over a node works at least, whatever a tenant's channels do.
    private static let shortestTurn = Duration.seconds(15)
    /// For so long a node that has handed over leaves a vacancy to the others.
    ///
    /// The last one to have done so, and an unfit one, wait twice as long.
    private static let reluctance = Duration.seconds(3)

    private let me: NodeName
    /// The first of the living nodes.
    private var first: [Member] = []
    private var nodes: [Member] = []
    /// The last one seen in the office, while it lives on and can tell of the store.
    private var holder: Member?
    /// Who tells of the store while no ``holder`` is known.
    private var deputy: NodeName?
    /// Whether a node of release 0.2.0 takes itself for the first, and so tells of the store.
    private var isFirstOld = false
    private var unfitness = 0
    /// A node that starts again keeps its session, and goes on whatever its rank.
    private var mayBeNotifier = true
    /// Whether it has had to take back the office that it had left.
    private var wasSpurned = false
    private var seen: (record: [UInt8]?, since: MonotonicInstant)?
    /// Whether no living node had the office at the last look.
    private(set) var isVacant = true

    init(_ me: NodeName) { self.me = me }

    /// Whether it is the one to tell of the store: the last notifier, or else the deputy.
    ///
    /// A notifier is known to reach the channels, and the first by rank may have handed over.
    /// `isReadable`: Whether only writes fail, which release 0.2.0 does not notice.
    func tellsOfStore(isReadable: Bool) -> Bool {
        (isReadable || !isFirstOld) && (holder?.name ?? deputy) == me
    }

    var holds: Bool { mayBeNotifier || watches }
    /// Whether it is to notice that the store is away.
    var watches: Bool { standsBy || deputy == me }
    private var standsBy: Bool { first.contains { $0.name == me } }

    /// Ranks the living nodes by rendezvous hashing; the unfit and wrong clocks come last.
    mutating func rank(_ members: [Member]) {
        nodes = members.aliveNodes
        holder = nodes.first {
            $0.name == holder?.name && $0.bootEpoch == holder?.bootEpoch && $0.canTellOfStore
        }
        let ranked = nodes.map { node in
            let hash = Hashing.digest(Array(node.name.text.utf8))
            return (order: (node.flags[.clockOff] ? 1 : 0, hash), node: node)
        }
        .sorted { $0.order < $1.order }.map(\.node)
        first = Array(ranked.sorted { $0.unfitness < $1.unfitness }.prefix(Self.count))
        isFirstOld = !Array(ranked.prefix(1)).lacking(.troubleKinds).isEmpty
        // Not by sessions: an outage takes them one by one, and each next node would tell again.
        let able = ranked.filter(\.canTellOfStore)
        deputy = (able.first { !$0.declinesLeadership } ?? able.first)?.name
        unfitness = members.first { $0.name == me }?.unfitness ?? 0
    }

    /// This node has the office now.
    mutating func hasTaken() { holder = nodes.first { $0.name == me } }

    /// Whether no other node can have taken the office, since none has a session.
    var isUnrivalled: Bool { nodes.allSatisfy { $0.name == me || $0.flags[.sessionLost] } }

    /// The store has not answered, so that an unchanged record proves nothing.
    mutating func forget() { seen = nil }

    /// Whether to take `leadership`: it is this node's, or vacant, or its holder has long done
    /// nothing.
    mutating func takes(_ leadership: Leadership, at now: MonotonicInstant, wall: Instant) -> Bool {
        let record = NotifierRecord(leadership.record)
        let since = seen.flatMap { $0.record == leadership.record ? $0.since : nil } ?? now
        seen = (leadership.record, since)
        mayBeNotifier = record.node == me.text
        if let seen = nodes.first(where: { $0.name.text == record.node }) {
            holder = seen.canTellOfStore ? seen : nil
        }
        isVacant = mayBeNotifier || !leadership.living.contains(record.node)
        guard leadership.living.contains(me.text) else { return false }
        guard !mayBeNotifier else { return true }
        let hasLeft = hasLeft(record, within: Self.handOverPause, at: wall)
        let isLast = hasLeft && record.handOvers[me.text] == record.handOvers.values.max()
        wasSpurned = isLast && record.node.isEmpty
        let wait =
            if !isVacant { NotifierRecord.patience } else if unfitness > 0 || isLast {
                Self.reluctance * 2
            } else { hasLeft ? Self.reluctance : Duration.zero }
        return standsBy && since.duration(to: now) >= wait
    }

    /// Whether the notifier is to hand over: another is fitter, or it is `unable` to reach these.
    ///
    /// A channel that all who stand by have failed at is wrong itself, and moves the office no
    /// more. If nobody has taken the office, it is not offered again for a while.
    func leaves(_ record: NotifierRecord, unable: Set<ObjectKey>, at now: Instant) -> Bool {
        let pause = wasSpurned ? Self.handOverPause : Self.shortestTurn
        guard !hasLeft(record, within: pause, at: now) else { return false }
        return first.contains { node in
            guard node.name != me else { return false }
            return node.unfitness < unfitness
                || node.unfitness == 0
                    && unable.contains { !record.hasFault(node.name, at: $0, at: now) }
        }
    }

    private func hasLeft(_ record: NotifierRecord, within span: Duration, at now: Instant) -> Bool {
        record.handOvers[me.text].map { $0.duration(to: now).magnitude < span } ?? false
    }
}

extension Member {
    /// Whether it is to be the notifier only if no other node can; the higher, the less.
    fileprivate var unfitness: Int {
        !flags.isDisjoint(with: [.runnerSilent, .sessionLost]) ? 2 : declinesLeadership ? 1 : 0
    }

    fileprivate var declinesLeadership: Bool { tags["courier"] == "no" }

    fileprivate var canTellOfStore: Bool {
        !flags[.runnerSilent] && [self].lacking(.troubleKinds).isEmpty
    }
}
