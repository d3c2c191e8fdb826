// Encoding store values as arrays of rows, so that one statement writes any number of rows.

internal import LockLease
internal import Postgres
internal import Vocabulary

extension Parameter {
    static func instant(_ instant: Instant?) -> Self { .integer(instant?.unixMilliseconds) }
    static func text(_ uid: UID) -> Self { .text(uid.text) }
    static func integer(_ session: SessionID) -> Self { .integer(session.rawValue) }

    static func digest(_ digest: Digest) -> Self { .bytes(PackedBytes(digest).bytes) }
    static func epoch(_ revision: Revision) -> Self { .integer(Int64(revision.epoch)) }
    static func sequence(_ revision: Revision) -> Self {
        .integer(Int64(clamping: revision.sequence))
    }

    static func texts(_ ids: some Sequence<UID>) -> Self { .texts(ids.map(\.text)) }
    static func texts(_ ids: some Sequence<RunID>) -> Self { .texts(ids.map(\.text)) }
}

extension ObjectKey {
    var parameters: [Parameter] { [.text(tenant), .text(kind.rawValue), .text(name)] }
}

extension Position {
    var parameters: [Parameter] { [.epoch(revision), .sequence(revision), .digest(digest)] }
}

extension SessionView {
    /// The values of `id, node, boot_id, pid, address, term_ms`.
    var parameters: [Parameter] {
        [
            .integer(id), .text(node.name.text), .text(node.bootID),
            .integer(Int64(node.processID)), .text(node.address), .integer(term.milliseconds),
        ]
    }
}

/// The columns of a row type that statements take, in the order in which they are sent.
///
/// These types belong to the first migration and never change: a release that needs more columns
/// adds a new type.
struct ColumnList {
    /// Names with their types, as in `uid text, at int8`.
    let definition: String
    private let columns: [String]

    init(_ text: String) {
        definition = text
        columns = text.split(separator: ",").map { column in
            let words = column.split { $0 == " " || $0 == "\n" }
            precondition(words.count == 2, "\"\(column)\" is not a column name followed by a type")
            return String(words[0])
        }
    }

    /// The column names, comma-separated, each preceded by `prefix`.
    func names(_ prefix: String = "") -> String {
        columns.map { prefix + $0 }.joined(separator: ", ")
    }

    /// A placeholder for each column's value: `$1, $2, …`.
    var placeholders: String {
        columns.indices.map { "$\($0 + 1)" }.joined(separator: ", ")
    }

    /// `a=v.a, b=v.b …` for all but `keys`.
    func assignments(except keys: Set<String>, from table: String = "v") -> String {
        columns.filter { !keys.contains($0) }.map { "\($0)=\(table).\($0)" }
            .joined(separator: ", ")
    }
}

/// The types of rows that statements take, by their names.
struct RowTypes: Equatable {
    private var types: [String: RowType] = [:]

    /// Lists each composite type (kind `c`) of schema `$1`, with its oid and its array type's.
    static let query = """
        SELECT typname, oid::int8, typarray::int8 FROM pg_type
        WHERE typnamespace=$1::regnamespace
        AND (SELECT relkind FROM pg_class WHERE pg_class.oid=typrelid)='c'
        """

    init() {}

    init(_ rows: Rows) throws(StoreError) {
        for (name, type) in try rows.all("a type", { ($0.text(), [$0.integer(), $0.integer()]) }) {
            let ids = type.map { UInt32(truncatingIfNeeded: $0) }
            types[name] = RowType(row: ids[0], array: ids[1])
        }
    }

    /// Encodes `rows` as a parameter of type `name[]`; the server rejects an unknown type.
    func rows(_ name: String, _ rows: [[Parameter]]) -> Parameter {
        .rows(rows, of: types[name] ?? RowType(row: 0, array: 0))
    }
}

extension ObjectRecord {
    static let postgresColumns = ColumnList(
        """
        tenant text, kind text, name text, uid text, version int8, epoch int8, sequence int8,
        deleted bool, body bytea, digest bytea, created_at int8, updated_at int8, author text
        """
    )

    var row: [Parameter] {
        [
            .text(key.tenant), .text(key.kind.rawValue), .text(key.name), .text(uid),
            .integer(version.rawValue), .epoch(revision), .sequence(revision), .flag(isDeleted),
            .bytes(body), .digest(digest), .instant(createdAt), .instant(updatedAt), .text(author),
        ]
    }
}

extension JobCursor {
    static let postgresColumns = ColumnList(
        """
        uid text, tenant text, name text, epoch int8, sequence int8, enabled bool, overlap text,
        overlap_limit int8, retries int8, losses int8, keep_runs int8, keep_ms int8, digest bytea,
        at int8, fence int8, open int8, deleted_at int8
        """
    )

