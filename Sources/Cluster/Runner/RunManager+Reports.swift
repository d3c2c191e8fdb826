// Journals the outcomes of runs, sends them, and keeps them until the store has recorded them.

internal import LogSink
internal import Platform
package import Vocabulary

extension RunManager {
    /// How long a report waits for a local log; after a timeout, later runs' reports do not wait.
    private static let reportTimeout = Duration.milliseconds(100)
    /// How long a report waits for a shared log store, which must connect and write to its disk.
    private static let sharedReportTimeout = Duration.seconds(2)

    /// The runs that have been reported but are not yet recorded in the store.
    package var reported: [ReportedRun] { Array(unrecorded.values) }

    /// Whether any run has an outcome other than `lost` that the store has not recorded yet.
    ///
    /// If the node's session expired now, other nodes would wrongly mark that run as lost.
    var hasUnrecordedResults: Bool { unrecorded.values.contains { $0.report.state != .lost } }

    /// Writes a report to the journal, then sends it.
    func conclude(_ runReport: RunReport, of order: RunOrder) {
        batchingJournalWrites {
            journal.addReport(of: keep(runReport, of: order))
            if !holdUntilLogIsStored(runReport) { batchedReports?.append(runReport) }
        }
    }

    /// Keeps a report until the store has it.
    @discardableResult
    func keep(_ runReport: RunReport, of order: RunOrder) -> ReportedRun {
        let run = ReportedRun(runReport, of: order)
        finished[runReport.run] = runReport.state
        unrecorded[runReport.run] = run
        return run
    }

    /// Drops the report of `run`, whose end the store has now recorded.
    package func recorded(_ run: RunID) {
        unrecorded[run] = nil
        dropFromJournal(of: run)
    }

    func recorded(_ runs: [RunID]) {
        batchingJournalWrites { for run in runs { recorded(run) } }
    }

    /// Removes a run from the journal once it is recorded and its log is closed.
    ///
    /// A restarted runner recovers any run that is still in the journal.
    func dropFromJournal(of run: RunID) {
        guard unrecorded[run] == nil, runs[run] == nil, !logWriter.hasWrites(for: run)
        else { return }
        batchingJournalWrites { journal.forget(run) }
    }

    /// Journals all runs that `body` concludes or forgets in one write, and then sends the reports.
    ///
    /// A nested call joins the batch of the outer one.
    func batchingJournalWrites(_ body: () -> Void) {
        guard batchedReports == nil else { return body() }
        batchedReports = []
        body()
        do throws(SystemError) {
            try journal.flush()
        } catch {
            // A report is lost only if this process ends before the store has it. A forgotten run
            // is merely reported again.
            log.warning("run.unnoted", ["error": "\(error)"])
        }
        for runReport in batchedReports.take() ?? [] { report(runReport) }
    }

    /// Holds a report back, so that its log is readable as soon as the run ends.
    ///
    /// With a shared log store this applies to every log, because the host may be lost next.
    ///
    /// - Returns: `false` if the report has nothing to wait for.
    func holdUntilLogIsStored(_ runReport: RunReport) -> Bool {
        let run = runReport.run
        let isShort = logWriter.hasShortLog(of: run)
        guard isShort || logWriter.sink.isShared && logWriter.logs[run]?.isFailing == false else {
            return false
        }
        let timeout = logWriter.sink.isShared ? Self.sharedReportTimeout : Self.reportTimeout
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
            if held.isShort { logWriter.isSinkDegraded = true }
            releaseReport(of: run)
        }
        guard let next = heldReports.values.map(\.until).min() else {
            isReportWatchArmed = false
            return
        }
        schedule(at: min(next, now + Self.reportTimeout)) { $0.releaseOverdueReports() }
    }
}
