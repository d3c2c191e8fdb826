// What an SQL task does in its process, from connecting to the end of its transaction.

internal import ODBC
internal import Vocabulary

/// Executes one SQL request.
///
/// Blocks its thread throughout. Before each step it checks `watch` for cancellation, and it gives
/// `watch` the means to cancel the coming step.
struct SQLWork {
    private let task: SQLTask
    private let connection: ODBCConnectionString
    private let guardRow: GuardRow?
    private let wantsTable: Bool
    private let connectPatience = Duration.seconds(30)

    init(_ request: SQLRequest) {
        task = request.task
        connection = ODBCConnectionString(task.connection, password: task.password)
        guardRow = request.guardRow
        wantsTable = request.wantsTable
    }

    /// Executes the request and returns its outcome.
    func run(_ watch: some SQLWatch) -> SQLEnd {
        var table: [[String]] = []
        do throws(SQLFailure) {
            let rows = try perform(watch, table: &table)
            for row in table { watch.send(.row(row)) }
            return rows == 0 && task.skipsWithoutRows ? .noRows : .succeeded
        } catch {
            return .failed(error.words)
        }
    }

    /// Returns the number of rows found and changed; `nil` if an earlier attempt did the work.
    private func perform(
        _ watch: some SQLWatch,
        table: inout [[String]]
    ) throws(SQLFailure) -> Int? {
        try watch.check()
        let session = try SQLFailure.wrap { () throws(ODBCError) in
            try Connection(to: connection, within: connectPatience)
        }
        try watch.check()
        guard task.isTransaction else {
            try SQLFailure.wrap { () throws(ODBCError) in try session.commitEachStatement() }
            return try runStatement(on: session, watch, table: &table)
        }
        if let guardRow {
            if let word = DDLKeywords.first(in: task.statement), !session.hasTransactionalDDL {
                throw SQLFailure(
                    "once cannot hold for \(word): this database commits it by itself, whatever "
                        + "becomes of the run. Leave once out"
                )
            }
            try prepareGuard(guardRow, on: session)
            if try isDone(guardRow, on: session, watch) { return nil }
        }
        let rows: Int
        do throws(SQLFailure) {
            rows = try runStatement(on: session, watch, table: &table)
            try watch.check()
        } catch {
            rollBack(session, watch)
            takeBackGuard(on: session, watch)
            throw error
        }
        try commit(session, watch)
        return rows
    }

    // MARK: The statement

    private func runStatement(
        on session: Connection,
        _ watch: some SQLWatch,
        table: inout [[String]]
    ) throws(SQLFailure) -> Int {
        let statement = try SQLFailure.wrap { () throws(ODBCError) in try session.statement() }
        try watch.begin(statement.canceller)
        defer { watch.endStatement() }
        try SQLFailure.wrap { () throws(ODBCError) in
            try statement.run(task.statement, task.parameters)
        }
        var rows = 0
        repeat {
            if statement.header.isEmpty {
                rows += statement.changedRows ?? 0
                if let count = statement.changedRows { watch.note(Self.rows(count) + " changed") }
            } else if wantsTable {
                table = try RowTable.read(statement, limit: task.rowLimit, watch)
                rows += table.count - 1
            } else {
                rows += try printRows(of: statement, watch)
            }
            try watch.check()
        } while try SQLFailure.wrap({ () throws(ODBCError) in try statement.nextResult() })
        return rows
    }

    private func printRows(
        of statement: Statement,
        _ watch: some SQLWatch
    ) throws(SQLFailure) -> Int {
        watch.print(RowText.line(statement.header))
        var count = 0
        while try SQLFailure.wrap({ () throws(ODBCError) in try statement.advance() }) {
            count += 1
            try watch.check()
            guard count <= task.rowLimit else { continue }
            let cells = try SQLFailure.wrap { () throws(ODBCError) in try statement.cells() }
            watch.print(RowText.line(cells))
        }
        let left = count - task.rowLimit
        watch.note(Self.rows(count) + (left > 0 ? ", of which \(left) are not shown" : ""))
        return count
    }

    private static func rows(_ count: Int) -> String { count == 1 ? "1 row" : "\(count) rows" }

    // MARK: Once

