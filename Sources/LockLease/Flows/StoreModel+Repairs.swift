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
        if let busy = rivalInstant(of: job, instant) { return FlowOutcome(.chainBusy(busy)) }
        if hasGoneWell || order.scope == .again { step.parts = StepParts() }
        var outcome = FlowOutcome(jobs: [job.name.name])
        outcome.attempt = step.attempt + 1
        if step.parts.count > 0 {
            outcome.parts = step.parts.count - step.parts.ended + step.parts.failed.count
        }
        if !step.isAlone { reopenFollowers(of: job, instant, at: now) }
        restart(step, of: job, instant, by: order.author, at: now)
        return outcome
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
        step.attempt += 1
        step.phase = .ended
        step.state = order.state
        step.reason = ""
        step.cutAt = nil
        step.parts = StepParts()
        step.dropped = [:]
        // What a failed attempt has set is not what the person has come to.
        step.results = order.results
        record(order, of: job, step, at: now)
        if job.gate.flow != nil {
            if !step.isAlone { reopenFollowers(of: job, instant, at: now) }
            end(step, of: job, instant, at: now)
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
            session: SessionID(0),
            state: .open,
            claimedAt: now
        )
        tell(.claimed(run), at: now)
        run.state = order.state
        run.finishedAt = now
        run.reason = order.reason
        run.values = step.values(for: run.key)
        run.values.results = order.results
        run.values.isMark = true
        runs[run.id] = StoredRun(record: run, lineage: Lineage())
        tell(.ended(run, .over(order.state)), at: now)
    }

    /// The instant that keeps a step in mid-chain from going on, since the chain has one at a time.
    ///
    /// A first job's attempt waits for its turn instead.
    mutating func rivalInstant(
        of job: JobCursor,
        _ instant: Instant,
        evenAsFirst: Bool = false
    ) -> Instant? {
        guard job.flow.isFollower || evenAsFirst else { return nil }
        var first = job
        var isSerial = false
        while true {
            let step = step(first.uid, instant)
            guard !step.isAlone else { return nil }
            isSerial = isSerial || step.isSerial || first.flow.isSerial
            guard first.flow.isFollower, let before = self.job(first.flow.needs[0].job) else {
                break
            }
            first = before
        }
        return isSerial ? busyInstant(inChainOf: first, besides: instant) : nil
    }

    /// A job without a flow has no steps, or only those from a time when it had one.
    private mutating func standing(of job: JobCursor, _ instant: Instant) -> FlowStep {
        job.gate.flow == nil ? rebuiltStep(job.uid, instant) : step(job.uid, instant)
    }

    private mutating func isBusy(_ job: JobCursor, at instant: Instant) -> Bool {
        instantsUnderWay(of: job.uid) { _ in true }.contains(instant)
    }
}
