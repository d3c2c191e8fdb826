// Nodes that hold a session in the store, although gossip does not hear them.

package import Fields
package import Gossip
package import LockLease
package import Vocabulary
internal import Documents
internal import Operations

/// What a node writes to the ledger about itself, for the members that gossip does not reach.
package struct NodeProfile: Document, Equatable {
    package static let blank = Self()
    package static let table = FieldTable<Self>([
        Field("tags", \.tags, .map(of: .anyText, count: .max), help: "As it gossips them."),
        Field("draining", \.isDraining, .flag, help: "Whether it takes no new runs."),
    ])

    fileprivate var tags: [String: String] = [:]
    fileprivate var isDraining = false

    fileprivate static func key(of session: SessionID) -> String {
        LedgerKind.nodeProfile.key("\(session.rawValue)")
    }

    /// The write by which the node `me` describes itself for as long as `session` lives.
    package static func write(of me: Member, in session: SessionID) -> LedgerWrite {
        let profile = Self(tags: me.tags, isDraining: me.flags[.draining])
        return .put(key(of: session), JSON.bytes(profile.written))
    }
}

extension LeaseStore {
    /// The nodes with a live session that gossip, which knows `members`, does not hear.
    ///
    /// They are `suspect`. One of which only the name is known, as of 0.3.0, has no tags.
    package func unheardNodes(besides members: [Member]) async throws(StoreError) -> [Member] {
        let heard = Set(members.filter { $0.state == .alive || $0.state == .left }.map(\.name))
        let unheard = try await sessions().filter {
            $0.isLive && !$0.isGone && !heard.contains($0.node.name)
        }
        guard !unheard.isEmpty else { return [] }
        let stored = try await ledger(keys: unheard.map { NodeProfile.key(of: $0.id) })
        return unheard.map { session in
            var node = members.first { $0.name == session.node.name } ?? Member(session.node)
            node.standing.state = .suspect
            if let bytes = stored[NodeProfile.key(of: session.id)],
                let profile = ifValid({ NodeProfile(whole: try JSON.parse(bytes)) })
            {
                node.tags = profile.tags
                node.flags[.draining] = profile.isDraining
            }
            return node
        }
    }

    /// Removes the profiles of sessions that have ended.
    package func pruneNodeProfiles() async throws(StoreError) {
        // In this order, or the profile of a session that begins in between would be removed.
        let keys = try await ledger(under: LedgerKind.nodeProfile.prefix).map(\.key)
        let live = Set(try await sessions().filter(\.isLive).map { NodeProfile.key(of: $0.id) })
        for key in keys where !live.contains(key) { try await post([.remove(key)]) }
    }
}

extension Member {
    fileprivate init(_ node: NodeIdentity) {
        self.init(
            name: node.name,
            role: .node,
            address: PeerAddress(""),
            httpAddress: node.address,
            standing: Standing(bootEpoch: 0, incarnation: 0, state: .suspect)
        )
        isHearsay = true
    }
}
