// Backfills in PostgreSQL.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> [BackfillVerdict] {
        order.check()
        return try transact(posting: writes) {
            try loadBackfill(order, id)
        } decide: { model, now throws(StoreError) in
            try model.backfill(order, id: id, author: author, at: now)
        }
    }

    /// Locks the job, and reads its runs, pending starts and skipped times in the order's range.
    private func loadBackfill(_ order: BackfillOrder, _ id: RequestID) throws -> Slice {
        let bounds: [Parameter] = [
            .instant(order.scheduledTimes.first ?? .epoch),
            .instant(order.scheduledTimes.last ?? .epoch),
        ]
        let values = order.job.parameters + bounds
        let within = "\(SliceQuery.isOfJob) AND instant BETWEEN $4 AND $5"
        let skips = """
            SELECT uid, since, through, count, reason FROM skip
            WHERE \(SliceQuery.isOfJob) AND through>=$4 AND since<$5
            """
        // Read open runs first, so that a run that ends in between is seen twice instead of missed.
        let reads: [SliceRead] = [
            .openRuns(where: within, values),
            .closedRuns(where: within, values),
            .pendingStarts(where: within, values),
            SliceRead(step: Step(skips, values)) { slice, rows in
                let found = try rows.all("a skip") { (UID($0.text()), $0.skip()) }
                for (uid, skip) in found { slice.model.add(skip, of: uid) }
            },
        ]
        return try loadRequest(id, for: order.job, with: reads) { recorded in
            recorded.backfill(of: order).map { .backfill($0) }
        }
    }
}
