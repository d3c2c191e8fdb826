internal import Documents
internal import LockLease
internal import ODBC
internal import Sealing
internal import Vocabulary

/// A row in the target database's `rota_guard` table, by which a task takes effect at most once.
///
/// The row is written in the task's own transaction, so it exists if and only if the effect does.
/// It is keyed by scheduled time rather than by attempt, so the database itself rejects a second
/// commit, regardless of the nodes' state.
struct GuardRow: Equatable {
    private enum Key: String { case job, instant, fence, run }

    /// Creates the table; run only if it is missing, as SQL Server and others lack `IF NOT EXISTS`.
    static let definition = "CREATE TABLE rota_guard (\(SQLTask.guardColumns))"

    let job: String
    /// The scheduled time, followed by the shard or timer if several runs share that time.
    let scheduledTime: String
    let fence: Int64
    let run: String

    init(_ order: RunOrder) {
        let grant = order.grant
        job = grant.key.job.description
        let shard = grant.key.shard == .whole ? "" : "/\(grant.key.shard)"
        // A timer's key is too long for the column.
        let timer = grant.cause.timer.map { _ in
            "/" + Hashing.digest(Array(order.idempotencyKey.utf8)).description.prefix(32)
        }
        scheduledTime = "\(grant.key.scheduledTime)\(timer ?? shard)"
        fence = grant.fence.rawValue
        run = grant.run.text
    }

    /// Decodes the format of ``value``; `nil` if the input is invalid.
    init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        guard let fence = members[.fence]?.integer else { return nil }
        self.fence = fence
        job = members.text(.job)
        scheduledTime = members.text(.instant)
        run = members.text(.run)
    }

    var value: Value {
        let members: KeyedMapping<Key> = [
            .job: .string(job), .instant: .string(scheduledTime), .fence: .integer(fence),
            .run: .string(run),
        ]
        return members.value
    }

    /// The columns that identify the work, for a handler that writes the row itself.
    var primaryKey: Value {
        ([.job: .string(job), .instant: .string(scheduledTime)] as KeyedMapping<Key>).value
    }

    /// What an existing guard row means for this attempt.
    enum CheckResult: Equatable {
        /// The effect was already committed, and not under a newer fencing token.
        case isDone(by: String)
        /// This attempt is stale: a run with a newer fencing token took over and has finished.
        case isStale(newer: Int64, by: String)
    }

    /// Inserts the row; the database rejects a duplicate.
    func insert(on connection: Connection) throws(ODBCError) {
        // The fencing token is a trusted number; inlined, it needs no type from the driver.
        try connection.statement().run(
            "INSERT INTO rota_guard (job, instant, fence, run) VALUES (?, ?, \(fence), ?)",
            [job, scheduledTime, run]
        )
    }

    /// Deletes this run's row, and commits.
    ///
    /// This is needed when the database committed the row although the task's statement failed.
    func remove(on connection: Connection) throws(ODBCError) {
        try connection.statement().run(
            "DELETE FROM rota_guard WHERE job = ? AND instant = ? AND run = ?",
            [job, scheduledTime, run]
        )
        try connection.commit()
    }

    /// Looks up the existing row, if any, and compares it with this attempt.
    func find(on connection: Connection) throws(ODBCError) -> CheckResult? {
        let statement = try connection.statement()
        try statement.run(
            "SELECT fence, run FROM rota_guard WHERE job = ? AND instant = ?",
            [job, scheduledTime]
        )
        guard try statement.advance() else { return nil }
        let cells = try statement.cells()
        guard cells.count == 2, case .text(let number, _) = cells[0],
            let other = Int64(number), case .text(let name, _) = cells[1]
        else { return .isDone(by: "somebody") }
        return other > fence ? .isStale(newer: other, by: name) : .isDone(by: name)
    }
}
