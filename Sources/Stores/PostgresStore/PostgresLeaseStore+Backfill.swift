// Backfills in PostgreSQL: runs requested for past scheduled times that never ran.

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
            .triggers(where: within, values),
            SliceRead(step: Step(skips, values)) { try $0.addSkips($1) },
        ]
        return try loadRequest(id, for: order.job, with: reads) { recorded in
            recorded.backfill(of: order).map { .backfill($0) }
        }
    }
}

extension Slice {
    fileprivate mutating func addSkips(_ rows: Rows) throws(StoreError) {
        let skips = try rows.all("a skip") { columns -> (UID, SkipRange)? in
            let uid = UID(columns.text())
            return SkipRange(&columns).map { (uid, $0) }
        }
        for (uid, skip) in skips { model.add(skip, of: uid) }
    }
}
