// Converting store values to and from SQLite columns.

internal import LockLease
internal import SQLite
internal import Vocabulary

/// Reads the columns of one row from left to right.
struct ColumnReader: ~Copyable {
    private var next: Int32 = 0

    mutating func integer(_ row: borrowing Row) -> Int64 {
        defer { next += 1 }
        return row.integer(next)
    }

    mutating func optionalInteger(_ row: borrowing Row) -> Int64? {
        defer { next += 1 }
        return row.optionalInteger(next)
    }

    mutating func text(_ row: borrowing Row) -> String {
        defer { next += 1 }
        return row.text(next)
    }

    mutating func optionalText(_ row: borrowing Row) -> String? {
        defer { next += 1 }
        return row.optionalText(next)
    }

    mutating func blob(_ row: borrowing Row) -> [UInt8] {
        defer { next += 1 }
        return row.blob(next)
    }

    mutating func instant(_ row: borrowing Row) -> Instant {
        Instant(unixMilliseconds: integer(row))
    }

    mutating func digest(_ row: borrowing Row) -> Digest? {
        var reader = PackedReader(blob(row))
        return reader.digest()
    }

    mutating func revision(_ row: borrowing Row) -> Revision {
        let epoch = UInt32(clamping: integer(row))
        return Revision(epoch: epoch, sequence: UInt64(clamping: integer(row)))
    }

    mutating func position(_ row: borrowing Row) -> Position? {
        let revision = revision(row)
        return digest(row).map { Position(revision: revision, digest: $0) }
    }
}

extension Row {
    /// Decodes the columns `job, key, body`.
    func timer() -> TimerRecord? {
        let (id, body) = (TimerID(TimerKey(text(1)), of: UID(text(0))), blob(2))
        return ifValid { try TimerRecord(id, body) }
    }
}

extension SQLValue {
    static func digest(_ digest: Digest) -> Self {
        var bytes = PackedBytes()
        bytes.put(digest)
        return .blob(bytes.bytes)
    }

    static func instant(_ instant: Instant) -> Self { .integer(instant.unixMilliseconds) }
    static func flag(_ flag: Bool) -> Self { .integer(flag ? 1 : 0) }
    static func epoch(_ revision: Revision) -> Self { .integer(Int64(revision.epoch)) }
    static func sequence(_ revision: Revision) -> Self {
        .integer(Int64(clamping: revision.sequence))
    }
}

extension ObjectRecord {
    /// Decodes ``StoreSchema/objectColumns``, or returns `nil` if the row is invalid.
    init?(row: borrowing Row) {
        var columns = ColumnReader()
        let tenant = columns.text(row)
        guard let kind = ObjectKind(rawValue: columns.text(row)) else { return nil }
        let key = ObjectKey(tenant: tenant, kind: kind, name: columns.text(row))
        let uid = UID(columns.text(row))
        let version = Version(columns.integer(row))
        let revision = columns.revision(row)
        let isDeleted = columns.integer(row) != 0
        let body = columns.blob(row)
        guard let digest = columns.digest(row) else { return nil }
        self.init(
            key: key,
            uid: uid,
            version: version,
            revision: revision,
            isDeleted: isDeleted,
            body: body,
            digest: digest,
            createdAt: columns.instant(row),
            updatedAt: columns.instant(row),
            author: columns.text(row)
        )
    }

    /// The values of ``StoreSchema/objectColumns``.
    var values: [SQLValue] {
        [
            .text(key.tenant), .text(key.kind.rawValue), .text(key.name), .text(uid.text),
            .integer(version.rawValue), .epoch(revision), .sequence(revision), .flag(isDeleted),
            .blob(body), .digest(digest), .instant(createdAt), .instant(updatedAt), .text(author),
        ]
    }
}

extension JobCursor {
    static let columns = """
        uid, tenant, name, epoch, sequence, enabled, overlap, overlap_limit, retries, losses, \
        keep_runs, keep_ms, digest, at, fence, open, deleted_at, flow
        """

