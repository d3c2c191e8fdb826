// Triggers and kills: manual starts, triggers waiting to be claimed, and kill orders.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package func trigger(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> Trigger {
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, now throws(StoreError) in
            try model.trigger(job, id: id, author: author, inputs: inputs, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            try loadTrigger(job, id, author, deadline)
        }
    }

    private static let named = "(SELECT uid FROM object WHERE tenant=$1 AND kind=$2 AND name=$3)"

    private func loadTrigger(
        _ job: ObjectKey,
        _ id: RequestID,
        _ author: String,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let key: [Parameter] = [.text(job.tenant), .text(job.kind.rawValue), .text(job.name)]
        // Past runs cannot collide. The margin of some seconds allows for the clock being read
        // twice.
        let closed = """
            SELECT \(StoredRun.postgresColumns.names()) FROM closed_run WHERE uid=\(Self.named)
            AND instant >= (SELECT \(SliceQuery.clock(4)) - 10000)
            """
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
                Step(SliceQuery.cursors(where: "uid=\(Self.named)", .locking), key),
                Step(SliceQuery.openRuns(where: "uid=\(Self.named)"), key),
                Step(closed, key + [clock]),
                Step(SliceQuery.triggers(where: "uid=\(Self.named)"), key),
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
            guard let packed = results[2].first?.bytes(1) else { return slice }
            var reader = PackedReader(packed)
            guard let kept = reader.trigger(author: author) else {
                throw .unavailable("request ID \(id) was already used for a different request")
            }
            slice.model.requests[id] = .trigger(kept)
            slice.isRepeated = true
            return slice
        }
    }

    /// The store's clock as it was when the transaction began, and so the same in every statement.
    private static let fixedClock = """
        coalesce($1, floor(extract(epoch FROM transaction_timestamp()) * 1000)::int8)
        """

    package func triggerOutlook(perJob limit: Int) throws(StoreError) -> TriggerOutlook {
        // As in `StoreModel.dueTriggers`, one job's long queue must not hide the other jobs.
        let sql = """
            SELECT \(PendingTrigger.postgresColumns.names("due.")) FROM (
                SELECT *, row_number() OVER (
                    PARTITION BY uid, CASE cause WHEN 'part' THEN detail END, cause='manual',
                        has_flow AND cause='backfill'
                    ORDER BY NOT (has_flow AND cause IN ('retry', 'node-loss')), not_before, id
                ) AS place FROM (
                    SELECT pending.*, coalesce(length(flow), 0)>0 AS has_flow, row_number() OVER (
                        PARTITION BY pending.uid, cause ORDER BY not_before, pending.id
                    ) AS in_cause,
                    CASE WHEN overlap='allow' THEN overlap_limit ELSE 1 END - open AS room
                    FROM pending JOIN cursor ON cursor.uid=pending.uid
                    WHERE not_before<=\(Self.fixedClock)
                        AND (enabled OR cause IN ('manual', 'part'))) AS admitted
                WHERE NOT (has_flow AND cause='backfill' AND in_cause>1)) AS due
            WHERE place<=$2 AND (room IS NULL OR place<=room OR cause='part')
            ORDER BY not_before, id
            """
        let times = """
            SELECT \(Self.fixedClock), min(not_before) FROM pending
            WHERE not_before>\(Self.fixedClock)
            """
        let counting = "SELECT uid, count(*) FROM pending WHERE cause<>'part' GROUP BY uid"
        let now = clock
        let results = try client.read([
            Step(sql, [now, .integer(bounded(limit))]), Step(times, [now]), Step(counting, []),
        ])
        let counts = results[2].map { (UID($0.text(0) ?? ""), Int($0.integer(1) ?? 0)) }
        return TriggerOutlook(
            due: try results[0].all("a trigger") { PendingTrigger(&$0)?.trigger },
            next: results[1].first?.integer(1).map(Instant.init(unixMilliseconds:)),
            clock: Instant(unixMilliseconds: results[1].first?.integer(0) ?? 0),
            waiting: Dictionary(counts, uniquingKeysWith: +)
        )
    }

    package func waitingTriggers(of job: UID) throws(StoreError) -> [Trigger] {
        try client.read(
            SliceQuery.triggers(where: "uid=$1 ORDER BY instant, id LIMIT $2"),
            [.text(job), .integer(Int64(settings.rowLimit))]
        ).all("a trigger") { PendingTrigger(&$0)?.trigger }
    }

    package func waitingTriggers(
        in tenant: String?,
        limit: Int
    ) throws(StoreError) -> [Trigger] {
        let condition = tenant == nil ? "true" : "tenant=$2"
        return try client.read(
            SliceQuery.triggers(where: "\(condition) ORDER BY not_before, id LIMIT $1"),
            [.integer(bounded(limit))] + (tenant.map { [.text($0)] } ?? [])
        ).all("a trigger") { PendingTrigger(&$0)?.trigger }
    }

    package func cancel(
        _ trigger: TriggerID,
        of job: UID,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> Trigger? {
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, now throws(StoreError) in
            model.cancel(trigger, of: job, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            let results = try client.roundTrip(
                [
                    Step.begin,
                    Step("SELECT \(SliceQuery.clock(1))", [clock]),
                    Step(SliceQuery.cursors(where: "uid=$1", .locking), [.text(job)]),
                    Step(
                        SliceQuery.triggers(where: "uid=$1 AND id=$2"),
                        [.text(job), .integer(trigger.rawValue)]
                    ),
                ],
                until: deadline
            )
            return try client.decoding { () throws(StoreError) in
                var slice = Slice(settings: settings)
                slice.setClock(results[1])
                try slice.addJobs(results[2])
                try slice.addTriggers(results[3])
                return slice
            }
        }
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> RunRecord? {
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, _ throws(StoreError) in
            model.kill(order)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            try loadKill(order.run, deadline)
        }
    }

    private func loadKill(
        _ run: RunID,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let job = """
            (SELECT uid FROM open_run WHERE id=$1 UNION ALL SELECT uid FROM closed_run WHERE id=$1)
            """
        let values: [Parameter] = [.text(run.text)]
        let isNext = "uid IN \(job) AND cause IN ('retry', 'node-loss', 'manual')"
        let results = try client.roundTrip(
            [
                Step.begin,
                Step(SliceQuery.cursors(where: "uid IN \(job)", .locking), values),
                Step(SliceQuery.openRuns(where: "id=$1"), values),
                Step(SliceQuery.closedRuns, [.texts([run.text])]),
                Step(SliceQuery.triggers(where: isNext), values),
            ],
            until: deadline
        )
        return try client.decoding { () throws(StoreError) in
            var slice = Slice(settings: settings)
            try slice.addJobs(results[1])
            for rows in results[2...3] { try slice.addRuns(rows) }
            try slice.addTriggers(results[4])
            // If the kill is already recorded, the result depends on an earlier commit.
            slice.isRepeated = slice.model.runs[run]?.record.kill != nil
            return slice
        }
    }
}
