// Enforces the user quota for every way of granting a role.

internal import LockLease
internal import Manifests

extension Accounts {
    /// Throws if any of `tenants` has reached its user quota.
    ///
    /// - Returns: Writes that fail the commit if a tenant with this quota gained a user
    ///   concurrently. All tenants share one key, because a commit has at most ten conditions.
    /// - Complexity: O(users) if one of the tenants has the quota, else one read of the store.
    func admitUser(to tenants: Set<String>) async throws -> [LedgerWrite] {
        guard !tenants.isEmpty else { return [] }
        let guardKey = LedgerKind.userTurn.prefix
        let found = try await ledger.values([guardKey] + tenants.flatMap(StoredTenant.keys))
        var limits: [(tenant: String, users: Int)] = []
        for name in tenants.sorted() {
            let quotas = try StoredTenant(name, among: found).spec.quotas
            if let limit = quotas[.users] { limits.append((name, limit)) }
        }
        guard !limits.isEmpty else { return [] }
        let all = try await users()
        for (tenant, limit) in limits {
            let used = all.count { $0.roles[tenant] != nil }
            try Quota.users.requireCapacity(for: 1, used: used, limit: limit, in: tenant)
        }
        return LedgerWrite.renew(guardKey, found[guardKey])
    }
}
