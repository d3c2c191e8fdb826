internal import Documents
internal import LockLease
internal import Vocabulary

/// Deletes a tenant's entries of every ``LedgerKind`` in small commits, then completes its removal.
///
/// It can be interrupted, restarted, and run on several masters at once. Each commit requires that
/// the removal is still in progress, so a slow sweep cannot harm a new tenant with the same name.
struct TenantSweep {
    private static let pageSize = 100
    /// Thrown internally to abort the sweep.
    private static let finishedElsewhere = Problems.tenants.finishedElsewhere()
    /// The kinds that the notifier caches and would write back.
    private static let notifiersKinds: Set<LedgerKind> = [.incident, .inbox, .outbox, .notifier]

    let tenancy: Tenancy
    let tenant: String
    /// The record that was stored when this removal began; the sweep stops if it has changed.
    let begun: Value

    private var store: any LeaseStore { tenancy.store }
    private var ledger: Ledger { tenancy.ledger }
    private var removalKey: String { LedgerKind.removal.key(tenant) }

    func run() async throws {
        // Aggregate now, or the totals of the tenant's last runs would be written after the sweep.
        try await store.addUpRuns()
        let jobs = try await store.objects(of: .job, in: tenant, where: \.isDeleted).map(\.uid.text)
        do {
            for kind in LedgerKind.allCases { try await clear(kind, jobs: jobs) }
            let notifier = try await ledger.value(MessageKeys.notifier)
            if let notifier, NotifierRecord.forgetting(tenant, in: notifier) != notifier {
                // Even without writes, this removes the tenant from the notifier's record.
                try await commit([], of: .notifier)
            }
            let end = try await TenantRemoval(endingIn: store)
            try await commit([.put(removalKey, JSON.bytes(end.value))], of: .removal)
        } catch  where error.problem == Self.finishedElsewhere {}
    }

    private func clear(_ kind: LedgerKind, jobs: [String]) async throws {
        switch kind.owner {
        case .cluster: break
        case .tenant: try await clear(kind, keys: [tenant])
        case .tenantAnd(let separator): try await clear(kind, under: tenant + separator)
        case .dayAndTenant:
            for day in try await days(of: kind) {
                try await clear(kind, under: "\(day)/\(tenant):")
                try await clear(kind, keys: ["\(day)/\(tenant)"])
            }
        case .job: try await clear(kind, keys: jobs)
        case .jobAndSuffix:
            for job in jobs { try await clear(kind, under: job + "/") }
        case .message:
            try await forEachMessagePage { ids in
                try await clear(kind, keys: ids + ids.map { $0 + MessageKeys.withdrawal })
            }
        case .messageAndSuffix:
            try await forEachMessagePage { ids in
                var keys: [String] = []
                for id in ids {
                    keys += try await store.ledger(under: kind.key(id + "/")).map(\.key)
                }
                try await remove(keys, of: kind)
            }
        case .namedInValue:
            // The notifier may add entries until the first commit has made it reload.
            while case let own = try await keysNamingTenant(of: kind), !own.isEmpty {
                try await remove(own, of: kind)
            }
        }
    }

    // MARK: Finding

    private func keysNamingTenant(of kind: LedgerKind) async throws -> [String] {
        try await ledger.values(under: kind.prefix)
            .filter { $0.value.text("tenant") == tenant }.map { kind.key($0.name) }
    }

    /// The days for which any tenant has an entry, at one read per day.
    private func days(of kind: LedgerKind) async throws -> [String] {
        var days: [String] = []
        var range = LedgerRange(under: kind.prefix)
        while let first = try await ledger.entries(in: range, limit: 1).first {
            let day = String(first.key.dropFirst(kind.prefix.count).prefix { $0 != "/" })
            days.append(day)
            range.after = LedgerRange(under: kind.key(day)).before  // Skips the rest of the day.
        }
        return days
    }

    private func forEachMessagePage(_ visit: ([String]) async throws -> Void) async throws {
        var range = LedgerRange(under: MessageKeys.log(of: tenant))
        while case let lines = try await ledger.entries(in: range, limit: Self.pageSize),
            let last = lines.last
        {
            let ids = lines.map { String(decoding: $0.value, as: UTF8.self) }
            try await visit(ids)
            range.after = last.key
        }
    }

    // MARK: Removing

    private func clear(_ kind: LedgerKind, keys suffixes: [String]) async throws {
        for page in suffixes.slices(ofAtMost: Self.pageSize) {
            let keys = page.map { kind.key($0) }
            let found = try await store.ledger(keys: keys)
            try await remove(found.keys.sorted(), of: kind)
        }
    }

    private func clear(_ kind: LedgerKind, under rest: String) async throws {
        let range = LedgerRange(under: kind.key(rest))
        while case let entries = try await ledger.entries(in: range, limit: Self.pageSize),
            !entries.isEmpty
        {
            try await remove(entries.map(\.key), of: kind)
        }
    }

    private func remove(_ keys: [String], of kind: LedgerKind) async throws {
        for page in keys.slices(ofAtMost: Self.pageSize) {
            try await commit(page.map { .remove($0) }, of: kind)
        }
    }

    /// Commits `writes`, provided that this removal is still in progress.
    ///
    /// If the notifier caches entries of `kind`, the commit also removes the tenant from the
    /// notifier's record and makes it reload, even if `writes` is empty.
    private func commit(_ writes: [LedgerWrite], of kind: LedgerKind) async throws {
        try await Ledger.retrying {
            let found = try await ledger.values([removalKey, MessageKeys.notifier])
            guard found[removalKey] == begun else { throw Self.finishedElsewhere }
            var guards = [LedgerWrite.expect(removalKey, JSON.bytes(begun))]
            // The random `turn` changes the record, so the notifier stops committing and reloads.
            if Self.notifiersKinds.contains(kind), let record = found[MessageKeys.notifier] {
                let next = NotifierRecord.forgetting(tenant, in: record)
                    .with(["turn": .string(RequestID.random.text)])
                guards += LedgerWrite.replace(MessageKeys.notifier, record, by: next)
            }
            try await ledger.post(guards + writes)
        }
    }
}
