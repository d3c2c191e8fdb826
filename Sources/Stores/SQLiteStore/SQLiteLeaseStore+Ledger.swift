// The ledger in SQLite: key-value records beside the job list, such as users, quotas and totals.

package import LockLease
internal import SQLite

extension SQLiteLeaseStore {
    package func ledger(keys: [String]) throws(StoreError) -> [String: [UInt8]] {
        try read { file in
            var values: [String: [UInt8]] = [:]
            for key in keys { values[key] = try file.ledger(key) }
            return values
        }
    }

    package func ledger(in range: LedgerRange, limit: Int) throws(StoreError) -> [LedgerEntry] {
        try file().rows(
            "SELECT key, value FROM ledger WHERE key>? AND key<? ORDER BY key LIMIT ?",
            [.text(range.after), .text(range.before), .integer(bounded(limit))]
        ) { LedgerEntry(key: $0.text(0), value: $0.blob(1)) }
    }

    package func post(_ writes: [LedgerWrite]) throws(StoreError) {
        try transact(posting: writes, call: { model, _ in model.countWrite() })
    }
}

extension StoreFile {
    func ledger(_ key: String) throws(StoreError) -> [UInt8]? {
        try first("SELECT value FROM ledger WHERE key=?", [.text(key)]) { $0.blob(0) }
    }

    func put(_ changes: Changes<String, [UInt8]>) throws {
        for key in changes.removed { try run("DELETE FROM ledger WHERE key=?", [.text(key)]) }
        for entry in changes.put { try putLedger(entry.key, entry.value) }
    }

    func putLedger(_ key: String, _ value: [UInt8]) throws {
        try run("INSERT OR REPLACE INTO ledger VALUES(?, ?)", [.text(key), .blob(value)])
    }

    /// Reads the quotas of the tenants in `model`, and how much of them is used.
    func loadQuotas(into model: inout StoreModel) throws {
        for tenant in model.tenants {
            guard let quota = try ledger(RunQuota.key(tenant)) else { continue }
            model.ledger[RunQuota.key(tenant)] = quota
            for key in RunQuota.useKeys(tenant) { model.ledger[key] = try ledger(key) }
            model.runningByTenant[tenant] = try first(
                "SELECT count(*) FROM run INDEXED BY run_open WHERE state='open' AND tenant=?",
                [.text(tenant)]
            ) { Int($0.integer(0)) }
        }
    }
}