    init?(row: borrowing Row) {
        var columns = ColumnReader()
        let uid = UID(columns.text(row))
        let name = ObjectKey(tenant: columns.text(row), kind: .job, name: columns.text(row))
        let revision = columns.revision(row)
        let isEnabled = columns.integer(row) != 0
        let word = columns.text(row)
        let limit = columns.optionalInteger(row).map(Int.init)
        guard let overlap = OverlapPolicy(columnValue: word, limit: limit) else { return nil }
        var retries = RetryPolicy()
        retries.limit = Int(columns.integer(row))
        let losses = columns.optionalInteger(row).map(Int.init)
        var keep = Retention()
        keep.runs = Int(columns.integer(row))
        keep.age = .milliseconds(columns.integer(row))
        var gate = JobGate(
            isEnabled: isEnabled,
            overlap: overlap,
            retries: retries,
            nodeLoss: losses.map { .retry(limit: $0) } ?? .lost,
            keep: keep
        )
        guard let digest = columns.digest(row) else { return nil }
        let at = columns.instant(row)
        let fence = FencingToken(columns.integer(row))
        let open = Int(columns.integer(row))
        let deletedAt = columns.optionalInteger(row).map(Instant.init(unixMilliseconds:))
        guard gate.readFlow(columns.blob(row)) else { return nil }
        self.init(
            uid: uid,
            name: name,
            revision: revision,
            gate: gate,
            digest: digest,
            at: at,
            fence: fence,
            open: open,
            deletedAt: deletedAt
        )
    }

    /// The values of ``columns``.
    var values: [SQLValue] {
        let losses: Int64? =
            switch gate.nodeLoss {
            case .lost: nil
            case .retry(let limit): Int64(limit)
            }
        return [
            .text(uid.text), .text(name.tenant), .text(name.name), .epoch(revision),
            .sequence(revision), .flag(gate.isEnabled), .text(gate.overlap.columnValue),
            .optional(gate.overlap.limit.map(Int64.init)), .integer(gate.retries.limit),
            .optional(losses), .integer(gate.keep.runs), .integer(gate.keep.age.milliseconds),
            .digest(digest), .instant(at), .integer(fence.rawValue), .integer(open),
            .optional(deletedAt?.unixMilliseconds), .blob(gate.flow?.bytes ?? []),
        ]
    }
}

extension SessionView {
    static let columns = "id, node, boot_id, pid, address, beat, term_ms, live"

    /// Decodes a session, whose row does not contain `isGone` and `openRuns`.
    init(row: borrowing Row, isGone: Bool = false, openRuns: Int = 0) {
        self.init(
            id: SessionID(row.integer(0)),
            node: NodeIdentity(
                name: NodeName(row.text(1)),
                bootID: row.text(2),
                processID: Int32(clamping: row.integer(3)),
                address: row.text(4)
            ),
            beat: Beat(row.integer(5)),
            term: .milliseconds(row.integer(6)),
            isLive: row.integer(7) != 0,
            isGone: isGone,
            openRuns: openRuns
        )
    }
}

extension PendingTrigger {
    static let columns = """
        id, uid, instant, shard, shards, attempt, tenant, name, cause, detail, by_hand, retries, \
        losses, not_before
        """

    init?(row: borrowing Row) {
        var columns = ColumnReader()
        let id = TriggerID(columns.integer(row))
        guard let key = RunKey(&columns, row) else { return nil }
        let name = ObjectKey(tenant: columns.text(row), kind: .job, name: columns.text(row))
        let word = columns.text(row)
        guard let cause = Cause(word: word, detail: columns.text(row)) else { return nil }
        let lineage = Lineage(&columns, row)
        let trigger = Trigger(
            id: id,
            key: key,
            name: name,
            cause: cause,
            notBefore: columns.instant(row)
        )
        self.init(trigger: trigger, lineage: lineage)
    }
}

