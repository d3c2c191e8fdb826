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
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, now throws(StoreError) in
            try model.backfill(order, id: id, author: author, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            try loadBackfill(order, id, deadline)
        }
    }

    private func loadBackfill(
        _ order: BackfillOrder,
        _ id: RequestID,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let job = order.job
        let key: [Parameter] = [.text(job.tenant), .text(job.kind.rawValue), .text(job.name)]
        let named = "(SELECT uid FROM object WHERE tenant=$1 AND kind=$2 AND name=$3)"
        let bounds: [Parameter] = [
            .instant(order.scheduledTimes.first ?? .epoch),
            .instant(order.scheduledTimes.last ?? .epoch),
        ]
        let within = "uid=\(named) AND instant BETWEEN $4 AND $5"
        // Read open runs first, so that a run that ends in between is seen twice instead of missed.
        let results = try client.roundTrip(
            [
                Step.begin,
                Step(SliceQuery.lockListShared, [lockSpace]),
                Step(
                    """
                    SELECT \(SliceQuery.clock(2)), (SELECT outcome FROM request WHERE id=$1)
                    """,
                    [.text(id.text), clock]
                ),
                Step(
                    """
                    SELECT \(ObjectRecord.postgresColumns.names()) FROM object
                    WHERE tenant=$1 AND kind=$2 AND name=$3
                    """,
                    key
                ),
                Step(SliceQuery.cursors(where: "uid=\(named)", .locking), key),
                Step(SliceQuery.openRuns(where: within), key + bounds),
                Step(
                    """
                    SELECT \(StoredRun.postgresColumns.names()) FROM closed_run WHERE \(within)
                    """,
                    key + bounds
                ),
                Step(SliceQuery.triggers(where: within), key + bounds),
                Step(
                    """
                    SELECT uid, since, through, count, reason FROM skip
                    WHERE uid=\(named) AND through>=$4 AND since<$5
                    """,
                    key + bounds
                ),
            ],
            until: deadline
        )
        return try client.decoding { () throws(StoreError) in
            var slice = Slice(settings: settings)
            slice.setClock(results[2])
            try slice.addObjects(results[3])
            try slice.addJobs(results[4])
            for rows in results[5...6] { try slice.addRuns(rows) }
            try slice.addTriggers(results[7])
            try slice.addSkips(results[8])
            guard let packed = results[2].first?.bytes(1) else { return slice }
            var reader = PackedReader(packed)
            guard let kept = reader.backfill(of: order) else {
                throw .unavailable("request ID \(id) was already used for a different request")
            }
            slice.model.requests[id] = .backfill(kept)
            slice.isRepeated = true
            return slice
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
