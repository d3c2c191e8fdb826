internal import LockLease
internal import Vocabulary

/// Decides for how long this session's tasks may go on while no node has the store.
///
/// A node that cannot renew its session asks its peers. Each one that has lost the store too
/// promises not to take the node's runs over for 1.2 terms. Once all have promised, the node is as
/// safe as after a renewal. It lists those peers in the store beforehand, and a node that is not on
/// that list waits for longer than any extension lasts.
struct OutageExtension: Equatable, Sendable {
    /// For how long after the last renewal the tasks can go on at most.
    static let limit = Duration.seconds(300)

    private let term: Duration
    /// When the latest successful renewal was sent.
    private var renewedAt: MonotonicInstant
    /// The time from which no other node takes the runs over for 1.2 terms.
    private var safeFrom: MonotonicInstant
    /// The nodes of the other sessions that are alive or may be on the stored list.
    private var peers: [SessionID: NodeName] = [:]
    /// When the latest question was sent that each peer has answered with a promise.
    private var promises: [SessionID: MonotonicInstant] = [:]
    /// The list that the store has; `nil` before the first write.
    private var stored: Set<SessionID>?
    /// The list that is being written.
    private var writing: Set<SessionID>?
    /// Whether a write has failed, and may have been applied all the same.
    private var isListInDoubt = false
    private var askedAt: MonotonicInstant?

    init(term: Duration, renewedAt: MonotonicInstant) {
        self.term = term
        self.renewedAt = renewedAt
        safeFrom = renewedAt
    }

    /// The time until which tasks may go on.
    var until: MonotonicInstant { min(safeUntil, renewedAt + max(term, Self.limit)) }
    private var safeUntil: MonotonicInstant { safeFrom + term * SessionSettings.trustedTerms }

    mutating func recordRenewal(sentAt: MonotonicInstant) {
        renewedAt = max(renewedAt, sentAt)
        safeFrom = max(safeFrom, sentAt)
    }

    // MARK: The list of peers

    /// Takes note of the other live sessions, and returns the list to store if it has changed.
    ///
    /// The list stays as it is during an extension, which a peer that is new has not promised.
    mutating func record(live: [SessionID: NodeName]) -> PeerList? {
        peers.merge(live) { $1 }
        guard safeFrom == renewedAt else { return nil }  // They differ during an extension.
        let wanted = Set(live.keys)
        guard writing == nil, stored != wanted || isListInDoubt else {
            if writing == nil { peers = live }  // The stored list is current.
            return nil
        }
        writing = wanted
        return PeerList(term: term, sessions: wanted)
    }

    mutating func finishWriting(hasSucceeded: Bool) {
        guard let written = writing.take() else { return }
        isListInDoubt = !hasSucceeded
        if hasSucceeded { stored = written }
    }

    // MARK: Asking

    /// When to ask next: once a renewal is overdue, and then until all peers have answered.
    ///
    /// It is `nil` if no extension is possible. One that has lapsed is never resumed, because a
    /// takeover may be under way by then.
    func nextQuestion(after now: MonotonicInstant) -> MonotonicInstant? {
        guard stored != nil, now < until, until == safeUntil else { return nil }
        let due = safeFrom + term * 0.3
        return max(due, askedAt.map { $0 + term / 20 } ?? due)
    }

    /// Returns the nodes to ask now; without peers, the extension is granted at once.
    mutating func ask(at now: MonotonicInstant) -> [NodeName] {
        askedAt = now
        if peers.isEmpty { safeFrom = now }
        promises = promises.filter { $0.value > safeFrom }
        return peers.filter { promises[$0.key] == nil }.values.sorted()
    }

    mutating func recordPromise(
        by peer: SessionID,
        askedAt: MonotonicInstant,
        at now: MonotonicInstant
    ) {
        guard stored != nil, now < until, askedAt <= now else { return }
        promises[peer] = max(askedAt, promises[peer] ?? askedAt)
        let times = peers.keys.map { promises[$0] ?? safeFrom }
        safeFrom = max(safeFrom, times.min() ?? safeFrom)
    }
}
