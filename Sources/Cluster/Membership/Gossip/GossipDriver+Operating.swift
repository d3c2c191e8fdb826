// What operators ask of gossip, and what a member tells of itself.

internal import Gossip
package import Vocabulary

extension GossipDriver {
    /// As in `3 of 4 members alive`; it comes only if gossip's loop turns.
    package var statusLine: String {
        let expected = members.filter { $0.state != .left }
        return "\(expected.count { $0.state == .alive }) of \(expected.count) members alive"
    }

    /// Replaces the tags of this member; there are at most 32.
    package func setTags(_ tags: [String: String]) {
        handle(.tags(tags))
    }

    /// Has everybody believe that the failed member `name` has left.
    package func dismiss(_ name: NodeName) {
        handle(.dismiss(name))
    }
}
