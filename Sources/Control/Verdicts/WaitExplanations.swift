// Explains why an approval, or a job that runs after other jobs (in a chain), is waiting.

package import LockLease
package import Vocabulary

extension FlowStep {
    /// How a step that has no run on record was cancelled; `nil` if it was not.
    var cancellation: Reason? {
        let cancelled = Reasons.steps.startCancelled()
        if phase == .passed, stopReason == cancelled { return cancelled }
        guard phase == .ended, state == .killed else { return nil }
        // A step counts an attempt as soon as its shards are queued.
        return shards.count > 0 ? Reasons.waits.shardsStopped() : attempt == 0 ? cancelled : nil
    }

    /// Why this job is waiting or has stopped for one scheduled time, or its shards' progress.
    package func reasons(under flow: FlowSpec) -> [Reason] {
        if let stopReason { return [stopReason] }
        let waits = Reasons.waits
        if shards.count > 0 {
            let failed = shards.failed.isEmpty ? nil : shards.failed.count
            return [waits.shardsEnded(shards.ended, shards.count, failed)]
        }
        let awaitsUpstream = phase == .waiting && !isStandalone
        let endedWithoutRun = phase == .passed
        guard awaitsUpstream || endedWithoutRun else { return [] }
        return flow.after.sorted { $0.key < $1.key }.compactMap { name, required in
            let time = awaited[name]
            guard let state = upstreamStates[name] else {
                return isFinished ? waits.upstreamLate(name, time) : waits.awaitsJob(name, time)
            }
            guard !required.isMet(by: state) else { return nil }
            return waits.upstreamOutcomeMismatch(name, time, state.rawValue, required.rawValue)
        }
    }
}

extension FlowSpec {
    /// Each job in `after`, as in `load` or `rates (ended)`.
    package var upstreamJobs: [Reason] {
        after.sorted { $0.key < $1.key }.map { name, required in
            Reasons.waits.upstreamJob(name, required == .succeeded ? nil : required.rawValue)
        }
    }
}

extension RunRecord {
    /// The approvers and deadline of an open approval, as a reason for waiting.
    package func approvalWait(_ job: JobSpec) -> Reason? {
        guard state.isOpen, case .approval(let task) = job.task else { return nil }
        return Reasons.waits.awaitsApproval(task.approvers, claimedAt + task.deadline, id)
    }
}
