internal import Platform
internal import SQLite
package import Vocabulary

/// The embedded log store: writes the logs of one node to one SQLite file, on a thread of its own.
///
/// One process writes; others read the file meanwhile through ``SQLiteLogReader``. If two processes
/// do write the same log, each detects the other's lines and appends after them. A power failure
/// loses at most the last few seconds (`synchronous=NORMAL`). Memory: at most one 16 KB chunk per
/// open log. A log that grows too fast to store every batch also buffers what its limit keeps of
/// the last 40 ms, at most 1 MB.
package actor SQLiteLogSink: LogSink {
    private let loop: EventLoop
    private let path: String
    let tables: SQLiteLogTables
    private var inventory: SQLiteLogInventory
    private let clock: @Sendable () -> Instant
    /// The cached layout and unstored lines of each log that this sink is writing.
    private var open: [RunID: LogBuffer] = [:]
    private var waiters = LogWaiters()
    private var isFlushArmed = false

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Opens or creates the file at `path`.
    ///
    /// - Parameters:
    ///   - path: The file; SQLite puts two more beside it.
    ///   - holdsCopies: Whether the file is for other nodes' logs, and records their origins.
    ///   - clock: Supplies the opening and closing times of logs, on which retention is based.
    /// - Throws: ``LogError/unavailable(_:)`` naming the file, also if it is no Rota log database.
    package init(
        path: String,
        holdsCopies: Bool = false,
        clock: @escaping @Sendable () -> Instant = { SystemClock.wall }
    ) throws(LogError) {
        do {
            let connection = try Connection(path: path)
            PrivateFile.restrict(path)
            try SQLiteLogSchema.prepare(connection, holdsCopies: holdsCopies)
            inventory = try SQLiteLogInventory(connection)
            tables = SQLiteLogTables(connection: connection)
        } catch {
            throw .unavailable("\(path): \(error)")
        }
        self.path = path
        self.clock = clock
        loop = EventLoop(name: "rota-log")
    }

    deinit {
        loop.stop()
    }

    package func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError) {
        _ = try execute(
            """
            INSERT INTO log(run, job, byte_limit, keep_runs, keep_age, opened_at)
            VALUES(?, ?, ?, ?, ?, ?) ON CONFLICT(run) DO NOTHING
            """,
            [
                .text(run.text), .text(job.text), .integer(max(0, keep.logBytes)),
                .integer(max(0, keep.runs)), .integer(keep.age.storedAge),
                .integer(clock().unixMilliseconds),
            ]
        )
    }

    package func append(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?
    ) async throws(LogError) -> Int64 {
        try load(run)
        let now = SystemClock.monotonic
        let end: Int64
        if open[run]?.canBuffer(for: offset, at: now) == true {
            // Mutates in place to avoid copying the buffer.
            open[run]?.layout.add(batch)
            end = open[run]?.layout.end ?? 0
            armFlush()
        } else {
            end = try appendAndStore(batch, to: run, at: offset, now)
        }
        waiters.grew(run, to: end)
        return end
    }

    package func add(_ logs: [WholeLog]) async throws(LogError) {
        try await add(logs, from: nil)
    }

    /// Stores `logs` in one commit; an `origin` needs a file that was opened with `holdsCopies`.
    package func add(_ logs: [WholeLog], from origin: NodeName?) async throws(LogError) {
        try requireSpace(for: logs.reduce(0) { $0 + $1.lines.size })
        let now = clock()
        let existing = try write {
            try logs.filter { try !tables.insert($0, from: origin, at: now) }
        }
        for log in existing { try await addInSteps(log) }  // These runs had a log already.
        if let origin, !existing.isEmpty { try setOrigin(origin, of: existing.map(\.run)) }
    }

    package func record(_ facts: RunFacts, of run: RunID) async throws(LogError) {
        let sql = "UPDATE log SET facts = ? WHERE run = ?"
        let changed = try execute(sql, [.text(facts.text), .text(run.text)])
        guard changed > 0 else { throw .noSuchLog(run) }
    }

    package func storedLengths(of runs: [RunID]) throws(LogError) -> [RunID: LogLength] {
        try LogError.translating { try tables.lengths(of: runs[...]) }
    }

    package func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try tables.facts(of: run)
    }

    package func close(_ run: RunID, hasFailed: Bool) async throws(LogError) {
        try flush(run)
        open[run] = nil
        let changed = try execute(
            "UPDATE log SET closed_at = ?, has_failed = ? WHERE run = ? AND closed_at IS NULL",
            [.integer(clock().unixMilliseconds), .integer(hasFailed ? 1 : 0), .text(run.text)]
        )
        // The log was closed already, which is fine, or does not exist, for which this throws.
        if changed == 0 { _ = try row(of: run) }
        waiters.ended(run)
    }

    /// Advances the end of the log of `run` to `offset`, unless it is already that long.
    ///
    /// The skipped range and the current tail become missing. This is for copying truncated logs.
    ///
    /// - Throws: ``LogError/noSuchLog(_:)``, ``LogError/closed(_:)``.
    package func skip(_ run: RunID, to offset: Int64) async throws(LogError) {
        for _ in 0..<2 {
            try load(run)
            guard let known = open[run], offset > known.layout.end else { return }
            var buffer = known
            buffer.layout.skip(to: offset)
            if try store(buffer) {
                buffer.markStored(at: SystemClock.monotonic)
                open[run] = buffer
                return waiters.grew(run, to: offset)
            }
            // Another process has written to the log, so reload it and retry.
            open[run] = try reloaded(run, with: known)
        }
        throw .contended(run)
    }

    /// Closes the logs opened before `time` that are still open, so that retention applies.
    ///
    /// Their runs count as failed, since nobody saw them end.
    package func close(openedBefore time: Instant) async throws(LogError) {
        let sql = "SELECT run FROM log WHERE closed_at IS NULL AND opened_at < ?"
        for run in try texts(sql, .integer(time.unixMilliseconds)) {
            try await close(RunID(run), hasFailed: true)
        }
    }

    package func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage {
        try flush(run)
        let row = try row(of: run)
        return try LogError.translating { try tables.page(of: row, from: offset, limit: limit) }
    }

    package func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        guard let log = ifSuccessful({ try row(of: run) }), !log.isClosed else { return }
        guard max(log.end, open[run]?.layout.end ?? 0) <= offset else { return }
        await withCheckedContinuation { continuation in
            let number = waiters.add(continuation, for: run, beyond: offset)
            loop.call(at: SystemClock.monotonic + timeout) { [weak self] in
                self?.assumeIsolated { $0.waiters.expire(number, of: run) }
            }
        }
    }

    package func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        let expired = try await removeAll { try inventory.surplus(under: policy) }
        try write { try tables.remember(policy.tenants) }
        var pruned = PrunedLogs()
        var shares = try LogError.translating { try inventory.shares(under: policy) }
        pruned.overLimit = try await removeAll { try inventory.surplus(beyond: &shares) }
        pruned.offender = shares.offender
        pruned.count = expired + pruned.overLimit
        return pruned
    }

    /// Returns the jobs that have logs here, but whose tenant has not been recorded yet.
    package func jobsWithoutTenant() throws(LogError) -> [UID] {
        try texts("SELECT job FROM log EXCEPT SELECT job FROM log_tenant").map { UID($0) }
    }

    /// Keeps logs longer if their job's retention has been raised since they were opened.
    ///
    /// `ages` is given the jobs that have logs expired at `now`, and returns how long each of them
    /// currently keeps logs. No retention is shortened.
    package func extendRetention(
        at now: Instant,
        ages: @Sendable ([UID]) async throws -> [UID: Duration]
    ) async throws {
        let expiring = try tables.connection.query(
            "SELECT DISTINCT job FROM log WHERE closed_at < ? - keep_age",
            [.integer(now.unixMilliseconds)]
        ) { UID($0.text(0)) }
        let wanted = try await ages(expiring)
        try tables.connection.inTransaction {
            for (job, age) in wanted {
                try tables.connection.run(
                    "UPDATE log SET keep_age = max(keep_age, ?) WHERE job = ?",
                    [.integer(age.milliseconds), .text(job.text)]
                )
            }
        }
    }

    /// Removes logs until `find` returns none; returns how many were removed.
    private func removeAll(_ find: () throws -> [ExpiredLog]) async throws(LogError) -> Int {
        var removed = 0
        while true {
            let surplus = try LogError.translating(find)
            guard !surplus.isEmpty else { return removed }
            for step in surplus.slices(ofAtMost: ExpiredLog.step) {
                try LogError.translating {
                    try tables.connection.inTransaction { try tables.remove(step) }
                    // Releases the disk space of the removed logs, a bounded amount at a time.
                    try tables.connection.execute("PRAGMA incremental_vacuum(4096)")
                }
                for log in step { waiters.ended(log.run) }
                removed += step.count
                await Task.yield()
            }
        }
    }

    // MARK: Storing

    private func requireSpace(for bytes: Int) throws(LogError) {
        // The bytes are written twice: to the write-ahead log, then to the database.
        let pendingSize = DiskSpace.pendingBytes(by: path) + 2 * Int64(bytes)
        guard !DiskSpace.isLow(at: path, pending: pendingSize) else {
            throw .full("the remaining space is reserved for this node's copy of the job list")
        }
    }

    /// Makes sure that the log of `run` can be appended to.
    private func load(_ run: RunID) throws(LogError) {
        guard open[run] == nil else { return }
        let row = try row(of: run)
        guard !row.isClosed else { throw .closed(run) }
        open[run] = try LogError.translating { try tables.buffer(of: row) }
    }

    private func row(of run: RunID) throws(LogError) -> LogRow {
        let row = try LogError.translating { try tables.row(of: run) }
        guard let row else { throw .noSuchLog(run) }
        return row
    }

    /// Appends `batch` and stores it with all buffered lines; returns the log's end.
    ///
    /// The buffer keeps `batch` only if the write succeeds, so that a failure does not leave the
    /// buffer ahead of the caller's offset.
    private func appendAndStore(
        _ batch: LogBatch,
        to run: RunID,
        at offset: Int64?,
        _ now: MonotonicInstant
    ) throws(LogError) -> Int64 {
        guard var buffer = open[run] else { throw .noSuchLog(run) }
        guard let newLines = buffer.layout.newLines(in: batch, at: offset) else {
            throw .gap(run, from: buffer.layout.end, to: offset ?? 0)
        }
        guard !newLines.isEmpty || !buffer.layout.isStored else { return buffer.layout.end }
        try requireSpace(for: newLines.size)
        buffer.layout.add(newLines)
        if try !store(buffer) {
            // Another process has written to the log, so retry after its lines.
            buffer = try reloaded(run, with: buffer)
            guard try store(buffer) else { throw .contended(run) }
        }
        buffer.markStored(at: now)
        open[run] = buffer
        return buffer.layout.end
    }

    /// Reloads the log of `run` from the file, and appends the unstored lines of `buffer`.
    private func reloaded(_ run: RunID, with buffer: LogBuffer) throws(LogError) -> LogBuffer {
        let row: LogRow
        do throws(LogError) {
            row = try self.row(of: run)
            if row.isClosed { throw .closed(run) }
        } catch {
            // The buffered lines can never be stored.
            open[run] = nil
            throw error
        }
        var fresh = try LogError.translating { try tables.buffer(of: row) }
        fresh.layout.appendUnstored(of: buffer.layout)
        return fresh
    }

    /// Stores the buffered lines of one log; on failure they stay buffered.
    private func flush(_ run: RunID) throws(LogError) {
        guard let buffer = open[run], !buffer.layout.isStored else { return }
        _ = try appendAndStore(LogBatch(), to: run, at: nil, SystemClock.monotonic)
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

    /// Runs one statement, and returns the number of changed rows.
    private func execute(_ sql: String, _ values: [SQLValue]) throws(LogError) -> Int {
        try LogError.translating { try tables.connection.run(sql, values) }
    }

    func texts(_ sql: String, _ values: SQLValue...) throws(LogError) -> [String] {
        try LogError.translating { try tables.connection.query(sql, values) { $0.text(0) } }
    }

    func write<Result>(_ body: () throws -> Result) throws(LogError) -> Result {
        // Swift 6.2 refuses a closure that captures both `self` and `body`.
        let connection = tables.connection
        return try LogError.translating { try connection.inTransaction(body) }
    }

    /// Writes `buffer`; returns `false` and writes nothing if another process has changed the log.
    private func store(_ buffer: LogBuffer) throws(LogError) -> Bool {
        try write { try tables.store(buffer) }
    }
}
