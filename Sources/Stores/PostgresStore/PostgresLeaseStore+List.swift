// The job list in PostgreSQL: commits, change log and snapshots. A batch is one commit in that log,
// and `floor` is the newest commit that was pruned from it.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> ChangeBatch {
        try transact(posting: writes) {
            try loadCommit(edits, id)
        } decide: { model, now throws(StoreError) in
            try model.commit(edits, id: id, author: author, at: now)
        }
    }

    /// SQL for the clock, the recorded outcome of request `$1`, and the store's metadata row.
    private static let state = """
        SELECT \(SliceQuery.clock(2)), r.outcome, m.head_epoch, m.sequence, m.digest, m.epoch,
        m.floor, m.fence_floor FROM meta AS m LEFT JOIN request AS r ON r.id=$1
        """
    /// SQL that looks up each name alone; a join planned on a small table would scan it per name.
    private static let named = """
        unnest($1::text[], $2::text[], $3::text[]) AS v(t, k, n),
        LATERAL (SELECT * FROM object WHERE tenant=t AND kind=k AND name=n LIMIT 1) AS o
        """
    /// An SQL condition that selects the jobs among the objects that `named` looks up.
    private static let isNamed = "uid=ANY(ARRAY(SELECT o.uid FROM \(named) WHERE k='job'))"
    private static let objects = "SELECT \(ObjectRecord.postgresColumns.names()) FROM \(named)"

    /// Locks the job list, and reads what `edits` affect and any earlier result of request `id`.
    private func loadCommit(_ edits: [ObjectEdit], _ id: RequestID) throws -> Slice {
        let named = Set(edits.flatMap(\.keys)).sorted()
        let keys: [Parameter] = [
            .texts(named.map(\.tenant)), .texts(named.map(\.kind.rawValue)),
            .texts(named.map(\.name)),
        ]
        let reads: [SliceRead] = [
            .begin,
            .plain(listLock),
            SliceRead(step: Step(Self.state, [.text(id.text), clock])) { slice, rows in
                slice = try rows.meta(of: self.client.url) { self.slice(&$0) }
            },
            .objects(Self.objects, keys),
            .jobs(where: Self.isNamed, keys, .locking),
            .pendingStarts(where: Self.isNamed, keys),
        ]
        var slice = Slice(settings: settings)
        let results = try extend(&slice, with: reads)
        // Result 2 is the row of `state`; it has an outcome if this request has already committed.
        guard let packed = results[2].first?.bytes(1) else { return slice }
        var reader = PackedReader(packed)
        let sequence = reader.number() ?? -1  // The outcome is the commit's sequence number.
        let rows = try client.roundTrip(Self.batches(after: sequence - 1, limit: 1))
        slice.model.batches = try Self.batches(rows[0], rows[1])
        slice.model.requests[id] = .commit(UInt64(clamping: sequence))
        slice.dependsOnEarlierCommit = true
        return slice
    }

    /// Decodes the row of `state` into a new slice, the data on which a commit is decided.
    private func slice(_ columns: inout RowReader) -> Slice? {
        var slice = Slice(settings: settings)
        slice.now = columns.instant()
        columns.ignoreColumn()  // The request's recorded outcome.
        slice.model.head = columns.position()
        slice.model.epoch = UInt32(clamping: columns.integer())
        slice.model.compactedThrough = UInt64(clamping: columns.integer())
        slice.model.counters.minimumFence = FencingToken(columns.integer())
        return slice
    }

    package func object(_ key: ObjectKey) throws(StoreError) -> ObjectRecord? {
        try client.read(SliceQuery.object, key.parameters).first("\(key)") { $0.object() }
    }

    package func changes(after revision: Revision, limit: Int) throws(StoreError) -> [ChangeBatch] {
        let sequence = Int64(clamping: revision.sequence)
        let results = try client.read(
            [Step("SELECT epoch, floor FROM meta")]
                + Self.batches(after: sequence, limit: bounded(limit))
        )
        let floor = try results[0].first("the store") { $0.revision() } ?? .zero
        let isSameHistory = revision == .zero || revision.epoch == floor.epoch
        guard isSameHistory, revision.sequence >= floor.sequence else {
            throw .compacted(oldest: floor)
        }
        return try Self.batches(results[1], results[2])
    }

    /// Two queries: the first `limit` commits after `sequence`, and the records that they changed.
    private static func batches(after sequence: Int64, limit: Int64) -> [Step] {
        let batches = """
            SELECT previous_epoch, previous_sequence, previous_digest, epoch, sequence, digest
            FROM batch WHERE sequence>$1 ORDER BY sequence LIMIT $2
            """
        let records = """
            SELECT \(ObjectRecord.postgresColumns.names()) FROM change WHERE sequence>$1
            AND sequence<=(SELECT max(sequence) FROM (SELECT sequence FROM batch
                WHERE sequence>$1 ORDER BY sequence LIMIT $2) AS page)
            ORDER BY sequence, ordinal
            """
        return [batches, records].map { Step($0, [.integer(sequence), .integer(limit)]) }
    }

    private static func batches(
        _ batches: Rows,
        _ records: Rows
    ) throws(StoreError) -> [ChangeBatch] {
        let changed = Dictionary(
            grouping: try records.all("a change") { $0.object() },
            by: \.revision
        )
        return try batches.all("a commit") { columns in
            let (previous, position) = (columns.position(), columns.position())
            let records = changed[position.revision] ?? []
            return ChangeBatch(previous: previous, position: position, records: records)
        }
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) throws(StoreError) -> (records: [ObjectRecord], position: Position) {
        let page = """
            SELECT \(ObjectRecord.postgresColumns.names()) FROM object
            WHERE (tenant, kind, name) > ($1, $2, $3) ORDER BY tenant, kind, name LIMIT $4
            """
        let start = key?.parameters ?? [.text(""), .text(""), .text("")]
        let results = try client.read([
            Step(page, start + [.integer(bounded(limit))]),
            Step("SELECT head_epoch, sequence, digest FROM meta"),
        ])
        let position = try results[1].first("the store") { $0.position() }
        return (try results[0].all("an object") { $0.object() }, position ?? .start)
    }

    /// Clamps `limit` between 0 and ``PostgresStoreSettings/rowLimit``.
    func bounded(_ limit: Int) -> Int64 {
        Int64(min(max(0, limit), settings.rowLimit))
    }
}
