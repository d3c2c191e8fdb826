// The ledger in etcd: key-value records beside the job list, such as users, quotas and totals.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    package func ledger(keys names: [String]) async throws(StoreError) -> [String: [UInt8]] {
        try await ready()
        var slice = slice()
        try await load(ledger: names, into: &slice)
        return slice.model.ledger
    }

    package func ledger(in range: LedgerRange, limit: Int) async throws(StoreError) -> [LedgerEntry]
    {
        try await ready()
        // `after` is exclusive, and appending a NUL byte gives the first key beyond it.
        let (start, end) = (keys.ledger(range.after + "\0"), keys.ledger(range.before))
        guard limit > 0, start < end else { return [] }
        return try await read([KeyRange(start: start, end: end.bytes, limit: bounded(limit))])
            .responses[0].entries.map {
                LedgerEntry(key: keys.ledgerKey(of: $0.key), value: $0.value)
            }
    }

    package func post(_ writes: [LedgerWrite]) async throws(StoreError) {
        try await ready()
        try await withTurn("writing key-value records") { turn throws(StoreError) in
            while true {
                var slice = slice()
                var model = slice.model
                model.countWrite()  // Without a change, the next call would drop the writes.
                try await post(writes, &slice, &model)
                if try await write(slice, model, .whole, in: &turn) != nil { return }
                try await wait(for: &turn)  // Another writer came first, so try again.
            }
        }
    }

    /// Adds the ledger `writes` that accompany a call to `model`, without sending them.
    ///
    /// They are dropped if the call changed nothing, that is, if `model` still has the counters of
    /// `slice`, the data read from etcd.
    func post(
        _ writes: [LedgerWrite],
        _ slice: inout EtcdSlice,
        _ model: inout StoreModel
    ) async throws(StoreError) {
        guard !writes.isEmpty, model.counters != slice.model.counters else { return }
        try await load(ledger: writes.loadedKeys, into: &slice)
        slice.ledgerConditions = writes.decidingKeys.map(keys.ledger).map(slice.unchanged)
        for key in writes.loadedKeys { model.ledger[key] = slice.model.ledger[key] }
        try model.apply(writes, at: gateway.clock)
    }

    func load(
        ledger names: [String],
        at revision: Int64 = 0,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let reading = try await read(names.map { .one(keys.ledger($0)) }, at: revision)
        slice.add(ledger: names, reading.responses)
    }

    /// Reads the quotas of the slice's tenants, and their use; `known` has the keys of all quotas.
    ///
    /// - Complexity: O(open runs of the fleet) under a quota: etcd has no index of them by tenant.
    func loadQuotas(
        _ known: RangeResponse,
        at revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        cache.quotas = Set(known.entries.map { keys.ledgerKey(of: $0.key) })
        let tenants = slice.model.tenants.filter { cache.quotas.contains(RunQuota.key($0)) }
        guard !tenants.isEmpty else { return }
        try await load(
            ledger: tenants.map(RunQuota.key) + tenants.flatMap(RunQuota.useKeys),
            at: revision,
            into: &slice
        )
        var running: [UID] = []
        try await allPages(under: keys.open, at: revision, size: 1_000) { entries in
            running += entries.map { UID(String(decoding: $0.value, as: UTF8.self)) }
        }
        // A job never changes its tenant, so the cache is reliable here.
        var owners = running.reduce(into: [UID: String]()) {
            $0[$1] = cache[$1]?.policy?.name.tenant
        }
        var others = self.slice()
        try await load(jobs: Array(Set(running).subtracting(owners.keys)), into: &others)
        owners.merge(others.model.jobs.mapValues(\.cursor.name.tenant)) { $1 }
        for tenant in tenants {
            slice.model.runningByTenant[tenant] = running.count { owners[$0] == tenant }
        }
    }
}

extension EtcdSlice {
    mutating func add(ledger names: [String], _ responses: [RangeResponse]) {
        for (name, response) in zip(names, responses) {
            model.ledger[name] = add(keys.ledger(name), response)?.value
        }
    }

    /// The conditions that each tenant still has no quota, or has started nothing since the read.
    var quotaConditions: [KeyCondition] {
        model.tenants.sorted().map { tenant in
            let isLimited = model.runningByTenant[tenant] != nil  // Counted only under a quota.
            return unchanged(
                keys.ledger(isLimited ? StartWindow.key(tenant) : RunQuota.key(tenant))
            )
        }
    }
}

extension StoreDelta {
    func ledgerOperations(_ keys: StoreKeys) -> [KeyOperation] {
        ledger.removed.map { .delete(keys.ledger($0)) }
            + ledger.put.map { .put(keys.ledger($0.key), $0.value) }
    }
}