    var row: [Parameter] {
        [
            .text(uid), .text(name.tenant), .text(name.name), .epoch(revision),
            .sequence(revision), .flag(policy.isEnabled), .text(policy.overlap.columnValue),
            .integer(policy.overlap.limit.map { Int64($0) }), .integer(policy.retries.limit),
            .integer(policy.nodeLoss.columnValue), .integer(policy.keep.runs),
            .integer(policy.keep.age.milliseconds), .digest(digest), .instant(at),
            .integer(fence.rawValue), .integer(open), .instant(deletedAt),
        ]
    }

    /// The columns that claims and finishes change, and the row version (`turn`) that they read.
    static let moveColumns = ColumnList("uid text, at int8, fence int8, open int8, turn int8")

    func move(in turn: Int64?) -> [Parameter] {
        [.text(uid), .instant(at), .integer(fence.rawValue), .integer(open), .integer(turn)]
    }
}

extension StoredStart {
    static let postgresColumns = ColumnList(
        """
        id int8, uid text, instant int8, shard int8, shards int8, attempt int8, tenant text,
        name text, cause text, detail text, by_hand bool, retries int8, losses int8,
        not_before int8
        """
    )

    var row: [Parameter] {
        let (key, name, cause) = (pendingStart.key, pendingStart.name, pendingStart.cause)
        return [
            .integer(pendingStart.id.rawValue), .text(key.job), .instant(key.scheduledTime),
            .integer(key.shard.index), .integer(key.shard.count), .integer(key.attempt),
            .text(name.tenant), .text(name.name), .text(cause.word), .text(cause.detail),
            .flag(lineage.isManual), .integer(lineage.retries), .integer(lineage.losses),
            .instant(pendingStart.notBefore),
        ]
    }
}

extension StoredRun {
    /// All columns of the run tables; no single row type has them all.
    static let postgresColumns = ColumnList(
        """
        \(openColumns.definition),
        finished_at int8, exit_kind text, exit int8, reason text, kill_author text,
        kill_grace_ms int8, kill_at int8, retry int8, given bytea
        """
    )

    /// The columns that are set when a run is opened.
    static let openColumns = ColumnList(
        """
        id text, uid text, instant int8, shard int8, shards int8, attempt int8, tenant text,
        name text, cause text, detail text, by_hand bool, retries int8, losses int8, fence int8,
        epoch int8, sequence int8, node text, session int8, state text, claimed_at int8
        """
    )

    /// The values of ``openColumns``.
    var opening: [Parameter] {
        let (key, name, cause) = (record.key, record.name, record.cause)
        return [
            .text(record.id.text), .text(key.job), .instant(key.scheduledTime),
            .integer(key.shard.index), .integer(key.shard.count), .integer(key.attempt),
            .text(name.tenant), .text(name.name), .text(cause.word), .text(cause.detail),
            .flag(lineage.isManual), .integer(lineage.retries), .integer(lineage.losses),
            .integer(record.fence.rawValue), .epoch(record.revision), .sequence(record.revision),
            .text(record.node.text), .integer(record.session), .text(record.state.rawValue),
            .instant(record.claimedAt),
        ]
    }

    /// The columns that are set when a run ends.
    static let endColumns = ColumnList(
        """
        id text, state text, finished_at int8, exit_kind text, exit int8, reason text, retry int8
        """
    )

    /// The values of ``endColumns``.
    var ending: [Parameter] {
        [
            .text(record.id.text), .text(record.state.rawValue), .instant(record.finishedAt),
            .text(record.exit?.columns.kind), .integer(record.exit?.columns.number),
            .text(record.reason), .integer(retry?.rawValue),
        ]
    }

    static let killColumns = ColumnList(
        "id text, kill_author text, kill_grace_ms int8, kill_at int8"
    )

    /// The values of ``killColumns``, which record a request to kill the run.
    var kill: [Parameter] {
        [
            .text(record.id.text), .text(record.kill?.author),
            .integer(record.kill?.grace?.milliseconds), .instant(record.kill?.requestedAt),
        ]
    }
}

extension StoreDelta.Skip {
    static let columns = ColumnList(
        "uid text, through int8, since int8, count int8, reason text, at int8"
    )

    var row: [Parameter] {
        [
            .text(job), .instant(skip.range.through), .instant(skip.range.from),
            .integer(skip.range.count), .text(skip.range.storedReason), .instant(skip.at),
        ]
    }
}
