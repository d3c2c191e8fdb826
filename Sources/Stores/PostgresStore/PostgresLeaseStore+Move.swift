// Imports a cluster's data into PostgreSQL when the cluster moves here from another store.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore: MoveTarget {
    /// Erases this store, whose ID must be `id`, and writes the counters and sessions of `header`.
    ///
    /// Until `activate`, the ticket of the move serves as its ID, and nodes cannot open sessions.
    package func beginMove(_ header: MoveHeader, replacing id: String) throws(StoreError) {
        let (revision, counters) = (header.head.revision, header.counters)
        let steps: [Step] = [
            .once("TRUNCATE \(Self.dataTables)"),
            // The event feed begins after its oldest row, so the table must not be empty.
            .once("INSERT INTO event(at, body) VALUES(0, ''::bytea)"),
            .once(
                """
                UPDATE meta SET store_id=$1, epoch=$2, head_epoch=$2, sequence=$3, floor=$3,
                digest=$4, fence_floor=$5
                """,
                [
                    .text(header.ticket.text), .epoch(revision), .sequence(revision),
                    .digest(header.head.digest), .integer(counters.minimumFence.rawValue),
                ]
            ),
            .once(
                "SELECT setval('session_id', $1, false), setval('trigger_id', $2, false)",
                [.integer(counters.sessions + 1), .integer(counters.pendingStarts + 1)]
            ),
            // Replace any earlier move's constraint. It bars new sessions, even by older releases.
            Self.admitSessions,
            .once(
                "ALTER TABLE session ADD CONSTRAINT unfinished_move CHECK(id<=\(counters.sessions))"
            ),
        ]
        try commit(steps + header.sessions.map(Self.insertion), ifStoreIs: id)
    }

    package func insert(moved items: [MovedItem], for ticket: MoveTicket) throws(StoreError) {
        let jobs = Set(items.compactMap(\.neededJob)).sorted()
        try transact {
            try begin(ifStoreIs: ticket.text)
            var slice = try loadSlice([
                clockRead, .jobs(where: "uid=ANY($1)", [.texts(jobs)], .locking),
            ])
            // A batch of events is always inserted alone, and keeps its original time.
            if case .events(let batch) = items.first { slice.now = batch.at }
            return slice
        } decide: { model, _ throws(StoreError) in
            try model.insert(moved: items)
        }
    }

    package func count(moved kind: MovedKind) throws(StoreError) -> Int {
        let tables =
            switch kind {
            case .objects: ["object"]
            case .jobs: ["cursor"]
            case .records: ["ledger"]
            case .runs: ["open_run", "closed_run"]
            case .starts: ["pending"]
            case .skips: ["skip"]
            case .timers: ["timer"]
            case .requests: ["request"]
            }
        let sum = tables.map { "(SELECT count(*) FROM \($0))" }.joined(separator: " + ")
        return Int(try client.read("SELECT \(sum)").first?.integer(0) ?? 0)
    }

    package func activate(_ ticket: MoveTicket) throws(StoreError) {
        let naming = Step.once("UPDATE meta SET store_id=$1", [.text(ticket.storeID)])
        try commit([Self.admitSessions, naming], ifStoreIs: ticket.text)
    }

    private static let admitSessions = Step.once(
        "ALTER TABLE session DROP CONSTRAINT IF EXISTS unfinished_move"
    )

    /// The store's data tables, listed explicitly because the schema may hold unrelated tables.
    private static let dataTables = """
        object, change, batch, cursor, session, tally, open_run, closed_run, pending, skip,
        request, event, ledger, timer, timer_count, group_entry, group_turn
        """

    private static func insertion(of session: StoreModel.Session) -> Step {
        Step(
            """
            WITH moved AS (
                INSERT INTO session(id, node, boot_id, pid, address, term_ms, ended_at, live)
                VALUES($1, $2, $3, $4, $5, $6, $7::int8, $7::int8 IS NULL) RETURNING id, live)
            INSERT INTO tally(session, live) SELECT id, live FROM moved
            """,
            session.view.parameters + [.instant(session.endedAt)]
        )
    }

    private func begin(ifStoreIs id: String) throws(QueryFailure) {
        let lock = Step("SELECT store_id FROM meta FOR UPDATE")
        let results = try client.roundTrip([Step.begin, lock])
        guard results[1].first?.text(0) == id else { throw .store(.overtakenMove) }
    }

    private func commit(_ steps: [Step], ifStoreIs id: String) throws(StoreError) {
        try client.transaction {
            try begin(ifStoreIs: id)
            return steps
        }
    }
}
