internal import Messages
internal import Vocabulary

/// Detects whether the store is available to this node; performs no I/O.
///
/// It counts the two-second ticks during which a request has gone unanswered, rather than seconds,
/// so that a stalled process does not blame the store.
struct StoreHealth {
    /// The timeout in ticks, which is at least ten seconds.
    private static let timeoutTicks = 6

    private var readTicks: Int?
    private var writeTicks: Int?
    /// The number of ticks for which no node has had a session, its proof of life in the store.
    private var sessionlessTicks: Int?
    /// The error with which a full store rejected the last write.
    private var refusal: String?

    /// The error of the last request that failed, until a write succeeds.
    private var lastError: String?

    mutating func tick() {
        readTicks = readTicks.map { $0 + 1 }
        writeTicks = writeTicks.map { $0 + 1 }
        sessionlessTicks = sessionlessTicks.map { $0 + 1 }
    }

    mutating func beginRead() { readTicks = readTicks ?? 0 }
    mutating func beginWrite() { writeTicks = writeTicks ?? 0 }
    mutating func finishRead() { readTicks = nil }
    /// Starts counting ticks if no node has a session, and stops once one has.
    mutating func record(_ leadership: Leadership) {
        sessionlessTicks = leadership.liveNodes.isEmpty ? sessionlessTicks ?? 0 : nil
    }
    mutating func record(error: String) { lastError = error }
    mutating func recordRefusal(_ error: String) { refusal = error }
    /// Resets the counters after a successful write by this or another node.
    mutating func finishWrite() { self = Self() }

    var isReadable: Bool { (readTicks ?? 0) < Self.timeoutTicks }

    /// Why `node` cannot use the store, or `nil` if it can.
    func failure(of node: NodeName) -> Reason? {
        let unreachable = Reasons.incidents.storeUnreachable(node)
        let failure = lastError.map { unreachable.adding(note: .relaying($0.truncated(to: 300))) }
        guard isReadable else { return failure ?? unreachable }
        if (sessionlessTicks ?? 0) >= Self.timeoutTicks * 2 {
            return Reasons.incidents.storeRefusesWrites(node, "no node can open a session")
        }
        guard (writeTicks ?? 0) >= Self.timeoutTicks else { return nil }
        return refusal.map { Reasons.incidents.storeRefusesWrites(node, $0) }
            ?? failure ?? unreachable
    }
}
