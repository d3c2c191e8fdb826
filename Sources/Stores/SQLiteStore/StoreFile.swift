// One connection to the store's file: write lock, transactions, checkpoints, and error mapping.

internal import LockLease
internal import Platform
internal import SQLite
internal import Vocabulary

/// A connection to the store's file that writes only while it holds a fair file lock.
///
/// SQLite's own busy handler polls, and with several saturated writers one of them gets everything
/// (sqlite-users, 2019-08-15). So every writer first takes a `flock` on `<file>.wlock`, whose
/// queue the kernel keeps. The log is copied into the file only under the same lock, which also
/// rules out the WAL-reset bug of SQLite 3.7.0 to 3.51.2. <https://www.sqlite.org/wal.html>
///
/// Confine it to one thread: it blocks.
final class StoreFile {
    let path: String
    let settings: SQLiteStoreSettings
    let connection: Connection
    private let writeLock: FileLock
    /// The identities of the database and its log, by path, as they were when first seen.
    private var identities: [String: [UInt64]] = [:]
    private var prepared: ClaimStatements?
    /// The size of the write-ahead log, in bytes, beyond which the next checkpoint is attempted.
    private var checkpointAt: Int64
    /// The number of rows that the current transaction has changed.
    private var changed = 0
    /// Whether the current transaction must increment the counter that signals new pending starts.
    var hasMovedStarts = false
    /// Whether it must increment the counter that signals new kill orders.
    var hasMovedKills = false
    /// Whether it has raised one session's heartbeat counter (its beat).
    var hasRaisedBeat = false
    /// A lower bound on the time of the oldest recorded request, or `nil` if unknown.
    var oldestRequest: Instant?

    /// Wraps a connection to `path`, which is a Rota store or is about to become one.
    init(path: String, settings: SQLiteStoreSettings, connection: Connection) throws(StoreError) {
        self.path = path
        self.settings = settings
        self.connection = connection
        checkpointAt = settings.checkpointBytes
        writeLock = try withStoreErrors { try FileLock(path: path + ".wlock") }
        try requireSameFiles()
    }

    /// Throws if the database or its log is no longer the file that a restart would open.
    ///
    /// SQLite goes on writing to a deleted file. Its own check covers only the database, while the
    /// latest commits are in the log.
    func requireSameFiles() throws(StoreError) {
        for file in [path, path + "-wal"] {
            let found = FileStore.identity(of: file)
            guard identities[file].isNil(or: found) else {
                throw .unavailable(
                    """
                    \(file) was replaced or deleted while in use. Stop all members, make sure that \
                    \(path) and its -wal file belong together, and start them again
                    """
                )
            }
            identities[file] = found
        }
    }

    // MARK: Transactions

    /// Runs `work` atomically in its own transaction.
    ///
    /// Counts one write if anything changed. `work` must not suspend, since the file would stay
    /// locked.
    func write<Result>(_ work: () throws -> Result) throws(StoreError) -> Result {
        try acquireWriteLock()
        defer { writeLock.unlock() }
        try requireSameFiles()
        (changed, hasMovedStarts, hasMovedKills, hasRaisedBeat) = (0, false, false, false)
        try run("BEGIN IMMEDIATE")
        let result: Result
        do throws(StoreError) {
            result = try withStoreErrors(work)
            if changed > 0 { try countWrite() }
        } catch {
            rollBack()
            throw error
        }
        try commit()
        checkpointIfLarge()
        return result
    }

    /// Runs `work` on a consistent snapshot of the file.
    func read<Result>(_ work: () throws -> Result) throws(StoreError) -> Result {
        try run("BEGIN")
        defer { rollBack() }
        return try withStoreErrors(work)
    }

    /// Holds the write lock during `work`, outside any transaction.
    func exclusively(_ work: () throws -> Void) throws(StoreError) {
        try acquireWriteLock()
        defer { writeLock.unlock() }
        try withStoreErrors(work)
    }

    /// Keeps all other connections out until this one closes; `false` if another is open.
    ///
    /// <https://www.sqlite.org/pragma.html#pragma_locking_mode>
    func excludeOthers() throws(StoreError) -> Bool {
        do throws(SQLiteError) {
            try connection.execute("PRAGMA locking_mode=EXCLUSIVE; BEGIN IMMEDIATE; COMMIT")
            return true
        } catch {
            guard error.primaryCode == SQLiteError.busy else { throw StoreError(error) }
            return false
        }
    }

    private func acquireWriteLock() throws(StoreError) {
        if try withStoreErrors({ try writeLock.lock(within: settings.lockTimeout) }) { return }
        guard let holder = writeLock.holder() else {
            throw .unavailable("timed out waiting for another process to unlock \(path)")
        }
        let state = holder.state == "T" ? "T, stopped" : holder.state
        throw .unavailable(
            "store locked by pid \(holder.processID) (state \(state)): resume or terminate it"
        )
    }

