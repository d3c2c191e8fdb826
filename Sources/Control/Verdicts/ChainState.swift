package import LockLease
package import Vocabulary

/// The unfinished work of a chain, which shows the job that holds it up and why; pure.
package struct ChainState: Sendable {
    package struct Step: Sendable {
        package let name: String
        package let uid: UID
        package let job: Job
        var openRuns: [RunRecord] = []
        /// The open runs whose node is gone.
        var lostRuns: Set<RunID> = []
        package var waiting: [PendingStart] = []
        /// The newest skips, if the job is the first, is paused or has pending starts.
        package var skips: [SkipRange] = []
        /// Set if the job has pending starts, or is the first and has a time that is due.
        package var waits: JobWaits?

        package init(_ name: String, uid: UID, _ job: Job) {
            (self.name, self.uid, self.job) = (name, uid, job)
        }
    }

    /// The job and scheduled time that the chain cannot get past, and why.
    struct Obstacle: Equatable {
        let job: String
        let time: Instant
        let reason: Reason
        /// Whether the job is simply running, or about to be claimed.
        var isProgressing = false
    }

    /// The time up to which the first job has run or skipped its scheduled times.
    package let cursor: Instant
    package var steps: [Step] = []

    package init(cursor: Instant) { self.cursor = cursor }

    package mutating func addOpenRuns(among recent: RecentRuns) {
        for index in steps.indices {
            steps[index].openRuns = recent.runs[steps[index].uid]?.filter(\.state.isOpen) ?? []
            steps[index].lostRuns = recent.lost
        }
    }

    /// What holds up the time in question, looking first at the job itself and those upstream.
    ///
    /// Returns `nil` if it is the job's own work for that time, which the report already explains.
    func obstacle(for facts: WhyFacts) -> Obstacle? {
        // Ignore future times, and those before the job's creation unless it has work for them.
        let hasWork = facts.step != nil || !facts.waiting.isEmpty
        guard facts.at <= facts.now, facts.createdAt < facts.at || hasWork else { return nil }
        let upstream = related(to: facts.name) { Array($0.spec.flow.after.keys) }
        let downstream = related(to: facts.name) { Array($0.links.followers.keys) }
        for step in upstream + downstream {
            guard let found = obstacle(at: step, facts) else { continue }
            return found.job == facts.name && found.time == facts.at ? nil : found
        }
        return nil
    }

    /// The step called `name`, and all that can be reached from it through `neighbours`.
    private func related(to name: String, through neighbours: (Job) -> [String]) -> [Step] {
        var (found, names) = (Set<String>(), [name])
        while let next = names.popLast() {
            guard found.insert(next).inserted, let step = steps.first(where: { $0.name == next })
            else { continue }
            names += neighbours(step.job)
        }
        return steps.filter { found.contains($0.name) }
    }

    /// What keeps `step` from finishing the time in question, or has made it skip that time.
    private func obstacle(at step: Step, _ facts: WhyFacts) -> Obstacle? {
        let (time, now, isFirst) = (facts.at, facts.now, !step.job.spec.isFollower)
        let isSerial = isFirst && step.job.spec.flow.isSerial
        if let own = step.obstacle(to: time, at: now) {
            let diagnosis = step.start(for: time).flatMap { step.diagnosis(of: .start($0)) }
            let isQueued =
                switch diagnosis?.obstacle {
                case .refused(.busyChain), .earlierBackfill: true
                default: isSerial
                }
            // A start that waits to enter the chain is held up by the chain's oldest work.
            guard isQueued, !step.begunTimes.contains(time), !step.job.isPaused(at: now) else {
                return own
            }
            return oldestWork(at: now) ?? own
        }
        if isFirst, facts.isUnclaimed(after: cursor) {
            if step.job.isPaused(at: now) {
                return step.obstacle(to: time, Reasons.waits.awaitsResume())
            }
            if isSerial, let earlier = oldestWork(at: now) { return earlier }
            return step.diagnosis(of: .scheduledTime(time)).map(step.obstacle)
        }
        let skip = step.skips.first { $0.covers(time) }?.reason
        if skip == .paused, !isFirst, step.job.isPaused(at: now) {
            let reason = Reasons.waits.chainStoppedByPause(step.name)
            return Obstacle(job: step.name, time: time, reason: reason)
        }
        guard skip == .overlap else { return nil }
        // Blame the oldest unfinished work, except backfills, which may be newer than the skip.
        let keys =
            step.openRuns.filter { !$0.cause.isBackfill }.map(\.key)
            + step.waiting.filter { !$0.cause.isBackfill }.map(\.key)
        let own = keys.map(\.scheduledTime).min().flatMap { step.obstacle(to: $0, at: now) }
        let earlier = isSerial ? oldestWork(at: now) ?? own : own
        guard let earlier, earlier.time < time else { return nil }
        return earlier
    }

    /// The obstacle to the oldest time that has entered the chain and not left it.
    private func oldestWork(at now: Instant) -> Obstacle? {
        guard let time = steps.flatMap(\.begunTimes).min() else { return nil }
        return steps.first { $0.begunTimes.contains(time) }?.obstacle(to: time, at: now)
    }
}

