// The tags and state that a node stores for as long as its session lasts.

package import Fields
package import LockLease
package import Vocabulary
internal import Documents

/// What other members need to know of a node, whether or not gossip reaches them.
package struct NodeProfile: Document {
    package static let blank = Self()
    package static let table = FieldTable<Self>([
        Field(stored: "tags", \.tags, .map(of: .anyText, count: .max)),
        Field(stored: "draining", \.isDraining, .flag),
        Field(stored: "stuck", \.stuckPods, .map(of: .anyText, count: .max)),
        Field(stored: "blocked", \.blockedPods, .map(of: .anyText, count: .max)),
    ])

    package var tags: [String: String] = [:]
    package var isDraining = false
    /// The Kubernetes node of each Pod that should have ended, keyed by run id.
    package var stuckPods: [String: String] = [:]
    /// The error of each Pod whose requests keep failing, keyed by run id.
    package var blockedPods: [String: String] = [:]

    fileprivate static func key(of session: SessionID) -> String {
        LedgerKind.nodeProfile.key("\(session.rawValue)")
    }

    /// The write that stores the profile for as long as `session` lives.
    package func write(for session: SessionID) -> LedgerWrite {
        .put(Self.key(of: session), JSON.bytes(encoded))
    }
}

extension LeaseStore {
    /// Reads the profiles of `sessions`; nodes of release 0.3.0 write none.
    package func profiles(
        of sessions: Set<SessionID>
    ) async throws(StoreError) -> [SessionID: NodeProfile] {
        guard !sessions.isEmpty else { return [:] }
        let stored = try await ledger(keys: sessions.map(NodeProfile.key))
        return sessions.reduce(into: [:]) { found, session in
            guard let bytes = stored[NodeProfile.key(of: session)] else { return }
            found[session] = JSON.parseIfValid(bytes).flatMap { NodeProfile(complete: $0) }
        }
    }

    /// Removes the profiles of sessions that have ended.
    package func pruneNodeProfiles() async throws(StoreError) {
        // Read the keys first, or the profile of a session that begins in between would be removed.
        let keys = try await ledger(under: LedgerKind.nodeProfile.prefix).map(\.key)
        let live = Set(try await sessions().filter(\.isLive).map { NodeProfile.key(of: $0.id) })
        for key in keys where !live.contains(key) { try await post([.remove(key)]) }
    }
}
