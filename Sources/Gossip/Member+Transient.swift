// Members that come and go, as the replicas of a StatefulSet do.

extension Member {
    /// The tag of a member that is not reported as missing after it leaves gracefully.
    package static let transientTag = "rota.transient"

    /// The value of ``transientTag`` for a node that may also vanish without leaving.
    package static let ephemeralValue = "ephemeral"

    /// Whether the node's host may disappear at any time, as an autoscaler's hosts do.
    package var isEphemeral: Bool { tags[Self.transientTag] == Self.ephemeralValue }

    /// The member as everything outside gossip sees it: an ephemeral node that failed has left.
    ///
    /// Gossip itself keeps dialling such a node, because it may only be cut off.
    var published: Member {
        guard state == .failed, isEphemeral else { return self }
        var member = self
        member.version.state = .left
        member.hasVanished = true
        return member
    }

    /// Whether listings and checks omit this member.
    package var isHidden: Bool { state == .left && tags[Self.transientTag] != nil }
}