extension Lineage {
    fileprivate init(_ columns: inout ColumnReader, _ row: borrowing Row) {
        self.init(
            isManual: columns.integer(row) != 0,
            retries: Int(columns.integer(row)),
            losses: Int(columns.integer(row))
        )
    }

    var values: [SQLValue] { [.flag(isManual), .integer(retries), .integer(losses)] }
}

extension RunKey {
    fileprivate init?(_ columns: inout ColumnReader, _ row: borrowing Row) {
        let job = UID(columns.text(row))
        let instant = columns.instant(row)
        let index = Int(columns.integer(row))
        let count = Int(columns.integer(row))
        guard count >= 1, (1...count).contains(index) else { return nil }
        let attempt = Int(columns.integer(row))
        self.init(
            job: job,
            scheduledTime: instant,
            shard: Shard(index: index, of: count),
            attempt: attempt
        )
    }

    var values: [SQLValue] {
        [
            .text(job.text), .instant(scheduledTime), .integer(shard.index), .integer(shard.count),
            .integer(attempt),
        ]
    }
}

extension StoredRun {
    static let columns = """
        id, uid, instant, shard, shards, attempt, tenant, name, cause, detail, by_hand, retries, \
        losses, fence, epoch, sequence, node, session, state, claimed_at, finished_at, exit_kind, \
        exit, reason, kill_author, kill_grace_ms, kill_at, retry, given
        """

    init?(row: borrowing Row) {
        var columns = ColumnReader()
        let id = RunID(columns.text(row))
        guard let key = RunKey(&columns, row) else { return nil }
        let name = ObjectKey(tenant: columns.text(row), kind: .job, name: columns.text(row))
        let word = columns.text(row)
        guard let cause = Cause(word: word, detail: columns.text(row)) else { return nil }
        let lineage = Lineage(&columns, row)
        let fence = FencingToken(columns.integer(row))
        let revision = columns.revision(row)
        let node = NodeName(columns.text(row))
        let session = SessionID(columns.integer(row))
        guard let state = RunState(rawValue: columns.text(row)) else { return nil }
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
            claimedAt: columns.instant(row),
            finishedAt: columns.optionalInteger(row).map(Instant.init(unixMilliseconds:))
        )
        let kind = columns.optionalText(row)
        record.exit = ExitStatus(kind: kind, number: columns.integer(row))
        record.ending = RunEnding(legacyText: columns.text(row))
        record.kill = KillOrder(of: id, &columns, row)
        let retry = columns.optionalInteger(row).map(TriggerID.init)
        record.read(details: columns.blob(row))
        self.init(record: record, lineage: lineage, retry: retry)
    }
}

extension KillOrder {
    fileprivate init?(of run: RunID, _ columns: inout ColumnReader, _ row: borrowing Row) {
        let author = columns.optionalText(row)
        let grace = columns.optionalInteger(row)
        let requestedAt = columns.instant(row)
        guard let author else { return nil }
        self.init(
            run: run,
            author: author,
            grace: grace.map { .milliseconds($0) },
            requestedAt: requestedAt
        )
    }
}

extension ExitStatus {
    /// The values of `exit_kind` and `exit`.
    static func values(_ exit: Self?) -> [SQLValue] {
        switch exit {
        case .code(let code): [.text("code"), .integer(Int64(code))]
        case .signal(let number): [.text("signal"), .integer(Int64(number))]
        case .httpStatus(let status): [.text("http"), .integer(status)]
        case nil: [.null, .null]
        }
    }
}

extension SkipRange {
    /// Decodes the columns `since, through, count, reason`.
    init?(row: borrowing Row) {
        guard let reason = SkipReason(rawValue: row.text(3)) else { return nil }
        self.init(
            from: Instant(unixMilliseconds: row.integer(0)),
            through: Instant(unixMilliseconds: row.integer(1)),
            count: Int(row.integer(2)),
            reason: reason
        )
    }
}
