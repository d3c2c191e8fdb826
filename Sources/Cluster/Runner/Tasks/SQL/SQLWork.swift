// What an SQL task does in its process, from connecting to the end of its transaction.

internal import ODBC
internal import Vocabulary

/// Executes one SQL request.
///
/// Blocks its thread throughout. Before each step it checks `hooks` for cancellation, and it gives
/// `hooks` the means to cancel the coming step.
struct SQLWork {
    let request: SQLRequest
    let hooks: SQLProcess.Hooks

    private var task: SQLTask { request.task }
    private var guardRow: GuardRow? { request.guardRow }

    private func connect() throws -> Connection {
        let address = ODBCConnectionString(task.connection, password: task.password)
        return try Connection(to: address, within: .seconds(30))
    }

    func run() -> SQLEnd {
        var table: [[String]] = []
        do {
            let rows = try perform(table: &table)
            for row in table { hooks.send(.row(row)) }
            return rows == 0 && task.skipsWithoutRows ? .noRows : .succeeded
        } catch {
            return .failed("\(error)")
        }
    }

    /// Returns the number of rows found and changed; `nil` for an outbox, or if already committed.
    private func perform(table: inout [[String]]) throws -> Int? {
        try hooks.check()
        let session = try connect()
        try hooks.check()
        if let outbox = task.outbox {
            var drain = OutboxDrain(outbox, on: session, hooks: hooks)
            try drain.run(until: request.drainsUntil)
            return nil
        }
        guard task.isTransaction else {
            try session.commitEachStatement()
            return try runStatement(on: session, table: &table)
        }
        if let guardRow {
            if let word = DDLKeywords.first(in: task.statement), !session.hasTransactionalDDL {
                throw SQLFailure(
                    "once cannot be guaranteed for \(word): this database commits it implicitly, "
                        + "even if the run fails. Remove once from the job"
                )
            }
            try prepareGuard(guardRow, on: session)
            guard try insertUnlessDone(guardRow, on: session) else { return nil }
        }
        let rows: Int
        do {
            rows = try runStatement(on: session, table: &table)
            try hooks.check()
        } catch {
            rollBack(session)
            removeGuard(on: session)
            throw error
        }
        try commit(session)
        return rows
    }

    // MARK: The statement

    private func runStatement(on session: Connection, table: inout [[String]]) throws -> Int {
        let statement = try session.statement()
        try hooks.begin(statement.canceller)
        defer { hooks.endStatement() }
        try statement.run(task.statement, task.parameters)
        var rows = 0
        repeat {
            if statement.header.isEmpty {
                rows += statement.changedRows ?? 0
                if let count = statement.changedRows {
                    hooks.addNote(Self.rows(count) + " changed")
                }
            } else if request.wantsTable {
                table = try RowTable.read(statement, limit: task.rowLimit, hooks)
                rows += table.count - 1  // The first row is the header.
            } else {
                rows += try printRows(of: statement)
            }
            try hooks.check()
        } while try statement.nextResult()
        return rows
    }

    private func printRows(of statement: Statement) throws -> Int {
        hooks.print(RowText.line(statement.header))
        var count = 0
        while try statement.advance() {
            count += 1
            try hooks.check()
            guard count <= task.rowLimit else { continue }
            hooks.print(RowText.line(try statement.cells()))
        }
        let left = count - task.rowLimit
        hooks.addNote(Self.rows(count) + (left > 0 ? ", of which \(left) are not shown" : ""))
        return count
    }

    private static func rows(_ count: Int) -> String { count == 1 ? "1 row" : "\(count) rows" }

    // MARK: At-most-once execution (`once`), by a guard row in the task's transaction

    /// Ensures that the guard table exists, creating it in a separate transaction.
    private func prepareGuard(_ row: GuardRow, on session: Connection) throws {
        func tableExists() -> Bool {
            // In some databases, a failed statement aborts the transaction.
            defer { bestEffort { try session.rollBack() } }
            do { _ = try row.find(on: session) } catch { return false }
            return true
        }
        if tableExists() { return }
        var creationError: ODBCError?
        do throws(ODBCError) {
            try session.statement().run(GuardRow.definition)
            try session.commit()
        } catch {
            // Another run may have created the table first.
            bestEffort { try session.rollBack() }
            creationError = error
        }
        if tableExists() { return }
        throw SQLFailure(
            "a task with once=true needs the table rota_guard, which cannot be created or read"
                + (creationError.map { ": \($0)" } ?? "")
                + ". Ask a database administrator to run: \(GuardRow.definition)"
        )
    }

    /// Returns whether the guard row was inserted; it is not if an earlier run has committed.
    private func insertUnlessDone(_ row: GuardRow, on session: Connection) throws -> Bool {
        do throws(ODBCError) {
            try row.insert(on: session)
            return true
        } catch {
            bestEffort { try session.rollBack() }
            // The insert fails if a row is already there; without one, the error has another cause.
            guard let found = ifSuccessful({ try row.find(on: session) }) else { throw error }
            bestEffort { try session.rollBack() }
            switch found {
            case .isDone(let run):
                hooks.addNote("already committed by run \(run); nothing was done")
                return false
            case .isStale(let newer, let run):
                throw SQLFailure(
                    "refused: run \(run) already committed with the newer fencing token \(newer); "
                        + "this run's is \(row.fence)"
                )
            }
        }
    }

    /// Deletes a guard row that survived a rollback, or the next attempt would count as done.
    private func removeGuard(on session: Connection) {
        defer { bestEffort { try session.rollBack() } }
        do throws(ODBCError) {
            guard let guardRow, case .isDone(guardRow.run)? = try guardRow.find(on: session) else {
                return
            }
            hooks.addNote(
                "the database committed by itself before the error, so some changes may remain"
            )
            try guardRow.remove(on: session)
        } catch {
            hooks.addNote(
                """
                could not clean up the table rota_guard; if this run's row is still there, a retry \
                will take the statement as done and skip it: \(error)
                """
            )
        }
    }

    // MARK: The end

    private func rollBack(_ session: Connection) {
        do throws(ODBCError) {
            try session.rollBack()
            hooks.addNote("rolled back: nothing of it took effect")
        } catch {
            // Without a connection the database rolls back by itself.
            hooks.addNote(
                """
                the rollback request failed, so the database will roll the transaction back by \
                itself: \(error)
                """
            )
        }
    }

    /// Commits; if the connection breaks, reconnects to learn the outcome from the guard row.
    private func commit(_ session: Connection) throws {
        do throws(ODBCError) {
            try session.commit()
        } catch {
            bestEffort { try session.rollBack() }
            guard error.isConnectionLost else { throw error }
            guard let guardRow else {
                throw SQLFailure("\(error). It is unknown whether the statement took effect")
            }
            // If the database is reachable, the guard row shows whether the commit succeeded.
            let found = ifSuccessful { try guardRow.find(on: connect()) }
            guard case .isDone(guardRow.run) = found else {
                throw SQLFailure(
                    "\(error). The next attempt will check whether the statement took effect"
                )
            }
            hooks.addNote(
                """
                the response to the commit was lost, but the row in rota_guard shows that it took \
                effect
                """
            )
        }
    }
}

/// Why an SQL task failed, in words.
struct SQLFailure: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }

    static let cancelled = Self("it was cancelled before it finished")
}
