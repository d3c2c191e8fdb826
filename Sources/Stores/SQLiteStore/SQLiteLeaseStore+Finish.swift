// Records the results that a node reports for its runs, in the SQLite store.

package import LockLease
package import Vocabulary

extension SQLiteLeaseStore {
    package func finish(
        _ session: SessionID,
        completions: [Completion]
    ) throws(StoreError) -> [FinishOutcome] {
        try transact { file, model, _ in
            let runs = try completions.compactMap { try file.storedRun($0.run) }
            try file.loadEnding(runs, into: &model)
        } call: { model, now in
            model.finish(session, completions: completions, at: now)
        }
    }
}
