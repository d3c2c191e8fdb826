// Stores the complete logs of many short runs in one commit, before their outcomes go to the node.

internal import LogSink
internal import Platform
internal import Vocabulary

extension RunManager {
    /// How long a log waits for others to share its commit, once no commit is in progress.
    private static let commitDelay = Duration.milliseconds(3)
    /// The number of logs that is worth a commit without waiting for more.
    private static let commitSize = OrderBatch.countLimit
    private static let commitLimit = 256
    /// How long a report waits for a local log; after a timeout, later runs' reports do not wait.
    private static let reportTimeout = Duration.milliseconds(100)
    /// How long a report waits for a shared log store, which must connect and write to its disk.
    private static let sharedReportTimeout = Duration.seconds(2)

    /// Records a run's start, and returns whether it closely follows another while the log store is
    /// healthy.
    ///
    /// Such a run briefly holds back its log, to store it whole in a commit shared with others. A
    /// lone run has nothing to share, so its first line is written at once.
    func startsInBurst() -> Bool {
        let now = SystemClock.monotonic
        guard let last = exchange(&lastBegin, with: now), !isSinkDegraded else { return false }
        return last.duration(to: now) < Self.flushDelay
    }

    /// Starts a commit of the short logs once they are many, or once no run is active.
    func storeShortLogs(isOverdue: Bool = false) {
        guard !isWritingShortLogs, let first = shortLogs.first?.run else { return }
        if isOverdue || shortLogs.count >= Self.commitSize || runs.isEmpty {
            isWritingShortLogs = true
            Task { await writeShortLogs() }
        } else if exchange(&delayedShortLog, with: first) != first {
            schedule(after: Self.commitDelay) {
                $0.storeShortLogs(isOverdue: $0.shortLogs.first?.run == first)
            }
        }
    }

    private func writeShortLogs() async {
        let batch = Array(shortLogs.prefix(Self.commitLimit))
        shortLogs.removeFirst(batch.count)
        let stored: Void? = await ifSuccessful {
            try await callLogStore(.storeCall("add")) { try await sink.add(batch) }
        }
        let isStored = stored != nil
        isSinkDegraded = !isStored
        batchingJournalWrites {
            for log in batch {
                if isStored {
                    forgetLog(of: log.run)
                } else {
                    logs[log.run]?.isWriting = false
                    write(log.run)
                }
                releaseReport(of: log.run)
            }
        }
        if isStored { closeAbandonedLogs() }
        releaseStopWaiters()
        isWritingShortLogs = false
        storeShortLogs()
    }

    /// Holds a report back, so that its log is readable as soon as the run ends.
    ///
    /// With a shared log store this applies to every log, because the host may be lost next.
    ///
    /// - Returns: `false` if the report has nothing to wait for.
    func holdUntilLogIsStored(_ runReport: RunReport) -> Bool {
        let run = runReport.run
        let isShort = shortLogs.last.map { $0.run == run && !$0.lines.isEmpty } ?? false
        guard isShort || sink.isShared && logs[run]?.isFailing == false else {
            return false
        }
        let timeout = sink.isShared ? Self.sharedReportTimeout : Self.reportTimeout
        heldReports[run] = (runReport, SystemClock.monotonic + timeout, isShort)
        if !exchange(&isReportWatchArmed, with: true) {
            schedule(after: Self.reportTimeout) { $0.releaseOverdueReports() }
        }
        return true
    }

    /// Sends the outcome report of `run`, if it was waiting for the log to be stored.
    func releaseReport(of run: RunID) {
        if let held = heldReports.removeValue(forKey: run) { report(held.report) }
    }

    private func releaseOverdueReports() {
        let now = SystemClock.monotonic
        for (run, held) in heldReports where held.until <= now {
            if held.isShort { isSinkDegraded = true }
            releaseReport(of: run)
        }
        guard let next = heldReports.values.map(\.until).min() else {
            isReportWatchArmed = false
            return
        }
        schedule(at: min(next, now + Self.reportTimeout)) { $0.releaseOverdueReports() }
    }
}
