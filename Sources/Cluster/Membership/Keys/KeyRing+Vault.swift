// Re-encrypts stored values when keys are rotated.

internal import JobList
package import LockLease
internal import Manifests
package import Sealing
internal import Vocabulary

extension KeyRing {
    /// Encrypts stored secrets with the active key, and decrypts them with any key.
    package var vault: Vault { Vault(activeKey, others: entries.map(\.key)) }
}

extension KeyManager {
    /// The most objects and bytes re-encrypted per commit.
    private static let objectsPerCommit = 100
    private static let bytesPerCommit = 256 << 10

    /// Re-encrypts with the active key every value that `next` could not decrypt.
    ///
    /// Both rings have that key, so this can be interrupted at any point and repeated.
    ///
    /// - Throws: ``StoreError/conflict`` if an object was edited meanwhile.
    /// - Complexity: If `next` lacks a key of `ring`, O(objects that may have encrypted values).
    func reencrypt(from ring: KeyRing, to next: KeyRing) async throws(StoreError) {
        guard !ring.entries.allSatisfy(next.entries.contains) else { return }
        try await reencrypt(from: ring.vault, to: next.vault)
    }

    /// Makes readable the restored values that were encrypted with the keys of another cluster.
    package func adoptValues(encryptedWith other: KeyRing) async throws(StoreError) {
        try await reencrypt(from: other.vault, to: keys.ring.vault)
    }

    private func reencrypt(from old: Vault, to new: Vault) async throws(StoreError) {
        // Values missing from this member's replica would be lost with the old key.
        guard case .current = await StoreTailer(store: store, list: replica).catchUp() else {
            throw .unavailable("this master's job list is behind the store's")
        }
        for kind in ManifestKind.allCases where kind.hasEncryptedValues {
            var last: ObjectKey?
            while case let page = try await page(of: kind, after: last), !page.isEmpty {
                try await reencrypt(page, from: old, to: new)
                last = page.last?.key
            }
        }
    }

    private func page(
        of kind: ManifestKind,
        after last: ObjectKey?
    ) async throws(StoreError) -> [ObjectRecord] {
        do throws(ReplicaError) {
            return try await replica.records(
                kind: kind.objectKind,
                tenant: nil,
                after: last,
                limit: Self.objectsPerCommit
            )
        } catch { throw .unavailable("the \(kind.plural) cannot be read: \(error)") }
    }

    private func reencrypt(
        _ records: [ObjectRecord],
        from old: Vault,
        to new: Vault
    ) async throws(StoreError) {
        var edits: [ObjectEdit] = []
        var bytes = 0
        for record in records {
            guard let body = EncryptedValues(of: record).body(movedFrom: old, to: new) else {
                continue
            }
            if !edits.isEmpty, bytes + body.count > Self.bytesPerCommit {
                try await commit(edits)
                edits = []
                bytes = 0
            }
            bytes += body.count
            edits.append(
                ObjectEdit(
                    key: record.key,
                    expecting: .version(record.version),
                    uid: record.uid,
                    change: .put(body: body, policy: nil)
                )
            )
        }
        if !edits.isEmpty { try await commit(edits) }
    }
}
