// What a host must have to be a member.

package import Membership
package import Vocabulary

/// What `init` makes, and what a master hands to an invited host.
package struct ClusterSecrets: Sendable {
    var ring: KeyRing
    var storeURL: String
    /// The certificates that members trust, in PEM.
    var authority: String
    /// For masters only.
    var authorityKey: String?

    package init(ring: KeyRing, storeURL: String, authority: String, authorityKey: String?) {
        self.ring = ring
        self.storeURL = storeURL
        self.authority = authority
        self.authorityKey = authorityKey
    }

    init(_ value: Value) throws(KeyRingError) {
        ring = try KeyRing(text: value["keys"]?.string ?? "")
        storeURL = value["store"]?.string ?? ""
        authority = value["authority"]?.string ?? ""
        authorityKey = value["authority_key"]?.string
    }

    /// The secrets in the clear: send them by HTTPS only.
    package var value: Value {
        [
            "keys": .string(ring.text), "store": .string(storeURL), "authority": .string(authority),
            "authority_key": authorityKey.map { .string($0) } ?? .null,
        ]
    }
}
