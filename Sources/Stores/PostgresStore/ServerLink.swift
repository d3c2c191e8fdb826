// One lane's round trips to the server, on connections that it borrows for each transaction.

internal import Dispatch
internal import LockLease
internal import Postgres
internal import Vocabulary

/// The reason that a round trip of a transaction failed.
enum LinkFailure: Error {
    /// The transaction conflicted with another; the call may be retried at once.
    case collision(PostgresError)
    /// Another transaction has held a lock for too long.
    case blocked(PostgresError)
    /// There is no connection; nothing was begun.
    case away(StoreError)
    case store(StoreError)

    /// Whether there is nothing to roll back.
    var isBeforeAnything: Bool {
        switch self {
        case .away: true
        case .collision, .blocked, .store: false
        }
    }
}

/// A lane's access to the store's connections, which translates failures into store errors.
///
/// Confine it to one thread: it blocks, for no longer than the deadline of each call.
final class ServerLink {
    let line: ConnectionState
    private let priority: PoolPriority
    /// Held between round trips only while a transaction is open.
    private var borrowed: ConnectionPool.Entry?
    /// The generation of `line` in which the current call began.
    private(set) var generation = 0
    /// Statements to insert right after the BEGIN that starts the next round trip.
    var opening: [Step] = []

    init(_ line: ConnectionState, priority: PoolPriority) {
        self.line = line
        self.priority = priority
    }

    var url: SchemaAddress { line.url }
    var settings: PostgresStoreSettings { line.settings }
    var lockSpace: Int64 { line.server?.lockSpace ?? 0 }
    var types: RowTypes { line.server?.types ?? RowTypes() }
    var isInTransaction: Bool { borrowed != nil }

    /// The deadline of a call that begins now.
    func deadline(_ limit: Duration? = nil) -> Connection.Deadline {
        ContinuousClock.now.advanced(by: limit ?? settings.callLimit)
    }

    // MARK: Round trips

    /// Begins a call, whose round trips all go to the same server or fail.
    func prepare(until deadline: Connection.Deadline) throws(LinkFailure) {
        generation = line.generation
        do throws(StoreError) { try line.check(generation) } catch { throw .away(error) }
        guard line.server == nil else { return }
        _ = try connection(until: deadline)
        release()
    }

    /// Sends `steps` in one round trip; none of them may commit a change.
    func round(
        _ steps: [Step],
        until deadline: Connection.Deadline
    ) throws(LinkFailure) -> [Rows] {
        let opening = exchange(&opening, with: [])
        let connection = try connection(until: deadline)
        defer { release() }
        do throws(PostgresError) {
            guard !opening.isEmpty else { return try connection.run(steps, until: deadline) }
            var answers = try connection.run(
                Array(steps.prefix(1)) + opening + steps.dropFirst(),
                until: deadline
            )
            answers.removeSubrange(1...opening.count)
            return answers
        } catch {
            throw failure(error, isCommitSent: false)
        }
    }

