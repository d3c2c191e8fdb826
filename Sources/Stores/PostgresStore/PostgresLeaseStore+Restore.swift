// Restoring a backup's runs and skips into PostgreSQL.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    package func restore(past: [RunEvent]) throws(StoreError) {
        let deadline = client.deadline()
        let call = WriteCall<Void>(counter: .store) { model, now throws(StoreError) in
            model.restore(past: past, at: now)
        }
        try write(call, until: deadline) { _ throws(QueryFailure) in
            let results = try client.roundTrip(
                [
                    Step.begin,
                    // Lock the job list: a missing job has no row to lock, and must not be created
                    // meanwhile.
                    Step(SliceQuery.lockList, [lockSpace]),
                    Step("SELECT \(SliceQuery.clock(1))", [clock]),
                    Step(SliceQuery.cursors(where: "uid=ANY($1)", .locking), [.texts(past.jobs)]),
                    Step(SliceQuery.closedRuns, [.texts(past.runIDs)]),
                ],
                until: deadline
            )
            return try client.decoding { () throws(StoreError) in
                var slice = Slice(settings: settings)
                slice.setClock(results[2])
                try slice.addJobs(results[3])
                try slice.addRuns(results[4])
                return slice
            }
        }
    }
}
