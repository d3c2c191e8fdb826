internal import ODBC
internal import Platform
internal import Vocabulary

/// Reads an outbox's rows, has the node turn them into timers, and deletes them, while it runs.
///
/// Each statement commits by itself, so no lock is held while the node works. After a crash the
/// rows are sent again, which changes nothing. No position is kept, so a late commit is not missed.
struct OutboxDrain {
    /// The pause after finding no rows, which bounds both the delay and the load on the database.
    private static let pollInterval = Duration.milliseconds(300)
    /// A batch ends at this size, so that it fits into a message and a commit.
    private static let batchBytes = 512 << 10
    private static let noteLimit = 100
    /// Equals `error IS NULL`, which would make PostgreSQL without statistics sort the whole table.
    private static let isNew = "CASE WHEN error IS NULL THEN 1 ELSE 0 END > 0"

    private let table: String
    private let connection: Connection
    private let hooks: SQLProcess.Hooks
    private let isMySQL: Bool
    /// How many rows are read at once; fewer while they are large.
    private var limit = OutboxRow.batchLimit
    private var applied = 0
    /// The applied rows whose key was taken, or whose cancellation came too late.
    private var withoutEffect = 0
    private var notes = 0
    /// The reason for each row that this run has left in the table.
    private var refusals: [Int64: String] = [:]

    init(_ table: String, on connection: Connection, hooks: SQLProcess.Hooks) {
        (self.table, self.connection, self.hooks) = (table, connection, hooks)
        isMySQL = ["MariaDB", "MySQL"].contains(connection.product)
    }

    /// Drains until `deadline`, and tries each row that was refused earlier once more.
    ///
    /// - Throws: If the database or the node fails, and at the end if rows stay refused.
    mutating func run(until deadline: MonotonicInstant) throws {
        try connection.commitEachStatement()
        if isMySQL {
            // This makes changes go by the key. A scan would wait for every uncommitted row.
            try run("SET SESSION sql_safe_updates = 1")
        }
        // Refused rows are read again with those behind them. They take turns with new rows, so
        // that many of them delay nothing.
        var idsToRetry = try refusedRange()
        repeat {
            if let range = idsToRetry {
                let rows = try read(
                    where: "id BETWEEN \(range.lowerBound) AND \(range.upperBound)",
                    notBehind: "r.id < \(range.lowerBound)"
                )
                let next = try send(rows) ?? range.upperBound + 1
                idsToRetry = next <= range.upperBound ? next...range.upperBound : nil
            }
            let rows = try read(where: Self.isNew, notBehind: "r.error IS NOT NULL AND r.id < o.id")
            try send(rows)
            if rows.isEmpty, idsToRetry == nil {
                let left = SystemClock.monotonic.duration(to: deadline)
                DetachedThread.sleep(for: min(Self.pollInterval, left))
            }
        } while SystemClock.monotonic < deadline || idsToRetry != nil
        if applied > 0 { hooks.addNote("rows applied: \(applied)") }
        if withoutEffect > 0 { hooks.addNote("of these, without effect: \(withoutEffect)") }
        guard let first = refusals.min(by: { $0.key < $1.key }) else { return }
        let summary =
            "refused rows in \(table): \(refusals.count); row \(first.key): \(first.value)"
        // `rota status` shows the last line of the log.
        hooks.addNote(summary)
        throw SQLFailure(summary)
    }

    /// The ids from the first to the last refused row.
    private func refusedRange() throws -> ClosedRange<Int64>? {
        let statement = try run("SELECT MIN(id), MAX(id) FROM \(table) WHERE error IS NOT NULL")
        guard try statement.advance() else { return nil }
        let ids = try statement.cells().compactMap { $0.outboxText.flatMap { Int64($0) } }
        guard ids.count == 2, ids[0] <= ids[1], ids[1] < .max else { return nil }
        return ids[0]...ids[1]
    }

