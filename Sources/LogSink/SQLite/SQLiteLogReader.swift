internal import Platform
internal import SQLite
package import Vocabulary

/// Reads logs from a SQLite file that another process writes, on a thread of its own.
///
/// A file that does not exist yet is treated as having no logs. Readers and the writer do not block
/// each other (write-ahead logging). While any reader waits, the file is polled every 20 ms, once
/// for all readers; otherwise it is not polled.
package actor SQLiteLogReader: LogReader {
    private static let interval = Duration.milliseconds(20)
    /// The maximum number of logs whose lengths one statement queries.
    private static let lengthsPerQuery = 500

    private let loop: EventLoop
    private let path: String
    private var opened: SQLiteLogTables?
    private var waiters = LogWaiters()
    private var isPolling = false
    /// The last `data_version` read, which changes whenever another connection writes the file.
    private var lastDataVersion: Int64 = 0

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Reads the file at `path`, which is opened by the first call that finds it.
    package init(path: String) {
        self.path = path
        loop = EventLoop(name: "rota-log-read")
    }

    deinit {
        loop.stop()
    }

    package func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage {
        guard let tables = try tables() else { throw .noSuchLog(run) }
        // Reads the row and its chunks from one snapshot.
        let page = try tables.reading {
            try tables.row(of: run).map { try tables.page(of: $0, from: offset, limit: limit) }
        }
        guard let page else { throw .noSuchLog(run) }
        return page
    }

    package func firstPages(of runs: [RunID], limit: Int) async throws(LogError) -> [RunID: LogPage]
    {
        guard let tables = try tables() else { return [:] }
        return try LogError.translating { try tables.firstPages(of: runs, limit: limit) }
    }

    package func facts(of run: RunID) async throws(LogError) -> RunFacts {
        guard let tables = try tables() else { throw .noSuchLog(run) }
        return try tables.facts(of: run)
    }

    package func lengths(of runs: [RunID]) async throws(LogError) -> [RunID: LogLength] {
        guard let tables = try tables() else { return [:] }
        var lengths: [RunID: LogLength] = [:]
        for some in runs.slices(ofAtMost: Self.lengthsPerQuery) {
            let found = try LogError.translating { try tables.lengths(of: some) }
            lengths.merge(found) { $1 }
            await Task.yield()
        }
        return lengths
    }

    /// Returns the most recently closed logs that are not empty or expired, newest first.
    package func lastClosed(
        _ limits: ClosedLog.Limits,
        at now: Instant
    ) throws(LogError) -> [ClosedLog] {
        guard let tables = try tables() else { return [] }
        return try LogError.translating { try tables.lastClosed(limits, at: now) }
    }

    /// Lists the logs in the file, newest first.
    package func heldLogs() throws(LogError) -> [HeldLog] {
        try tables()?.heldLogs(of: nil, margin: 0) ?? []
    }

    package func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        guard let tables = ifSuccessful({ try tables() }) else { return }
        // Reads the version before the row, so that any later write is detected as a change.
        if !isPolling { lastDataVersion = ifSuccessful { try Self.dataVersion(tables) } ?? 0 }
        guard let row = ifSuccessful({ try tables.row(of: run) }), !row.isClosed, row.end <= offset
        else { return }
        await withCheckedContinuation { continuation in
            let number = waiters.add(continuation, for: run, beyond: offset)
            loop.call(at: SystemClock.monotonic + timeout) { [weak self] in
                self?.assumeIsolated { $0.waiters.expire(number, of: run) }
            }
            schedulePoll()
        }
    }

    /// Returns the file's tables, or `nil` until the writer has created them.
    private func tables() throws(LogError) -> SQLiteLogTables? {
        // A file without outcomes is examined at each call, since its writer may upgrade it.
        if let opened, opened.hasOutcomes { return opened }
        do throws(SQLiteError) {
            let connection =
                if let opened { opened.connection } else {
                    try Connection(path: path, isReadOnly: true)
                }
            guard try SQLiteLogSchema.isReady(connection) else { return nil }
            let hasOutcomes = try SQLiteLogSchema.hasOutcomes(connection)
            opened = SQLiteLogTables(connection: connection, hasOutcomes: hasOutcomes)
            return opened
        } catch {
            guard FileStore.exists(path) else { return nil }
            throw .unavailable("\(path): \(error)")
        }
    }

    private func schedulePoll() {
        guard !isPolling, !waiters.isEmpty else { return }
        isPolling = true
        loop.call(at: SystemClock.monotonic + Self.interval) { [weak self] in
            self?.assumeIsolated { $0.poll() }
        }
    }

    private func poll() {
        isPolling = false
        guard let tables = opened, !waiters.isEmpty else { return }
        do throws(SQLiteError) {
            let version = try Self.dataVersion(tables)
            if version != lastDataVersion {
                lastDataVersion = version
                for run in waiters.runs {
                    if let row = try tables.row(of: run), !row.isClosed {
                        waiters.grew(run, to: row.end)
                    } else {
                        waiters.ended(run)
                    }
                }
            }
        } catch {
            // The waiting readers get the error from their next read.
            for run in waiters.runs { waiters.ended(run) }
        }
        schedulePoll()
    }

    private static func dataVersion(_ tables: SQLiteLogTables) throws(SQLiteError) -> Int64 {
        try tables.connection.integer("PRAGMA data_version")
    }
}