    /// Updates the store's counters; a heartbeat is already counted in its session's row.
    private func countWrite() throws(StoreError) {
        let isUncounted = !hasRaisedBeat
        guard isUncounted || hasMovedStarts || hasMovedKills else { return }
        try run(
            "UPDATE meta SET writes=writes+?, triggers=triggers+?, kills=kills+?",
            [.flag(isUncounted), .flag(hasMovedStarts), .flag(hasMovedKills)]
        )
    }

    private func commit() throws(StoreError) {
        do throws(SQLiteError) {
            try connection.run("COMMIT")
        } catch {
            rollBack()
            // The log may hold the whole commit although its sync failed.
            if error.primaryCode == SQLiteError.inputOutput { throw .unknown("\(error)") }
            throw StoreError(error)
        }
        // If a file was replaced meanwhile, it is unknown whether a restart would see the commit.
        do { try requireSameFiles() } catch { throw .unknown(error.outageReason ?? "\(error)") }
    }

    private func rollBack() {
        guard connection.isInTransaction else { return }
        // Fails only where SQLite has rolled back by itself.
        bestEffort { try connection.run("ROLLBACK") }
    }

    // MARK: Checkpoints

    /// Checkpoints the write-ahead log once it is large; called with the write lock held.
    ///
    /// The log keeps its length and is overwritten from the start, because a synced write that
    /// extends a file costs an extra file system commit. Readers may block part of a checkpoint.
    /// The next attempt then waits until the log has grown further, so that a long reader does not
    /// cost every writer an attempt. <https://www.sqlite.org/wal.html#ckpt>
    private func checkpointIfLarge() {
        let size = Int64(connection.logPageCount) * Self.pageBytes
        guard size > checkpointAt else { return }
        // Once the log is far larger than usual, disk space matters more than speed.
        let mode = size > settings.checkpointBytes * Self.truncationFactor ? "TRUNCATE" : "PASSIVE"
        bestEffort { try connection.run("PRAGMA busy_timeout=0") }
        let completions = ifSuccessful {
            try connection.query("PRAGMA wal_checkpoint(\(mode))") { row -> Bool in
                let (blocked, logged, copied) = (row.integer(0), row.integer(1), row.integer(2))
                return blocked == 0 && copied == logged
            }
        }
        bestEffort { try connection.run("PRAGMA busy_timeout=\(Self.busyMilliseconds)") }
        let isComplete = completions == [true]
        checkpointAt = isComplete ? settings.checkpointBytes : size + settings.checkpointBytes / 4
    }

    private static let pageBytes: Int64 = 4_096
    private static let truncationFactor: Int64 = 16

    /// SQLite's busy timeout, for tools that take SQLite's own lock without our write lock.
    static let busyMilliseconds = 1_000

    // MARK: Statements

    func rows<Result>(
        _ sql: String,
        _ values: [SQLValue] = [],
        row: (borrowing Row) -> Result
    ) throws(StoreError) -> [Result] {
        try withStoreErrors { try connection.query(sql, values, row: row) }
    }

    func first<Result>(
        _ sql: String,
        _ values: [SQLValue] = [],
        row: (borrowing Row) -> Result
    ) throws(StoreError) -> Result? {
        try rows(sql, values, row: row).first
    }

    /// The first column of the first row, or `nil` if there is no row.
    func integer(_ sql: String, _ values: [SQLValue] = []) throws(StoreError) -> Int64? {
        try first(sql, values) { $0.integer(0) }
    }

    /// Runs a statement, and returns how many rows it changed.
    @discardableResult
    func run(_ sql: String, _ values: [SQLValue] = []) throws(StoreError) -> Int {
        let wasInTransaction = connection.isInTransaction
        let count = try withStoreErrors { try connection.run(sql, values) }
        if wasInTransaction { changed += count }
        return count
    }

    /// Returns the statements that every claim runs, preparing them on first use.
    func claimStatements() throws(SQLiteError) -> ClaimStatements {
        if let prepared { return prepared }
        let statements = try ClaimStatements(connection)
        prepared = statements
        return statements
    }

    /// Counts a row changed by one of the claim statements, which bypass ``run(_:_:)``.
    func recordChange() { changed += 1 }

    func execute(_ script: String) throws(StoreError) {
        try withStoreErrors { try connection.execute(script) }
    }
}

/// Runs `work`, and converts an error from SQLite or the operating system.
func withStoreErrors<Value>(_ work: () throws -> Value) throws(StoreError) -> Value {
    do { return try work() } catch {
        throw (error as? SQLiteError).map { StoreError($0) } ?? StoreError(converting: error)
    }
}

extension StoreError {
    /// Converts an SQLite error from a call that changed nothing.
    init(_ error: SQLiteError) {
        switch error.primaryCode {
        case SQLiteError.full: self = .full("\(error)")
        case SQLiteError.corrupt, SQLiteError.notADatabase: self = .corrupt("\(error)")
        default: self = .unavailable("\(error)")
        }
    }
}
