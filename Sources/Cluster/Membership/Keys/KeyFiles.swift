package import Platform
package import Sealing
internal import Vocabulary

/// Reads and writes the key ring and the identity, in files that only the member itself may read.
package enum KeyFiles {
    /// The ring that a member starts with: the newer of its own saved ring and the operator's.
    ///
    /// The operator's file is never written. It becomes outdated when keys change, which is
    /// harmless because the member's own copy is newer.
    ///
    /// - Throws: ``KeyRingError/otherCluster(theirs:ours:)`` if they belong to different clusters.
    package static func ring(given: KeyRing, folder: String) throws(KeyRingError) -> KeyRing {
        let path = ringPath(in: folder)
        guard FileStore.exists(path) else { return given }
        let bytes = try KeyRingError.reading { try FileStore.read(path, limit: KeyRing.fileLimit) }
        let saved = try KeyRing(file: bytes)
        guard saved.clusterID == given.clusterID else {
            throw .otherCluster(theirs: given.clusterFingerprint, ours: saved.clusterFingerprint)
        }
        return saved.version >= given.version ? saved : given
    }

    package static func save(_ ring: KeyRing, in folder: String) throws(SystemError) {
        try FileStore.replace(ringPath(in: folder), with: Array(ring.text.utf8), mode: 0o600)
    }

    /// Loads this member's key pair, creating it at the first start.
    package static func identity(in folder: String) throws(SystemError) -> Identity {
        let path = "\(folder)/identity"
        if let bytes = try FileStore.readIfPresent(path),
            let secret = ifValid({ try SecretKey(base64: String(decoding: bytes, as: UTF8.self)) })
        {
            return Identity(secret: secret)
        }
        let identity = Identity.random()
        try FileStore.replace(path, with: Array((identity.secretBase64 + "\n").utf8), mode: 0o600)
        return identity
    }

    package static func ringPath(in folder: String) -> String { "\(folder)/keys" }
}
