// Decoding store values from PostgreSQL rows.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// Reads the columns of one row from left to right.
///
/// A missing or wrongly typed value clears `isValid`, which the caller checks once at the end.
struct RowReader {
    private let row: Row
    private var next = 0
    private(set) var isValid = true

    init(_ row: Row) {
        self.row = row
    }

    mutating func integer() -> Int64 { require(row.integer(nextIndex()), or: 0) }
    mutating func text() -> String { require(row.text(nextIndex()), or: "") }
    mutating func flag() -> Bool { require(row.flag(nextIndex()), or: false) }
    mutating func bytes() -> [UInt8] { require(row.bytes(nextIndex()), or: []) }
    mutating func optionalInteger() -> Int64? { row.integer(nextIndex()) }
    mutating func optionalText() -> String? { row.text(nextIndex()) }
    mutating func optionalBytes() -> [UInt8]? { row.bytes(nextIndex()) }
    mutating func instant() -> Instant { Instant(unixMilliseconds: integer()) }

    mutating func digest() -> Digest {
        var reader = PackedReader(bytes())
        return require(reader.digest(), or: .zero)
    }

    mutating func revision() -> Revision {
        let epoch = UInt32(clamping: integer())
        return Revision(epoch: epoch, sequence: UInt64(clamping: integer()))
    }

    mutating func position() -> Position { Position(revision: revision(), digest: digest()) }
    mutating func jobName() -> ObjectKey { ObjectKey(tenant: text(), kind: .job, name: text()) }
    mutating func cause() -> Cause? { Cause(word: text(), detail: text()) }

    /// Returns `value`, or marks the row as invalid and returns `other` if it is `nil`.
    private mutating func require<Value>(_ value: Value?, or other: Value) -> Value {
        if value == nil { isValid = false }
        return value ?? other
    }

    private mutating func nextIndex() -> Int {
        defer { next += 1 }
        return next
    }
}

extension Rows {
    /// The time in the first column, which must be the store's clock.
    var clock: Instant { Instant(unixMilliseconds: first?.integer(0) ?? 0) }

    func runs() throws(StoreError) -> [StoredRun] { try all("a run") { StoredRun(&$0) } }

