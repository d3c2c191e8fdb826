// What operators ask of gossip, and what a member tells of itself.

package import Gossip
package import Vocabulary

extension GossipDriver {
    /// As in `3 of 4 members alive`; it comes only if gossip's loop turns.
    package var statusLine: String {
        let expected = members.filter { $0.state != .left }
        return "\(expected.count { $0.state == .alive }) of \(expected.count) members alive"
    }

    /// Tells the others how busy this peer is, with its next signs of life.
    package func setLoad(_ load: MemberLoad) {
        handle(.load(load))
    }

    /// Tells the others of which release this peer's time zone data is from now on, and which zones
    /// that jobs name it lacks.
    package func setZoneData(_ release: String, missing: [String] = []) {
        handle(.zoneData(release, missing: missing))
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
