// Operator commands for gossip, and the member's status line.

internal import Gossip
package import Vocabulary

extension GossipDriver {
    /// A summary such as `3 of 4 members alive`; reading it proves that gossip's loop is running.
    package var statusLine: String {
        let expected = members.filter { $0.state != .left }
        return "\(expected.count { $0.state == .alive }) of \(expected.count) members alive"
    }

    /// Replaces the tags of this member; there are at most 32.
    package func setTags(_ tags: [String: String]) {
        handle(.tags(tags))
    }

    /// Marks the failed member `name` as having left, throughout the cluster.
    package func dismiss(_ name: NodeName) {
        handle(.markLeft(name))
    }
}
