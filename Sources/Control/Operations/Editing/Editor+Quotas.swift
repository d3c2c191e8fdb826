// Enforces quotas on edits: the number of objects of each kind, and log space.

internal import Documents
internal import JobList
internal import LockLease
package import Manifests
package import Vocabulary

extension Editor {
    /// Caps on the log space of one job and of a tenant, which keep the sums from overflowing.
    fileprivate static let logBytesCap = (job: 0x1p48, tenant: 1 << 60)
    /// The most pulls from the store in one wait for the replica.
    private static let pullLimit = 3

    /// Reads a tenant's settings, with one read of the store.
    package func tenant(_ name: String) async throws -> TenantSpec {
        try await ledger.tenant(name).spec
    }

    /// Refuses `edits` that would take their tenant over a quota; edits that add nothing pass.
    ///
    /// - Returns: Writes that make the commit fail if another master has added something meanwhile.
    func admit(_ edits: [ObjectEdit]) async throws -> [LedgerWrite] {
        guard let first = edits.first(where: { $0.body != nil && $0.key.kind.quota != nil }) else {
            return []
        }
        // Tokens are stored under `system`, so their own tenant is read from the body.
        var name = first.key.tenant
        if first.key.kind == .token {
            name = JSON.parseIfValid(first.body ?? [])?.text("tenant") ?? ""
        }
        let guardKey = LedgerKind.editTurn.key(name)
        let found = try await ledger.values(StoredTenant.keys(of: name) + [guardKey])
        let limits = try StoredTenant(name, among: found).spec.quotas
        let quotas = Quota.allCases.filter { quota in
            limits[quota] != nil && edits.contains { $0.key.kind == quota.kind }
        }
        guard !quotas.isEmpty else { return [] }
        try await catchUp()
        for quota in quotas {
            var more = 0
            for edit in edits where edit.key.kind == quota.kind {
                let former = try await replica.object(edit.sourceKey)
                more += quota.use(by: edit.body) - quota.use(by: former?.body)
            }
            guard more > 0, let limit = limits[quota] else { continue }
            let used = try await use(of: quota, in: name)
            try quota.requireCapacity(for: more, used: used, limit: limit, in: name)
        }
        return LedgerWrite.renew(guardKey, found[guardKey])
    }

    /// Waits until this member's replica has everything that the store had at the call.
    func catchUp() async throws {
        try await catchUp(to: storeRevision())
    }

    func storeRevision() async throws -> Revision {
        try await store.identify().head.revision
    }

    /// Waits until this member's replica has reached `head`.
    package func catchUp(to head: Revision) async throws {
        // Retry, since a shared pull fails for all callers if the one that began it is cancelled.
        var pulls = 0
        while await replica.position().revision < head {
            guard pulls < Self.pullLimit else {
                throw Problems.edits.listBehind()
            }
            pulls += 1
            _ = await tailer.catchUp()
        }
    }

    /// How much of `quota` a tenant uses now.
    ///
    /// - Complexity: O(items counted); for log space, every job is read.
    package func use(of quota: Quota, in tenant: String) async throws -> Int {
        var sum = 0
        switch quota {
        case .jobs, .calendars, .channels, .templates, .policies, .pools, .secrets:
            guard let kind = quota.kind else { preconditionFailure("\(quota) counts no kind") }
            sum = try await replica.count(kind: kind, tenant: tenant)
        case .users:
            let accounts = Accounts(store: store) { [clock] in clock.now }
            sum = try await accounts.users().count { $0.roles[tenant] != nil }
        case .messages: sum = try await MessageLog(store).posted(by: tenant, at: clock.now)
        case .timers:
            let jobs = try await timerSummary().jobs.values
            sum = jobs.filter { $0.name?.tenant == tenant }.map(\.total).reduce(0, +)
        case .logBytes:
            try await replica.forEach(.job, in: tenant) {
                sum = min(Self.logBytesCap.tenant, sum + quota.use(by: $0.body))
            }
        case .tokens:
            try await replica.forEach(.token, in: "system") {
                sum += TokenScope($0)?.tenant == tenant ? 1 : 0
            }
        case .running:
            sum =
                try await store.openRuns { $0.tenant = tenant }.count
                + store.openTimerRuns(in: tenant).count
        case .starts:
            sum = try await store.starts(of: tenant, at: clock.now)
        }
        return sum
    }
}

extension Quota {
    /// Throws if adding `more` to `used` would take `tenant` over `limit`.
    func requireCapacity(for more: Int, used: Int, limit: Int, in tenant: String) throws {
        guard used + more > limit else { return }
        let (allowed, present, added) = (formatted(limit), formatted(used), formatted(more))
        let wanted = formatted(used + more)
        throw Problems.edits.overQuota(tenant, rawValue, allowed, present, added, wanted).with(
            extra: [
                "quota": .string(rawValue), "limit": .of(limit), "used": .of(used),
                "tenant": .string(tenant),
            ])
    }

    /// How much of this quota the object with `body` uses.
    ///
    /// For log space, this is the most that the job's retention allows, not what its logs take now.
    fileprivate func use(by body: [UInt8]?) -> Int {
        guard let body, !body.isEmpty else { return 0 }
        guard self == .logBytes else { return 1 }
        let keep = JobDocument.salvage(body)?.job.spec.keep ?? Retention()
        return Int(min(Editor.logBytesCap.job, Double(keep.logBytes) * Double(keep.runs)))
    }
}
