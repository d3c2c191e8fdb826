// The other nodes that a node asks before it lets its tasks go on without the store.

package import Vocabulary

/// The sessions whose holders the owner of a session asks in an outage; it outlasts that session.
package struct PeerList: Equatable, Sendable, StoredValue {
    package static let prefix = "local/peers/"

    /// The term of the owner's session.
    package let term: Duration
    package let sessions: Set<SessionID>

    package init(term: Duration, sessions: Set<SessionID>) {
        self.term = term
        self.sessions = sessions
    }

    package init(from reader: inout ByteReader) throws(UnreadableValue) {
        term = try reader.duration()
        sessions = Set(try reader.list { SessionID(try $0.number()) })
    }

    package func write(to writer: inout ByteWriter) {
        writer.put(term)
        writer.put(each: sessions.sorted()) { $0.put($1.rawValue) }
    }

    package static func key(of owner: SessionID) -> String { prefix + "\(owner.rawValue)" }
}

extension LeaseStore {
    /// Reads the list of `session`; nodes before 0.5.0, and those of a single host, store none.
    package func peerList(of session: SessionID) async throws(StoreError) -> PeerList? {
        let key = PeerList.key(of: session)
        guard let bytes = try await ledger(key) else { return nil }
        // An unreadable list names nobody, which makes a takeover wait longest.
        return decoded(bytes, at: key) { try PeerList($0) } ?? PeerList(term: .zero, sessions: [])
    }

    /// Removes the lists of sessions that the store no longer knows.
    package func prunePeerLists() async throws(StoreError) {
        // Read the keys first, or the list of a session that begins in between would be removed.
        let keys = try await ledger(under: PeerList.prefix).map(\.key)
        let known = Set(try await sessions().map { PeerList.key(of: $0.id) })
        for key in keys where !known.contains(key) { try await post([.remove(key)]) }
    }
}
