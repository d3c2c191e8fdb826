// Further attempts for a finished scheduled time: reruns, and marks for work done by hand.

internal import Vocabulary

extension StoreModel {
    mutating func rerun(_ order: FlowOrder.Rerun, at now: Instant) -> FlowOutcome {
        let instant = order.instant
        let chain = chain(from: order.job)
        guard let job = chain.first else { return FlowOutcome() }
        var step = standing(of: job, instant)
        let following = step.isAlone ? [] : Array(chain.dropFirst())
        // A job still in progress would finish with the previous attempt's results.
        for busy in [job] + (order.scope == .again ? following : []) where isBusy(busy, at: instant)
        {
            return FlowOutcome(.underWay(busy.name.name))
        }
        guard order.attempt ?? step.attempt + 1 == step.attempt + 1 else {
            return FlowOutcome(.underWay(job.name.name))
        }
        let hasGoneWell = step.phase == .ended && step.state.wentWell
        let isFollowed = step.state == .succeeded && !following.isEmpty
        if hasGoneWell, order.scope == .failure || order.scope == .alone && isFollowed {
            return FlowOutcome(.wentWell)
        }
        if job.flow.isFollower, !step.isAlone, step.phase == .waiting || step.phase == .passed,
            !step.meets(job.flow)
        {
            return FlowOutcome(.notReached)
        }
        if hasGoneWell || order.scope == .again { step.parts = StepParts() }
        if let busy = rivalInstant(of: job, instant, evenAsFirst: step.parts.count > 0) {
            return FlowOutcome(.chainBusy(busy))
        }
        if order.scope != .again, let later = overtaker(of: step, job, instant) {
            return FlowOutcome(.overtaken(later))
        }
        guard keepsPrecondition(&step, of: job) else { return FlowOutcome(.notReached) }
        var outcome = FlowOutcome(jobs: [job.name.name])
        outcome.attempt = step.attempt + 1
        if step.parts.count > 0 {
            outcome.parts = step.parts.count - step.parts.ended + step.parts.failed.count
        }
        if !step.isAlone { reopenFollowers(of: job, instant, at: now) }
        restart(step, of: job, instant, by: order.author, at: now)
        return outcome
    }

    /// Re-evaluates the precondition under which a step ran, and returns whether it still holds.
    ///
    /// Rerun shards keep the inputs that the other shards had.
    mutating func keepsPrecondition(_ step: inout FlowStep, of job: JobCursor) -> Bool {
        guard job.flow.within != nil, step.phase == .ended, step.meets(job.flow) else {
            return true
        }
        var judged = step
        for need in job.flow.needs {
            guard let instant = step.awaited[need.name], !self.step(need.job, instant).isBlank
            else { continue }
            judged.heard[need.name] = nil
            hear(need, instant, &judged, for: job)
        }
        if step.parts.count == 0 { step = judged }
        return judged.meets(job.flow)
    }

    /// Starts the next attempt of `step`, with its previous inputs.
    mutating func restart(
        _ step: FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        by author: String,
        at now: Instant
    ) {
        let key = RunKey(job: job.uid, instant: instant, attempt: step.attempt + 1)
        let lineage = Lineage(isByHand: true)
        if job.gate.flow == nil {
            _ = add(key, of: job.name, .manual(by: author), lineage, notBefore: now)
        } else if job.flow.within != nil, step.attempt == 0 || step.phase == .passed {
            // The precondition was never met, so it is evaluated when a node claims this trigger.
            var step = step
            step.phase = .waiting
            save(step, job.uid, instant, at: now)
            _ = add(key, of: job.name, .backfill(by: author), lineage, notBefore: now)
        } else {
            start(step, of: job, instant, .manual(by: author), at: now)
        }
    }

    mutating func mark(_ order: FlowOrder.Mark, at now: Instant) -> FlowOutcome {
        let instant = order.instant
        guard has(.work(order.job)), let job = job(order.job) else { return FlowOutcome() }
        var step = standing(of: job, instant)
        guard !isBusy(job, at: instant) else { return FlowOutcome(.underWay(job.name.name)) }
        guard step.phase != .waiting else { return FlowOutcome(.notReached) }
        guard step.phase != .ended || ![.succeeded, order.state].contains(step.state) else {
            return FlowOutcome(.wentWell)
        }
        if !step.isAlone, leadsChain(job),
            let busy = rivalInstant(of: job, instant, evenAsFirst: true)
        {
            return FlowOutcome(.chainBusy(busy))
        }
        if !order.isForced, leadsChain(job),
            let later = overtaker(of: step, job, instant, isMark: true)
        {
            return FlowOutcome(.overtaken(later))
        }
        // A skipped step may not have received its chain's start parameters.
        for need in job.flow.needs
        where job.flow.isFollower && !step.isAlone && step.heard[need.name] == nil {
            hear(need, instant, &step, for: job)
        }
        step.attempt += 1
        step.phase = .ended
        step.state = order.state
        step.reason = ""
        step.cutAt = nil
        step.take(byHand: order.results)
        record(order, of: job, step, at: now)
        if job.gate.flow != nil {
            if !step.isAlone { reopenFollowers(of: job, instant, at: now) }
            end(step, of: job, instant, at: now)
            noteBegun(instant, of: job)
        }
        var outcome = FlowOutcome(jobs: [job.name.name])
        outcome.attempt = step.attempt
        return outcome
    }

    /// Writes a run record without a node, so that the mark appears among runs and events.
    private mutating func record(
        _ order: FlowOrder.Mark,
        of job: JobCursor,
        _ step: FlowStep,
        at now: Instant
    ) {
        let fence = Fence(job.fence.rawValue + 1)
        jobs[job.uid]?.cursor.fence = fence
        var run = RunRecord(
            id: order.run,
            key: RunKey(job: job.uid, instant: order.instant, attempt: step.attempt),
            name: job.name,
            cause: .manual(by: order.author),
            fence: fence,
            revision: job.revision,
            node: NodeName(""),
            session: .nobody,
            state: .open,
            claimedAt: now
        )
        tell(.claimed(run), at: now)
        run.state = order.state
        run.finishedAt = now
        run.ending = RunEnding(.relaying(order.reason))
        run.values = step.values(for: run.key)
        run.values.results = step.results
        run.values.isMark = true
        runs[run.id] = StoredRun(record: run, lineage: Lineage())
        tell(.ended(run, .over(order.state)), at: now)
    }

    /// Returns the step, rebuilt if the job has no flow, since any stored one is then outdated.
    private mutating func standing(of job: JobCursor, _ instant: Instant) -> FlowStep {
        job.gate.flow == nil ? rebuiltStep(job.uid, instant) : step(job.uid, instant)
    }

    mutating func isBusy(_ job: JobCursor, at instant: Instant) -> Bool {
        instantsUnderWay(of: job.uid) { _ in true }.contains(instant)
    }
}
