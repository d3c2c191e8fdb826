// The row that makes the effect of an SQL task happen at most once.

internal import Documents
internal import LockLease
internal import ODBC
internal import Sealing
internal import Vocabulary

/// What one attempt writes into the target's table `rota_guard`, and what it makes of another's.
///
/// The row is part of the task's own transaction, so it is there if and only if the effect is. Its
/// key is the instant and not the attempt: the second attempt to commit one is refused by the
/// database itself, whatever the nodes believe of each other.
struct GuardRow: Equatable {
    private enum Key: String { case job, instant, fence, run }

    /// Run only where there is no such table; SQL Server and others know no `IF NOT EXISTS`.
    static let definition = """
        CREATE TABLE rota_guard (job VARCHAR(64) NOT NULL, \
        instant VARCHAR(64) NOT NULL, fence BIGINT NOT NULL, run VARCHAR(64) NOT NULL, \
        PRIMARY KEY (job, instant))
        """

    let job: String
    /// With the shard or the timer behind it, where the run is one of several for the instant.
    let instant: String
    let fence: Int64
    let run: String

    init(_ order: RunOrder) {
        let grant = order.grant
        job = grant.key.job.description
        let part = grant.key.shard == .whole ? "" : "/\(grant.key.shard)"
        // A timer's key is too long for the column.
        let timer = grant.cause.timer.map { _ in
            "/" + Hashing.digest(Array(order.idempotencyKey.utf8)).description.prefix(32)
        }
        instant = "\(grant.key.instant)\(timer ?? part)"
        fence = grant.fence.rawValue
        run = grant.run.text
    }

    /// `nil` for what is no ``value``.
    init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        guard let fence = members[.fence]?.integer else { return nil }
        self.fence = fence
        job = members.text(.job)
        instant = members.text(.instant)
        run = members.text(.run)
    }

    var value: Value {
        let members: KeyedMapping<Key> = [
            .job: .string(job), .instant: .string(instant), .fence: .integer(fence),
            .run: .string(run),
        ]
        return members.value
    }

    /// What is to be done in view of the row that is there already.
    enum Finding: Equatable {
        /// The effect is there, and nobody newer has to be heeded.
        case isDone(by: String)
        /// This attempt is an old one: somebody took over and has finished.
        case isStale(newer: Int64, by: String)
    }

    func finding(fence other: Int64, run otherRun: String) -> Finding {
        other > fence ? .isStale(newer: other, by: otherRun) : .isDone(by: otherRun)
    }

    /// Writes the row; the database refuses it if there is one.
    func insert(on connection: Connection) throws(ODBCError) {
        // The fence is a number of ours: written out, it needs no type from the driver.
        try connection.statement().run(
            "INSERT INTO rota_guard (job, instant, fence, run) VALUES (?, ?, \(fence), ?)",
            [job, instant, run]
        )
    }

    /// Takes back a row that the database has committed without the effect.
    func remove(on connection: Connection) throws(ODBCError) {
        try connection.statement().run(
            "DELETE FROM rota_guard WHERE job = ? AND instant = ? AND run = ?",
            [job, instant, run]
        )
        try connection.commit()
    }

    /// The row that is there, if there is one.
    func find(on connection: Connection) throws(ODBCError) -> Finding? {
        let statement = try connection.statement()
        try statement.run(
            "SELECT fence, run FROM rota_guard WHERE job = ? AND instant = ?",
            [job, instant]
        )
        guard try statement.advance() else { return nil }
        let cells = try statement.cells()
        guard cells.count == 2, case .text(let number, _) = cells[0],
            let other = Int64(number), case .text(let name, _) = cells[1]
        else { return .isDone(by: "somebody") }
        return finding(fence: other, run: name)
    }
}
