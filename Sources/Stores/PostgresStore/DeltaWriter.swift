// Writes a call's changes as a few SQL statements, each for any number of rows.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// The row whose write count a commit increments; a total that drops reveals lost data.
///
/// Each session has its own row, because a single shared one would serialize commits.
enum WriteCounter: Equatable {
    case session(SessionID)
    /// The session's row, for a call that only a live session may make.
    case liveSession(SessionID)
    /// The store's row, for calls that belong to no session.
    case store
    /// No row, for frequent calls; the session renewal counts would reveal lost data anyway.
    case nobody
}

/// Turns a ``StoreDelta`` into statements.
///
/// Rows are written in the order in which all callers lock them: the jobs' rows (cursors), their
/// runs and pending starts, the session, then the store's own row. If a row has changed since the
/// decision was made, its statement writes NULL to a NOT NULL column, aborting the transaction.
struct DeltaWriter {
    private let before: StoreModel
    /// The version of each job's row when it was read, which must still hold when it is written.
    private let turns: [UID: Int64]
    private let delta: StoreDelta
    private let counter: WriteCounter
    private let types: RowTypes
    /// The statements, in the order in which to send them.
    private(set) var steps: [Step]

    /// Builds the statements for everything in the delta, without BEGIN and COMMIT.
    ///
    /// - Parameters:
    ///   - delta: The changes that a call made to `slice`.
    ///   - slice: The data that the decision was based on.
    ///   - counter: The row in which the write is counted.
    ///   - items: A claim's items, relative to which its recorded outcome is encoded.
    ///   - types: The server's OIDs for the row types.
    init(
        _ delta: StoreDelta,
        from slice: Slice,
        counter: WriteCounter,
        items: [ClaimItem],
        types: RowTypes
    ) {
        self.delta = delta
        self.types = types
        self.counter = counter
        before = slice.model
        turns = slice.turns
        steps = slice.guards
        putObjects()
        putCursors()
        putRuns()
        putRestoredRuns()
        putRunDetails()
        putStarts()
        putSkips()
        steps += delta.timerSteps(from: slice)
        putLedger()
        putEvents(at: slice.now)
        putRequests(items, at: slice.now)
        putSessions()
        putMeta()
    }

    private mutating func add(_ sql: String, _ parameters: [Parameter]) {
        steps.append(Step(sql, parameters))
    }

    private mutating func add(_ sql: String, _ type: String, _ rows: [[Parameter]]) {
        steps.append(Step(sql, [types.rows(type, rows)]))
    }

    /// Adds a statement for `rows`, using a dedicated one for a single row, as most claims write.
    ///
    /// Unnesting an array costs the server as much as writing a row.
    private mutating func add(
        _ sql: (many: String, one: String),
        _ type: String,
        _ rows: [[Parameter]]
    ) {
        if rows.count == 1 { add(sql.one, rows[0]) } else { add(sql.many, type, rows) }
    }

    // MARK: The job list

    private static let putObject = """
        INSERT INTO object(\(ObjectRecord.postgresColumns.names()))
        SELECT \(ObjectRecord.postgresColumns.names()) FROM unnest($1::object_state[])
        ON CONFLICT (tenant, kind, name) DO UPDATE SET \(
        ObjectRecord.postgresColumns.assignments(
            except: ["tenant", "kind", "name"], from: "excluded"))
        """
    private static let putChange = """
        INSERT INTO change(\(ObjectRecord.postgresColumns.names()), ordinal)
        SELECT \(ObjectRecord.postgresColumns.names()), ordinality - 1
        FROM unnest($1::object_state[]) WITH ORDINALITY
        """
    private static let putBatch = """
        INSERT INTO batch(epoch, sequence, digest, previous_epoch, previous_sequence,
        previous_digest) VALUES($1, $2, $3, $4, $5, $6)
        """

    private mutating func putObjects() {
        let objects = delta.objects.put.map(\.value)
        if !objects.isEmpty { add(Self.putObject, "object_state", objects.map(\.row)) }
        for batch in delta.batches {
            add(Self.putChange, "object_state", batch.records.map(\.row))
            add(Self.putBatch, batch.position.parameters + batch.previous.parameters)
        }
    }

    // MARK: Jobs

