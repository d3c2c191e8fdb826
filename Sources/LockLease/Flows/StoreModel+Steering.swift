// User commands for one scheduled time of a whole chain, and for approvals.

package import Vocabulary

extension StoreModel {
    /// Executes `order`; a refused order changes nothing.
    package mutating func steer(_ order: FlowOrder, at now: Instant) -> FlowOutcome {
        var outcome = FlowOutcome()
        switch order {
        case .retry(let job, let instant, let author):
            outcome = retry(chain(from: job), instant, by: author, at: now)
        case .kill(let job, let instant, let author):
            outcome.jobs = kill(chain(from: job), instant, by: author, at: now).map(\.name.name)
        case .decide(let uid, let id, let state, let reason):
            guard has(.work(uid)), let job = jobs[uid]?.cursor, let run = runs[id],
                run.record.state.isOpen
            else { break }
            _ = close(run, Completion(closing: run, as: state, RunEnding(reason)), at: now)
            outcome.jobs = [job.name.name]
        case .adopt(let job, let run, let successor, let node, let session):
            guard has(.work(job)), let former = runs[run], former.record.isUnwatched else { break }
            adopt(former, as: successor, by: node, session, at: now)
            outcome.jobs = [former.record.name.name]
        case .giveUp(let job, let id):
            guard has(.work(job)), let run = runs[id], run.record.outlivesNode else { break }
            giveUp(run, at: now)
            outcome.jobs = [run.record.name.name]
        case .rerun(let order): outcome = rerun(order, at: now)
        case .mark(let order): outcome = mark(order, at: now)
        case .takeBack(let starts): outcome = takeBack(starts, at: now)
        case .askTurn(let uid):
            outcome.obstacle = job(uid).flatMap { busyInstant(inChainOf: $0) }.map {
                .chainBusy($0)
            }
        case .plan(let order):
            var trial = self
            outcome = trial.steer(order, at: now)
            facts = trial.facts
            return outcome
        }
        if outcome.jobs.isEmpty { isInFlow = false } else { count(kills: true) }
        return outcome
    }

    /// Returns `first` and all downstream jobs that share its scheduled times.
    mutating func chain(from first: UID) -> [JobCursor] {
        var (found, rest, seen) = ([JobCursor](), [first][...], Set([first]))
        while let uid = rest.popFirst() {
            guard has(.work(uid)), let job = job(uid), uid == first || job.flow.isFollower else {
                continue
            }
            found.append(job)
            rest += job.flow.followers.filter { seen.insert($0).inserted }
        }
        return found
    }

    private mutating func retry(
        _ chain: [JobCursor],
        _ instant: Instant,
        by author: String,
        at now: Instant
    ) -> FlowOutcome {
        let wanting = chain.filter { wantsRetry($0, instant) }
        for job in wanting {
            let hasParts = step(job.uid, instant).parts.count > 0
            guard let busy = rivalInstant(of: job, instant, evenAsFirst: hasParts) else { continue }
            return FlowOutcome(.chainBusy(busy))
        }
        if let job = wanting.first, let later = overtaker(of: step(job.uid, instant), job, instant)
        {
            return FlowOutcome(.overtaken(later))
        }
        var before = wanting.map { step($0.uid, instant) }
        for index in before.indices where !keepsPrecondition(&before[index], of: wanting[index]) {
            return FlowOutcome(.notReached)
        }
        for job in wanting {
            var step = step(job.uid, instant)
            step.phase = .waiting
            save(step, job.uid, instant, at: now)
            reopenFollowers(of: job, instant, at: now)
        }
        for (job, step) in zip(wanting, before) {
            if job.flow.isFollower, !step.isAlone {
                follow(job, instant, at: now)
            } else {
                restart(step, of: job, instant, by: author, at: now)
            }
        }
        return FlowOutcome(jobs: wanting.map(\.name.name))
    }

    private mutating func takeBack(_ starts: [RunKey], at now: Instant) -> FlowOutcome {
        guard let uid = starts.first?.job, has(.work(uid)), let job = job(uid) else {
            return FlowOutcome()
        }
        let wanted = Set(starts)
        var outcome = FlowOutcome()
        for trigger in triggers(of: uid) where wanted.contains(trigger.key) {
            if trigger.cause.isBackfill {
                pending[trigger.id] = nil
            } else if trigger.cause == .after {
                withdraw(trigger, at: now)
            } else {
                continue
            }
            outcome.takenBack += 1
            outcome.jobs = [job.name.name]
        }
        return outcome
    }

    private mutating func wantsRetry(_ job: JobCursor, _ instant: Instant) -> Bool {
        var step = step(job.uid, instant)
        // An edit may have added an upstream job that had already finished.
        for need in job.flow.needs
        where job.flow.isFollower && step.phase == .waiting && !self.step(need.job, instant).isAlone
        { hear(need, instant, &step, for: job) }
        guard !instantsUnderWay(of: job.uid, counting: { _ in true }).contains(instant) else {
            return false
        }
        return switch step.phase {
        // The step has no run or trigger left, as after a restore of the store.
        case .begun: true
        case .ended: !step.state.wentWell
        // A pause or a kill blocked the step, or an edit removed the job it waited for.
        case .passed, .waiting:
            step.state == .killed && step.isOver || job.flow.isFollower && step.meets(job.flow)
        }
    }

    private mutating func kill(
        _ chain: [JobCursor],
        _ instant: Instant,
        by author: String,
        at now: Instant
    ) -> [JobCursor] {
        let busy = chain.filter { instantsUnderWay(of: $0.uid) { _ in true }.contains(instant) }
        guard let first = busy.first else { return [] }
        let isAlone = step(first.uid, instant).isAlone
        for job in chain where !isAlone && !busy.contains(job) {
            var step = step(job.uid, instant)
            if step.state == .lost || !step.parts.failed.isEmpty {
                // A late report that the run never began must not restart it after this kill.
                step.parts.isStopped = true
                save(step, job.uid, instant, at: now)
            }
            guard step.phase == .waiting else { continue }
            (step.phase, step.state, step.reason) = (
                .passed, .killed, Reasons.steps.chainKilled(author).text
            )
            save(step, job.uid, instant, at: now)
            put(.single(instant, because: .after), of: job.uid, at: now)
        }
        for job in busy {
            var step = step(job.uid, instant)
            if !exchange(&step.outdated, with: []).isEmpty { save(step, job.uid, instant, at: now) }
            stop(job, instant, at: now)
            for run in open(where: {
                $0.key.job == job.uid && $0.key.instant == instant && $0.kill == nil
            }) {
                runs[run.record.id]?.record.kill = KillOrder(
                    run: run.record.id,
                    author: author,
                    grace: nil,
                    requestedAt: now
                )
            }
        }
        return busy
    }
}
