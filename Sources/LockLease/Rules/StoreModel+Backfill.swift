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
        let followers =
            order.isRerun && leadsChain(job.cursor) ? chain(from: record.uid).dropFirst() : []
        let inChain = followers.flatMap { activeTimes(of: $0.uid) { _ in true } }
        let plan = BackfillPlan(
            order,
            cursor: job.cursor.at,
            createdAt: record.createdAt,
            runs: runs.values.map(\.record).filter { $0.key.job == record.uid },
            waiting: pending.values.map(\.trigger).filter { $0.key.job == record.uid },
            skips: job.skips.values.map(\.range).sorted { $0.through < $1.through },
            inChain: inChain
        )
        let wanted = plan.triggers(order, of: record.uid)
        guard !wanted.isEmpty else { return plan.verdicts }
        for key in wanted {
            let cause = Cause.backfill(by: author)
            add(key, of: order.job, cause, Lineage(isManual: true), notBefore: now)
        }
        recordBackfill(of: job.cursor, wanted.map(\.scheduledTime), isParallel: order.isParallel)
        if let name = order.id {
            let isSerial = job.cursor.flow.isSerial || !order.isParallel && leadsChain(job.cursor)
            let piece = BackfillRecord(
                name,
                of: job.cursor,
                wanted,
                isSerial: isSerial,
                by: author,
                at: now
            )
            try apply(piece.writes, at: now)
        }
        remember(id, .backfill(plan.verdicts))
        countWrite(triggers: true)
        return plan.verdicts
    }
}
