internal import LockLease
internal import LogSink
internal import Platform
internal import Vocabulary

/// Writes runs' output to the log store in bounded batches, and keeps it while that store fails.
///
/// It is part of its manager's state, and so is used only on the manager's loop.
final class RunLogWriter {
    /// How long a line may wait to be batched with others.
    static let flushDelay = Duration.milliseconds(50)
    /// The output buffered for all runs while the log store fails, and the least share of a run.
    private static let outageBytes = 32 << 20
    private static let smallestShare = 16_384
    /// How many abandoned logs are remembered, and how many are closed at a time after recovery.
    private static let abandonedLogLimit = 10_000
    private static let abandonedLogBatch = 16

    unowned let manager: RunManager
    let sink: any LogSink
    let log: DaemonLog
    var health: LogStoreHealth
    /// The logs that are not completely stored yet.
    var logs: [RunID: RunLog] = [:]
    /// The final writes still pending for abandoned logs.
    private var abandonedLogs: [RunID: RunLog] = [:]
    var shortLogs = ShortLogs()
    /// Whether the sink has failed or been slow, and taken no lines since.
    var isSinkDegraded = false
    private var isFlushArmed = false

    init(for manager: RunManager, to sink: any LogSink, health: LogStoreHealth, log: DaemonLog) {
        self.manager = manager
        self.sink = sink
        self.health = health
        self.log = log
    }

    /// Whether anything of the run's log is still to be written.
    func hasWrites(for run: RunID) -> Bool { logs[run] != nil || abandonedLogs[run] != nil }

    func beginLog(of order: RunOrder) {
        let output = RunLog(job: order.grant.key.job, keep: order.spec.keep)
        output.isHeldBack = order.grant.cause.timer != nil  // A timer's log waits for output.
        output.canStoreWhole = startsInBurst()
        logs[order.grant.run] = output
    }

    /// Calls the manager, on whose loop all of this runs.
    func withManager<Result: Sendable>(_ body: (isolated RunManager) -> Result) -> Result {
        manager.assumeIsolated(body)
    }

    /// Calls `body` on the manager's loop after `delay`, unless the manager is gone by then.
    func schedule(after delay: Duration, _ body: @escaping @Sendable (RunLogWriter) -> Void) {
        withManager { $0.schedule(after: delay) { body($0.logWriter) } }
    }

    /// Adds task output to the log, and stops reading from the task while too much is buffered.
    func collect(_ bytes: [UInt8], from stream: LogStream, of run: RunID) {
        let share = FairShare.ofBuffer(
            Self.outageBytes,
            among: logs.count,
            minimum: Self.smallestShare
        )
        guard let output = logs[run] else { return }
        output.append(
            bytes,
            from: stream,
            within: share,
            quietPeriod: Self.flushDelay,
            at: SystemClock.monotonic,
            SystemClock.wall
        )
        if output.isFull { withManager { $0.setPaused(true, outputOf: run) } }
        write(run)
        scheduleFlush()
    }

    func addNote(_ text: String, in run: RunID) {
        logs[run]?.addNote(text, at: SystemClock.wall)
        scheduleFlush()
    }

    /// Writes what is left of the log and closes it.
    func endLog(of run: RunID) {
        // Other logs may have been waiting only for this run, even if it adds no short log.
        defer { storeShortLogs() }
        guard let output = logs[run] else { return }
        output.finish(at: SystemClock.monotonic, SystemClock.wall)
        guard let whole = output.takeWhole(of: run) else { return write(run) }
        shortLogs.waiting.append(whole)
    }

    /// Closes a log that a previous process left open, if it did, with `text` as its last line.
    ///
    /// A run that printed nothing gets a log now, as proof that it ended.
    func endLog(leftOpenBy order: RunOrder, as state: RunState, closingWith text: String) {
        let run = order.grant.run
        logs[run] = RunLog(continuing: order)
        logs[run]?.hasRunFailed = !state.isSuccessful
        logs[run]?.addNote(text, at: SystemClock.wall)
        endLog(of: run)
    }

    private func scheduleFlush(after delay: Duration = flushDelay) {
        guard !isFlushArmed else { return }
        isFlushArmed = true
        schedule(after: delay) { $0.flush() }
    }

