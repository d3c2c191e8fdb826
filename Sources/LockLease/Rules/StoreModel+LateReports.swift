// What a node reports of a run after others have closed it as lost.
//
// The run stays lost, because alerts and followers may have acted on that. But the report shows
// beside it, proves that the work is over, and spares a repetition that has not begun.

internal import Vocabulary

extension RunEnding {
    /// This ending of a lost run with its node's `report`; `nil` if that tells nothing new.
    func amended(by report: Completion) -> Self? {
        guard doubt == .nodeSilent, report.ending.doubt != .nodeSilent else { return nil }
        let confirmed = Self(reason, doubt: report.ending.doubt)
        // What a runner of an earlier release calls lost may still be at work.
        if report.state == .lost { return report.ending.facts == nil ? nil : confirmed }
        return confirmed.adding(note: Reasons.endings.reportedLate(report.state.rawValue))
            .adding(note: report.ending.reason)
    }
}

extension StoreModel {
    /// Records `report` for the closed `run`; answers whether it has changed anything.
    mutating func recordLate(_ report: Completion, of run: StoredRun, at now: Instant) -> Bool {
        guard let ending = run.record.ending.amended(by: report) else { return false }
        let (id, key) = (run.record.id, run.record.key)
        facts?.subject = key.job
        guard has(.work(key.job)), jobs[key.job] != nil else { return false }
        runs[id]?.record.ending = ending
        let next = RunKey(
            job: key.job,
            instant: key.instant,
            shard: key.shard,
            attempt: key.attempt + 1
        )
        let repetition = triggers(of: key.job).first {
            $0.key == next && ($0.cause == .nodeLoss(of: id) || $0.id == run.retry)
        }
        guard report.state.wentWell, let repetition else { return true }
        pending[repetition.id] = nil
        conclude(
            key,
            run.record.cause,
            as: report.state,
            by: id,
            results: report.results,
            dropped: report.dropped,
            at: now
        )
        return true
    }
}
