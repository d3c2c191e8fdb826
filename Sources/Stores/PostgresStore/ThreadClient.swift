// One thread's round trips to the server, on connections that it borrows for each transaction.

internal import Dispatch
internal import LockLease
internal import Postgres
internal import Vocabulary

/// The reason that a round trip of a transaction failed.
enum QueryFailure: Error {
    /// The transaction conflicted with another; the call may be retried at once.
    case conflict(PostgresError)
    /// Another transaction has held a lock for too long.
    case blocked(PostgresError)
    /// There is no connection; nothing was begun.
    case unavailable(StoreError)
    case store(StoreError)

    /// Classifies an error from a round trip, from decoding rows, or from the store's rules.
    init(_ error: any Error) {
        self = error as? Self ?? .store(StoreError(converting: error))
    }

    var needsRollback: Bool { if case .unavailable = self { false } else { true } }
}

/// The database client of one of a store's threads, which maps failures to store errors.
///
/// Confine it to one thread: it blocks, for no longer than the deadline of each call.
final class ThreadClient {
    let shared: ConnectionState
    private let priority: PoolPriority
    /// Held between round trips only while a transaction is open.
    private var borrowed: ConnectionPool.Entry?
    /// The number of connection losses when the current call began; another loss fails the call.
    private(set) var generation = 0
    /// The deadline for all round trips of the current call.
    private var callDeadline = ContinuousClock.now
    /// Statements to insert right after the BEGIN that starts the next round trip.
    var afterBegin: [Step] = []

    init(_ shared: ConnectionState, priority: PoolPriority) {
        self.shared = shared
        self.priority = priority
    }

    var url: SchemaAddress { shared.url }
    var settings: PostgresStoreSettings { shared.settings }
    /// The first half of this store's advisory lock keys: the schema's OID.
    var lockSpace: Int64 { shared.server?.lockSpace ?? 0 }
    var types: RowTypes { shared.server?.types ?? RowTypes() }
    var isInTransaction: Bool { borrowed != nil }

    /// The deadline of a call that begins now.
    func deadline(_ limit: Duration? = nil) -> Connection.Deadline {
        .now + (limit ?? settings.callTimeout)
    }

    // MARK: Round trips

    /// Begins a call, whose round trips all go to the same server or fail.
    func prepare(until deadline: Connection.Deadline) throws(QueryFailure) {
        generation = shared.generation
        callDeadline = deadline
        do throws(StoreError) { try shared.check(generation) } catch { throw .unavailable(error) }
        // The first connection identifies the server, which `lockSpace` and `types` depend on.
        guard shared.server == nil else { return }
        _ = try connection()
        release()
    }

    /// Sends `steps` in one round trip; none of them may commit a change.
    func roundTrip(_ steps: [Step]) throws(QueryFailure) -> [Rows] {
        let afterBegin = exchange(&afterBegin, with: [])
        let connection = try connection()
        defer { release() }
        do throws(PostgresError) {
            guard !afterBegin.isEmpty else { return try connection.run(steps, until: callDeadline) }
            var results = try connection.run(
                Array(steps.prefix(1)) + afterBegin + Array(steps.dropFirst()),
                until: callDeadline
            )
            results.removeSubrange(1...afterBegin.count)
            return results
        } catch {
            throw failure(error, isCommitSent: false)
        }
    }

    /// Backs off by blocking this thread, while holding no connection.
    func pause(_ milliseconds: Int64) {
        _ = DispatchSemaphore(value: 0).wait(timeout: .now() + .milliseconds(Int(milliseconds)))
    }

    /// Sends `steps` and commits the open transaction, or runs them as one if none is open.
    ///
    /// Statements sent together outside a transaction form an implicit one, which saves BEGIN and
    /// COMMIT. <https://www.postgresql.org/docs/15/libpq-pipeline-mode.html>
    ///
    /// From here on a lost response is ``StoreError/unknown(_:)``. So is a commit that did not wait
    /// for its standbys according to the server, even though libpq reports success.
    ///
    /// A commit that writes nothing waits for no standby, so it confirms no earlier commit either.
    func commit(_ steps: [Step], mayWriteNothing: Bool = false) throws(QueryFailure) -> [Rows] {
        let connection = try connection()
        defer { release() }
        _ = connection.takeNotices()
        let results: [Rows]
        do throws(PostgresError) {
            let end = connection.isInTransaction ? [Step.commit] : []
            results = Array(
                try connection.run(steps + end, until: callDeadline).prefix(steps.count)
            )
        } catch {
            throw failure(error, isCommitSent: true)
        }
        if let notice = connection.takeNotices().first(where: \.isMissingStandbyWarning) {
            shared.setUnconfirmed(true)
            shared.suspend(notice.message)
            throw .store(.unknown("\(connection.endpoint): \(notice.message)"))
        }
        if !mayWriteNothing { shared.setUnconfirmed(false) }
        return results
    }

