// Stores the complete logs of many short runs in one commit, before their outcomes go to the node.

internal import LogSink
internal import Platform
internal import Vocabulary

extension RunLogWriter {
    /// The complete logs that wait for a shared commit.
    struct ShortLogs {
        var waiting: [WholeLog] = []
        fileprivate var isWriting = false
        /// The oldest waiting log at the time when a deadline for the commit was last set.
        fileprivate var firstLogWithDeadline: RunID?
        /// When the latest run began.
        var lastBegin: MonotonicInstant?
    }

    /// How long a log waits for others to share its commit, once no commit is in progress.
    private static let commitDelay = Duration.milliseconds(3)
    /// The number of logs that is worth a commit without waiting for more.
    private static let enoughLogsForCommit = OrderBatch.countLimit
    private static let maxLogsPerCommit = 256

    /// Records a run's start; returns whether it closely follows another and the store is healthy.
    ///
    /// Such a run briefly holds back its log, to store it whole in a commit shared with others. A
    /// lone run has nothing to share, so its first line is written at once.
    func startsInBurst() -> Bool {
        let now = SystemClock.monotonic
        guard let last = exchange(&shortLogs.lastBegin, with: now), !isSinkDegraded else {
            return false
        }
        return last.duration(to: now) < Self.flushDelay
    }

    /// Starts a commit of the short logs once they are many, or once no run is active.
    func storeShortLogs(isOverdue: Bool = false) {
        guard !shortLogs.isWriting, let first = shortLogs.waiting.first?.run else { return }
        if isOverdue || shortLogs.waiting.count >= Self.enoughLogsForCommit
            || withManager({ $0.runs.isEmpty })
        {
            shortLogs.isWriting = true
            manager.spawn { await $0.logWriter.writeShortLogs() }
        } else if shortLogs.firstLogWithDeadline != first {
            shortLogs.firstLogWithDeadline = first
            schedule(after: Self.commitDelay) {
                // The deadline has no effect if a commit has taken `first` in the meantime.
                $0.storeShortLogs(isOverdue: $0.shortLogs.waiting.first?.run == first)
            }
        }
    }

    private func writeShortLogs() async {
        let batch = Array(shortLogs.waiting.prefix(Self.maxLogsPerCommit))
        shortLogs.waiting.removeFirst(batch.count)
        let isStored =
            await ifSuccessful {
                try await callLogStore(.storeCall("add")) { try await sink.add(batch) }
            } != nil
        isSinkDegraded = !isStored
        withManager { manager in
            manager.reporter.batchingJournalWrites {
                for log in batch {
                    manager.logWriter.endShortLog(of: log.run, isStored: isStored)
                    manager.reporter.releaseReport(of: log.run)
                }
            }
        }
        if isStored { closeAbandonedLogs() }
        withManager { $0.releaseStopWaiters() }
        shortLogs.isWriting = false
        storeShortLogs()
    }

    /// Forgets a log that its commit has stored, or else writes it by itself.
    private func endShortLog(of run: RunID, isStored: Bool) {
        guard !isStored else { return forgetLog(of: run) }
        logs[run]?.isWriting = false
        write(run)
    }

    /// Whether the log of `run`, which has just ended, has lines that wait for the next commit.
    func hasShortLog(of run: RunID) -> Bool {
        shortLogs.waiting.last.map { $0.run == run && !$0.lines.isEmpty } ?? false
    }
}
