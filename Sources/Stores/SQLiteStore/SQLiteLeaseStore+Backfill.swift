// Backfills in the embedded store.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> [BackfillVerdict] {
        order.check()
        return try transact(posting: writes) { file, model, _ in
            if let verdicts = try file.recordedOutcome(id, unpack: { $0.backfill(of: order) }) {
                model.requests[id] = .backfill(verdicts)
            } else {
                try file.load(order, into: &model)
            }
        } call: { model, now throws(StoreError) in
            try model.backfill(order, id: id, author: author, at: now)
        }
    }
}

extension StoreFile {
    /// Loads the job with its runs, pending starts and skips in the order's range of times.
    fileprivate func load(_ order: BackfillOrder, into model: inout StoreModel) throws {
        guard let job = try loadJob(named: order.job, into: &model),
            let first = order.scheduledTimes.first, let last = order.scheduledTimes.last
        else { return }
        let values: [SQLValue] = [.text(job.uid.text), .instant(first), .instant(last)]
        try loadRuns(where: "uid=? AND instant BETWEEN ? AND ?", values, into: &model)
        try loadStarts(where: "uid=? AND instant BETWEEN ? AND ?", values, into: &model)
        let skips = try skips(of: job.uid, (first, last), limit: .max)
        for skip in skips { model.add(skip, of: job.uid) }
    }
}
