// The boundary between a removed tenant and a later tenant with the same name.

package import LockLease
package import Vocabulary

/// The positions of the cluster-wide histories when a tenant was last removed.
///
/// Runs, tombstones, feeds and the audit log are pruned by age. The tenant's entries up to these
/// positions are hidden from a later tenant with the same name. No clock is involved.
package struct TenantRemoval: Equatable, Sendable {
    /// The revision of the job list.
    package let revision: Revision
    /// The position in the store's event feed.
    package let events: EventPosition
    /// The number of the audit log's newest entry.
    let auditNumber: Int64
    /// Whether the tenant's ledger entries are deleted; until then all its history is hidden.
    let isFinished: Bool

    /// A finished removal at the current positions of `store`.
    init(endingIn store: any LeaseStore) async throws(StoreError) {
        revision = try await store.identify().head.revision
        events = try await store.eventHead()
        auditNumber = try await store.audit(limit: 1).first?.number ?? 0
        isFinished = true
    }

    /// Decodes a stored removal; an unfinished one gets the highest positions, hiding everything.
    init(_ value: Value) {
        let stored = Revision(value.text("revision"))
        revision = stored ?? Revision(epoch: .max, sequence: .max)
        events = EventPosition(
            epoch: UInt32(clamping: value["epoch"]?.integer ?? .max),
            commit: value["commit"]?.integer ?? .max
        )
        auditNumber = value["audit"]?.integer ?? .max
        isFinished = stored != nil
    }

    /// A unique value to store for a removal that has just begun.
    static func begun() -> Value { ["turn": .string(RequestID.random.text)] }

    /// Whether `record` is a tombstone that the removed tenant has left.
    func hides(_ record: ObjectRecord) -> Bool { record.isDeleted && record.revision <= revision }

    var value: Value {
        [
            "revision": .string(revision.description), "epoch": .integer(Int64(events.epoch)),
            "commit": .integer(events.commit), "audit": .integer(auditNumber),
        ]
    }
}

extension Tenancy {
    /// The last removal of a tenant called `name`, if there was one.
    package func removal(of name: String) async throws -> TenantRemoval? {
        try await ledger.value(LedgerKind.removal.key(name)).map { TenantRemoval($0) }
    }

    /// The run `id`, if it belongs to `tenant` and not to a removed tenant with the same name.
    package func run(_ id: RunID, of tenant: String) async throws -> RunRecord? {
        let run = try await store.anyRun(id)
        guard let run, run.name.tenant == tenant else { return nil }
        return try await excludingRemoved([run], of: tenant).first
    }

    /// The runs that match `filter`, excluding those of a removed tenant with the filter's name.
    package func runs(_ filter: RunFilter) async throws -> [RunRecord] {
        let runs = try await store.runs(filter)
        guard let tenant = filter.tenant else { return runs }
        return try await excludingRemoved(runs, of: tenant)
    }

    /// The object `key` or its tombstone, unless the tombstone belongs to a removed tenant.
    package func objectOrTombstone(_ key: ObjectKey) async throws -> ObjectRecord? {
        let record = try await store.object(key)
        guard let record, record.isDeleted, let removal = try await removal(of: key.tenant) else {
            return record
        }
        return removal.hides(record) ? nil : record
    }

    private func excludingRemoved(
        _ runs: [RunRecord],
        of tenant: String
    ) async throws -> [RunRecord] {
        // No tenant is removed while one of its runs is open.
        guard runs.contains(where: { !$0.state.isOpen }),
            let removal = try await removal(of: tenant)
        else { return runs }
        return runs.filter { $0.revision > removal.revision }
    }
}
