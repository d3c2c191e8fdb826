internal import Platform
internal import Postgres
package import Vocabulary

/// The central log store: writes to a PostgreSQL server over one connection, on its own thread.
///
/// Each batch is one statement, which applies only if the log still ends where this sink expects.
/// So a batch whose response was lost can be retried: the log ends either where it did before or at
/// the batch's end. Any number of processes may write, each its own runs. The sink connects at the
/// first call, and each call after a failure tries to reconnect. Memory: as ``SQLiteLogSink``.
package actor PostgresLogSink: LogSink {
    private let loop: EventLoop
    private let client: PostgresLogClient
    private let reader: PostgresLogReader
    private let upkeep: PostgresLogUpkeep
    private let clock: @Sendable () -> Instant
    /// The cached layout and unstored lines of each log that this sink is writing.
    private var open: [RunID: LogBuffer] = [:]
    /// For each log whose last write got no response, its state if that write was applied.
    private var unconfirmed: [RunID: LogBuffer] = [:]
    /// The logs that another process has written to since this sink loaded them.
    private var changedElsewhere: Set<RunID> = []
    private var isFlushArmed = false

    package nonisolated var isShared: Bool { true }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// A sink at `url`: `postgres://user@host:port/database?schema=rota_logs`.
    ///
    /// - Throws: ``LogError/misconfigured(_:)`` for an invalid URL.
    package init(
        url text: String,
        currentURL: (@Sendable () -> String?)? = nil,
        clock: @escaping @Sendable () -> Instant = { SystemClock.wall }
    ) throws(LogError) {
        let url = try SchemaAddress(log: text, currentURL: currentURL)
        let pool = PostgresLogClient.pool(for: url)
        self.clock = clock
        client = PostgresLogClient(url, pool: pool)
        reader = PostgresLogReader(url, pool: pool)
        upkeep = PostgresLogUpkeep(url, pool: pool)
        loop = EventLoop(name: "rota-log")
    }

    deinit {
        loop.stop()
    }

    package func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        _ = try client.runWithRetry([
            PostgresLogQueries.open(run, job: job, keep: keep, at: clock())
        ])
    }

    package func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        let now = SystemClock.monotonic
        let end: Int64
        if isCacheCurrent(for: run), open[run]?.canBuffer(for: offset, at: now) == true {
            // Mutates in place to avoid copying the buffer.
            open[run]?.layout.add(batch)
            end = open[run]?.layout.end ?? 0
            armFlush()
        } else {
            end = try appendAndStore(batch, to: run, at: offset)
        }
        await reader.grew(run, to: end)
        return end
    }

    package func add(_ logs: [WholeLog]) async throws(LogError) {
        guard !logs.isEmpty else { return }
        let now = clock()
        let inserts = logs.map { PostgresLogQueries.insert($0, at: now) }
        let inserted = try client.runWithRetry(inserts + [PostgresLogQueries.waitForDisk])
        // An insert returns no row if the run already has a log, which may be incomplete.
        for (log, rows) in zip(logs, inserted) where rows.count != 1 { try await addInSteps(log) }
    }

    package func record(_ facts: RunFacts, of run: RunID) async throws(LogError) {
        let sql = "UPDATE log SET facts = $2 WHERE run = $1 RETURNING id"
        let response = try client.query(sql, .text(run.text), .text(facts.text))
        guard response.first != nil else { throw .noSuchLog(run) }
    }

    package func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await reader.facts(of: run)
    }

    package func close(_ run: RunID, hasFailed: Bool) async throws(LogError) {
        try flush(run)
        forget(run)
        let responses = try client.runWithRetry([
            PostgresLogQueries.close(run, hasFailed: hasFailed, at: clock()),
            PostgresLogQueries.row(of: run), PostgresLogQueries.waitForDisk,
        ])
        guard PostgresLogQueries.row(responses[1]) != nil else { throw .noSuchLog(run) }
        await reader.grew(run, to: nil)  // `nil` tells waiting readers that the log is closed.
    }

    package func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage {
        try flush(run)
        return try await reader.read(run, from: offset, limit: limit)
    }

    package func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        await reader.wait(for: run, beyond: offset, timeout: timeout)
    }

    package func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        try await upkeep.prune(policy)
    }

    // MARK: Storing

    /// Appends `batch` and stores it with all buffered lines; returns the log's end.
    ///
    /// It reloads the log and retries if another process has written to it or a response was lost.
    /// After a lost response, the log's end shows whether the batch was stored.
    private func appendAndStore(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) throws(LogError) -> Int64 {
        var failure = LogError.contended(run)
        var unconfirmedEnd: Int64?  // Where the log ends if a write without a response took effect.
        var trimmedBatch: LogBatch?
        for _ in 0..<3 {
            try load(run)
            guard var buffer = open[run] else { throw .noSuchLog(run) }
            if let unconfirmedEnd, buffer.layout.storedEnd == unconfirmedEnd {
                return unconfirmedEnd
            }
            // Lines that are stored already are cut off only in the first attempt. Later growth to
            // any end but `unconfirmedEnd` is taken to be another writer's.
            guard let newLines = trimmedBatch ?? buffer.layout.newLines(in: batch, at: offset)
            else {
                throw .gap(run, from: buffer.layout.end, to: offset ?? 0)
            }
            trimmedBatch = newLines
            if newLines.isEmpty, buffer.layout.isStored { return buffer.layout.end }
            buffer.layout.add(newLines)
            let change = PostgresLogQueries.store(buffer)
            buffer.markStored(at: SystemClock.monotonic)
            do throws(LogQueryFailure) {
                if try client.runOnce([change])[0].count == 1 {
                    open[run] = buffer
                    return buffer.layout.end
                }
                changedElsewhere.insert(run)  // No row means that the log has grown or is closed.
            } catch {
                guard error.isLost else { throw error.cause }
                unconfirmed[run] = buffer
                failure = error.cause
                unconfirmedEnd = buffer.layout.end
            }
        }
        throw failure
    }

    private func isCacheCurrent(for run: RunID) -> Bool {
        open[run] != nil && unconfirmed[run] == nil && !changedElsewhere.contains(run)
    }

    /// Loads the log of `run` from the server, unless the cached state is current.
    private func load(_ run: RunID) throws(LogError) {
        guard !isCacheCurrent(for: run) else { return }
        let responses = try client.runWithRetry([
            PostgresLogQueries.row(of: run), PostgresLogQueries.tailChunks(of: run),
        ])
        guard let row = PostgresLogQueries.row(responses[0]), !row.isClosed else {
            // The buffered lines can never be stored.
            forget(run)
            throw responses[0].first == nil ? .noSuchLog(run) : .closed(run)
        }
        changedElsewhere.remove(run)
        let uncertain = unconfirmed.removeValue(forKey: run)
        // The stored end shows whether an unanswered write applied, or another process wrote.
        if let uncertain, uncertain.layout.storedEnd == row.end {
            open[run] = uncertain
        } else if open[run]?.layout.storedEnd != row.end {
            let starts = responses[1].map { $0.integer(0) ?? 0 }
            var buffer = LogBuffer(row, tailChunks: starts)
            if let known = open[run] { buffer.layout.appendUnstored(of: known.layout) }
            open[run] = buffer
        }
    }

    private func forget(_ run: RunID) {
        open[run] = nil
        unconfirmed[run] = nil
        changedElsewhere.remove(run)
    }

    private func flush(_ run: RunID) throws(LogError) {
        guard let buffer = open[run], !buffer.layout.isStored else { return }
        _ = try appendAndStore(LogBatch(), to: run, at: nil)
    }

    private func armFlush() {
        guard !isFlushArmed else { return }
        isFlushArmed = true
        // Captures the sink strongly, so that buffered lines are stored even if it is released.
        loop.call(at: SystemClock.monotonic + LogBuffer.flushDelay) {
            self.assumeIsolated { $0.flushAll() }
        }
    }

    private func flushAll() {
        isFlushArmed = false
        // The next batch retries a failed write, and its caller gets the error if it fails again.
        for run in open.keys { bestEffort { try flush(run) } }
    }
}
