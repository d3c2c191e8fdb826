// A further attempt at an instant that is over: run once more, or done by a person.

internal import Vocabulary

extension StoreModel {
    mutating func rerun(_ order: FlowOrder.Rerun, at now: Instant) -> FlowOutcome {
        let instant = order.instant
        let chain = chain(from: order.job)
        guard let job = chain.first else { return FlowOutcome() }
        var step = standing(of: job, instant)
        let following = step.isAlone ? [] : Array(chain.dropFirst())
        // One that is under way would end with what the attempt before has left.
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

    /// Has a step that ran by its precondition hear that anew; answers whether it still holds.
    ///
    /// Parts that run again keep the inputs that the others have had.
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

    /// Gives `step` its next attempt, with the inputs that it has had.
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
            // Its precondition has not been met, and is judged when a node claims this.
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
        // One that was passed over may not have heard what its chain was started with.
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

    /// Writes a run that no node has had, so that all who read runs and events know of the mark.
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

    /// A job without a flow has no steps, or only those from a time when it had one.
    private mutating func standing(of job: JobCursor, _ instant: Instant) -> FlowStep {
        job.gate.flow == nil ? rebuiltStep(job.uid, instant) : step(job.uid, instant)
    }

    mutating func isBusy(_ job: JobCursor, at instant: Instant) -> Bool {
        instantsUnderWay(of: job.uid) { _ in true }.contains(instant)
    }
}
