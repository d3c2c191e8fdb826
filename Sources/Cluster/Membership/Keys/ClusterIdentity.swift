package import Sealing

/// The cluster's id on the wire, derived from its key without revealing anything about it.
package enum ClusterIdentity {
    package static func text(of key: SecretKey) -> String {
        String(Hashing.derive(key, purpose: "cluster identity").base64.prefix(16))
    }
}
