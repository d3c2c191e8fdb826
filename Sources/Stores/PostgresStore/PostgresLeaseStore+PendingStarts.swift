// Pending starts and kills in PostgreSQL.
//
// Each write is decided on a slice, an in-memory copy of the rows that it has read.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart {
        try transact(posting: writes) {
            try loadStart(job, id, author)
        } decide: { model, now throws(StoreError) in
            try model.addManualStart(job, id: id, author: author, inputs: inputs, at: now)
        }
    }

    package func recordedStart(of id: RequestID, author: String) throws(StoreError) -> PendingStart?
    {
        let rows = try client.read("SELECT outcome FROM request WHERE id=$1", [.text(id.text)])
        guard let packed = rows.first?.bytes(0) else { return nil }
        var reader = PackedReader(packed)
        guard let start = reader.pendingStart(author: author) else { throw Self.reused(id) }
        return start
    }

    private func loadStart(_ job: ObjectKey, _ id: RequestID, _ author: String) throws -> Slice {
        // Only a recent run can have the start's time. 10 s allow for reading the clock ($4) twice.
        let isRecent =
            "\(SliceQuery.isOfJob)\nAND instant >= (SELECT \(SliceQuery.clock(4)) - 10000)"
        let reads: [SliceRead] = [
            .openRuns(where: SliceQuery.isOfJob, job.parameters),
            .closedRuns(where: isRecent, job.parameters + [clock]),
            .pendingStarts(where: SliceQuery.isOfJob, job.parameters),
        ]
        return try loadRequest(id, for: job, with: reads) { recorded in
            recorded.pendingStart(author: author).map { .pendingStart($0) }
        }
    }

    /// Locks `job` for a request to start it; `unpack` decodes the outcome of an earlier attempt.
    func loadRequest(
        _ id: RequestID,
        for job: ObjectKey,
        with reads: [SliceRead],
        unpack: (inout PackedReader) -> StoreModel.RequestOutcome?
    ) throws -> Slice {
        let request = "SELECT \(SliceQuery.clock(2)), (SELECT outcome FROM request WHERE id=$1)"
        let first: [SliceRead] = [
            .begin,
            .plain(sharedListLock),
            SliceRead(step: Step(request, [.text(id.text), clock])) { $0.now = $1.clock },
            .objects(SliceQuery.object, job.parameters),
            .jobs(where: SliceQuery.isOfJob, job.parameters, .locking),
        ]
        var slice = Slice(settings: settings)
        let results = try extend(&slice, with: first + reads)
        // `results[2]` answers `request`, whose second column is an earlier attempt's outcome.
        guard let packed = results[2].first?.bytes(1) else { return slice }
        var reader = PackedReader(packed)
        guard let outcome = unpack(&reader) else { throw Self.reused(id) }
        slice.model.requests[id] = outcome
        slice.dependsOnEarlierCommit = true
        return slice
    }

    private static func reused(_ id: RequestID) -> StoreError {
        .unavailable("request ID \(id) was already used for a different request")
    }

    /// The store's clock as it was when the transaction began, and so the same in every statement.
    private static let fixedClock = """
        coalesce($1, floor(extract(epoch FROM transaction_timestamp()) * 1000)::int8)
        """

    package func startOutlook(perJob limit: Int) throws(StoreError) -> PendingStartOutlook {
        let columns = StoredStart.postgresColumns.names("due.")
        let sql = PendingStartOutlook.dueQuery(columns, now: Self.fixedClock, limit: "$2")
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
        return PendingStartOutlook(
            due: try results[0].all("a trigger") { $0.pending().pendingStart },
            next: results[1].first?.instant(1),
            clock: results[1].clock,
            waiting: Dictionary(counts, uniquingKeysWith: +)
        )
    }

    package func pendingStarts(of job: UID) throws(StoreError) -> [PendingStart] {
        try client.read(
            SliceQuery.pendingStarts(where: "uid=$1 ORDER BY instant, id"),
            [.text(job)]
        )
        .all("a trigger") { $0.pending().pendingStart }
    }

    package func pendingStarts(
        _ filter: PendingStartFilter,
        limit: Int
    ) throws(StoreError) -> PendingStartPage {
        let (condition, values): (String, [Parameter]) =
            switch filter {
            case .tenant(nil): ("true", [])
            case .tenant(let tenant?): ("tenant=$2", [.text(tenant)])
            case .id(let id): ("id=$2", [.integer(id.rawValue)])
            case .repetitions(let jobs):
                ("\(PendingStartFilter.isRepetition) AND uid=ANY($2)", [.texts(jobs)])
            }
        let found = try client.read(
            SliceQuery.pendingStarts(where: "\(condition) ORDER BY not_before, id LIMIT $1"),
            [.integer(bounded(limit) + 1)] + values
        ).all("a trigger") { $0.pending().pendingStart }
        return PendingStartPage(found, limit: Int(bounded(limit)))
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart? {
        try transact(posting: writes) {
            try loadSlice([
                .begin,
                clockRead,
                .jobs(where: "uid=$1", [.text(job)], .locking),
                .pendingStarts(where: "uid=$1 AND id=$2", [.text(job), .integer(start.rawValue)]),
            ])
        } decide: { model, now in
            model.cancel(start, of: job, by: author, at: now)
        }
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> RunRecord? {
        try transact(posting: writes) {
            try loadKill(order.run)
        } decide: { model, _ in
            model.kill(order)
        }
    }

    private func loadKill(_ run: RunID) throws -> Slice {
        let job = """
            (SELECT uid FROM open_run WHERE id=$1 UNION ALL SELECT uid FROM closed_run WHERE id=$1)
            """
        let values: [Parameter] = [.text(run.text)]
        let isNext = "uid IN \(job) AND cause IN ('retry', 'node-loss', 'manual', 'part')"
        var slice = try loadSlice([
            .begin,
            .jobs(where: "uid IN \(job)", values, .locking),
            .openRuns(where: "id=$1", values),
            .closedRuns(where: "id=ANY($1)", [.texts([run.text])]),
            .pendingStarts(where: isNext, values),
        ])
        // If the kill is already recorded, the result depends on an earlier commit.
        slice.dependsOnEarlierCommit = slice.model.runs[run]?.record.kill != nil
        return slice
    }
}
