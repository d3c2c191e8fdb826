// Restores a backup's runs and skipped scheduled times into PostgreSQL.

package import LockLease

extension PostgresLeaseStore {
    package func restore(past: [RunEvent]) throws(StoreError) {
        try transact {
            try loadSlice([
                .begin,
                // A missing job has no row to lock, and must not be created meanwhile.
                .plain(listLock),
                clockRead,
                .jobs(where: "uid=ANY($1)", [.texts(past.jobs)], .locking),
                .closedRuns(where: "id=ANY($1)", [.texts(past.runIDs)]),
            ])
        } decide: { model, now in
            model.restore(past: past, at: now)
        }
    }
}
