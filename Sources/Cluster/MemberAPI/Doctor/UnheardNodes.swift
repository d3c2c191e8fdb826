// Nodes that hold a session in the store, although gossip does not hear them.

package import Gossip
package import LockLease
internal import Operations
internal import Vocabulary

extension LeaseStore {
    /// The nodes with a live session that gossip, which knows `members`, does not hear.
    ///
    /// They are `suspect`. One of which only the name is known, as of 0.3.0, has no tags.
    package func unheardNodes(besides members: [Member]) async throws(StoreError) -> [Member] {
        let heard = Set(members.filter { $0.state == .alive }.map(\.name))
        let unheard = try await sessions().filter {
            $0.isLive && !$0.isGone && !heard.contains($0.node.name)
        }
        let profiles = try await profiles(of: Set(unheard.map(\.id)))
        return unheard.map { session in
            var node = members.first { $0.name == session.node.name } ?? Member(session.node)
            node.standing.state = .suspect
            if let profile = profiles[session.id] {
                node.tags = profile.tags
                node.flags[.draining] = profile.isDraining
            }
            return node
        }
    }

    /// `members`, and in `state` the nodes with a session that are missing or stopped among them.
    package func members(
        completing members: [Member],
        as state: MemberState
    ) async throws(StoreError) -> [Member] {
        var byName = Dictionary(members.map { ($0.name, $0) }) { $1 }
        for var node in try await unheardNodes(besides: members)
        where byName[node.name]?.state ?? .left == .left {
            node.standing.state = state
            byName[node.name] = node
        }
        return byName.values.sorted { $0.name < $1.name }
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
