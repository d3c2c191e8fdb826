// Elects the node that acts as the notifier, which tracks incidents and sends all messages.

internal import Gossip
internal import Membership
internal import Operations
internal import Sealing
internal import Vocabulary

/// The state of the notifier's leadership, from one read of the store.
package struct Leadership: Sendable {
    /// The encoded ``NotifierRecord``, which names the current leader.
    package let record: [UInt8]?
    /// The nodes that have a session.
    package let liveNodes: Set<String>

    package init(record: [UInt8]?, liveNodes: Set<String>) {
        self.record = record
        self.liveNodes = liveNodes
    }
}

/// Pure logic that decides whether this node polls, acquires or gives up the leadership.
struct LeaderElection {
    /// The number of top-ranked nodes that stand by; the others do not poll the store.
    static let standbyCount = 3
    /// How long a node's hand-over is remembered.
    static let handOverPause = Duration.seconds(300)
    /// The minimum time between a node's hand-overs, however a tenant's channels behave.
    private static let shortestTerm = Duration.seconds(15)
    /// How long a node that recently handed over waits before filling a vacancy.
    ///
    /// The latest node to hand over, and an unfit node, wait twice as long.
    private static let takeoverDelay = Duration.seconds(3)

    private let me: NodeName
    private var topRanked: [Member] = []
    private var nodes: [Member] = []
    /// The last known leader, as long as it is alive and able to report store outages.
    private var holder: Member?
    /// The node that reports store outages while no ``holder`` is known.
    private var deputy: NodeName?
    /// Whether the top node, ignoring fitness, runs release 0.2.0 and so reports outages itself.
    private var isTopNodeLegacy = false
    private var unfitness = 0
    /// Whether the leader's record named this node at the last poll.
    ///
    /// It starts as `true`, because a node keeps its session and its role across a restart.
    private var mayBeNotifier = true
    /// Whether this node had to take back the leadership that it had given up.
    private var handOverFailed = false
    /// The leader's record as last read, and since when it is unchanged, to detect a stall.
    private var seen: (record: [UInt8]?, since: MonotonicInstant)?
    /// Whether no other live node was the leader at the last poll.
    private(set) var isVacant = true

    init(_ me: NodeName) { self.me = me }

    /// Whether this node is the one to alert on a store outage.
    ///
    /// That is the last leader, which is known to reach the channels, or else the deputy. A
    /// top-ranked 0.2.0 node alerts instead, unless the store `isReadable`: that release does not
    /// notice when only writes fail.
    func reportsOutages(isReadable: Bool) -> Bool {
        (isReadable || !isTopNodeLegacy) && (holder?.name ?? deputy) == me
    }

    var pollsStore: Bool { mayBeNotifier || watchesStore }
    /// Whether this node is responsible for detecting store outages.
    var watchesStore: Bool { isStandby || deputy == me }
    private var isStandby: Bool { topRanked.contains { $0.name == me } }

    /// Ranks live nodes by rendezvous hashing; unfit nodes and those with clock skew come last.
    mutating func rank(_ members: [Member]) {
        nodes = members.aliveNodes
        holder = nodes.first {
            $0.name == holder?.name && $0.bootEpoch == holder?.bootEpoch && $0.canReportOutages
        }
        let ranked = nodes.map { node in
            let hash = Hashing.digest(Array(node.name.text.utf8))
            return (order: (node.flags[.clockSkewed] ? 1 : 0, hash), node: node)
        }
        .sorted { $0.order < $1.order }.map(\.node)
        topRanked = Array(ranked.sorted { $0.unfitness < $1.unfitness }.prefix(Self.standbyCount))
        isTopNodeLegacy = !Array(ranked.prefix(1)).lacking(.incidentKinds).isEmpty
        // Ignore sessions: they expire one by one in an outage, and each new deputy would alert.
        let able = ranked.filter(\.canReportOutages)
        deputy = (able.first { !$0.declinesLeadership } ?? able.first)?.name
        unfitness = members.first { $0.name == me }?.unfitness ?? 0
    }

    mutating func recordLeadership() { holder = nodes.first { $0.name == me } }

    /// Whether no other node can have become the leader, because none has a session.
    var isOnlyCandidate: Bool { nodes.allSatisfy { $0.name == me || $0.flags[.sessionLost] } }

    /// Resets the leader timeout after a failed read, when an unchanged record proves nothing.
    mutating func resetTimeout() { seen = nil }

    /// Records a poll, and returns whether to lead: if already named, or after a vacancy or stall.
    mutating func shouldAcquire(
        _ leadership: Leadership,
        at now: MonotonicInstant,
        wall: Instant
    ) -> Bool {
        let record = NotifierRecord(leadership.record)
        var unchangedSince = now
        if let seen, seen.record == leadership.record { unchangedSince = seen.since }
        seen = (leadership.record, unchangedSince)
        mayBeNotifier = record.node == me.text
        if let leader = nodes.first(where: { $0.name.text == record.node }) {
            holder = leader.canReportOutages ? leader : nil
        }
        isVacant = mayBeNotifier || !leadership.liveNodes.contains(record.node)
        guard leadership.liveNodes.contains(me.text) else { return false }
        guard !mayBeNotifier else { return true }
        let hasHandedOver = handedOver(record, within: Self.handOverPause, at: wall)
        let wasLastToHandOver =
            hasHandedOver && record.handOvers[me.text] == record.handOvers.values.max()
        // The hand-over has failed if the record still names no successor.
        handOverFailed = wasLastToHandOver && record.node.isEmpty
        let wait: Duration =
            if !isVacant {
                NotifierRecord.stallTimeout
            } else if unfitness > 0 || wasLastToHandOver {
                Self.takeoverDelay * 2
            } else {
                hasHandedOver ? Self.takeoverDelay : .zero
            }
        return isStandby && unchangedSince.duration(to: now) >= wait
    }

    /// Whether to hand over, because another node is fitter or the `failing` channels fail here.
    ///
    /// If all standby nodes have failed on a channel, it is at fault and causes no more hand-overs.
    /// If no node took over, the next hand-over is delayed.
    func shouldHandOver(_ record: NotifierRecord, failing: Set<ObjectKey>, at now: Instant) -> Bool
    {
        let pause = handOverFailed ? Self.handOverPause : Self.shortestTerm
        guard !handedOver(record, within: pause, at: now) else { return false }
        return topRanked.contains { node in
            guard node.name != me else { return false }
            if node.unfitness < unfitness { return true }
            // A fit node qualifies if one of the failing channels has not failed there too.
            return node.unfitness == 0
                && failing.contains { !record.hasHostFailure(node.name, at: $0, at: now) }
        }
    }

    /// Whether this node handed over the leadership within the last `span`.
    private func handedOver(
        _ record: NotifierRecord,
        within span: Duration,
        at now: Instant
    ) -> Bool {
        record.handOvers[me.text].map { $0.duration(to: now).magnitude < span } ?? false
    }
}

extension Member {
    /// How unsuitable the node is as the notifier; above 0, it leads only if no fitter node can.
    fileprivate var unfitness: Int {
        guard flags.isDisjoint(with: [.runnerUnresponsive, .sessionLost]) else { return 2 }
        return declinesLeadership ? 1 : 0
    }

    /// Whether the node opted out by tag; "courier" is the notifier's former name.
    fileprivate var declinesLeadership: Bool { tags["courier"] == "no" }

    fileprivate var canReportOutages: Bool {
        !flags[.runnerUnresponsive] && [self].lacking(.incidentKinds).isEmpty
    }
}