extension ChainState.Step {
    /// The times of its unfinished work, except for starts that have yet to enter the chain.
    fileprivate var begunTimes: [Instant] {
        let begun = waiting.filter {
            job.spec.isFollower || $0.cause.isShard || $0.cause.isFurtherAttempt
        }
        return (openRuns.map(\.key) + begun.map(\.key)).map(\.scheduledTime)
    }

    fileprivate func start(for time: Instant) -> PendingStart? {
        waiting.first { $0.key.scheduledTime == time }
    }

    /// Why the job has not finished `time`; `nil` if it has neither a run nor a start for it.
    fileprivate func obstacle(to time: Instant, at now: Instant) -> ChainState.Obstacle? {
        if let run = openRuns.last(where: { $0.key.scheduledTime == time }) {
            return obstacle(of: run)
        }
        guard let start = start(for: time), let wait = diagnosis(of: .start(start)) else {
            return nil
        }
        if wait.obstacle == .refused(.overlap), let run = openRuns.min(by: { $0.id < $1.id }) {
            return obstacle(of: run)
        }
        if case .allow = job.spec.overlap { return obstacle(wait) }
        // If runs must not overlap, a due start waits for the pending retry of an earlier time.
        let retried = waiting.filter(\.cause.isFurtherAttempt).map(\.key.scheduledTime).min()
        guard start.notBefore <= now, let retried, retried < time else { return obstacle(wait) }
        return obstacle(to: retried, at: now)
    }

    fileprivate func diagnosis(of work: Diagnosis.Work) -> Diagnosis? { waits?.diagnosis(of: work) }

    fileprivate func obstacle(_ wait: Diagnosis) -> ChainState.Obstacle {
        modified(obstacle(to: wait.scheduledTime, wait.reason)) {
            $0.isProgressing = wait.isImminent
        }
    }

    fileprivate func obstacle(to time: Instant, _ wait: Reason) -> ChainState.Obstacle {
        let reason = Reasons.waits.chainAwaitsStep(name, Reasons.why.waiting(wait))
        return ChainState.Obstacle(job: name, time: time, reason: reason)
    }

    /// The obstacle that an open run is: its node is dead, it awaits approval, or it is running.
    private func obstacle(of run: RunRecord) -> ChainState.Obstacle {
        let isLost = lostRuns.contains(run.id) && !run.outlivesNode
        let wait = isLost ? Reasons.waits.stepOnDeadNode(run.node) : run.approvalWait(job.spec)
        let state = wait ?? Reasons.waits.stepRunning(run.node, run.claimedAt)
        return ChainState.Obstacle(
            job: name,
            time: run.key.scheduledTime,
            reason: Reasons.waits.chainAwaitsStep(name, state),
            isProgressing: wait == nil
        )
    }
}
