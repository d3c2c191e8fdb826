// Records the results that a node reports for its runs, in the SQLite store.

package import LockLease
package import Vocabulary

extension SQLiteLeaseStore {
    package func finish(
        _ session: SessionID,
        completions: [Completion]
    ) throws(StoreError) -> [FinishOutcome] {
        try transact { file, model, _ throws(StoreError) in
            var runs: [StoredRun] = []
            for completion in completions {
                if let run = try file.storedRun(completion.run) { runs.append(run) }
            }
            try file.loadEnding(runs, into: &model)
        } call: { model, now in
            model.finish(session, completions: completions, at: now)
        }
    }
}