    /// Rolls back the open transaction, and closes its connection if that fails.
    func rollBack() {
        guard let connection = borrowed?.connection else { return }
        defer { release() }
        do {
            _ = try connection.run([.rollback], until: deadline())
        } catch {
            dropConnection(error.message)
        }
    }

    func read(_ sql: String, _ parameters: [Parameter] = []) throws(StoreError) -> Rows {
        try read([Step(sql, parameters)])[0]
    }

    /// Runs several read statements on one consistent snapshot.
    func read(_ steps: [Step]) throws(StoreError) -> [Rows] {
        let isOne = steps.count == 1
        let all = isOne ? steps : [.beginReading] + steps + [.commit]
        do throws(QueryFailure) {
            try prepare(until: deadline())
            let rows = try roundTrip(all)
            return isOne ? rows : Array(rows.dropFirst().dropLast())
        } catch {
            if !isOne { rollBack() }
            throw storeError(error)
        }
    }

    /// Does `steps` in one transaction of their own.
    func write(_ steps: [Step], within limit: Duration? = nil) throws(QueryFailure) -> [Rows] {
        try prepare(until: deadline(limit))
        return try commit(steps)
    }

    /// Commits the statements that `begin` returns, in the transaction that it has opened.
    func transaction(within limit: Duration? = nil, _ begin: () throws -> [Step]) throws(StoreError)
    {
        do {
            try prepare(until: deadline(limit))
            _ = try commit(begin())
        } catch {
            rollBack()
            throw storeError(QueryFailure(error))
        }
    }

    /// Subscribes `listener` to notifications on `channel`, unless a pooler would lose them.
    func listen(to channel: String, with listener: any NotificationListener) throws(QueryFailure) {
        try prepare(until: deadline())
        guard shared.server?.isPooled == false, !shared.pool.isListening else { return }
        let connection = try connection()
        defer { release() }
        do throws(PostgresError) {
            _ = try connection.run([.once("LISTEN \(channel)")], until: callDeadline)
        } catch { throw failure(error, isCommitSent: false) }
        if let borrowed { shared.pool.attach(listener, to: borrowed) }
    }

    // MARK: Connections

    /// Accepts the current server as the store's server, and lets all threads use it.
    func identify(until deadline: Connection.Deadline) throws(StoreError) {
        defer { release() }
        let connection = try borrow(until: deadline)
        // This reveals a connection that was silently lost, or that a pooler has redirected.
        let fingerprint = ifSuccessful {
            try connection.run([ServerIdentity.fingerprintQuery], until: deadline)[0]
        }?.first?.text(0)
        if fingerprint != shared.server?.fingerprint {
            dropConnection("the connection was lost")
            release()
            _ = try borrow(until: deadline)
        }
        shared.resume()
    }

    /// Returns the connection of the open transaction, or borrows one from the pool.
    private func connection() throws(QueryFailure) -> Connection {
        if let borrowed { return borrowed.connection }
        do throws(StoreError) {
            let connection = try borrow(until: callDeadline)
            try shared.check(generation)
            return connection
        } catch {
            release()
            throw .unavailable(error)
        }
    }

    private func borrow(until deadline: Connection.Deadline) throws(StoreError) -> Connection {
        // After this time, an urgent caller may also take the connections that are kept in reserve.
        let spareCheckEnd = ContinuousClock.now + ConnectionPool.urgentWait
        do throws(StoreError) {
            borrowed = try shared.pool.borrow(priority, until: deadline) { () throws(StoreError) in
                let connection = try shared.connect(until: deadline)
                if priority != .urgent || .now < spareCheckEnd {
                    try shared.requireSpareConnections(beside: connection, until: deadline)
                }
                return connection
            }
        } catch {
            if case .unavailable(let reason) = error { shared.suspend(reason) }
            throw error
        }
        guard let borrowed else {
            throw .unavailable(
                "\(url.address): all of this member's connections are busy waiting for the server"
            )
        }
        return borrowed.connection
    }

    /// Returns the borrowed connection to the pool, unless a transaction is open on it.
    private func release() {
        guard let entry = borrowed, !entry.connection.isInTransaction else { return }
        borrowed = nil
        shared.pool.giveBack(entry)
    }

    // MARK: Failures

    func withStoreErrors<Value>(_ work: () throws -> Value) throws(StoreError) -> Value {
        do { return try work() } catch { throw storeError(QueryFailure(error)) }
    }

