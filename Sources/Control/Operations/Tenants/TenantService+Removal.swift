// Atomic removal of a tenant.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension TenantService {
    /// Removes the caller's tenant and all it owns, so a later tenant with that name starts empty.
    ///
    /// The default tenant always exists, so it loses only its defaults and quotas.
    ///
    /// - Throws: If the tenant does not exist, or still has jobs, calendars, tokens, users or open
    ///   runs. Nothing is changed in that case.
    /// - Complexity: A read of the store for each of its messages, and two for each deleted job.
    package func removeTenant(as caller: Caller) async throws {
        guard caller.tenant != Tenancy.standard else {
            try caller.require(.governTenants)
            _ = try await ownedObjects(ofIdleTenant: caller.tenant)  // Throws unless it is idle.
            return try await changeTenant(as: caller) { _ in try TenantSpec([:]) }
        }
        try await beginRemovingTenant(as: caller)
        // The tenant is gone; maintenance or the next use of its name finishes a failed cleanup.
        await bestEffort { try await editor.tenancy.finishRemoval(of: caller.tenant) }
    }

    /// Deletes the tenant's objects and settings in one commit, and marks the rest for cleanup.
    func beginRemovingTenant(as caller: Caller) async throws {
        try caller.require(.governTenants)
        let name = caller.tenant
        try await Ledger.retrying {
            let guards = try await editor.tenancy.writes(removing: name)
            // An earlier removal has made this commit already, and only its cleanup remains.
            if try await editor.tenancy.removal(of: name)?.isFinished == false { return }
            if try await !editor.tenancy.exists(name), try await !editor.tenancy.hasTombstones(name)
            {
                throw Problem.noTenant(name)
            }
            let objects = try await ownedObjects(ofIdleTenant: name)
            let entry = AuditEntry(
                "tenant.delete",
                name,
                in: name,
                by: caller.source,
                at: await clock.timestamp(),
                diff: SpecDiff.lines(from: try await editor.tenant(name).value, to: [:])
                    + objects.map { "\($0.key.kind.rawValue) \($0.key.name)" }
            )
            let writes = guards + [.audit(entry)]
            guard !objects.isEmpty else { return try await ledger.post(writes) }
            let edits = objects.map { Editor.delete($0, expecting: .any) }
            do {
                _ = try await editor.commit(edits, as: caller, posting: writes)
            } catch {
                // One of the objects was deleted concurrently.
                throw error.problem.kind == .notFound ? Problem.concurrentChange : error
            }
        }
    }

    /// The objects that are deleted together with the tenant.
    ///
    /// - Throws: An error listing everything that must first be removed explicitly.
    private func ownedObjects(ofIdleTenant name: String) async throws -> [ObjectRecord] {
        var ownedObjects: [ObjectRecord] = []
        var remaining: [(words: String, command: String)] = []
        for kind in ObjectKind.allCases {
            switch kind.owner {
            case .cluster: break
            case .tenantSupporting:
                ownedObjects += try await editor.tenancy.objects(of: kind, ownedBy: name)
            case .tenantPrimary, .namedInBody:
                if try await !editor.tenancy.objects(of: kind, ownedBy: name, limit: 1).isEmpty {
                    remaining.append((kind.plural, "\(kind.rawValue) list"))
                }
            }
        }
        if try await editor.tenancy.hasUsers(name) { remaining.append(("users", "user list")) }
        if try await editor.use(of: .running, in: name) > 0 {
            remaining.append(("runs in progress", "run list --state running"))
        }
        guard let last = remaining.last else { return ownedObjects }
        let others = remaining.dropLast().map(\.words)
        let commands = remaining.map { "rota \($0.command) --tenant \(name)" }
        throw Problems.tenants.tenantNotEmpty(name, others, last.words, commands)
    }
}
