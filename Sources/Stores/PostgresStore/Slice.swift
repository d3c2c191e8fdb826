// The part of the store that one call reads, and how it is protected from concurrent changes.
//
// A call loads the rows that it needs (its slice) into an in-memory `StoreModel`, applies the
// request to that model, and writes the model's changes back to the database.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// How a slice is protected from concurrent changes until the call's changes are written.
enum SliceLockMode {
    /// Optimistic: the call is decided again if a job's row version has changed before the write.
    ///
    /// This is cheap and nearly always succeeds.
    case optimistic
    /// Pessimistic: rows are locked in uid order, so a call that lost one race cannot lose another.
    case locking
}

/// The data on which a call's decision is based.
struct Slice {
    var model: StoreModel
    /// The store's clock.
    var now = Instant.epoch
    /// Whether the result rests on an earlier commit, as that of a repeated request does.
    var dependsOnEarlierCommit = false
    /// The version (`turn`) of each job's row when it was read.
    var turns: [UID: Int64] = [:]
    /// The location (`ctid`) of each timer's row, which cannot change while the row is locked.
    var timerRows: [TimerID: String] = [:]
    /// Statements that check preconditions before any of the call's changes are written.
    var guards: [Step] = []

    init(settings: PostgresStoreSettings) {
        model = .slice(tolerance: settings.tolerance, requestMemory: settings.requestRetention)
    }
}

/// The statements that read slices.
///
/// They are separate so that, under READ COMMITTED, each sees what was committed while the previous
/// one waited for its locks.
enum SliceQuery {
    private static let cursorColumns = JobCursor.postgresColumns.names()
    private static let runColumns = StoredRun.postgresColumns.names()

    /// SQL for the server's clock in milliseconds, unless parameter `number` overrides it.
    static func clock(_ number: Int) -> String {
        "coalesce($\(number), floor(extract(epoch FROM clock_timestamp()) * 1000)::int8)"
    }

    /// SQL for the jobs' rows (cursors), which must be read before their runs and pending starts.
    static func cursors(where condition: String, _ lockMode: SliceLockMode) -> String {
        let optimistic = "SELECT \(cursorColumns), flow, turn FROM cursor WHERE \(condition)"
        return switch lockMode {
        case .optimistic: optimistic
        case .locking: "\(optimistic) ORDER BY uid FOR NO KEY UPDATE"
        }
    }

    static func openRuns(where condition: String) -> String {
        "SELECT \(runColumns) FROM open_run WHERE \(condition)"
    }

    /// SQL for the object with the key in the first three parameters.
    static let object = """
        SELECT \(ObjectRecord.postgresColumns.names()) FROM object
        WHERE tenant=$1 AND kind=$2 AND name=$3
        """
    /// The condition for rows of the job with the key in the first three parameters.
    static let isOfJob = "uid=(SELECT uid FROM object WHERE tenant=$1 AND kind=$2 AND name=$3)"

    static func pendingStarts(where condition: String) -> String {
        "SELECT \(StoredStart.postgresColumns.names()) FROM pending WHERE \(condition)"
    }

    /// SQL for sessions, whose open run count is 0 unless `openRuns` gives an expression for it.
    ///
    /// It never reports that a session's process has exited (``SessionView/isGone``), because a
    /// broken connection does not prove that. The heartbeat counter is the sum of `session.beat`,
    /// which renewals raise, and `tally.beats`, which the session's other writes raise.
    static func sessions(where condition: String, openRuns: String = "0::int8") -> String {
        """
        SELECT id, node, boot_id, pid, address, beat + beats, term_ms, session.live, \(openRuns)
        FROM session JOIN tally ON session=id WHERE \(condition)
        """
    }
}
