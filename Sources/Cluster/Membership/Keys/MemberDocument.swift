internal import Documents
package import Gossip
package import Sealing
package import Vocabulary

/// A member's registration in the job list: the body of a `member` object.
package struct MemberDocument: Equatable, Sendable {
    package var role: MemberRole
    /// The member's gossip address, `host:port`.
    package var gossip: String
    package var identity: PublicIdentity
    /// The fingerprint of the cluster it belongs to.
    package var cluster: String
    /// Whether masters delete the registration once the node is gone.
    package var isEphemeral = false
    /// Whether the member refuses those of another store, as it does from release 0.5.0 on.
    package var checksStores = true

    package static func key(of name: NodeName) -> ObjectKey {
        ObjectKey(tenant: "system", kind: .member, name: name.text)
    }

    package var body: [UInt8] {
        var fields: [String: Value] = [
            "role": .string("\(role)"), "gossip": .string(gossip),
            "identity": .string(identity.base64), "cluster": .string(cluster),
        ]
        if isEphemeral { fields["ephemeral"] = true }
        if checksStores { fields["checks_stores"] = true }
        return JSON.bytes(.object(fields))
    }
}

extension MemberDocument {
    /// - Returns: `nil` if `body` is not a valid member document.
    package init?(_ body: [UInt8]) {
        guard let value = JSON.parseIfValid(body), let word = value["role"]?.string,
            let role = MemberRole.allCases.first(where: { "\($0)" == word }),
            let gossip = value["gossip"]?.string,
            let identity = value["identity"]?.string.flatMap(PublicIdentity.init(base64:)),
            let cluster = value["cluster"]?.string
        else { return nil }
        self.init(role: role, gossip: gossip, identity: identity, cluster: cluster)
        isEphemeral = value["ephemeral"] == true
        checksStores = value["checks_stores"] == true
    }
}
