// The ledger in PostgreSQL: key-value records beside the job list, such as users and quotas.

package import LockLease
internal import Postgres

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
        try transact(posting: writes) {
            try loadSlice([.begin])
        } decide: { model, _ in
            model.countWrite()
        }
    }

    /// Locks the whole ledger (advisory lock -2), since a missing key has no row to lock, and loads
    /// the keys of `writes`.
    func lockLedger(for writes: [LedgerWrite], _ slice: inout Slice) throws {
        let lock = Step("SELECT pg_advisory_xact_lock($1::int4, -2)", [lockSpace])
        try extend(&slice, with: [.plain(lock), .ledger(writes.loadedKeys), clockRead])
    }

    /// Reads the quotas of `tenants` and their usage; `locking` them serializes their claims.
    ///
    /// Runs may end concurrently, which only frees more capacity.
    func loadQuotas(of tenants: [String], locking: Bool = true, _ slice: inout Slice) throws {
        let running = """
            SELECT wanted, (SELECT count(*) FROM open_run WHERE tenant=wanted)
            FROM unnest($1::text[]) AS wanted
            WHERE EXISTS(SELECT 1 FROM ledger WHERE key='\(RunQuota.prefix)' || wanted)
            """
        let reads: [SliceRead] = [
            .ledger(tenants.map(RunQuota.key), locking: locking),
            .ledger(tenants.flatMap(RunQuota.useKeys)),
            .plain(Step(running, [.texts(tenants)])),
        ]
        let results = try extend(&slice, with: reads)
        for (tenant, count) in try results[2].all("a count", { ($0.text(), $0.integer()) }) {
            slice.model.runningByTenant[tenant] = Int(count)
        }
    }
}

extension Rows {
    func ledger() throws(StoreError) -> [String: [UInt8]] {
        Dictionary(try all("the ledger") { ($0.text(), $0.bytes()) }) { $1 }
    }
}