    /// Decodes every row as `Value`, and throws if any is invalid.
    func all<Value>(
        _ what: String,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> [Value] {
        try map { (row) throws(StoreError) in
            var reader = RowReader(row)
            guard let value = read(&reader), reader.isValid else {
                throw .corrupt("cannot decode the row of \(what)")
            }
            return value
        }
    }

    /// Decodes the result of a query of the `meta` table, which must have a row.
    func meta<Value>(
        of url: SchemaAddress,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> Value {
        guard let value = try first("the store", read) else {
            throw .corrupt("\(url.address): the store's metadata row is missing")
        }
        return value
    }

    /// Decodes the result of a query for at most one row.
    func first<Value>(
        _ what: String,
        _ read: (inout RowReader) -> Value?
    ) throws(StoreError) -> Value? {
        try all(what, read).first
    }
}

extension ObjectRecord {
    init?(_ columns: inout RowReader) {
        let tenant = columns.text()
        guard let kind = ObjectKind(rawValue: columns.text()) else { return nil }
        self.init(
            key: ObjectKey(tenant: tenant, kind: kind, name: columns.text()),
            uid: UID(columns.text()),
            version: Version(columns.integer()),
            revision: columns.revision(),
            isDeleted: columns.flag(),
            body: columns.bytes(),
            digest: columns.digest(),
            createdAt: columns.instant(),
            updatedAt: columns.instant(),
            author: columns.text()
        )
    }
}

extension JobCursor {
    init?(_ columns: inout RowReader) {
        let uid = UID(columns.text())
        let name = columns.jobName()
        let revision = columns.revision()
        let isEnabled = columns.flag()
        let word = columns.text()
        let limit = columns.optionalInteger().map { Int($0) }
        guard let overlap = OverlapPolicy(columnValue: word, limit: limit) else { return nil }
        var retries = RetryPolicy()
        retries.limit = Int(columns.integer())
        let losses = columns.optionalInteger().map { Int($0) }
        var keep = Retention()
        keep.runs = Int(columns.integer())
        keep.age = .milliseconds(columns.integer())
        let gate = JobGate(
            isEnabled: isEnabled,
            overlap: overlap,
            retries: retries,
            nodeLoss: losses.map { .retry(limit: $0) } ?? .lost,
            keep: keep
        )
        self.init(
            uid: uid,
            name: name,
            revision: revision,
            gate: gate,
            digest: columns.digest(),
            at: columns.instant(),
            fence: FencingToken(columns.integer()),
            open: Int(columns.integer()),
            deletedAt: columns.optionalInteger().map(Instant.init(unixMilliseconds:))
        )
    }
}

extension PendingTrigger {
    init?(_ columns: inout RowReader) {
        let id = TriggerID(columns.integer())
        guard let key = RunKey(&columns) else { return nil }
        let name = columns.jobName()
        guard let cause = columns.cause() else { return nil }
        let lineage = Lineage(&columns)
        let trigger = Trigger(
            id: id,
            key: key,
            name: name,
            cause: cause,
            notBefore: columns.instant()
        )
        self.init(trigger: trigger, lineage: lineage)
    }
}

extension StoredRun {
    init?(_ columns: inout RowReader) {
        let id = RunID(columns.text())
        guard let key = RunKey(&columns) else { return nil }
        let name = columns.jobName()
        guard let cause = columns.cause() else { return nil }
        let lineage = Lineage(&columns)
        let fence = FencingToken(columns.integer())
        let revision = columns.revision()
        let node = NodeName(columns.text())
        let session = SessionID(columns.integer())
        guard let state = RunState(rawValue: columns.text()) else { return nil }
        var record = RunRecord(
            id: id,
            key: key,
            name: name,
            cause: cause,
            fence: fence,
            revision: revision,
            node: node,
            session: session,
            state: state,
            claimedAt: columns.instant(),
            finishedAt: columns.optionalInteger().map(Instant.init(unixMilliseconds:))
        )
        let kind = columns.optionalText()
        record.exit = ExitStatus(kind: kind, number: columns.optionalInteger() ?? 0)
        record.ending = RunEnding(legacyText: columns.text())
        record.kill = KillOrder(of: id, &columns)
        let retry = columns.optionalInteger().map(TriggerID.init)
        record.read(details: columns.optionalBytes() ?? [])
        self.init(record: record, lineage: lineage, retry: retry)
    }
}

extension KillOrder {
    fileprivate init?(of run: RunID, _ columns: inout RowReader) {
        let author = columns.optionalText()
        let grace = columns.optionalInteger()
        let requestedAt = columns.optionalInteger()
        guard let author, let requestedAt else { return nil }
        self.init(
            run: run,
            author: author,
            grace: grace.map { .milliseconds($0) },
            requestedAt: Instant(unixMilliseconds: requestedAt)
        )
    }
}

extension Lineage {
    fileprivate init(_ columns: inout RowReader) {
        self.init(
            isManual: columns.flag(),
            retries: Int(columns.integer()),
            losses: Int(columns.integer())
        )
    }
}

extension RunKey {
    fileprivate init?(_ columns: inout RowReader) {
        let job = UID(columns.text())
        let instant = columns.instant()
        let index = Int(columns.integer())
        let count = Int(columns.integer())
        guard count >= 1, (1...count).contains(index) else { return nil }
        let attempt = Int(columns.integer())
        self.init(
            job: job,
            scheduledTime: instant,
            shard: Shard(index: index, of: count),
            attempt: attempt
        )
    }
}

extension SkipRange {
    /// Decodes the columns `since, through, count, reason`.
    init?(_ columns: inout RowReader) {
        let (from, through) = (columns.instant(), columns.instant())
        let count = Int(columns.integer())
        guard let reason = SkipReason(rawValue: columns.text()) else { return nil }
        self.init(from: from, through: through, count: count, reason: reason)
    }
}

extension SessionView {
    /// Decodes `id, node, boot_id, pid, address, beat, term_ms, live` and the number of open runs.
    ///
    /// `isGone` is always false, because a broken connection does not prove that its process has
    /// exited.
    init?(_ columns: inout RowReader) {
        self.init(
            id: SessionID(columns.integer()),
            node: NodeIdentity(
                name: NodeName(columns.text()),
                bootID: columns.text(),
                processID: Int32(clamping: columns.integer()),
                address: columns.text()
            ),
            beat: Beat(columns.integer()),
            term: .milliseconds(columns.integer()),
            isLive: columns.flag(),
            isGone: false,
            openRuns: Int(columns.integer())
        )
    }
}
