// The lifecycle of tenants.

internal import Documents
internal import Gossip
package import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

/// Determines from the store which tenants exist, and serializes additions against removals.
///
/// Every commit that adds to a tenant includes the writes of ``admit(to:)``, and a removal includes
/// those of ``writes(removing:)``. If the two overlap, the later one fails with a conflict.
/// Additions do not conflict with each other.
package struct Tenancy: Sendable {
    /// The name of the default tenant, which always exists.
    package static let standard = ObjectKey.defaultTenant

    let store: any LeaseStore
    private let fleet: (any Fleet)?
    var ledger: Ledger { Ledger(store) }

    /// Accesses the tenants in `store`; `fleet` is `nil` for read-only use or outside a member.
    package init(_ store: any LeaseStore, fleet: (any Fleet)? = nil) {
        self.store = store
        self.fleet = fleet
    }

    // MARK: Adding

    /// The writes that must accompany adding an object, a user or settings to the tenants `names`.
    ///
    /// They record that the tenants exist, and make the commit conflict with a concurrent removal.
    /// The call itself finishes any interrupted removal of these tenants, and reports new ones to
    /// ``NewTenants``.
    ///
    /// - Complexity: One read of the store, except for a tenant's first addition.
    package func admit(to names: Set<String>) async throws -> [LedgerWrite] {
        guard !names.isEmpty else { return [] }
        let guardKey = LedgerKind.removalTurn.prefix  // It changes when any tenant is removed.
        let keys = names.flatMap { [LedgerKind.addition.key($0), LedgerKind.removal.key($0)] }
        let found = try await ledger.values([guardKey] + keys)
        var writes = [LedgerWrite.expect(guardKey, found[guardKey].map { JSON.bytes($0) })]
        for name in names.sorted() {
            let addition = LedgerKind.addition.key(name)
            if found[addition] == nil { try await announce([name]) }
            try await finishRemoval(of: name, stored: found[LedgerKind.removal.key(name)])
            // A new random value makes a removal that has read the old one conflict.
            writes.append(.put(addition, JSON.bytes(Value.string(RequestID.random.text))))
        }
        return writes
    }

    /// Notifies ``NewTenants`` of the `names` that do not exist yet.
    ///
    /// - Throws: If an old member would expose the history of a removed tenant with the same name.
    func announce(_ names: Set<String>) async throws {
        for name in names.sorted() where try await !exists(name) {
            let outdated = fleet?.lacking(.recreatedTenants) ?? []
            if !outdated.isEmpty, try await removal(of: name) != nil {
                let problem = Problems.tenants.releaseShowsRemovedTenant(name, outdated)
                throw problem.with(extra: ["tenant": .string(name)])
            }
            try NewTenants.announce(name)
        }
    }

    // MARK: Queries

    /// Whether the tenant `name` has been created and not removed since.
    func exists(_ name: String) async throws -> Bool {
        let keys = [LedgerKind.addition.key(name), LedgerKind.settings.key(name)]
        guard name != Self.standard, try await ledger.values(keys).isEmpty else { return true }
        // Releases up to 0.2.0 did not record additions.
        for kind in ObjectKind.allCases
        where try await !objects(of: kind, ownedBy: name, limit: 1).isEmpty {
            return true
        }
        return try await hasUsers(name)
    }

    func requireTenant(of caller: Caller) async throws {
        // Any other caller has a token or role in the tenant, which implies that it exists.
        guard caller.clusterRole != nil else { return }
        guard try await exists(caller.tenant) else { throw Problem.noTenant(caller.tenant) }
    }

    /// Whether the job list has tombstones of the tenant `name` that postdate its last removal.
    func hasTombstones(_ name: String) async throws -> Bool {
        let removed = try await removal(of: name)?.revision ?? .zero
        for kind in ManifestKind.allCases.map(\.objectKind) {
            let found = try await store.objects(of: kind, in: name, limit: 1) {
                $0.revision > removed
            }
            if !found.isEmpty { return true }
        }
        return false
    }

    func hasUsers(_ name: String) async throws -> Bool {
        try await ledger.values(under: LedgerKind.user.prefix).contains {
            User($0.value).roles[name] != nil
        }
    }

    /// Reads the tenant's first `limit` objects of a kind from the store.
    func objects(
        of kind: ObjectKind,
        ownedBy name: String,
        limit: Int = .max
    ) async throws -> [ObjectRecord] {
        guard kind.owner != .cluster else { return [] }
        let namespace = kind.owner == .namedInBody ? "system" : name  // Where tokens are kept.
        return try await store.objects(of: kind, in: namespace, limit: limit) {
            !$0.isDeleted && ObjectKind.tenant(of: $0.key, body: $0.body) == name
        }
    }

    // MARK: Removing

    /// The writes for the commit that removes a tenant; get them before reading its contents.
    func writes(removing name: String) async throws -> [LedgerWrite] {
        let addition = LedgerKind.addition.key(name)
        let removal = LedgerKind.removal.key(name)
        let found = try await ledger.values([addition, removal])
        let begun = TenantRemoval.begun()
        // Delete the settings now, so that they never apply to a new tenant with this name.
        let settings = LedgerKind.allCases.filter { $0.owner == .tenant && $0 != .addition }
        var rest = settings.map { LedgerWrite.remove($0.key(name)) }
        rest.append(.put(LedgerKind.removalTurn.prefix, JSON.bytes(begun)))
        return LedgerWrite.replace(addition, found[addition], by: nil)
            + LedgerWrite.replace(removal, found[removal], by: begun) + rest
    }

    /// Deletes the ledger entries of tenants being removed; safe to run on several masters at once.
    package func finishRemovals() async throws {
        let removals = try await ledger.values(under: LedgerKind.removal.prefix)
        try await removals.attemptEach { removal in
            try await finishRemoval(of: removal.name, stored: removal.value)
        }
    }

    /// Deletes the ledger entries of the tenant `name`, if its removal is unfinished.
    func finishRemoval(of name: String) async throws {
        let stored = try await ledger.value(LedgerKind.removal.key(name))
        try await finishRemoval(of: name, stored: stored)
    }

    private func finishRemoval(of name: String, stored: Value?) async throws {
        guard let stored, !TenantRemoval(stored).isFinished else { return }
        try await TenantSweep(tenancy: self, tenant: name, begun: stored).run()
    }
}

extension [ObjectEdit] {
    /// The tenants in which these edits may create an object.
    package var growingTenants: Set<String> {
        reduce(into: []) { tenants, edit in
            if case .version = edit.expecting { return }  // The object exists already.
            let tenant = edit.body.flatMap { ObjectKind.tenant(of: edit.key, body: $0) }
            if let tenant { tenants.insert(tenant) }
        }
    }
}

extension Problem {
    /// The error for a tenant that does not exist or is not the caller's.
    ///
    /// It suggests a similar name from `known`, the tenants that the caller may see.
    package static func noTenant(_ name: String, among known: [String] = []) -> Self {
        Problems.tenants.noSuchTenant(name.sanitized, name.nearest(among: known))
    }
}

extension Ledger {
    /// Whether the cluster was created with `init --isolate-tenants`.
    package func isolatesTenants() async throws -> Bool {
        try await value(LedgerKind.tenantIsolation.prefix) == true
    }

    package func setIsolatesTenants(_ isolates: Bool) async throws {
        try await post([.setting(LedgerKind.tenantIsolation.prefix, to: isolates ? true : nil)])
    }
}