    private static let moveCursor = (
        many: """
        UPDATE cursor SET at=v.at, fence=v.fence, open=v.open,
        turn=CASE cursor.turn WHEN v.turn THEN v.turn+1 END
        FROM unnest($1::job_move[]) AS v WHERE cursor.uid=v.uid
        """,
        one: """
        UPDATE cursor SET at=$2, fence=$3, open=$4, turn=CASE turn WHEN $5 THEN $5+1 END
        WHERE uid=$1
        """
    )
    private static let touchCursor = """
        UPDATE cursor SET turn=CASE cursor.turn WHEN v.turn THEN v.turn+1 END
        FROM unnest($1::text[], $2::int8[]) AS v(uid, turn) WHERE cursor.uid=v.uid
        """
    private static let putCursor = """
        INSERT INTO cursor(\(JobCursor.postgresColumns.names()))
        SELECT \(JobCursor.postgresColumns.names()) FROM unnest($1::job_state[])
        ON CONFLICT (uid) DO UPDATE SET turn=cursor.turn+1,
        \(JobCursor.postgresColumns.assignments(except: ["uid"], from: "excluded"))
        """

    /// SQL for the chain, shard and pool settings (`flow`), which the fixed `job_state` type lacks.
    private static let putFlow = """
        UPDATE cursor SET flow=v.flow FROM unnest($1::text[], $2::bytea[]) AS v(uid, flow)
        WHERE cursor.uid=v.uid
        """

    /// Writes whole job rows after an edit or import, and otherwise only their scheduling state.
    private mutating func putCursors() {
        let cursors = delta.cursors.put.map(\.value)
        let isEditOrImport = !delta.batches.isEmpty || delta.cursors.put.contains { $0.isNew }
        if isEditOrImport {
            if !cursors.isEmpty { add(Self.putCursor, "job_state", cursors.map(\.row)) }
            let flows = cursors.filter { $0.policy.flow != before.jobs[$0.uid]?.cursor.policy.flow }
            if !flows.isEmpty {
                add(
                    Self.putFlow,
                    [.texts(flows.map(\.uid)), .blobs(flows.map { $0.policy.flow?.bytes ?? [] })]
                )
            }
            return
        }
        if !cursors.isEmpty {
            add(Self.moveCursor, "job_move", cursors.map { $0.move(in: turns[$0.uid]) })
        }
        // Also raise the row version (`turn`) of jobs of which only runs or pending starts changed.
        var jobs = Set(delta.runs.put.map(\.value.record.key.job))
        jobs.formUnion(delta.pendingStarts.put.map(\.value.pendingStart.key.job))
        jobs.formUnion(
            delta.pendingStarts.removed.compactMap { before.pending[$0]?.pendingStart.key.job }
        )
        let touched = jobs.subtracting(cursors.map(\.uid)).sorted()
        guard !touched.isEmpty else { return }
        add(Self.touchCursor, [.texts(touched), .integers(touched.map { turns[$0] })])
    }

    private static let openRun = (
        many: """
        INSERT INTO open_run(\(StoredRun.openColumns.names()))
        SELECT \(StoredRun.openColumns.names()) FROM unnest($1::new_run[])
        """,
        one: """
        INSERT INTO open_run(\(StoredRun.openColumns.names()))
        VALUES(\(StoredRun.openColumns.placeholders))
        """
    )
    private static let killRun = """
        UPDATE open_run SET \(StoredRun.killColumns.assignments(except: ["id"]))
        FROM unnest($1::run_kill[]) AS v WHERE open_run.id=v.id
        """
    private static let closeRun: String = {
        let ends: Set = ["state", "finished_at", "exit_kind", "exit", "reason", "retry"]
        let columns = StoredRun.postgresColumns.names()
        let values = columns.split(separator: ", ").map {
            ends.contains(String($0)) ? "v.\($0)" : "gone.\($0)"
        }
        return """
            WITH v AS (SELECT * FROM unnest($1::run_end[])),
            gone AS (DELETE FROM open_run USING v WHERE open_run.id=v.id RETURNING open_run.*)
            INSERT INTO closed_run(\(columns)) SELECT \(values.joined(separator: ", "))
            FROM gone JOIN v ON v.id=gone.id
            """
    }()

    /// SQL for a late report, which replaces the end of a run that must still be `lost`.
    private static let replaceLoss = """
        UPDATE closed_run SET state=CASE WHEN closed_run.state='lost' THEN v.state END,
        exit_kind=v.exit_kind, exit=v.exit, retry=v.retry
        FROM unnest($1::run_end[]) AS v WHERE closed_run.id=v.id
        """

