internal import Platform
internal import Postgres
package import Vocabulary

/// Reads logs from a PostgreSQL server over one connection, on a thread of its own.
///
/// It connects at the first call. While readers wait, it polls every 50 ms with one query for all.
package actor PostgresLogReader: LogReader {
    private static let interval = Duration.milliseconds(50)

    private let loop: EventLoop
    private let client: PostgresLogClient
    private var waiters = LogWaiters()
    private var isPolling = false

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// A reader of `url`: `postgres://user@host:port/database?schema=rota_logs`.
    ///
    /// `currentURL` returns the URL as now configured, so that changed credentials need no restart.
    ///
    /// - Throws: ``LogError/misconfigured(_:)`` for an invalid URL.
    package init(url text: String, currentURL: (@Sendable () -> String?)? = nil) throws(LogError) {
        let url = try SchemaAddress(log: text, currentURL: currentURL)
        self.init(url, pool: PostgresLogClient.pool(for: url))
    }

    init(_ url: SchemaAddress, pool: ConnectionPool) {
        client = PostgresLogClient(url, pool: pool)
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
        try checkCancellation()
        let count = LogRow.chunkCount(for: limit)
        var (row, chunks) = try fetch(run, from: offset, count: count)
        var page = row.page(from: offset, limit: limit)
        while true {
            for chunk in chunks where !page.add(chunk) { return page.page }
            guard let last = chunks.last, last.end < row.end else { return page.page }
            // Fetch the chunks after `last`, which comes again if the rest of the log is missing.
            // The offset must advance even past a corrupt chunk, which ends where it starts.
            chunks = try fetch(run, from: max(last.end, last.start + 1), count: count + 1).chunks
                .filter { $0.start > last.start }
        }
    }

    package func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try checkCancellation()
        let response = try client.query("SELECT facts FROM log WHERE run = $1", .text(run.text))
        guard let row = response.first else { throw .noSuchLog(run) }
        return RunFacts(stored: row.text(0))
    }

    /// Drops a call whose caller has given up, so that calls do not pile up while the server hangs.
    private func checkCancellation() throws(LogError) {
        if Task.isCancelled { throw .unavailable("the read was cancelled") }
    }

    /// Closes logs that a lost host left open, so that retention removes them.
    ///
    /// It examines up to 500 logs that are older than a day and than their job's `keep.age`, and
    /// spares those whose run `isRecorded`.
    package func closeAbandonedLogs(
        at now: Instant,
        isRecorded: @Sendable (RunID) async throws -> Bool
    ) async throws {
        let oldOpenLogs = """
            SELECT log.run FROM log_entry JOIN log USING (id) WHERE log_entry.closed_at IS NULL
            AND opened_at < $1 - greatest(keep_age, 86400000) ORDER BY random() LIMIT 500
            """
        let close = "UPDATE log SET closed_at = opened_at WHERE run = $1 AND closed_at IS NULL"
        let runs = try client.query(oldOpenLogs, .integer(now.unixMilliseconds)).map { $0.text(0) }
        for case let run? in runs where try await !isRecorded(RunID(run)) {
            _ = try client.query(close, .text(run))
        }
    }

    /// Reads the row of `run` and some chunks from the one at `offset` on, in one snapshot.
    private func fetch(
        _ run: RunID,
        from offset: Int64,
        count: Int
    ) throws(LogError) -> (row: LogRow, chunks: [LogChunk]) {
        let step = PostgresLogQueries.rowAndChunks(of: run, from: offset, count: count)
        let response = try client.runWithRetry([step])[0]
        guard let row = PostgresLogQueries.row(response) else { throw .noSuchLog(run) }
        return (row, PostgresLogQueries.chunks(response))
    }

    package func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        guard !Task.isCancelled else { return }
        let step = PostgresLogQueries.row(of: run)
        guard let response = ifSuccessful({ try client.runWithRetry([step]) }),
            let row = PostgresLogQueries.row(response[0]), !row.isClosed, row.end <= offset
        else { return }
        await withCheckedContinuation { continuation in
            let number = waiters.add(continuation, for: run, beyond: offset)
            loop.call(at: SystemClock.monotonic + timeout) { [weak self] in
                self?.assumeIsolated { $0.waiters.expire(number, of: run) }
            }
            schedulePoll()
        }
    }

    /// Resumes the readers of `run` at once; its log now ends at `end`, or is closed if `nil`.
    func grew(_ run: RunID, to end: Int64?) {
        waiters.grew(run, to: end)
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
        let runs = waiters.runs
        guard !runs.isEmpty else { return }
        let sql = "SELECT run, end_offset FROM log WHERE run = ANY($1) AND closed_at IS NULL"
        // If the query fails, all readers resume and get the error from their next read.
        let response = ifSuccessful { try client.query(sql, .texts(runs.map(\.text))) }
        let openLogs = response?.map { (run: $0.text(0), end: $0.integer(1)) } ?? []
        var ends: [String?: Int64] = [:]
        for log in openLogs { ends[log.run] = log.end }
        // A log that is closed or gone has no row, so its readers resume too.
        for run in runs { waiters.grew(run, to: ends[run.text]) }
        schedulePoll()
    }
}
