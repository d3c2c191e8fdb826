// The ledger in PostgreSQL.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    static let ledgerQuery = "SELECT key, value FROM ledger WHERE key=ANY($1)"

    /// SQL for the tenants of the given jobs that have a quota.
    static let limitedTenants = """
        SELECT tenant FROM (SELECT DISTINCT tenant FROM cursor WHERE uid=ANY($1)) AS job
        WHERE EXISTS(SELECT 1 FROM ledger WHERE key='\(RunQuota.prefix)' || tenant)
        """

    package func ledger(keys: [String]) throws(StoreError) -> [String: [UInt8]] {
        try client.read(Self.ledgerQuery, [.texts(keys)]).ledger()
    }

    package func ledger(in range: LedgerRange, limit: Int) throws(StoreError) -> [LedgerEntry] {
        try client.read(
            "SELECT key, value FROM ledger WHERE key>$1 AND key<$2 ORDER BY key LIMIT $3",
            [.text(range.after), .text(range.before), .integer(bounded(limit))]
        ).all("the ledger") { LedgerEntry(key: $0.text(), value: $0.bytes()) }
    }

    package func post(_ writes: [LedgerWrite]) throws(StoreError) {
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, _ in model.countWrite() }
        try write(call, until: deadline) { _ throws(QueryFailure) in
            _ = try client.roundTrip([Step.begin], until: deadline)
            return Slice(settings: settings)
        }
    }

    /// Locks the whole ledger, since a missing key has no row to lock, and loads the keys of
    /// `writes`.
    func lockLedger(
        for writes: [LedgerWrite],
        _ slice: inout Slice,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) {
        let results = try client.roundTrip(
            [
                Step("SELECT pg_advisory_xact_lock($1::int4, -2)", [lockSpace]),
                Step(Self.ledgerQuery, [.texts(writes.loadedKeys)]),
                Step("SELECT \(SliceQuery.clock(1))", [clock]),
            ],
            until: deadline
        )
        let ledgerQuery = try client.decoding { () throws(StoreError) in try results[1].ledger() }
        slice.model.ledger.merge(ledgerQuery) { $1 }
        slice.setClock(results[2])
    }

    /// Locks the quotas of `tenants` to serialize their claims, and reads their usage.
    ///
    /// Runs may end concurrently, which only frees more capacity.
    func lockQuotas(
        of tenants: [String],
        _ slice: inout Slice,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) {
        let running = """
            SELECT wanted, (SELECT count(*) FROM open_run WHERE tenant=wanted)
            FROM unnest($1::text[]) AS wanted
            """
        let results = try client.roundTrip(
            [
                Step(
                    Self.ledgerQuery + " ORDER BY key FOR UPDATE",
                    [.texts(tenants.map(RunQuota.key))]
                ),
                Step(Self.ledgerQuery, [.texts(tenants.flatMap(RunQuota.useKeys))]),
                Step(running, [.texts(tenants)]),
            ],
            until: deadline
        )
        try client.decoding { () throws(StoreError) in
            for rows in results[...1] { slice.model.ledger.merge(try rows.ledger()) { $1 } }
            for (tenant, count) in try results[2].all("a count", { ($0.text(), $0.integer()) }) {
                slice.model.runningByTenant[tenant] = Int(count)
            }
        }
    }
}

extension Rows {
    func ledger() throws(StoreError) -> [String: [UInt8]] {
        Dictionary(try all("the ledger") { ($0.text(), $0.bytes()) }) { $1 }
    }
}
