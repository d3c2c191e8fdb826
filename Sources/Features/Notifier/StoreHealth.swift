// Detects whether the store is available to this node.

internal import Messages
internal import Vocabulary

/// Counts the notifier's beats during which a store request has gone unanswered; performs no I/O.
///
/// It counts beats rather than seconds, so that a stalled process does not blame the store.
struct StoreHealth {
    /// The timeout in beats, which is at least ten seconds.
    private static let patience = 6

    private var unread: Int?
    private var unwritten: Int?
    /// The number of beats for which no node has had a session, so none can be the notifier.
    private var sessionless: Int?
    private var refusal: String?

    mutating func beat() {
        unread = unread.map { $0 + 1 }
        unwritten = unwritten.map { $0 + 1 }
        sessionless = sessionless.map { $0 + 1 }
    }

    mutating func reads() { unread = unread ?? 0 }
    mutating func writes() { unwritten = unwritten ?? 0 }
    mutating func hasRead() { unread = nil }
    mutating func saw(_ leadership: Leadership) {
        sessionless = leadership.living.isEmpty ? sessionless ?? 0 : nil
    }
    mutating func hasRefused(_ error: String) { refusal = error }
    /// Resets the counters after a successful write by this or another node.
    mutating func hasWritten() { self = Self() }

    var isReadable: Bool { unread ?? 0 < Self.patience }

    func trouble(of node: NodeName) -> Reason? {
        guard isReadable else { return Reasons.incidents.storeUnreachable(node) }
        if sessionless ?? 0 >= Self.patience * 2 {
            return Reasons.incidents.storeRefusesWrites(node, "no node can open a session")
        }
        guard unwritten ?? 0 >= Self.patience else { return nil }
        return refusal.map { Reasons.incidents.storeRefusesWrites(node, $0) }
            ?? Reasons.incidents.storeUnreachable(node)
    }
}