    /// Ensures that the guard table exists, creating it in a separate transaction.
    private func prepareGuard(
        _ row: GuardRow,
        on session: Connection
    ) throws(SQLFailure) {
        func isThere() -> Bool {
            // In some databases, a failed statement aborts the transaction.
            defer { bestEffort { try session.rollBack() } }
            do throws(ODBCError) {
                _ = try row.find(on: session)
                return true
            } catch {
                return false
            }
        }
        if isThere() { return }
        var refusal: ODBCError?
        do throws(ODBCError) {
            try session.statement().run(GuardRow.definition)
            try session.commit()
        } catch {
            // Another run may have created the table first.
            bestEffort { try session.rollBack() }
            refusal = error
        }
        if isThere() { return }
        throw SQLFailure(
            "once needs the table rota_guard, which cannot be made or read"
                + (refusal.map { ": \($0)" } ?? "")
                + ". Have somebody who may run: \(GuardRow.definition)"
        )
    }

    /// Inserts the guard row, or returns true if the effect was already committed.
    private func isDone(
        _ row: GuardRow,
        on session: Connection,
        _ watch: some SQLWatch
    ) throws(SQLFailure) -> Bool {
        do throws(ODBCError) {
            try row.insert(on: session)
            return false
        } catch {
            bestEffort { try session.rollBack() }
            guard let found = ifSuccessful({ try row.find(on: session) }) else {
                throw SQLFailure(error)
            }
            bestEffort { try session.rollBack() }
            switch found {
            case .isDone(let run):
                watch.note("its effect is there already, by run \(run); nothing was done")
                return true
            case .isStale(let newer, let run):
                throw SQLFailure(
                    "refused: run \(run) holds the newer fence \(newer) and has done it; "
                        + "this one's is \(row.fence)"
                )
            }
        }
    }

    /// Deletes a guard row that survived a rollback, or the next attempt would count as done.
    private func takeBackGuard(on session: Connection, _ watch: some SQLWatch) {
        defer { bestEffort { try session.rollBack() } }
        do throws(ODBCError) {
            guard let guardRow, case .isDone(guardRow.run)? = try guardRow.find(on: session) else {
                return
            }
            watch.note("the database had committed a part by itself: nobody knows what took effect")
            try guardRow.remove(on: session)
        } catch {
            watch.note("if its row has stayed in rota_guard, a retry will do nothing: \(error)")
        }
    }

    // MARK: The end

    private func rollBack(_ session: Connection, _ watch: some SQLWatch) {
        do throws(ODBCError) {
            try session.rollBack()
            watch.note("rolled back: nothing of it took effect")
        } catch {
            // Without a connection the database rolls back by itself.
            watch.note("the database will roll it back: \(error)")
        }
    }

    private func commit(_ session: Connection, _ watch: some SQLWatch) throws(SQLFailure) {
        do throws(ODBCError) {
            try session.commit()
        } catch {
            bestEffort { try session.rollBack() }
            guard error.isConnectionLost else { throw SQLFailure(error) }
            guard let guardRow else {
                throw SQLFailure("\(error). Nobody knows whether it took effect")
            }
            // If the database is reachable, the guard row shows whether the commit succeeded.
            let found = ifSuccessful { try Connection(to: connection, within: connectPatience) }
                .flatMap { fresh in ifSuccessful { try guardRow.find(on: fresh) } }
            guard case .isDone(guardRow.run) = found else {
                throw SQLFailure("\(error). Whether it took effect, the next attempt will find out")
            }
            watch.note("the answer to its commit was lost; the guard row says it took effect")
        }
    }
}

/// Why an SQL task failed, in words.
struct SQLFailure: Error {
    let words: String

    init(_ words: String) {
        self.words = words
    }

    init(_ error: ODBCError) {
        words = "\(error)"
    }

    static func wrap<Result>(
        _ body: () throws(ODBCError) -> Result
    ) throws(Self) -> Result {
        do throws(ODBCError) {
            return try body()
        } catch {
            throw Self(error)
        }
    }
}

/// The cancellation and output hooks of an SQL task; called on the task's thread.
protocol SQLWatch {
    /// Throws if the task has been cancelled.
    func check() throws(SQLFailure)
    /// Registers the canceller of the next statement; throws if the task has been cancelled.
    func begin(_ canceller: Canceller) throws(SQLFailure)
    func endStatement()
    /// Accepts output; may block until there is room for more.
    func print(_ bytes: [UInt8])
    /// Flushes the printed output, then sends `reply`.
    func send(_ reply: SQLReply)
}

extension SQLWatch {
    func note(_ text: String) { send(.note(text)) }
}
