// Handling of a node's report on a run that other nodes have already closed as lost.
//
// The run stays lost, because alerts and downstream jobs may have acted on that. But the report is
// shown with the run, proves that the work is over, and prevents a rerun that has not started.
//
// A step is the stored state of one scheduled time of a job, and a trigger is a pending start.

internal import Sealing
internal import Vocabulary

extension RunEnding {
    /// Returns this ending of a lost run with its node's `report`; `nil` if that adds nothing.
    func amended(by report: Completion) -> Self? {
        // Amend only runs lost with their node, not in a restore. Old records lack `details`.
        let takeovers = [Reasons.endings.nodeLost.code, Reasons.endings.sessionClosed.code]
        guard let reason, takeovers.contains(reason.code) else { return nil }
        guard details == nil || unconfirmedEnd == .nodeSilent,
            report.ending.unconfirmedEnd != .nodeSilent
        else {
            return nil
        }
        let confirmed = Self(reason, unconfirmedEnd: report.ending.unconfirmedEnd)
        // A run that an older runner reports as lost may still be running.
        if report.state == .lost { return report.ending.details == nil ? nil : confirmed }
        return confirmed.adding(note: Reasons.endings.reportedLate(report.state.rawValue))
            .adding(note: report.ending.reason)
    }
}

extension RunRecord {
    /// Whether the run's node gave it back, possibly after the run was declared lost.
    var wasReturned: Bool { ending.lateState ?? state == .returned }
}

extension StoreModel {
    /// Records `report` for the closed `run`; returns whether anything changed.
    mutating func recordLate(_ report: Completion, of run: StoredRun) -> Bool {
        guard run.record.state == .lost, let ending = run.record.ending.amended(by: report) else {
            return false
        }
        let (id, key) = (run.record.id, run.record.key)
        facts?.subject = key.job
        guard require(.work(key.job)), jobs[key.job] != nil else { return false }
        runs[id]?.record.ending = ending
        let next = key.nextAttempt
        let waiting = triggers(of: key.job).first { $0.key == next }
        if report.state.isSuccessful, let waiting,
            waiting.cause == .nodeLoss(of: id) || waiting.id == run.retry
        {
            replace(waiting, with: report, of: run)
        } else if report.state == .returned, waiting == nil, canStillStart(run),
            reopenStep(of: run.record)
        {
            let cause =
                run.record.cause.isKept(after: .returned) ? run.record.cause : .nodeLoss(of: id)
            add(next, of: run.record.name, cause, run.lineage, notBefore: now)
        }
        return true
    }

    /// Whether `run` has been neither killed nor followed by another attempt.
    private mutating func canStillStart(_ run: StoredRun) -> Bool {
        let key = run.record.key
        guard run.retry == nil, run.record.kill == nil,
            require(.history(key.job, key.scheduledTime))
        else {
            return false
        }
        let others = runs.values.map(\.record.key) + triggers(of: key.job).map(\.key)
        return !others.contains {
            $0.job == key.job && $0.scheduledTime == key.scheduledTime && $0.shard == key.shard
                && $0.attempt > key.attempt
        }
    }

    /// Marks the scheduled time of `run` as in progress again, if still possible; returns whether
    /// it may restart.
    private mutating func reopenStep(of run: RunRecord) -> Bool {
        let key = run.key
        guard let job = job(key.job) else { return false }
        guard job.policy.flow != nil || run.cause.isShard else { return true }
        var step = step(job.uid, key.scheduledTime)
        guard !step.shards.isStopped else { return false }
        if run.cause.isShard {
            // Shards bypass `overlap`, so check that no later scheduled time has taken the slot.
            guard
                !step.isFinished
                    || activeTimes(of: job.uid, counting: \.isShard).count < job.capacity
            else { return false }
            guard step.shards.firstAttempt <= key.attempt,
                step.shards.count == key.shard.count, step.shards.failed.contains(key.shard.index)
            else { return false }
        } else if step.phase != .ended || step.attempt != key.attempt {
            return false
        }
        if step.isFinished, !step.isStandalone {
            guard !mayHaveStartedDownstream(job, key.scheduledTime),
                blockingTime(of: job, key.scheduledTime, evenAsFirst: true) == nil,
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
        let scheduled = members.flatMap(\.flow.followers).compactMap { self.job($0) }.filter {
            !$0.flow.isFollower
        }
        return scheduled.flatMap(\.flow.needs).contains { need in
            members.contains { $0.uid == need.job }
                && need.end.isMet(by: need.job == job.uid ? .lost : .skipped)
        }
    }

    /// Cancels the pending rerun `repetition`, because the run `lost` turned out to have succeeded.
    ///
    /// The rerun is recorded as a finished run with the outcome `success`, so chains, alerts and
    /// anything else waiting for it see an ordinary end.
    private mutating func replace(
        _ repetition: Trigger,
        with success: Completion,
        of lost: StoredRun
    ) {
        let key = repetition.key
        guard let fence = jobs[key.job]?.cursor.issueFence() else { return }
        pending[repetition.id] = nil
        var random = SeededGenerator(seed: Hashing.digest(Array(lost.record.id.text.utf8)).low)
        var record = RunRecord(
            id: RunID.make(at: now, using: &random),
            key: key,
            name: repetition.name,
            cause: repetition.cause,
            fence: fence,
            revision: lost.record.revision,
            node: lost.record.node,
            session: .unowned,
            state: .open,
            claimedAt: now
        )
        record.values = lost.record.values
        // Not for a shard, since this flag would declare all shards of the scheduled time done.
        record.values.isMarkedOutcome = !repetition.cause.isShard
        recordAttempt(key)
        emit(.claimed(record))
        let run = StoredRun(record: record, lineage: lost.lineage)
        let ending = RunEnding(Reasons.endings.doneByLostRun(lost.record.id))
        var end = Completion(closing: run, as: success.state, ending)
        end.results = success.results
        end.dropped = success.dropped
        _ = close(run, end)
    }
}
