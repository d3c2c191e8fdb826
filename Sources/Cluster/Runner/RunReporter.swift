internal import LogSink
internal import Platform
internal import Vocabulary

/// Journals the outcomes of runs, sends them, and keeps them until the store has recorded them.
///
/// It is part of its manager's state, and so is used only on the manager's loop.
final class RunReporter {
    typealias HeldReport = (report: RunReport, until: MonotonicInstant, isShort: Bool)

    /// How long a report waits for a local log; after a timeout, later runs' reports do not wait.
    private static let reportTimeout = Duration.milliseconds(100)
    /// How long a report waits for a shared log store, which must connect and write to its disk.
    private static let sharedReportTimeout = Duration.seconds(2)

    private let journal: RunJournal
    private let logWriter: RunLogWriter
    private let report: (RunReport) -> Void
    /// The runs that have been reported but are not yet recorded in the store.
    var unrecorded: [RunID: ReportedRun] = [:]
    private(set) var finished = BoundedMap<RunState>(limit: RunManager.historyLimit)
    /// The reports that wait for the journal's next write; `nil` outside a batch.
    private var batchedReports: [RunReport]?
    /// Reports that are journaled but held back until their logs are stored.
    private(set) var heldReports: [RunID: HeldReport] = [:]
    private var isReportWatchArmed = false

    init(journal: RunJournal, logWriter: RunLogWriter, report: @escaping (RunReport) -> Void) {
        self.journal = journal
        self.logWriter = logWriter
        self.report = report
    }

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

    /// Keeps a report in memory until the store has it, without journaling or sending it.
    @discardableResult
    func keep(_ runReport: RunReport, of order: RunOrder) -> ReportedRun {
        let run = ReportedRun(runReport, of: order)
        finished[runReport.run] = runReport.state
        unrecorded[runReport.run] = run
        return run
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
            logWriter.log.warning("run.unnoted", ["error": "\(error)"])
        }
        for runReport in batchedReports.take() ?? [] { report(runReport) }
    }

    /// Holds a report back, so that its log is readable as soon as the run ends.
    ///
    /// With a shared log store this applies to every log, because the host may be lost next.
    ///
    /// - Returns: `false` if the report has nothing to wait for.
    private func holdUntilLogIsStored(_ runReport: RunReport) -> Bool {
        let run = runReport.run
        let isShort = logWriter.hasShortLog(of: run)
        let awaitsSharedStore = logWriter.sink.isShared && logWriter.logs[run]?.isFailing == false
        guard isShort || awaitsSharedStore else { return false }
        let timeout = logWriter.sink.isShared ? Self.sharedReportTimeout : Self.reportTimeout
        heldReports[run] = (runReport, SystemClock.monotonic + timeout, isShort)
        if !isReportWatchArmed {
            isReportWatchArmed = true
            scheduleRelease(at: SystemClock.monotonic + Self.reportTimeout)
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
        scheduleRelease(at: min(next, now + Self.reportTimeout))
    }

    private func scheduleRelease(at time: MonotonicInstant) {
        logWriter.withManager { $0.schedule(at: time) { $0.reporter.releaseOverdueReports() } }
    }
}
