// Executes user commands, such as retry and kill, on a job and the jobs that run after it.

package import Vocabulary

extension StoreModel {
    /// Executes `order`; a refused order changes nothing.
    package mutating func applyFlowOrder(_ order: FlowOrder, at now: Instant) -> FlowOutcome {
        self.now = now
        var outcome = FlowOutcome()
        switch order {
        case .retry(let job, let time, let author):
            outcome = retry(chain(from: job), time, by: author)
        case .kill(let job, let time, let author):
            outcome.jobs = kill(chain(from: job), time, by: author).map(\.name.name)
        case .forceClose(let uid, let id, let state, let reason):
            guard require(.work(uid)), let job = jobs[uid]?.cursor, let run = runs[id],
                run.record.state.isOpen
            else { break }
            _ = close(run, Completion(closing: run, as: state, RunEnding(reason)))
            outcome.jobs = [job.name.name]
        case .adopt(let job, let run, let successor, let node, let session):
            guard require(.work(job)), let former = runs[run], former.record.isUnwatched else {
                break
            }
            adopt(former, as: successor, by: node, session)
            outcome.jobs = [former.record.name.name]
        case .abandon(let job, let id, let machine):
            guard require(.work(job)), let run = runs[id], run.record.outlivesNode else { break }
            abandon(run, on: machine)
            outcome.jobs = [run.record.name.name]
        case .rerun(let order): outcome = rerun(order)
        case .mark(let order): outcome = mark(order)
        case .cancelStarts(let starts): outcome = cancelStarts(starts)
        case .makeDue(let uid, let ids):
            for start in pendingStarts(of: uid) where ids.contains(start.id) {
                move(start, to: now)
                outcome.jobs = [start.name.name]
            }
        case .dryRun(let order):
            var copy = self
            outcome = copy.applyFlowOrder(order, at: now)
            facts = copy.facts  // Only the record of the data that the order needed is kept.
            return outcome
        }
        // With no change, the flag from `require` must not make the next write announce starts.
        if outcome.jobs.isEmpty { isInFlow = false } else { countWrite(kills: true) }
        return outcome
    }

    /// Returns `first` and all downstream jobs that share its scheduled times.
    mutating func chain(from first: UID) -> [JobCursor] {
        var found: [JobCursor] = []
        var toVisit: ArraySlice<UID> = [first]
        var seen: Set<UID> = [first]
        while let uid = toVisit.popFirst() {
            guard require(.work(uid)), let job = job(uid) else { continue }
            guard uid == first || job.flow.isFollower else { continue }
            found.append(job)
            toVisit += job.flow.followers.filter { seen.insert($0).inserted }
        }
        return found
    }

    /// Restarts the jobs of `chain` that did not succeed for `time`; those after them wait again.
    private mutating func retry(
        _ chain: [JobCursor],
        _ time: Instant,
        by author: String
    ) -> FlowOutcome {
        let toRetry = chain.filter { needsRetry($0, time) }
        for job in toRetry {
            guard let busy = timeBlockingRerun(of: step(job.uid, time), job, time) else { continue }
            return FlowOutcome(.chainBusy(busy))
        }
        if let job = toRetry.first, let later = overtakingTime(of: step(job.uid, time), job, time) {
            return FlowOutcome(.overtaken(later))
        }
        // All refusals precede the reset below, and `restart` needs the steps as they were before.
        var before = toRetry.map { step($0.uid, time) }
        var outcome = FlowOutcome(jobs: toRetry.map(\.name.name))
        outcome.caveats = zip(before, toRetry).flatMap { caveats(ofRetrying: $0, of: $1) }
        for index in before.indices {
            let isStillMet = recheckPrecondition(&before[index], of: toRetry[index])
            guard isStillMet else { return FlowOutcome(.upstreamNotMet) }
        }
        for job in toRetry {
            var step = step(job.uid, time)
            step.phase = .waiting
            save(step, job.uid, time)
            reopenFollowers(of: job, time)
        }
        for (job, step) in zip(toRetry, before) {
            if job.flow.isFollower, !step.isStandalone {
                advanceFollower(job, time)
            } else {
                restart(step, of: job, time, by: author)
            }
        }
        return outcome
    }

    /// Cancels those of `starts` that are queued by a backfill or depend on upstream jobs.
    private mutating func cancelStarts(_ starts: [RunKey]) -> FlowOutcome {
        guard let uid = starts.first?.job, require(.work(uid)), let job = job(uid) else {
            return FlowOutcome()
        }
        let wanted = Set(starts)
        var outcome = FlowOutcome()
        for pendingStart in pendingStarts(of: uid) where wanted.contains(pendingStart.key) {
            if pendingStart.cause.isBackfill {
                pending[pendingStart.id] = nil
            } else if pendingStart.cause == .after {
                withdraw(pendingStart)
            } else {
                continue
            }
            outcome.cancelledCount += 1
            outcome.jobs = [job.name.name]
        }
        return outcome
    }

    /// Whether `job` is idle for `time`, and has either failed or been kept from running.
    private mutating func needsRetry(_ job: JobCursor, _ time: Instant) -> Bool {
        var step = step(job.uid, time)
        // An edit may have added an upstream job that had already finished.
        for need in job.flow.needs where job.flow.isFollower && step.phase == .waiting {
            let upstream = self.step(need.job, time)
            if !upstream.isStandalone { copyUpstream(need, time, &step, for: job) }
        }
        guard !isBusy(job, at: time) else { return false }
        let wasKilled = step.state == .killed && step.isFinished
        let isReadyFollower = job.flow.isFollower && step.meets(job.flow)
        return switch step.phase {
        // The step has no run or pending start left, as after a restore of the store.
        case .begun: true
        case .ended: !step.state.isSuccessful
        // A pause or a kill blocked the step, or an edit removed the job it waited for.
        case .passed, .waiting:
            wasKilled || isReadyFollower
        }
    }

    /// Kills the runs of `chain` for `time`, prevents the rest, and returns the busy jobs.
    private mutating func kill(
        _ chain: [JobCursor],
        _ time: Instant,
        by author: String
    ) -> [JobCursor] {
        let busy = chain.filter { isBusy($0, at: time) }
        guard let first = busy.first else { return [] }
        let isStandalone = step(first.uid, time).isStandalone
        // Idle jobs are kept from starting first, and then the busy ones are stopped.
        for job in chain where !isStandalone && !busy.contains(job) {
            var step = step(job.uid, time)
            if step.state == .lost || !step.shards.failed.isEmpty {
                // A late report that the run never began must not restart it after this kill.
                step.shards.isStopped = true
                save(step, job.uid, time)
            }
            guard step.phase == .waiting else { continue }
            step.phase = .passed
            step.state = .killed
            step.reason = Reasons.steps.chainKilled(author).text
            save(step, job.uid, time)
            put(.single(time, because: .after), of: job.uid)
        }
        for job in busy {
            var step = step(job.uid, time)
            // An outdated step would start again when it ends.
            if !step.outdated.isEmpty {
                step.outdated = []
                save(step, job.uid, time)
            }
            stop(job, time)
            _ = killRuns(by: author) { $0.job == job.uid && $0.scheduledTime == time }
        }
        return busy
    }
}