    /// Converts `failure`; with `isSplitIfRefused`, the caller tries again without a locked row.
    func storeError(_ failure: QueryFailure, isSplitIfRefused: Bool = false) -> StoreError {
        switch failure {
        case .conflict(let error):
            return .unavailable(
                "gave up after repeated conflicts with other writers: \(error.message)"
            )
        case .blocked(let error):
            let why = shared.stuckLock.recordTimeout(find: describeLockHolder) ?? error.message
            return isSplitIfRefused ? .refused(why) : .unavailable(why)
        case .unavailable(let error), .store(let error): return error
        }
    }

    /// Classifies `error`, and suspends all threads if the server was lost or has changed.
    ///
    /// It also records a commit whose outcome is unknown.
    private func failure(_ error: PostgresError, isCommitSent: Bool) -> QueryFailure {
        if error.isConflict { return .conflict(error) }
        if error.code == .lockNotAvailable { return .blocked(error) }
        let failure = StoreError(error, at: url, isCommitSent: isCommitSent)
        if borrowed?.connection.isOpen != true || error.indicatesServerChange {
            dropConnection(error.message)
        }
        if case .unknown = failure { shared.setUnconfirmed(true) }
        return .store(failure)
    }

    /// Closes all connections, and suspends all threads until the store is identified again.
    private func dropConnection(_ reason: String) {
        borrowed?.connection.close()
        shared.suspend(reason)
    }

    /// Describes who keeps a lock on the store's tables, as far as `pg_locks` proves it.
    ///
    /// The call that was blocked waits no longer, so the server cannot name its blocker. But a
    /// holder that others wait for, or else the only one, is the cause unless it waits itself.
    private func describeLockHolder() -> String? {
        let sql = """
            SELECT virtualtransaction, coalesce(held.pid, 0)::int8, EXISTS(
                SELECT FROM pg_locks AS waiter
                WHERE NOT waiter.granted AND held.pid = ANY(pg_blocking_pids(waiter.pid)))
            FROM pg_locks AS held LEFT JOIN pg_class ON pg_class.oid = relation
            WHERE granted AND held.pid IS DISTINCT FROM pg_backend_pid()
            AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
            AND (relnamespace::int8 = $1 AND mode <> 'AccessShareLock'
                OR locktype = 'advisory' AND classid::int8 = $1)
            AND coalesce(cardinality(pg_blocking_pids(held.pid)), 0) = 0
            """
        func holders() -> [(transaction: String?, process: Int64, isAwaited: Bool)] {
            let rows = ifAvailable { try roundTrip([Step(sql, [.integer(lockSpace)])])[0] }
            return rows?.map { ($0.text(0), $0.integer(1) ?? 0, $0.flag(2) == true) } ?? []
        }
        callDeadline = deadline()
        let before = holders()
        guard !before.isEmpty else { return nil }
        // The server hides the age of other users' transactions, so keep those that last 100 ms.
        pause(100)
        let lasting = holders().filter { one in
            before.contains { $0.transaction == one.transaction }
        }
        let awaited = lasting.filter(\.isAwaited)
        let processes = Set((awaited.isEmpty ? lasting : awaited).map(\.process)).sorted()
        guard !processes.isEmpty else { return nil }
        return "store locked by "
            + processes.prefix(3).map(describe(process:)).joined(separator: ", or by ")
    }

    /// Says who has the transaction of the server process `process`, and what would end it.
    func describe(process: Int64) -> String {
        guard process != 0 else { return "a prepared transaction: see pg_prepared_xacts" }
        let sql = """
            SELECT application_name, usename::text, coalesce(host(client_addr), 'this host'), state,
                wait_event
            FROM pg_stat_activity WHERE pid = $1::int8
            """
        guard let row = ifAvailable({ try roundTrip([Step(sql, [.integer(process)])])[0].first })
        else { return "server process \(process)" }
        let name = row.text(0)?.nonEmpty ?? "another program"
        // The server shows only the names of other users' sessions.
        guard let state = row.text(3) else {
            return """
                \(name) of the database user \(row.text(1) ?? "") (server process \(process)): \
                have that user end the transaction
                """
        }
        let who = "\(name) on \(row.text(2) ?? "") (server process \(process), \(state))"
        if row.text(4) == "SyncRep" {
            return "\(who), whose commit waits for a synchronous standby: reconnect the standby"
        }
        return state.hasPrefix("idle") ? "\(who): resume or terminate it" : who
    }
}

extension Notice {
    /// Whether this warns that a commit did not wait for its standbys.
    ///
    /// Triggers or transaction ID age can cause other warnings; see PostgreSQL 13-17, `syncrep.c`.
    fileprivate var isMissingStandbyWarning: Bool {
        severity == "WARNING" && source == "SyncRepWaitForLSN"
    }
}