    /// SQL that joins each run's start, end and kill order; `putRunDetails` fills in `given`.
    private static let restoreRun: String = {
        let columns = StoredRun.postgresColumns.names()
        return """
            INSERT INTO closed_run(\(columns)) SELECT \(columns) FROM unnest($1::new_run[]) AS o
            JOIN unnest($2::run_end[]) AS e USING (id, state)
            JOIN unnest($3::run_kill[]) AS k USING (id), (SELECT NULL::bytea AS given) AS later
            """
    }()

    /// Inserts restored runs, which ended in another cluster.
    private mutating func putRestoredRuns() {
        let runs = delta.runs.put.filter { $0.isNew && !$0.value.record.state.isOpen }.map(\.value)
        guard !runs.isEmpty else { return }
        add(
            Self.restoreRun,
            [
                types.rows("new_run", runs.map(\.opening)),
                types.rows("run_end", runs.map(\.ending)), types.rows("run_kill", runs.map(\.kill)),
            ]
        )
    }

    private mutating func putRuns() {
        let opened = delta.runs.put.filter { $0.isNew && $0.value.record.state.isOpen }.map(\.value)
        let changed = delta.runs.put.filter { !$0.isNew }.map(\.value)
        let ended = changed.filter { !$0.record.state.isOpen }
        let closed = ended.filter { before.openRuns.contains($0.record.id) }
        let reportedLate = ended.filter { before.runs[$0.record.id]?.record.state == .lost }
        // Rewrite the kill order of each changed open run, and of new runs that already have one.
        let killed =
            changed.filter { $0.record.state.isOpen } + opened.filter { $0.record.kill != nil }
        let unwatched = changed.filter(\.record.isUnwatched).map(\.record.id)
        if !opened.isEmpty { add(Self.openRun, "new_run", opened.map(\.opening)) }
        if !killed.isEmpty { add(Self.killRun, "run_kill", killed.map(\.kill)) }
        if !closed.isEmpty { add(Self.closeRun, "run_end", closed.map(\.ending)) }
        if !reportedLate.isEmpty { add(Self.replaceLoss, "run_end", reportedLate.map(\.ending)) }
        guard !unwatched.isEmpty else { return }
        add(
            "UPDATE open_run SET session=$1 WHERE id=ANY($2)",
            [.integer(SessionID.unowned), .texts(unwatched)]
        )
    }

    /// Writes the optional run details separately, since the fixed row types lack that column.
    ///
    /// The reason is written with them, because a late report changes both on a closed run.
    private mutating func putRunDetails() {
        let changed = delta.runs.put.lazy.map(\.value.record).filter { [before] run in
            run.details != (before.runs[run.id]?.record.details ?? [])
        }
        for (isOpen, table) in [(true, "open_run"), (false, "closed_run")] {
            let runs = Array(changed.filter { $0.state.isOpen == isOpen })
            guard !runs.isEmpty else { continue }
            add(
                """
                UPDATE \(table) SET given=v.given\(isOpen ? "" : ", reason=v.reason")
                FROM unnest($1::text[], $2::bytea[], $3::text[]) AS v(id, given, reason)
                WHERE \(table).id=v.id AND \(table).id=ANY($1)
                """,
                [.texts(runs.map(\.id)), .blobs(runs.map(\.details)), .texts(runs.map(\.reason))]
            )
        }
    }

    private static let addStart = """
        INSERT INTO pending(\(StoredStart.postgresColumns.names()))
        SELECT \(StoredStart.postgresColumns.names()) FROM unnest($1::new_trigger[])
        """

    private mutating func putStarts() {
        let removed = delta.pendingStarts.removed.map(\.rawValue)
        if !removed.isEmpty { add("DELETE FROM pending WHERE id=ANY($1)", [.integers(removed)]) }
        let added = delta.pendingStarts.put.map(\.value)
        if !added.isEmpty { add(Self.addStart, "new_trigger", added.map(\.row)) }
    }

    private static let putSkip = """
        INSERT INTO skip(\(StoreDelta.Skip.columns.names()))
        SELECT \(StoreDelta.Skip.columns.names()) FROM unnest($1::new_skip[])
        ON CONFLICT (uid, through) DO UPDATE SET
        \(StoreDelta.Skip.columns.assignments(except: ["uid", "through"], from: "excluded"))
        """

    private mutating func putSkips() {
        for gone in delta.removedSkips {
            add(
                "DELETE FROM skip WHERE uid=$1 AND through>$2 AND through<=$3",
                [.text(gone.job), .instant(gone.times.after), .instant(gone.times.through)]
            )
        }
        if !delta.skips.isEmpty { add(Self.putSkip, "new_skip", delta.skips.map(\.row)) }
    }