    private func flush() {
        isFlushArmed = false
        let (now, half) = (SystemClock.monotonic, Self.flushDelay / 2)
        for (run, output) in logs where output.isWaiting {
            // The shared timer may fire just after a run began; wait, in case it ends at once.
            if output.canStoreWhole,
                let began = withManager({ $0.runs[run]?.beganAt }), now < began + half
            {
                scheduleFlush(after: half)
                continue
            }
            output.isDue = true
            if !output.isHeldBack { output.canStoreWhole = false }
            write(run)
        }
        if logs.values.contains(where: \.hasPendingFacts) { scheduleFlush() }
    }

    /// Performs the log's pending writes, unless a write is already in progress.
    func write(_ run: RunID) {
        guard let output = logs[run], !output.isWriting,
            let work = output.next(at: SystemClock.monotonic)
        else { return }
        output.isWriting = true
        manager.spawn { await $0.logWriter.write(work, of: run) }
    }

    private func write(_ first: RunLog.Work, of run: RunID) async {
        var next: RunLog.Work? = first
        while let work = next {
            do throws(LogError) {
                let end = try await callLogStore(.storeCall(work.name)) {
                    try await perform(work, of: run)
                }
                logs[run]?.succeeded(work, end: end)
                if case .append = work { isSinkDegraded = false }
                closeAbandonedLogs()
            } catch {
                // Log only the first failure of an outage.
                let isFirst = logs[run]?.isFailing == false
                logs[run]?.failed(work, error, at: SystemClock.monotonic, SystemClock.wall)
                if isFirst, logs[run]?.isComplete == false {
                    log.warning("log.failed", ["run": run.text, "error": "\(error)"])
                }
            }
            if logs[run]?.hasCapacity == true {
                withManager { $0.setPaused(false, outputOf: run) }
            }
            next = logs[run]?.next(at: SystemClock.monotonic)
        }
        stopWriting(run)
    }

    /// Ends a series of writes: forgets a complete log, or schedules a retry or flush if needed.
    private func stopWriting(_ run: RunID) {
        logs[run]?.isWriting = false
        if logs[run]?.isComplete == true {
            forgetLog(of: run)
        } else if let due = logs[run]?.retryAt {
            withManager { $0.schedule(at: due) { $0.logWriter.write(run) } }
        } else if logs[run]?.hasPendingFacts == true {
            scheduleFlush()
        }
        withManager { $0.releaseStopWaiters() }
    }

    /// Performs `work` on the sink, and returns the log's end offset if the call yields it.
    private func perform(_ work: RunLog.Work, of run: RunID) async throws(LogError) -> Int64? {
        guard let entry = logs[run] else { return nil }
        switch work {
        case .open:
            // This fails while the log cannot be located, so that no second one is opened locally.
            if entry.isContinued { _ = try await sink.lengths(of: [run]) }
            try await sink.open(run, job: entry.job, keep: entry.keep)
        case .findEnd:
            let page = try await sink.read(run, from: .max, limit: 0)  // Only the end is needed.
            guard !page.isComplete else { throw .closed(run) }
            return page.end
        case .append(let batch, let start): return try await sink.append(batch, to: run, at: start)
        case .saveFacts(let facts): try await sink.record(facts, of: run)
        case .close: try await sink.close(run, hasFailed: entry.hasRunFailed)
        }
        return nil
    }

    /// Drops the state of a finished log; one that was abandoned is queued to be closed later.
    func forgetLog(of run: RunID) {
        guard let entry = logs.removeValue(forKey: run) else { return }
        if entry.lostBytes > 0 {
            log.warning("log.lost", ["run": run.text, "bytes": "\(entry.lostBytes)"])
        }
        if entry.isAbandoned, abandonedLogs.count < Self.abandonedLogLimit {
            abandonedLogs[run] = entry.remnant(at: SystemClock.wall)
        }
        withManager {
            $0.dropFromJournal(of: run)
            $0.reporter.releaseReport(of: run)
        }
    }

    /// Closes some logs that were given up during an outage; called when the sink responds again.
    func closeAbandonedLogs() {
        for (run, entry) in abandonedLogs.prefix(Self.abandonedLogBatch) {
            abandonedLogs[run] = nil
            logs[run] = entry
            endLog(of: run)
        }
    }
}
