// Reruns a finished scheduled time, or marks it as done manually. A step's precondition is the
// outcomes that it requires of upstream jobs.

internal import Vocabulary

extension StoreModel {
    /// Queues the next attempt of a scheduled time, and makes downstream jobs wait for it again.
    ///
    /// Nothing changes, and the outcome says why, if the time is in progress, has succeeded (unless
    /// `order.scope` allows that), lacks its precondition, or conflicts with another in its chain.
    mutating func rerun(_ order: FlowOrder.Rerun) -> FlowOutcome {
        let time = order.scheduledTime
        let chain = chain(from: order.job)
        guard let job = chain.first else { return FlowOutcome() }
        var step = currentStep(of: job, time)
        let following = step.isStandalone ? [] : Array(chain.dropFirst())
        // A job still in progress would finish with the previous attempt's results.
        let mustBeIdle = order.scope == .always ? [job] + following : [job]
        for member in mustBeIdle where isBusy(member, at: time) {
            return FlowOutcome(.inProgress(member.name.name))
        }
        // Refuse if another attempt was made since the dry run that gave `order.attempt`.
        guard order.attempt.isNil(or: step.attempt + 1) else {
            return FlowOutcome(.inProgress(job.name.name))
        }
        let hasSucceeded = step.phase == .ended && step.state.isSuccessful
        let isFollowed = step.state == .succeeded && !following.isEmpty
        let mayRepeatSuccess =
            switch order.scope {
            case .failure: false
            case .withoutDownstream: !isFollowed
            case .always: true
            }
        if hasSucceeded, !mayRepeatSuccess { return FlowOutcome(.alreadySucceeded) }
        let isUnstarted = step.phase == .waiting || step.phase == .passed
        if job.flow.isFollower, !step.isStandalone, isUnstarted, !step.meets(job.flow) {
            return FlowOutcome(.upstreamNotMet)
        }
        // In these cases all shards run again; otherwise the successful ones are kept.
        if hasSucceeded || order.scope == .always { step.shards = StepShards() }
        if let busy = timeBlockingRerun(of: step, job, time) {
            return FlowOutcome(.chainBusy(busy))
        }
        let later = overtakingTime(of: step, job, time)
        if order.scope != .always, let later { return FlowOutcome(.overtaken(later)) }
        var caveats = caveats(ofRetrying: step, of: job)
        if let later { caveats.append(.overtaken(later)) }
        guard recheckPrecondition(&step, of: job) else { return FlowOutcome(.upstreamNotMet) }
        var outcome = FlowOutcome(jobs: [job.name.name])
        outcome.attempt = step.attempt + 1
        outcome.caveats = caveats
        if step.shards.count > 0 {
            outcome.shards = step.shards.count - step.shards.ended + step.shards.failed.count
        }
        if !step.isStandalone { reopenFollowers(of: job, time) }
        restart(step, of: job, time, by: order.author)
        return outcome
    }

    /// Re-evaluates the precondition under which a step ran, and returns whether it still holds.
    ///
    /// Only a job with both a schedule and upstream jobs has `within`, and is rechecked. `step`
    /// gets the new inputs unless it has shards, which keep those that the other shards had.
    mutating func recheckPrecondition(_ step: inout FlowStep, of job: JobCursor) -> Bool {
        guard job.flow.within != nil, step.phase == .ended, step.meets(job.flow) else {
            return true
        }
        var rechecked = step
        for need in job.flow.needs {
            guard let time = step.awaited[need.name], !self.step(need.job, time).isBlank
            else { continue }
            rechecked.upstreamStates[need.name] = nil
            copyUpstream(need, time, &rechecked, for: job)
        }
        if step.shards.count == 0 { step = rechecked }
        return rechecked.meets(job.flow)
    }

    /// Reports a precondition of `step` that can no longer be checked, for lack of data.
    mutating func caveats(ofRetrying step: FlowStep, of job: JobCursor) -> [FlowOutcome.Caveat] {
        guard job.flow.within != nil, step.phase == .ended, step.isRebuilt || step.meets(job.flow)
        else { return [] }
        let isKnown = job.flow.needs.allSatisfy { need in
            step.awaited[need.name].map { !self.step(need.job, $0).isBlank } ?? false
        }
        return isKnown ? [] : [.conditionUnknown(job.name.name)]
    }

