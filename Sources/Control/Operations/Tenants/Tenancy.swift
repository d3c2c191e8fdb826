// When a tenant begins and ends.

internal import Documents
internal import Gossip
package import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

/// Knows from the store alone which tenants there are, and keeps additions and removals apart.
///
/// Whatever gives a tenant something new posts the writes of ``admit(to:)``, and a removal posts
/// those of ``writes(removing:)``. Of two such commits that overlap, the later one fails as
/// overtaken. Additions do not get in each other's way.
package struct Tenancy: Sendable {
    /// Is always there.
    package static let standard = ObjectKey.standardTenant

    let store: any LeaseStore
    private let fleet: (any Fleet)?
    var ledger: Ledger { Ledger(store) }

    /// `fleet`: `nil` for whoever only reads, or is no member and so knows of no others.
    package init(_ store: any LeaseStore, fleet: (any Fleet)? = nil) {
        self.store = store
        self.fleet = fleet
    }

    // MARK: Adding

    /// The writes for a commit that gives each tenant of `names` an object, a user or settings.
    ///
    /// It finishes a removal that a master has left half done, and tells ``NewTenants``.
    ///
    /// - Complexity: One read of the store, but for a tenant's first addition.
    package func admit(to names: Set<String>) async throws(Problem) -> [LedgerWrite] {
        guard !names.isEmpty else { return [] }
        let turn = LedgerKind.removalTurn.prefix
        let found = try await ledger.values(
            [turn] + names.flatMap { [LedgerKind.addition.key($0), LedgerKind.removal.key($0)] }
        )
        var writes = [LedgerWrite.expect(turn, found[turn].map { JSON.bytes($0) })]
        for name in names.sorted() {
            let addition = LedgerKind.addition.key(name)
            if found[addition] == nil { try await announce([name]) }
            try await finishRemoval(of: name, stored: found[LedgerKind.removal.key(name)])
            writes.append(.put(addition, JSON.bytes(Value.string(RequestID.random.text))))
        }
        return writes
    }

    /// Tells ``NewTenants`` of those of `names` that are not there yet.
    ///
    /// - Throws: That a member would show one of them the past of a removed namesake.
    func announce(_ names: Set<String>) async throws(Problem) {
        for name in names.sorted() where try await !exists(name) {
            try await demandHiddenPast(of: name)
            try NewTenants.announce(name)
        }
    }

    private func demandHiddenPast(of name: String) async throws(Problem) {
        let outdated = fleet?.lacking(.remadeTenants) ?? []
        guard !outdated.isEmpty, try await removal(of: name) != nil else { return }
        throw Refusals.tenants.releaseShowsRemovedTenant(name, outdated).with(extra: [
            "tenant": .string(name)
        ])
    }

    // MARK: What there is

    /// Whether something has made the tenant `name`, and nobody has removed it since.
    func exists(_ name: String) async throws(Problem) -> Bool {
        let keys = [LedgerKind.addition.key(name), LedgerKind.settings.key(name)]
        guard name != Self.standard, try await ledger.values(keys).isEmpty else { return true }
        // Releases up to 0.2.0 noted no additions.
        for kind in ObjectKind.allCases
        where try await !objects(of: kind, ownedBy: name, limit: 1).isEmpty {
            return true
        }
        return try await hasUsers(name)
    }

    /// Refuses a caller who acts in a tenant that is not there.
    func demandTenant(of caller: Caller) async throws(Problem) {
        // Anybody else has a token or a role in the tenant, which makes it exist.
        guard caller.clusterRole != nil else { return }
        guard try await exists(caller.tenant) else { throw Problem.noTenant(caller.tenant) }
    }

    /// Whether the list remembers something that a tenant `name` has deleted, and was not removed.
    func hasTombstones(_ name: String) async throws(Problem) -> Bool {
        let line = try await removal(of: name)?.revision ?? .zero
        for kind in ManifestKind.allCases.map(\.objectKind) {
            let found = try await ask { () async throws(StoreError) in
                try await store.objects(of: kind, in: name, limit: 1) { $0.revision > line }
            }
            if !found.isEmpty { return true }
        }
        return false
    }

    func hasUsers(_ name: String) async throws(Problem) -> Bool {
        try await ledger.values(under: LedgerKind.user.prefix).contains {
            User($0.value).roles[name] != nil
        }
    }

    /// The first `limit` objects of a kind that are the tenant's, as the store has them.
    func objects(
        of kind: ObjectKind,
        ownedBy name: String,
        limit: Int = .max
    ) async throws(Problem) -> [ObjectRecord] {
        guard kind.owner != .cluster else { return [] }
        let place = kind.owner == .namedInBody ? "system" : name
        return try await ask { () async throws(StoreError) in
            try await store.objects(of: kind, in: place, limit: limit) {
                !$0.isDeleted && ObjectKind.tenant(of: $0.key, body: $0.body) == name
            }
        }
    }

    // MARK: Removing

    /// The writes for the commit that ends a tenant; get them before looking at what it has.
    func writes(removing name: String) async throws(Problem) -> [LedgerWrite] {
        let addition = LedgerKind.addition.key(name)
        let removal = LedgerKind.removal.key(name)
        let found = try await ledger.values([addition, removal])
        let begun = TenantRemoval.begun()
        // Its settings go at once, so that no edit of the next tenant is held to them.
        let settings = LedgerKind.allCases.filter { $0.owner == .tenant && $0 != .addition }
        var rest = settings.map { LedgerWrite.remove($0.key(name)) }
        rest.append(.put(LedgerKind.removalTurn.prefix, JSON.bytes(begun)))
        return LedgerWrite.replace(addition, found[addition], by: nil)
            + LedgerWrite.replace(removal, found[removal], by: begun) + rest
    }

    /// Clears the ledger of the tenants whose removal has begun; any number of masters may.
    package func finishRemovals() async throws(Problem) {
        try await ledger.values(under: LedgerKind.removal.prefix).attemptEach {
            name,
            stored async throws(Problem) in
            try await finishRemoval(of: name, stored: stored)
        }
    }

    /// The same for one tenant.
    func finishRemoval(of name: String) async throws(Problem) {
        try await finishRemoval(
            of: name,
            stored: try await ledger.value(LedgerKind.removal.key(name))
        )
    }

    private func finishRemoval(of name: String, stored: Value?) async throws(Problem) {
        guard let stored, !TenantRemoval(stored).isFinished else { return }
        try await TenantSweep(tenancy: self, tenant: name, begun: stored).run()
    }

    /// Calls the store, with its failures as refusals.
    func ask<Answer>(
        _ question: () async throws(StoreError) -> Answer
    ) async throws(Problem) -> Answer {
        do throws(StoreError) { return try await question() } catch { throw Problem(error) }
    }
}

extension [ObjectEdit] {
    /// The tenants to which these may give an object that they did not have.
    package var growingTenants: Set<String> {
        Set(
            compactMap { edit -> String? in
                if case .version = edit.expecting { return nil }
                return edit.body.flatMap { ObjectKind.tenant(of: edit.key, body: $0) }
            }
        )
    }
}

extension Problem {
    /// The refusal of a tenant that is not there, or is somebody else's.
    ///
    /// `known`: Tenants that the caller may hear of; one with a like name is offered.
    package static func noTenant(_ name: String, among known: [String] = []) -> Self {
        Refusals.tenants.noSuchTenant(name.plain, name.nearest(among: known))
    }
}
