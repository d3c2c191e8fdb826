// The values of tenants' secrets, for the runs and messages that name them.

internal import Fields
package import JobList
package import LockLease
internal import Manifests
package import Sealing
package import Vocabulary

extension Operations {
    /// `jobs` with the values of the secrets that they name, each from its own tenant.
    ///
    /// No value is older than the store's was at the call. A job is left out, for another node or
    /// a later try, while this member cannot make sure of that or a restore may still bring a
    /// value.
    ///
    /// - Parameters:
    ///   - jobs: Those of one claim.
    ///   - renewKeys: Takes over the store's ring of keys; it is called if a value does not open.
    /// - Returns: The jobs that may be claimed now.
    /// - Throws: That the store does not answer.
    /// - Complexity: If any job names a secret, one read of the store for all of them.
    package func withSecrets(
        _ jobs: [UID: JobDefinition],
        renewKeys: () async throws(StoreError) -> Void
    ) async throws(StoreError) -> [UID: JobDefinition] {
        let needy = jobs.filter { !$1.spec.secrets.storedNames.isEmpty }
        guard !needy.isEmpty else { return jobs }
        let others = jobs.filter { needy[$0.key] == nil }
        let head = try await store.identify().head.revision
        guard await ifSuccessful({ try await editor.catchUp(to: head) }) != nil else {
            return others
        }
        // Asked first: a restore that ends meanwhile brings values that were not seen.
        guard let isRestoring = await ifSuccessful({ try await restoreTrouble() != nil }) else {
            return others
        }
        var opened = await opening(needy)
        if opened.values.contains(where: \.lacksSecrets) {
            try await renewKeys()
            opened = await opening(needy).filter { !isRestoring || !$1.lacksSecrets }
        }
        return others.merging(opened) { $1 }
    }

    /// Without those for which the copy of the list cannot be read.
    private func opening(_ jobs: [UID: JobDefinition]) async -> [UID: JobDefinition] {
        var opener = SecretOpener(editor.replica, vault: fleet.vault)
        var opened: [UID: JobDefinition] = [:]
        for (uid, var job) in jobs {
            let names = job.spec.secrets.storedNames
            guard
                let secrets = await ifSuccessful({
                    try await opener.open(names, of: job.name.tenant)
                })
            else { continue }
            job.secrets = secrets
            opened[uid] = job
        }
        return opened
    }
}

extension JobDefinition {
    fileprivate var lacksSecrets: Bool { secrets.values.count < spec.secrets.storedNames.count }
}

/// Opens secrets from a member's copy of the list, each once.
package struct SecretOpener {
    private let replica: Replica
    private let vault: Vault
    private var known: [ObjectKey: String?] = [:]

    package init(_ replica: Replica, vault: Vault) {
        self.replica = replica
        self.vault = vault
    }

    /// Those of `names` that `tenant` has a value for.
    ///
    /// - Throws: That the copy cannot be read.
    package mutating func open(
        _ names: [String],
        of tenant: String
    ) async throws(Problem) -> OpenedSecrets {
        var opened = OpenedSecrets()
        for name in names {
            let key = Reference(.secret, name).key(in: tenant)
            if known[key] == nil { known[key] = .some(try await value(of: key)) }
            opened.values[name] = known[key] ?? nil
        }
        return opened
    }

    private func value(of key: ObjectKey) async throws(Problem) -> String? {
        do throws(ReplicaError) {
            let values = try await replica.record(key).flatMap {
                SealedValues(of: $0).opened(by: vault)
            }
            return values?[SecretSpec.name(of: \.value)]?.string
        } catch { throw Refusals.edits.listUnavailable(error.description) }
    }
}
