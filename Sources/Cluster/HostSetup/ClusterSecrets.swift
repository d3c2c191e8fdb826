// What a host must have to be a member.

internal import API
internal import Membership

/// What `init` makes, and what a master hands to an invited host.
struct ClusterSecrets: Sendable {
    var ring: KeyRing
    var storeURL: String
    /// The certificates that members trust, in PEM.
    var authority: String
    /// For masters only.
    var authorityKey: String?
}

extension ClusterSecrets {
    init(_ secrets: AdmissionView.Secrets) throws(KeyRingError) {
        ring = try KeyRing(text: secrets.keys)
        storeURL = secrets.storeURL
        authority = secrets.authority
        authorityKey = secrets.authorityKey
    }
}
