// Backfills in the store model.

package import Vocabulary

extension StoreModel {
    /// Queues runs for the past scheduled times in `order`, and returns the decision for each.
    package mutating func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        at now: Instant
    ) throws(StoreError) -> [BackfillVerdict] {
        self.now = now
        if case .backfill(let kept) = requests[id] { return kept }
        guard let record = objects[order.job], !record.isDeleted, order.job.kind == .job,
            let job = jobs[record.uid]
        else { throw .noSuchJob(order.job) }
        let plan = plan(order, of: job, createdAt: record.createdAt)
        let wanted = order.isDryRun ? [] : plan.starts
        guard !wanted.isEmpty else { return plan.verdicts }
        for key in wanted {
            add(key, of: order.job, .backfill(by: author), .manual, notBefore: now)
        }
        recordBackfill(of: job.cursor, wanted.map(\.scheduledTime), isParallel: order.isParallel)
        if let name = order.id {
            // If the job heads a chain, its times run one by one unless the order is parallel.
            var isSerial = job.cursor.flow.isSerial
            if !isSerial, !order.isParallel { isSerial = leadsChain(job.cursor) }
            let piece = BackfillRecord(
                id: name,
                name: job.cursor.name,
                job: record.uid,
                author: author,
                created: now,
                isSerial: isSerial,
                starts: wanted
            )
            try apply(piece.writes, at: now)
        }
        remember(id, .backfill(plan.verdicts))
        countWrite(pendingStarts: true)
        return plan.verdicts
    }
}
