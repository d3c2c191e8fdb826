// Members that come and go, as the replicas of a StatefulSet do.

extension Member {
    /// How a member may go away without being reported as missing.
    package enum Transience: String, Sendable {
        /// The member is forgotten after a graceful stop, but is still reported if it fails.
        case forgottenAfterStop = "yes"
        /// The member is forgotten even if it disappears without a graceful stop.
        case ephemeral

        /// The name of the tag that carries the value.
        package static let tag = "rota.transient"

        package init?(tags: [String: String]) {
            guard let value = tags[Self.tag] else { return nil }
            self = Self(rawValue: value) ?? .forgottenAfterStop
        }

        package var tags: [String: String] { [Self.tag: rawValue] }
    }

    /// How the member may go away; `nil` if it is expected to stay.
    package var transience: Transience? { Transience(tags: tags) }

    /// Whether the node's host may disappear at any time, as an autoscaler's hosts do.
    package var isEphemeral: Bool { transience == .ephemeral }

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
    package var isHidden: Bool { state == .left && transience != nil }
}
