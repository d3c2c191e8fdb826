// The values of tenants' secrets, for the runs and messages that name them.

internal import Fields
package import JobList
package import LockLease
internal import Manifests
package import Sealing
package import Vocabulary

/// Decrypts the stored secrets that a run or a message needs.
package struct SecretService: OperationService {
    package let editor: Editor

    /// Returns `jobs` with the values of the secrets they reference, each from its own tenant.
    ///
    /// Every value is at least as fresh as the store was at the call. If this member cannot ensure
    /// that, or a restore may still supply a value, the job is left for another node or a later
    /// try.
    ///
    /// If a value fails to decrypt, `renewKeys` is called to reload the key ring from the store.
    ///
    /// - Returns: The jobs that may be claimed now.
    /// - Throws: If the store is unavailable.
    /// - Complexity: If any job names a secret, one read of the store for all of them.
    package func withSecrets(
        _ jobs: [UID: JobDefinition],
        renewKeys: () async throws(StoreError) -> Void
    ) async throws(StoreError) -> [UID: JobDefinition] {
        let usingSecrets = jobs.filter { !$1.spec.secrets.storedNames.isEmpty }
        guard !usingSecrets.isEmpty else { return jobs }
        let others = jobs.filter { usingSecrets[$0.key] == nil }
        let head = try await store.identify().head.revision
        let isRestoring = await ifSuccessful {
            try await editor.catchUp(to: head)
            // Check before decrypting, since a restore that ends meanwhile may add values too late.
            return try await editor.restoreProblem() != nil
        }
        guard let isRestoring else { return others }
        var decrypted = await decryptingSecrets(usingSecrets)
        if decrypted.values.contains(where: \.lacksSecrets) {
            try await renewKeys()
            decrypted = await decryptingSecrets(usingSecrets)
            if isRestoring { decrypted = decrypted.filter { !$1.lacksSecrets } }
        }
        return others.merging(decrypted) { $1 }
    }

    /// Decrypts the secrets of `jobs`, omitting jobs for which the replica cannot be read.
    private func decryptingSecrets(_ jobs: [UID: JobDefinition]) async -> [UID: JobDefinition] {
        var decryptor = SecretDecryptor(editor.replica, vault: fleet.vault)
        var decrypted: [UID: JobDefinition] = [:]
        for (uid, var job) in jobs {
            let names = job.spec.secrets.storedNames
            decrypted[uid] = await ifSuccessful {
                job.secrets = try await decryptor.decrypt(names, of: job.name.tenant)
                return job
            }
        }
        return decrypted
    }
}

extension Editor {
    /// The value of one secret in this member's replica, if it can be decrypted.
    func secret(_ name: String, of tenant: String) async throws -> String? {
        var decryptor = SecretDecryptor(replica, vault: fleet.vault)
        return try await decryptor.decrypt([name], of: tenant).values[name]
    }
}

extension JobDefinition {
    fileprivate var lacksSecrets: Bool { secrets.values.count < spec.secrets.storedNames.count }
}

/// Decrypts secrets from a member's replica, and caches the values.
package struct SecretDecryptor {
    private let replica: Replica
    private let vault: Vault
    private var known: [ObjectKey: String?] = [:]  // A stored `nil` means no value is available.

    package init(_ replica: Replica, vault: Vault) {
        self.replica = replica
        self.vault = vault
    }

    /// Decrypts the secrets in `names` for which `tenant` has a value.
    ///
    /// - Throws: If the replica cannot be read.
    package mutating func decrypt(
        _ names: [String],
        of tenant: String
    ) async throws -> DecryptedSecrets {
        var decrypted = DecryptedSecrets()
        for name in names {
            let key = Reference(.secret, name).key(in: tenant)
            if known[key] == nil { known[key] = .some(try await value(of: key)) }
            decrypted.values[name] = known[key] ?? nil
        }
        return decrypted
    }

    private func value(of key: ObjectKey) async throws -> String? {
        guard let record = try await replica.object(key) else { return nil }
        let values = EncryptedValues(of: record).decrypted(by: vault)
        return values?[SecretSpec.name(of: \.value)]?.string
    }
}