    /// Starts the next attempt of `step`, with its previous inputs.
    mutating func restart(_ step: FlowStep, of job: JobCursor, _ time: Instant, by author: String) {
        let key = RunKey(job: job.uid, scheduledTime: time, attempt: step.attempt + 1)
        if job.policy.flow == nil {
            add(key, of: job.name, .manual(by: author), .manual, notBefore: now)
        } else if job.flow.within != nil, step.attempt == 0 || step.phase == .passed {
            // The precondition was never met, so it is evaluated when a node claims this start.
            var step = step
            step.phase = .waiting
            save(step, job.uid, time)
            add(key, of: job.name, .backfill(by: author), .manual, notBefore: now)
        } else {
            start(step, of: job, time, .manual(by: author))
        }
    }

    /// Records a user-supplied outcome without running the job, and lets downstream jobs proceed.
    mutating func mark(_ order: FlowOrder.Mark) -> FlowOutcome {
        let time = order.scheduledTime
        guard require(.work(order.job)), let job = job(order.job) else { return FlowOutcome() }
        var step = currentStep(of: job, time)
        guard !isBusy(job, at: time) else { return FlowOutcome(.inProgress(job.name.name)) }
        guard step.phase != .waiting else { return FlowOutcome(.upstreamNotMet) }
        // A success cannot be overwritten, and the same outcome is not recorded twice.
        if step.phase == .ended, [.succeeded, order.state].contains(step.state) {
            return FlowOutcome(.alreadySucceeded)
        }
        if !step.isStandalone, leadsChain(job), let busy = blockingTime(of: job, time) {
            return FlowOutcome(.chainBusy(busy))
        }
        if !order.isForced, leadsChain(job),
            let later = overtakingTime(of: step, job, time, isMark: true)
        {
            return FlowOutcome(.overtaken(later))
        }
        // A skipped step may not have received its chain's start parameters.
        for need in job.flow.needs
        where job.flow.isFollower && !step.isStandalone && step.upstreamStates[need.name] == nil {
            copyUpstream(need, time, &step, for: job)
        }
        step.attempt += 1
        step.enter(.ended)
        step.state = order.state
        step.replaceResults(manual: order.results)
        record(order, of: job, step)
        if job.policy.flow != nil {
            if !step.isStandalone { reopenFollowers(of: job, time) }
            end(step, of: job, time)
            recordBegun(time, of: job)
        }
        var outcome = FlowOutcome(jobs: [job.name.name])
        outcome.attempt = step.attempt
        return outcome
    }

    /// Writes a run record without a node, so that the mark appears among runs and events.
    private mutating func record(_ order: FlowOrder.Mark, of job: JobCursor, _ step: FlowStep) {
        let fence = FencingToken(job.fence.rawValue + 1)
        jobs[job.uid]?.cursor.fence = fence
        var run = RunRecord(
            id: order.run,
            key: RunKey(job: job.uid, scheduledTime: order.scheduledTime, attempt: step.attempt),
            name: job.name,
            cause: .manual(by: order.author),
            fence: fence,
            revision: job.revision,
            node: NodeName(""),
            session: .unowned,
            state: .open,
            claimedAt: now
        )
        emit(.claimed(run))
        run.state = order.state
        run.finishedAt = now
        run.ending = RunEnding(.relaying(order.reason))
        run.values = step.values(for: run.key)
        run.values.results = step.results
        run.values.isMarkedOutcome = true
        runs[run.id] = StoredRun(record: run, lineage: Lineage())
        emit(.ended(run, .finished(order.state)))
    }

    /// Returns the step, rebuilt if the job has no flow, since any stored one is then outdated.
    private mutating func currentStep(of job: JobCursor, _ time: Instant) -> FlowStep {
        job.policy.flow == nil ? rebuiltStep(job.uid, time) : step(job.uid, time)
    }

    /// Whether `job` has an open run or a pending start for the scheduled time `time`.
    mutating func isBusy(_ job: JobCursor, at time: Instant) -> Bool {
        activeTimes(of: job.uid) { _ in true }.contains(time)
    }
}