    /// The first rows `o` that meet `condition`, unless a row `r` of the same key meets `earlier`.
    private mutating func read(
        where condition: String,
        notBehind earlier: String
    ) throws -> [(id: Int64, row: OutboxRow)] {
        // A driver may hold the whole result in memory. Text that is cut here is too long anyway.
        let columns = OutboxRow.Column.allCases.map {
            [.payload, .parameters].contains($0)
                ? "SUBSTR(\($0.rawValue), 1, \(Statement.valueLimit + 1))" : $0.rawValue
        }
        // With the statistics of a shrinking table, MariaDB would scan it for each row.
        let others = "\(table) r" + (isMySQL ? " FORCE INDEX (rota_outbox_refused)" : "")
        let statement = try run(
            """
            SELECT \(columns.joined(separator: ", ")) FROM \(table) o WHERE \(condition) \
            AND NOT EXISTS (SELECT 1 FROM \(others) WHERE \(earlier) AND r.job = o.job \
            AND r.timer_key = o.timer_key) ORDER BY id LIMIT \(limit)
            """
        )
        var rows: [(id: Int64, row: OutboxRow)] = []
        var bytes = 0
        while bytes < Self.batchBytes, try statement.advance() {
            let cells = try statement.cells().map(\.outboxText)
            let row = OutboxRow(.array(cells.map { .of($0) }))
            guard let id = row[.id].flatMap({ Int64($0) }) else {
                throw SQLFailure("the column id of \(table) must hold whole numbers")
            }
            bytes += cells.reduce(0) { $0 + ($1?.utf8.count ?? 0) }
            rows.append((id, row))
        }
        limit = bytes < Self.batchBytes ? min(limit * 2, OutboxRow.batchLimit) : rows.count
        return rows
    }

    /// Applies `rows` and updates the table; returns the id at which to read on, if any.
    @discardableResult
    private mutating func send(_ rows: [(id: Int64, row: OutboxRow)]) throws -> Int64? {
        guard let last = rows.last?.id else { return nil }
        var done: [Int64] = []
        var firstWaiting: Int64?
        var refusedKeys: Set<[String?]> = []
        var newErrors: [String: [Int64]] = [:]
        // The column `sent` tells a later run how long ago the row may have set its timer. The mark
        // is undone for rows that were certainly not applied; a `.failed` row may have been.
        var marksToUndo = Set(rows.filter { $0.row[.sent] == nil }.map(\.id))
        try set(.sent, to: "\(SystemClock.wall)", in: marksToUndo)
        for ((id, row), result) in zip(rows, try hooks.apply(rows.map(\.row))) {
            if case .failed = result { marksToUndo.remove(id) }
            switch result {
            // An earlier row of the same key must go first. Read on from here unless it is refused.
            case .waiting where refusedKeys.contains([row[.job], row[.key]]): break
            case .waiting: firstWaiting = firstWaiting ?? id
            case .applied(let note):
                done.append(id)
                refusals[id] = nil
                guard let note else { break }
                addNote("row \(id): \(note)")
                withoutEffect += 1
            case .refused(let reason), .failed(let reason):
                refusedKeys.insert([row[.job], row[.key]])
                refusals[id] = reason
                addNote("row \(id) is refused: \(reason)")
                if row[.error] != reason { newErrors[reason, default: []].append(id) }
            }
        }
        for (reason, ids) in newErrors { try set(.error, to: reason, in: ids) }
        try set(.sent, to: nil, in: marksToUndo.subtracting(done))
        // Row-level security can hide rows from a deletion, which would then be sent for ever.
        if !done.isEmpty,
            try run("DELETE FROM \(table) WHERE id IN (\(list(done)))").changedRows == 0
        {
            throw SQLFailure(
                "no row of \(table) could be deleted; check the user's rights, and that only one "
                    + "job drains the table"
            )
        }
        applied += done.count
        return firstWaiting ?? (min(last, .max - 1) + 1)
    }

    private func set(
        _ column: OutboxRow.Column,
        to text: String?,
        in ids: some Collection<Int64>
    ) throws {
        guard !ids.isEmpty else { return }
        try run("UPDATE \(table) SET \(column.rawValue) = ? WHERE id IN (\(list(ids)))", [text])
    }

    private func list(_ ids: some Collection<Int64>) -> String {
        ids.map(String.init).joined(separator: ", ")
    }

    @discardableResult
    private func run(_ sql: String, _ values: [String?] = []) throws -> Statement {
        let statement = try connection.statement()
        try hooks.begin(statement.canceller)
        defer { hooks.endStatement() }
        try statement.run(sql, values)
        return statement
    }

    private mutating func addNote(_ text: String) {
        notes += 1
        if notes <= Self.noteLimit { hooks.addNote(text) }
    }
}

extension Cell {
    /// The value as text; a cut one ends in a control character, so that no check accepts it.
    fileprivate var outboxText: String? {
        switch self {
        case .null: nil
        case .text(let text, let isTruncated): isTruncated ? text + "\u{1}" : text
        case .bytes(let bytes, let isTruncated):
            String(decoding: bytes + (isTruncated ? [1] : []), as: UTF8.self)
        }
    }
}