    /// Runs `work` to decode rows, and wraps its error as a ``LinkFailure``.
    func decoding<Result>(
        _ work: () throws(StoreError) -> Result
    ) throws(LinkFailure) -> Result {
        do throws(StoreError) {
            return try work()
        } catch {
            throw .store(error)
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
    func commit(
        _ steps: [Step],
        until deadline: Connection.Deadline
    ) throws(LinkFailure) -> [Rows] {
        let connection = try connection(until: deadline)
        defer { release() }
        _ = connection.takeNotices()
        let answers: [Rows]
        do throws(PostgresError) {
            let end = connection.isInTransaction ? [Step.commit] : []
            answers = Array(try connection.run(steps + end, until: deadline).prefix(steps.count))
        } catch {
            throw failure(error, isCommitSent: true)
        }
        if let notice = connection.takeNotices().first(where: \.isOfMissingStandby) {
            line.setUnconfirmed(true)
            line.sever(notice.message)
            throw .store(.unknown("\(connection.endpoint): \(notice.message)"))
        }
        line.setUnconfirmed(false)
        return answers
    }

    /// Rolls back the open transaction, and closes its connection if that fails.
    func rollBack() {
        guard let connection = borrowed?.connection else { return }
        defer { release() }
        do {
            _ = try connection.run([.rollback], until: deadline())
        } catch {
            lose(error.message)
        }
    }

    /// Runs a single read statement.
    func read(_ sql: String, _ parameters: [Parameter] = []) throws(StoreError) -> Rows {
        try read([Step(sql, parameters)])[0]
    }

    /// Runs several read statements on one consistent snapshot.
    func read(_ steps: [Step]) throws(StoreError) -> [Rows] {
        let isOne = steps.count == 1
        let all = isOne ? steps : [.beginReading] + steps + [.commit]
        do throws(LinkFailure) {
            let deadline = deadline()
            try prepare(until: deadline)
            let rows = try round(all, until: deadline)
            return isOne ? rows : Array(rows.dropFirst().dropLast())
        } catch {
            if !isOne { rollBack() }
            throw inStoreWords(error)
        }
    }

    /// Does `steps` in one transaction of their own.
    func write(_ steps: [Step], within limit: Duration? = nil) throws(LinkFailure) -> [Rows] {
        let deadline = deadline(limit)
        try prepare(until: deadline)
        return try commit(steps, until: deadline)
    }

    /// Subscribes `listener` to notifications on `channel`, unless a pooler would lose them.
    func listen(to channel: String, with listener: any NotificationListener) throws(LinkFailure) {
        let deadline = deadline()
        try prepare(until: deadline)
        guard line.server?.isPooled == false, !line.pool.isListening else { return }
        let connection = try connection(until: deadline)
        defer { release() }
        do throws(PostgresError) {
            _ = try connection.run([.once("LISTEN \(channel)")], until: deadline)
        } catch { throw failure(error, isCommitSent: false) }
        if let borrowed { line.pool.attach(listener, to: borrowed) }
    }

    // MARK: Connections

    /// Accepts the current server as the store's server, and lets all lanes use it.
    func identify(until deadline: Connection.Deadline) throws(StoreError) {
        defer { release() }
        let connection = try borrow(until: deadline)
        // This reveals a connection that was silently lost, or that a pooler has redirected.
        let mark = ifSuccessful {
            try connection.run([ServerIdentity.markQuery], until: deadline)[0]
        }?.first?.text(0)
        if mark != line.server?.mark {
            lose("the connection was lost")
            release()
            _ = try borrow(until: deadline)
        }
        line.resume()
    }

    /// Returns the connection of the open transaction, or borrows one from the pool.
    private func connection(until deadline: Connection.Deadline) throws(LinkFailure) -> Connection {
        if let borrowed { return borrowed.connection }
        do throws(StoreError) {
            let connection = try borrow(until: deadline)
            try line.check(generation)
            return connection
        } catch {
            release()
            throw .away(error)
        }
    }

    private func borrow(until deadline: Connection.Deadline) throws(StoreError) -> Connection {
        let emergency = ContinuousClock.now + ConnectionPool.urgentWait
        do throws(StoreError) {
            borrowed = try line.pool.borrow(priority, until: deadline) { () throws(StoreError) in
                let connection = try line.connect(until: deadline)
                if priority != .urgent || .now < emergency {
                    try line.requireRoomForOthers(beside: connection, until: deadline)
                }
                return connection
            }
        } catch {
            if case .unavailable(let reason) = error { line.sever(reason) }
            throw error
        }
        guard let borrowed else {
            throw .unavailable("\(url.address): all connections of this member are waiting for it")
        }
        return borrowed.connection
    }

    private func release() {
        guard let entry = borrowed, !entry.connection.isInTransaction else { return }
        borrowed = nil
        line.pool.giveBack(entry)
    }

    // MARK: Failures

    func inStoreWords(_ failure: LinkFailure) -> StoreError {
        switch failure {
        case .collision(let error): .unavailable("too many others at once: \(error.message)")
        case .blocked(let error): .unavailable(holder() ?? error.message)
        case .away(let error), .store(let error): error
        }
    }

    private func failure(_ error: PostgresError, isCommitSent: Bool) -> LinkFailure {
        if error.isCollision { return .collision(error) }
        if error.code == .lockNotAvailable { return .blocked(error) }
        let failure = StoreError(error, at: url, isCommitSent: isCommitSent)
        if borrowed?.connection.isOpen != true || error.isOfAnotherServer { lose(error.message) }
        if case .unknown = failure { line.setUnconfirmed(true) }
        return .store(failure)
    }

    private func lose(_ reason: String) {
        borrowed?.connection.close()
        line.sever(reason)
    }

    /// Describes the client with the oldest open transaction in this database.
    private func holder() -> String? {
        let sql = """
            SELECT pid, application_name, coalesce(host(client_addr), 'this host'), state,
            floor(extract(epoch FROM clock_timestamp() - xact_start) * 1000)::int8
            FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()
            AND xact_start < clock_timestamp() - $1 * interval '1 ms' AND state IS NOT NULL
            AND backend_type = 'client backend' ORDER BY xact_start LIMIT 1
            """
        guard
            let row = ifAvailable({
                try round(
                    [Step(sql, [.integer(settings.lockLimit.milliseconds)])],
                    until: deadline()
                ).first?.first
            }),
            let process = row.integer(0), let name = row.text(1), let host = row.text(2),
            let state = row.text(3), let age = row.integer(4)
        else { return nil }
        return """
            store held by \(name.isEmpty ? "another program" : name) on \(host) for \(age) ms \
            (server process \(process), \(state)): continue or end it
            """
    }
}

extension Notice {
    /// Whether this warns that a commit did not wait for its standbys.
    ///
    /// Triggers or transaction ID age can cause other warnings. See `syncrep.c` of PostgreSQL 13 to
    /// 17.
    fileprivate var isOfMissingStandby: Bool {
        severity == "WARNING" && source == "SyncRepWaitForLSN"
    }
}
