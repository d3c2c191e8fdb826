internal import Gossip
internal import LockLease
internal import Manifests
package import Vocabulary

/// Lists, creates, changes and removes tenants.
package struct TenantService: OperationService {
    package let editor: Editor

    /// The sorted names of all existing tenants, including `default`.
    package func list() async throws -> [String] {
        var names: Set = [Tenancy.standard]
        for kind in [LedgerKind.addition, .settings] {
            names.formUnion(try await ledger.values(under: kind.prefix).map(\.name))
        }
        // Releases up to 0.2.0 did not record additions.
        names.formUnion(try await accounts.users().flatMap(\.roles.keys))
        for kind in ObjectKind.allCases where kind.owner == .namedInBody {
            try await editor.replica.forEach(kind, in: "system") { record in
                if let name = ObjectKind.tenant(of: record.key, body: record.body) {
                    names.insert(name)
                }
            }
        }
        for kind in ManifestKind.allCases.map(\.objectKind) {
            var after: ObjectKey?
            while let key = try await editor.replica.page(of: kind, in: nil, after: after, limit: 1)
                .first?.key
            {
                names.insert(key.tenant)
                // This key sorts after all of this tenant's, and before the next tenant's.
                after = ObjectKey(tenant: key.tenant + "\u{1}", kind: kind, name: "")
            }
        }
        return names.sorted()
    }

    /// Changes the settings of the caller's tenant by a merge patch (RFC 7396), or replaces them.
    ///
    /// A quota may be set below current usage: nothing is removed, and nothing can be added.
    ///
    /// - Throws: Validation errors below `#/spec`. For quotas, also if the caller is not a cluster
    ///   admin or a member of an older release would not enforce them.
    package func update(
        _ patch: Value,
        replacing isReplacing: Bool = false,
        as caller: Caller
    ) async throws {
        try caller.require(.editTenant)
        try await changeTenant(as: caller) { old in
            let spec = isReplacing ? patch : MergePatch.apply(patch, to: old)
            return try TenantSpec(spec, zones: editor.zones)
        }
    }

    func changeTenant(as caller: Caller, _ change: (TenantSpec) throws -> TenantSpec) async throws {
        try await Ledger.retrying {
            let stored = try await ledger.tenant(caller.tenant)
            let new = try change(stored.spec)
            // A tenant without stored settings is written even if `new` equals the defaults.
            guard new != (stored.exists ? stored.spec : nil) else { return }
            let writes = try writes(replacing: stored, by: new, as: caller)
            try await ledger.post(writes + editor.tenancy.admit(to: [caller.tenant]))
        }
    }

    /// The writes that give a tenant `new` settings, with their entry in the audit log.
    ///
    /// - Throws: For quotas, unless the caller is a cluster admin and all members enforce them.
    func writes(
        replacing stored: StoredTenant,
        by new: TenantSpec,
        as caller: Caller
    ) throws -> [LedgerWrite] {
        let old = stored.spec
        if new.quotas != old.quotas { try caller.require(.governTenants) }
        let quota = RunQuota(running: new.quotas[.running], starts: new.quotas[.starts])
        let outdated = fleet.lacking(.runQuotas)
        if quota != RunQuota(running: nil, starts: nil), !outdated.isEmpty {
            throw Problems.tenants.releaseLacksQuota(outdated, "runs")
        }
        // A member of release 0.2.0 would ignore the quotas that were added later.
        let changed = Set(new.quotas.filter { old.quotas[$0.key] != $0.value }.keys)
        let older = fleet.lacking(.extendedQuotas)
        if !older.isEmpty, let name = changed.subtracting(Quota.legacyQuotas).map(\.rawValue).min()
        {
            throw Problems.tenants.releaseLacksQuota(older, name)
        }
        let action = stored.exists ? "tenant.update" : "tenant.create"
        let diff = SpecDiff.lines(from: old.value, to: new.value)
        let entry = audit(action, caller.tenant, by: caller, diff: diff)
        return stored.writes(replacingBy: new) + [quota.write(for: caller.tenant)] + entry
    }
}
