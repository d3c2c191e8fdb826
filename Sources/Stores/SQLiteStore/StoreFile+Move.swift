// Exports the embedded store when a cluster moves to another store, and then retires it.

package import LockLease
internal import SQLite
internal import Vocabulary

extension SQLiteLeaseStore {
    /// Opens the store at `path` for a move, and keeps every other process out of it.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` while another process has it open.
    package static func moveSource(path: String) throws(StoreError) -> any MoveSource {
        var settings = SQLiteStoreSettings()
        settings.createsStore = false
        let file = try StoreFile.open(path: path, settings: settings, isForMove: true)
        guard try file.excludeOthers() else {
            throw .incompatible(
                """
                \(path) is in use; nothing was changed. Stop all members, and run this again: \
                systemctl stop rota-node rota-master. To let running tasks finish before you stop \
                a node, use: rota node drain NAME
                """
            )
        }
        return file
    }
}

extension StoreFile: MoveSource {
    /// The error message for a retired store; as an SQL literal, it must have no apostrophe.
    static let retiredMessage = """
        the cluster has moved from this store to another. Put the new URL into store.url or \
        --store. If the move was interrupted, finish it: rota-master store move --to NEW-URL
        """

    func retirement() throws(StoreError) -> MoveTicket? {
        guard try integer("SELECT 1 FROM sqlite_master WHERE name='retired'") != nil else {
            return nil
        }
        return try first("SELECT ticket FROM retired") { $0.text(0) }.flatMap { MoveTicket($0) }
    }

    /// Marks the store as retired; SQL triggers block releases unaware of the `retired` table.
    ///
    /// Each of their commits updates `meta` or a session. They also insert into an empty `event`
    /// table on opening the file, so they fail at startup.
    func retire(for ticket: MoveTicket) throws(StoreError) {
        let triggers = ["UPDATE ON meta", "UPDATE ON session", "INSERT ON event"].enumerated().map {
            """
            CREATE TRIGGER IF NOT EXISTS retired_\($0.offset) BEFORE \($0.element)
            BEGIN SELECT RAISE(ABORT, '\(Self.retiredMessage)'); END;
            """
        }
        try execute("BEGIN IMMEDIATE; DROP TABLE IF EXISTS retired")
        try execute("CREATE TABLE retired(ticket TEXT NOT NULL) STRICT")
        try run("INSERT INTO retired VALUES(?)", [.text(ticket.text)])
        try execute("DELETE FROM event; \(triggers.joined()) COMMIT")
    }

    /// The state that moves apart from the items: the store's id, counters and sessions.
    func header() throws(StoreError) -> MoveHeader {
        var model = StoreModel(storeID: try meta().storeID, tolerance: .zero, requestMemory: .zero)
        try loadMeta(into: &model)
        model.counters.sessions = try highestID(in: "session")
        model.counters.pendingStarts = try highestID(in: "pending")
        let sql = "SELECT \(SessionView.columns), 0, ended_at FROM session"  // 0 open runs.
        let sessions = try decodeAll("a session", sql, []) { columns, row in
            let (view, end) = (columns.session(row), columns.instant(row))
            return StoreModel.Session(view: view, endedAt: view.isLive ? nil : end)
        }
        for session in sessions { model.sessions[session.view.id] = session }
        return MoveHeader(of: model)
    }

    func count(_ kind: MovedKind) throws(StoreError) -> Int {
        try first("SELECT count(*) FROM \(kind.query.table)") { Int($0.integer(0)) } ?? 0
    }

    /// Returns the item of `kind` that follows that of the previous call, or `nil` after the last.
    func next(_ kind: MovedKind) throws(StoreError) -> MovedItem? {
        let (table, columns, order) = kind.query
        let sql = "SELECT \(columns) FROM \(table) ORDER BY \(order)"
        // The array tells an invalid row from the end of the rows.
        let found = try withStoreErrors { try connection.next(sql) { [$0.decoded(by: kind.item)] } }
        guard let found else { return nil }
        if let item = found[0] { return item }
        throw .corrupt("\(path): cannot decode the row of one of the \(kind.rawValue)")
    }

    func event(after position: EventPosition) throws(StoreError) -> RunEventBatch? {
        // The oldest row only marks how far back the events go.
        let oldest = try integer("SELECT min(number) FROM event") ?? 0
        let start = EventPosition(epoch: position.epoch, commit: max(oldest, position.commit))
        return try events(after: start, limit: 1).first
    }
}

extension MovedKind {
    fileprivate var query: (table: String, columns: String, order: String) {
        switch self {
        case .objects: ("object", StoreSchema.objectColumns, "rowid")
        case .jobs: ("cursor", JobCursor.columns, "uid")
        case .records: ("ledger", "key, value", "key")
        case .runs: ("run", StoredRun.columns, "id")
        case .starts: ("pending", StoredStart.columns, "id")
        case .skips: ("skip", "since, through, count, reason, at, uid", "uid")
        case .timers: ("timer INDEXED BY timer_place", StoreSchema.timerColumns, "job")
        case .requests: ("request", "id, outcome", "number")
        }
    }

    /// Decodes a row of ``query``, or returns `nil` if it is invalid.
    fileprivate func item(_ columns: inout ColumnReader<Row>, _ row: borrowing Row) -> MovedItem? {
        switch self {
        case .objects: .object(columns.object(row))
        case .jobs: .job(columns.job(row))
        case .records: .record(key: row.text(0), value: row.blob(1))
        case .runs: .run(columns.run(row))
        case .starts: .start(columns.pending(row))
        case .requests: .request(RequestID(row.text(0)), outcome: row.blob(1))
        case .skips:
            .skip(StoredSkip(range: columns.skip(row), at: row.instant(4)), of: UID(row.text(5)))
        case .timers: columns.timer(row).map(MovedItem.timer)
        }
    }
}
