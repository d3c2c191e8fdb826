// Journals the outcomes of runs, sends them, and keeps them until the store has recorded them.

internal import Platform
package import Vocabulary

extension RunManager {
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
        guard unrecorded[run] == nil, runs[run] == nil, logs[run] == nil, abandonedLogs[run] == nil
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
}
