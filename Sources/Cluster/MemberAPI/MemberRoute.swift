// The members-only HTTP route that reports a member's keys and its view of the cluster.
//
// Members (nodes and masters) encrypt gossip with a versioned set of shared keys, the key ring.

internal import Gossip
internal import Documents
package import Membership
package import Vocabulary

/// Identifies the keys that a member holds, without the key material.
package struct HeldKeys: Equatable, Sendable {
    package let name: NodeName
    /// The fingerprint of the cluster to which the keys belong.
    package let cluster: String
    /// The version of the key ring.
    package let version: Int64
    package let ids: [KeyID]
    /// The key that the member currently encrypts with.
    package let used: KeyID

    package init(name: NodeName, ring: KeyRing) {
        self.name = name
        cluster = ring.clusterFingerprint
        version = ring.version
        ids = ring.entries.map(\.id)
        used = ring.used
    }

    package var value: Value {
        [
            "name": .string(name.text), "cluster": .string(cluster), "version": .integer(version),
            "keys": .array(ids.map { .integer(Int64($0.rawValue)) }),
            "use": .integer(Int64(used.rawValue)),
        ]
    }

    /// - Returns: `nil` if `body` is not a valid response.
    package init?(_ body: [UInt8]) {
        guard let value = JSON.parseIfValid(body), let name = value["name"]?.string,
            let cluster = value["cluster"]?.string, let version = value["version"]?.integer,
            let used = value["use"]?.integer.flatMap(UInt8.init(exactly:)),
            let ids = value["keys"]?.array?.map({ $0.integer.flatMap(UInt8.init(exactly:)) }),
            ids.count <= KeyRing.limit
        else { return nil }
        self.name = NodeName(name)
        self.cluster = cluster
        self.version = version
        self.used = KeyID(used)
        self.ids = ids.compactMap { $0.map { KeyID($0) } }
    }
}

/// `GET /v1/member`, the same on nodes and masters.
package enum MemberRoute {
    package static let path = "/v1/member"

    /// The route that returns the member's key ids, and under `sees` its view of each member.
    package static func route(_ name: NodeName, _ keys: GossipKeys, _ gossip: GossipDriver) -> Route
    {
        Route("GET", path, .cluster) { _ in
            let states = gossip.members.map { ($0.name.text, Value.string("\($0.state)")) }
            return .json(
                HeldKeys(name: name, ring: keys.ring).value.with([
                    "sees": .object(Dictionary(states) { $1 })
                ])
            )
        }
    }
}