    static let putLedger = """
        INSERT INTO ledger SELECT * FROM unnest($1::text[], $2::bytea[])
        ON CONFLICT (key) DO UPDATE SET value=excluded.value
        """

    private mutating func putLedger() {
        let (put, removed) = (delta.ledger.put, delta.ledger.removed)
        if !removed.isEmpty { add("DELETE FROM ledger WHERE key=ANY($1)", [.texts(removed)]) }
        if !put.isEmpty { add(Self.putLedger, [.texts(put.map(\.key)), .blobs(put.map(\.value))]) }
    }

    // MARK: Requests and counters

    /// Inserts run events; this must follow the job rows, since members running 0.3.0 rely on those
    /// to detect transactions that may still add events.
    private mutating func putEvents(at now: Instant) {
        guard !delta.events.isEmpty else { return }
        add(
            "INSERT INTO event(at, body) VALUES($1, $2)",
            [.instant(now), .bytes(delta.events.bytes)]
        )
    }

    private mutating func putRequests(_ items: [ClaimItem], at now: Instant) {
        for request in delta.requests where !request.outcome.isRecoverableFromRuns {
            let packed = PackedBytes(request.outcome, of: items)
            add(
                "INSERT INTO request(id, at, outcome) VALUES($1, $2, $3)",
                [.text(request.id.text), .instant(now), .bytes(packed.bytes)]
            )
        }
    }

    /// How far the call advanced the counter that signals new pending starts to nodes.
    private var startSignals: Int64 {
        delta.counters.after.startPulse - delta.counters.before.startPulse
    }

    /// The increments of the columns `writes`, `triggers` (pending starts) and `kills`.
    private var counts: [Parameter] {
        let (old, new) = (delta.counters.before, delta.counters.after)
        let kills = new.killPulse - old.killPulse
        return [.integer(new.writes - old.writes), .integer(startSignals), .integer(kills)]
    }

    private static let openSession = """
        WITH opened AS (INSERT INTO session(id, node, boot_id, pid, address, term_ms)
            VALUES($1, $2, $3, $4, $5, $6) RETURNING id)
        INSERT INTO tally(session) SELECT id FROM opened
        """
    private static let countInSession = """
        UPDATE tally SET beats=beats+$2, writes=writes+$3, triggers=triggers+$4, kills=kills+$5
        WHERE session=$1
        """
    private static let countInLiveSession = """
        UPDATE tally SET beats=CASE WHEN live THEN beats+$2 END, writes=writes+$3,
        triggers=triggers+$4, kills=kills+$5 WHERE session=$1
        RETURNING floor(extract(epoch FROM clock_timestamp()) * 1000)::int8
        """
    private static let endSession = """
        WITH ended AS (UPDATE tally SET live=false WHERE session=$1)
        UPDATE session SET live=false, ended_at=$2 WHERE id=$1 AND live
        """

    /// Opens and ends sessions, and counts the write in the caller's `tally` row.
    private mutating func putSessions() {
        var beats: Int64 = 0
        for entry in delta.sessions.put {
            let session = entry.value
            guard !entry.isNew else {
                add(Self.openSession, session.view.parameters)
                continue
            }
            if !session.view.isLive {
                add(Self.endSession, [.integer(entry.key), .instant(session.endedAt)])
            }
            // Add to the heartbeat counter rather than set it, as renewals raise it concurrently.
            let known = before.sessions[entry.key]?.view.beat.rawValue ?? 0
            beats += session.view.beat.rawValue - known
        }
        let (sql, session): (String, SessionID)
        switch counter {
        case .session(let id): (sql, session) = (Self.countInSession, id)
        case .liveSession(let id): (sql, session) = (Self.countInLiveSession, id)
        case .store, .nobody: return
        }
        add(sql, [.integer(session), .integer(beats)] + counts)
    }

    private static let countInStore = """
        UPDATE meta SET writes=writes+$1, triggers=triggers+$2, kills=kills+$3
        """
    /// SQL that counts a write and sets the position of the job list's newest commit.
    private static let moveHead = "\(countInStore), head_epoch=$4, sequence=$5, digest=$6"

    /// Updates the store's own row, if the write is counted there.
    private mutating func putMeta() {
        let mustSignalStarts = counter == .nobody && startSignals > 0
        guard counter == .store || mustSignalStarts else { return }
        guard delta.head.isChanged else { return add(Self.countInStore, counts) }
        add(Self.moveHead, counts + delta.head.after.parameters)
    }
}
