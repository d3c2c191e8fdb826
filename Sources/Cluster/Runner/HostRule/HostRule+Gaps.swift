// Finds where a host rule isolates tenants less than expected.

internal import Vocabulary

extension HostRule {
    /// A likely mistake in the host rule.
    package enum Gap: Equatable, Sendable {
        /// The rule has per-tenant settings, but no `serve` line to keep other tenants out.
        case noServeLine
        /// The tenant has settings, but is missing from the `serve` line.
        case unserved(tenant: String)
        /// The tasks of several tenants can run as one Unix user.
        case sharedUser(String, tenants: [String])
        /// Several tenants can use the secret files in one folder.
        case sharedFolder(String, tenants: [String])
        /// Tasks can run as a user who may read the cluster's key.
        case readableKey(user: String)
    }

    /// The likely mistakes on `host`, in a cluster in which the tenants `active` have jobs.
    ///
    /// `taskUser` is the default user for tasks. `readsKey` tells whether a user may read the key.
    package func gaps(
        among active: [String],
        on host: RunnerHost,
        taskUser: String,
        readsKey: (String) -> Bool
    ) -> [Gap] {
        let unserved = tenants.keys.filter { !served.contains($0) }.sorted().map(Gap.unserved)
        guard !admitsSharing else { return unserved }
        let active = active.filter(served.contains).sorted()
        let folders = host.secretFolders.nonEmpty ?? [SecretResolver.standardFolder]
        let byUser = holders(of: \.users, otherwise: users ?? [taskUser], among: active)
        let byFolder = holders(of: \.secretFolders, otherwise: folders, among: active)
        // Tenant rules that grant only Kubernetes namespaces (sites) need no `serve` line.
        let grantsMoreThanSites = tenants.values.contains { $0 != TenantRule(sites: $0.sites) }
        var gaps = (grantsMoreThanSites && served == .all ? [.noServeLine] : []) + unserved
        gaps += byUser.filter { $1.count > 1 }.map(Gap.sharedUser)
        gaps += byFolder.filter { $1.count > 1 }.map(Gap.sharedFolder)
        return gaps + byUser.map(\.key).filter(readsKey).map(Gap.readableKey)
    }

    /// The tenants that get each user or folder: their `own`, or else the `shared` ones.
    private func holders(
        of own: (TenantRule) -> [String],
        otherwise shared: [String],
        among active: [String]
    ) -> [(key: String, value: [String])] {
        let reserved = Set(tenants.values.flatMap(own))
        var holders: [String: [String]] = [:]
        for tenant in active {
            let given =
                tenants[tenant].map(own)?.nonEmpty ?? shared.filter { !reserved.contains($0) }
            for name in Set(given) { holders[name, default: []].append(tenant) }
        }
        return holders.sorted { $0.key < $1.key }
    }
}
