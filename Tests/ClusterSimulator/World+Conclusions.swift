// Whether a run's record and its next attempt agree with what its task really did (I23, I27).

internal import LockLease
internal import StoreFixtures
internal import Vocabulary

extension World {
    /// Judges the first attempts of plain jobs that nobody has edited or killed, once the store has
    /// had the node's report `end`.
    func checkConclusion(of end: Completion) {
        guard let run = store.model.run(end.run), let task = evidence.tasks[run.id],
            run.key.attempt == 1,
            run.fence == end.fence, run.kill == nil, evidence.rollbacks == 0, !setup.has(.kills),
            let edits = inspector.edits[run.key.job], edits.count == 1, let job = edits[0].job,
            !job.spec.needsFlows, job.links.isEmpty
        else { return }
        let isNext = { (key: RunKey) in
            key.job == run.key.job && key.scheduledTime == run.key.scheduledTime && key.attempt == 2
        }
        // Once attempt 2 has been claimed, its pending start is gone and cannot be checked.
        guard !(store.model.runs + evidence.archived).contains(where: { isNext($0.key) }) else {
            return
        }
        let isRetried = store.model.waiting.contains { isNext($0.key) }
        func report(_ invariant: String, _ text: String) {
            evidence.report(invariant, at: now, run.name.name, "\(run.key) \(text)")
        }
        // The task ended by itself, and its runner never signalled it.
        if task.ownEnd != nil, task.stoppedAt == nil {
            let real: RunState = task.fails ? .failed : .succeeded
            if run.state != real { report("I23", "has \(real), and is recorded as \(run.state)") }
            if isRetried != (task.fails && job.spec.retries.limit > 0) {
                report("I27", "has \(real), and is \(isRetried ? "" : "not ")retried")
            }
        } else if task.hasDiedOfSignal, task.wasStoppedInOutage, end.state == .lost,
            isRetried != (job.spec.retries.limit > 0 || job.spec.nodeLoss.limit > 0)
        {
            report("I27", "was stopped in an outage, and is \(isRetried ? "" : "not ")retried")
        }
    }
}
