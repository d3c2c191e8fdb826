// The secrets that a host needs to be a cluster member.

internal import Membership

/// The secrets that `rota-master init` creates, and that a master sends to an invited host.
struct ClusterSecrets: Sendable {
    /// The cluster's encryption keys.
    var ring: KeyRing
    var storeURL: String
    /// The certificates that members trust, in PEM.
    var authority: String
    /// The certificate authority's private key, which only masters receive.
    var authorityKey: String?
}
