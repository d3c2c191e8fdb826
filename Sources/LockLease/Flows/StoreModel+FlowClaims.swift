// Decides claims for jobs with a flow: dependencies, shards, a pool or the like.

internal import Vocabulary

extension StoreModel {
    /// Returns a copy of the job's state for the overlap check.
    ///
    /// Its `open`, normally the number of unfinished runs, counts active scheduled times, so that
    /// all shards of one time count once.
    mutating func overlapView(_ job: JobCursor) -> JobCursor {
        guard job.policy.flow?.defersStart == true else { return job }
        var job = job
        // With a cooldown any start can wait a long time, and more would pile up behind it.
        let countsAll = job.flow.cooldown != nil
        job.open =
            activeTimes(of: job.uid) { cause in
                if cause.isShard || cause == .schedule { return true }
                return countsAll && !cause.isBackfill
            }.count
        // A serial chain that is still busy counts as an open run of its first job.
        if job.flow.isSerial, job.open == 0, busyTime(inChainOf: job) != nil { job.open = 1 }
        return job
    }

    /// Handles a scheduled time that does not start at once.
    ///
    /// During a cooldown it queues a pending start. Otherwise the step waits for upstream jobs, is
    /// skipped or is sharded; if none of these applies, it queues a pending start for now.
    mutating func postpone(_ key: RunKey, _ cause: Cause, of job: JobCursor) {
        let cooldownEnd = deferToCooldownEnd(job)
        if cooldownEnd == nil, holdOrShard(key, cause, of: job) { return }
        // A catch-up keeps `now`, because the catch-ups queued behind it wait from now on.
        add(key, of: job.name, cause, notBefore: cause == .catchUp ? now : cooldownEnd ?? now)
    }

    /// Applies `overlap` and the job's flow to a claim of `start`; `true` if a run may start.
    ///
    /// If the step is instead sharded, skipped or made to wait for upstream jobs, the pending start
    /// is consumed. After a refusal it stays pending.
    mutating func admitToFlow(
        _ start: PendingStart,
        of job: JobCursor,
        by node: NodeName
    ) throws(ClaimRefusal) -> Bool {
        if case .shard(let owner) = start.cause {
            // After the start deadline, another node claims the shard only to report it as lost.
            let isLate = start.notBefore.duration(to: now) >= job.flow.startDeadline
            if let owner, owner != node, !isLate { throw .otherNode }
            try admitToPool(start, of: job)
            return true
        }
        guard job.hasCapacity else { throw .overlap }
        guard let flow = job.policy.flow else { return true }
        guard !job.lacksNodes(in: claimContext) else { throw .noNodes }
        if flow.shards != nil,
            activeTimes(of: job.uid, counting: \.isShard).count >= job.capacity
        {
            throw .overlap
        }
        try checkCooldown(for: start, of: job)
        if let other = awaitedChainTime(start, of: job) { throw .busyChain(other) }
        if holdOrShard(start.key, start.cause, of: job) {
            pending[start.id] = nil
            return false
        }
        try admitToPool(start, of: job)
        return true
    }

    /// Makes a step wait for upstream jobs, give up on them, or be sharded; returns whether it did.
    private mutating func holdOrShard(_ key: RunKey, _ cause: Cause, of job: JobCursor) -> Bool {
        if job.flow.within != nil, holdForUpstream(key, cause, of: job) { return true }
        guard job.flow.shards != nil, !job.lacksNodes(in: claimContext) else { return false }
        createShards(key, cause, of: job)
        return true
    }

    /// Makes a step wait or skips it if its upstream jobs are not done; returns whether it did.
    private mutating func holdForUpstream(
        _ key: RunKey,
        _ cause: Cause,
        of job: JobCursor
    ) -> Bool {
        var step = step(job.uid, key.scheduledTime)
        if cause.isBackfill, step.phase != .begun { resetStep(&step, of: job, key.scheduledTime) }
        // Only a step that is waiting, or has ended without a run (`passed`), can be held.
        guard step.phase == .waiting || step.phase == .passed else { return false }
        // A start with this cause is the timeout that `wait` queued, so the step gives up.
        guard cause != .after else {
            skipStep(step, of: job, key.scheduledTime, because: .after)
            return true
        }
        resolveDependencies(of: &step, job, key.scheduledTime)
        // Manual starts do not wait for preconditions.
        let waitsForUpstream = cause.isOfSchedule || cause.isBackfill
        if waitsForUpstream, !step.meets(job.flow) {
            if cause.isBackfill, !canStillBeMet(step, of: job, key.scheduledTime) {
                if let need = job.flow.needs.first(where: { step.upstreamStates[$0.name] == nil }) {
                    step.reason = Reasons.steps.outcomeUnknown(need.name).text
                }
                skipStep(step, of: job, key.scheduledTime, because: .after)
            } else {
                wait(step, of: job, key)
            }
            return true
        }
        step.phase = .begun
        save(step, job.uid, key.scheduledTime)
        return false
    }

    /// Whether a past step should wait: its deadline is still ahead, or upstream work is running.
    private mutating func canStillBeMet(
        _ step: FlowStep,
        of job: JobCursor,
        _ time: Instant
    ) -> Bool {
        guard now >= time + (job.flow.within ?? .zero) else { return true }
        return job.flow.needs.contains { need in
            guard let awaited = step.awaited[need.name] else { return false }
            return chain(from: need.first ?? need.job).contains { isBusy($0, at: awaited) }
        }
    }
}

extension JobCursor {
    /// Whether the job runs on every node but the claim lists none, so the start must wait.
    fileprivate func lacksNodes(in context: ClaimContext?) -> Bool {
        flow.shards == .nodes && (context?.nodes.isEmpty ?? true)
    }
}
