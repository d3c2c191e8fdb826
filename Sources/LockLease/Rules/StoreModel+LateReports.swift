// Handling of a node's or a worker's report on a run that is already closed as lost.
//
// The report counts as if it were on time, unless another attempt or a downstream job has acted
// on the loss. The run then stays lost, and the report is only shown with it.

internal import Vocabulary

extension RunEnding {
    /// Returns this ending of a lost run with its node's `report`; `nil` if that adds nothing.
    func amended(by report: Completion) -> Self? {
        // These codes mean a loss with the node, not in a restore. Old records lack `details`.
        let takeovers = [Reasons.endings.nodeLost.code, Reasons.endings.sessionClosed.code]
        guard let reason else { return nil }
        // The report is late if the run was lost for silence, and the silent party now reports.
        let isLateFromNode =
            reason.codes.contains(where: takeovers.contains)
            && (details == nil || unconfirmedEnd == .nodeSilent)
            && report.ending.unconfirmedEnd != .nodeSilent
        let isLateFromHandler =
            unconfirmedEnd == .handlerSilent && report.ending.unconfirmedEnd == nil
        guard isLateFromNode || isLateFromHandler else { return nil }
        let confirmed = Self(reason, unconfirmedEnd: report.ending.unconfirmedEnd)
        // A run that an older runner reports as lost may still be running.
        if report.kind == .unknown { return report.ending.details == nil ? nil : confirmed }
        return confirmed.adding(note: Reasons.endings.reportedLate(report.state.rawValue))
            .adding(note: report.ending.reason)
    }
}

extension RunRecord {
    /// Whether the run's node gave it back, possibly after the run was declared lost.
    var wasReturned: Bool { (ending.lateState ?? state) == .returned }
}

extension Completion {
    /// This report as it is recorded in place of a loss.
    var afterTakeover: Self {
        modified(self) { $0.ending = ending.adding(note: Reasons.endings.reportedAfterLoss()) }
    }
}

extension StoreModel {
    /// Undoes the loss of the closed `run`, so that `report` can close it, and returns the run.
    ///
    /// Returns `nil` if the loss stands. Anything new in the report is then added to its reason.
    mutating func reopen(_ run: StoredRun, for report: Completion) -> StoredRun? {
        guard run.record.state == .lost, let ending = run.record.ending.amended(by: report) else {
            return nil
        }
        let (id, key) = (run.record.id, run.record.key)
        facts?.subject = key.job
        guard require(.work(key.job)), jobs[key.job] != nil else { return nil }
        runs[id]?.record.ending = ending
        // A report of `lost` reopens the run only if the node stopped it in an outage, and the
        // report gives it a retry that the recorded loss did not.
        let gainsRetry = run.retry == nil && conclusion(of: run, report).next != nil
        let restartsAfterOutage = report.kind == .stoppedInOutage && gainsRetry
        if report.state == .lost, !restartsAfterOutage { return nil }
        // A waiting next attempt is withdrawn, but only if this loss has caused it.
        if let waiting = pendingStarts(of: key.job).first(where: { $0.key == key.nextAttempt }) {
            guard waiting.cause == .nodeLoss(of: id) || waiting.id == run.retry else { return nil }
            pending[waiting.id] = nil
        } else {
            // If the run had a retry that no longer waits, only a success can replace the loss.
            guard run.retry == nil || report.state.isSuccessful, isLastAttempt(run),
                reopenStep(of: run.record)
            else { return nil }
        }
        jobs[key.job]?.cursor.open += 1
        return modified(run) { $0.retry = nil }
    }

    private mutating func isLastAttempt(_ run: StoredRun) -> Bool {
        let key = run.record.key
        guard require(.history(key.job, key.scheduledTime)) else { return false }
        let others = runs.values.map(\.record.key) + pendingStarts(of: key.job).map(\.key)
        return !others.contains {
            $0.job == key.job && $0.scheduledTime == key.scheduledTime && $0.shard == key.shard
                && $0.attempt > key.attempt
        }
    }

    /// Marks the scheduled time of `run` as in progress again; returns `false` if it is too late.
    private mutating func reopenStep(of run: RunRecord) -> Bool {
        let key = run.key
        guard let job = job(key.job) else { return false }
        guard job.policy.flow != nil || run.cause.isShard else { return true }
        var step = step(job.uid, key.scheduledTime)
        guard !step.shards.isStopped else { return false }
        if run.cause.isShard {
            // Shards bypass `overlap`, so check that no later scheduled time has taken the slot.
            if step.isFinished {
                let usedSlots = activeTimes(of: job.uid, counting: \.isShard).count
                guard usedSlots < job.capacity else { return false }
            }
            guard step.shards.firstAttempt <= key.attempt,
                step.shards.count == key.shard.count, step.shards.failed.contains(key.shard.index)
            else { return false }
        } else if step.phase != .ended || step.attempt != key.attempt {
            return false
        }
        // It is too late if the chain has acted on the loss, or has gone on to another time.
        if step.isFinished, !step.isStandalone {
            guard !mayHaveStartedDownstream(job, key.scheduledTime),
                blockingTime(of: job, key.scheduledTime) == nil,
                overtakingTime(of: step, job, key.scheduledTime) == nil
            else { return false }
            reopenFollowers(of: job, key.scheduledTime)
        }
        step.phase = .begun
        if run.cause.isShard {
            step.shards.failed.removeAll { $0 == key.shard.index }
            step.shards.live.append(key.shard.index)
            if step.shards.failed.isEmpty {
                step.state = step.shards.ended > 0 ? .succeeded : .skipped
            }
        }
        save(step, job.uid, key.scheduledTime)
        return true
    }

    /// Whether a later job may have started because `job` was lost at `time`.
    private mutating func mayHaveStartedDownstream(_ job: JobCursor, _ time: Instant) -> Bool {
        let members = chain(from: job.uid)
        let steps = members.dropFirst().map { step($0.uid, time) }
        if steps.contains(where: { $0.phase == .begun || $0.phase == .ended }) { return true }
        // Jobs with schedules of their own keep their steps under other times.
        let downstream = members.flatMap(\.flow.followers).compactMap { self.job($0) }
        let scheduled = downstream.filter { !$0.flow.isFollower }
        // Assume that one has started if it accepts this loss, or the skips that followed it.
        return scheduled.flatMap(\.flow.needs).contains { need in
            members.contains { $0.uid == need.job }
                && need.end.isMet(by: need.job == job.uid ? .lost : .skipped)
        }
    }
}
