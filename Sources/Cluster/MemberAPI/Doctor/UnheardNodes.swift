// Nodes that hold a session in the store but are unreachable by gossip.

package import Gossip
package import LockLease
internal import Operations
internal import Vocabulary

extension LeaseStore {
    /// Returns the nodes that have a live session but are not alive in gossip's `members`.
    ///
    /// They are marked `suspect`. Tags come from the profile stored with the session, or else from
    /// gossip; a node with neither, as one on release 0.3.0 may be, has none.
    package func nodesMissingFromGossip(
        besides members: [Member]
    ) async throws(StoreError) -> [Member] {
        let alive = Set(members.filter { $0.state == .alive }.map(\.name))
        let unreachable = try await sessions().filter {
            $0.isLive && !$0.isGone && !alive.contains($0.node.name)
        }
        let profiles = try await profiles(of: Set(unreachable.map(\.id)))
        return unreachable.map { session in
            var node = members.first { $0.name == session.node.name } ?? Member(session.node)
            node.version.state = .suspect
            if let profile = profiles[session.id] {
                node.tags = profile.tags
                node.flags[.draining] = profile.isDraining
            }
            return node
        }
    }

    /// Returns `members` plus the nodes with a live session that gossip omits or lists as stopped.
    ///
    /// The added nodes get the given `state`.
    package func members(
        completing members: [Member],
        as state: MemberState
    ) async throws(StoreError) -> [Member] {
        var byName = Dictionary(members.map { ($0.name, $0) }) { $1 }
        for var node in try await nodesMissingFromGossip(besides: members)
        where (byName[node.name]?.state ?? .left) == .left {
            node.version.state = state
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
            version: MemberVersion(bootEpoch: 0, incarnation: 0, state: .suspect)
        )
        isKnownIndirectly = true
    }
}
