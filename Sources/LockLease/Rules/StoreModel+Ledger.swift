// The ledger, and the run quotas stored in it.

package import Vocabulary

extension StoreModel {
    /// Performs `call` and, if it changes anything, applies `writes` atomically with it.
    package mutating func posting<Answer>(
        _ writes: [LedgerWrite],
        at now: Instant,
        with call: (inout Self) throws(StoreError) -> Answer
    ) throws(StoreError) -> Answer {
        guard !writes.isEmpty else { return try call(&self) }
        var after = self
        let response = try call(&after)
        if after.counters != counters { try after.apply(writes, at: now) }
        self = after
        return response
    }

    package mutating func apply(_ writes: [LedgerWrite], at now: Instant) throws(StoreError) {
        for case .expect(let key, let value) in writes where ledger[key] != value {
            throw .ledgerChanged(key)
        }
        for write in writes {
            switch write {
            case .expect: break
            case .put(let key, let value): ledger[key] = value
            case .remove(let key): ledger[key] = nil
            case .audit(let entry):
                let last = Int64(String(decoding: ledger[AuditEntry.counter] ?? [], as: UTF8.self))
                let number = max((last ?? 0) + 1, AuditEntry.firstNumber(at: now))
                ledger[AuditEntry.counter] = Array("\(number)".utf8)
                ledger[AuditEntry.key(number)] = entry.bytes
            }
        }
    }

    /// Counts `count` more runs against the quota of `tenant`, unless they would exceed it.
    mutating func admit(_ count: Int, of tenant: String) throws(ClaimRefusal) {
        guard count > 0, let (remaining, refusal) = remainingQuota(of: tenant) else { return }
        guard count <= remaining else { throw refusal }
        countStarts(count, of: tenant)
        runningByTenant[tenant]? += count
    }

    /// Counts `count` starts against the hourly quota of `tenant`.
    mutating func countStarts(_ count: Int, of tenant: String) {
        var starts = StartWindow(ledger[StartWindow.key(tenant)], at: now)
        starts.add(count)
        ledger[StartWindow.key(tenant)] = starts.bytes
    }

    func runQuota(of tenant: String) -> RunQuota? {
        guard !ledger.isEmpty, let bytes = ledger[RunQuota.key(tenant)] else { return nil }
        return ifValid { try RunQuota(bytes) }
    }

    /// How many more runs `tenant` may start, and the quota that refuses more; `nil` without one.
    mutating func remainingQuota(of tenant: String) -> (count: Int, refusal: ClaimRefusal)? {
        guard let quota = runQuota(of: tenant) else { return nil }
        let others =
            runningByTenant[tenant] ?? openRuns.count { runs[$0]?.record.name.tenant == tenant }
        let running = others + TimerUsage.count(ledger[TimerUsage.key(tenant: tenant)])
        facts?.consult(.ledger(StartWindow.key(tenant)))
        let starts = StartWindow(ledger[StartWindow.key(tenant)], at: now).count
        let (runLimit, startLimit) = (quota.running ?? .max, quota.starts ?? .max)
        return runLimit - running <= startLimit - starts
            ? (runLimit - running, .runningQuota(limit: runLimit))
            : (startLimit - starts, .startsQuota(limit: startLimit))
    }

    /// The tenants of the jobs that are loaded into this model.
    package var tenants: Set<String> { Set(jobs.values.lazy.map(\.cursor.name.tenant)) }
}

extension [LedgerWrite] {
    /// The keys that the result depends on; a back end must guard them against concurrent changes.
    package var decidingKeys: Set<String> {
        var keys: Set<String> = []
        for case .expect(let key, _) in self { keys.insert(key) }
        for case .audit in self { keys.insert(AuditEntry.counter) }
        return keys
    }

    /// The keys that a back end has to load.
    package var loadedKeys: [String] {
        var keys = decidingKeys
        for case .remove(let key) in self { keys.insert(key) }
        return keys.sorted()
    }
}
