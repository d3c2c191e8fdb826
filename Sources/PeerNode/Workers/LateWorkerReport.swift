// A report on a run that was declared lost while its worker was stalled or cut off.

internal import LockLease
internal import LogSink
internal import Runner
internal import Vocabulary
internal import Workers

/// What becomes of a worker's report on a run that no runner has any more.
enum LateWorkerReport {
    /// The handler's end, for the store to conclude like any late report.
    case ended(EndedRun)
    /// The handler is to be cancelled, and its worker is to report until it has ended.
    case stillRunning
    /// The report is not about a lost run of this worker's app, or results may be missing.
    case refused

    init(_ item: WorkReport.Item, from worker: WorkerID, of run: RunRecord, _ spec: JobSpec) {
        // The record has the results of earlier output only if its node and runner did not die.
        let hasEarlierResults =
            run.ending.unconfirmedEnd == .handlerSilent
            && run.ending.reason?.codes.first != Reasons.endings.runnerEnded.code
        let printed = Self.results(in: item.text)
        let results = run.values.results.merging(printed) { $1 }
        guard run.state == .lost, run.fence == item.fence,
            WorkerRequirement(of: spec.task, in: run.name.tenant)?.app == worker.app,
            hasEarlierResults || item.offset == 0, results.count <= ProgressLine.resultLimit
        else {
            self = .refused
            return
        }
        guard let end = WorkerLease.end(of: item, from: worker) else {
            // The worker discards output once it is answered. An unfinished line may be a result.
            let keepsResults = printed.isEmpty && (item.text.isEmpty || item.text.hasSuffix("\n"))
            self = item.state == .running && keepsResults ? .stillRunning : .refused
            return
        }
        self = .ended(EndedRun(reportedLate: end, of: run, spec, results: results))
    }

    private static func results(in output: String) -> [String: String] {
        output.utf8.split(separator: LogLine.newline).reduce(into: [:]) { results, line in
            if case .result(let name, let value) = ProgressLine(Array(line)) {
                results[name] = value
            }
        }
    }
}

extension EndedRun {
    /// The `end` that an application has reported for the lost `run`.
    init(
        reportedLate end: WorkerLease.End,
        of run: RunRecord,
        _ spec: JobSpec,
        results: [String: String]
    ) {
        var report = RunReport(
            run: run.id,
            key: run.key,
            fence: run.fence,
            state: end.state,
            exit: nil,
            ending: RunEnding(end.reason)
        )
        (report.results, report.dropped) = (results, run.values.dropped)
        report.retry = end.retry.map(RetryAdvice.init(delay:))
        // A record does not say whether other jobs run after this one, so assume that some do.
        let lane = CommitLane.flows(tenant: run.name.tenant)
        let (session, timer) = (run.session, run.cause.timer)
        self.init(session: session, report: report, retries: spec.retries, lane: lane, timer: timer)
    }
}
