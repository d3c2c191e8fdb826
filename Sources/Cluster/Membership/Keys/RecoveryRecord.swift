internal import Documents
package import LockLease
package import Sealing
internal import Vocabulary

/// The public key of the recovery file, for which masters encrypt the key ring and backups' keys.
///
/// An operator keeps that file, whose private key lets a new master decrypt the cluster's keys.
package struct RecoveryRecord: Sendable {
    /// The recipient name used to encrypt the key ring for the file; no member can have this name.
    static let recipient = NodeName("(recovery)")
    /// Where the record is stored: as a `keyring`, a kind that all releases read and backups omit.
    private static let key = ObjectKey(tenant: "system", kind: .keyring, name: "recovery")

    package let identity: PublicIdentity

    package init(_ identity: PublicIdentity) { self.identity = identity }

    /// Reads the record; `nil` if the cluster has no recovery file.
    package static func read(from store: any LeaseStore) async throws(StoreError) -> Self? {
        let body = try await store.object(key).flatMap { JSON.parseIfValid($0.body) }
        return body?["identity"]?.string.flatMap(PublicIdentity.init(base64:)).map(Self.init)
    }

    /// Makes this the cluster's record, replacing any other.
    package func write(to store: any LeaseStore, audit: AuditEntry) async throws(StoreError) {
        let body = JSON.bytes(["identity": .string(identity.base64)])
        let edit = KeyManager.edit(Self.key, body, expecting: .any)
        _ = try await store.commit(
            [edit],
            id: RequestID(edit.uid.text),
            author: audit.source.name,
            posting: [.audit(audit)]
        )
    }

    /// Returns the cluster's current keys, given the `saved` ones and the file's private key.
    ///
    /// - Returns: `nil` if the keys have changed, and the new ones are not encrypted for that file.
    package static func currentRing(
        after saved: KeyRing,
        in store: any LeaseStore,
        by identity: Identity
    ) async throws -> KeyRing? {
        guard let record = try await store.object(EncryptedRing.key), !record.isDeleted else {
            return saved
        }
        let stored = try EncryptedRing(body: record.body)
        return stored.version <= saved.version
            ? saved : try stored.decrypted(by: identity, of: recipient)
    }
}
