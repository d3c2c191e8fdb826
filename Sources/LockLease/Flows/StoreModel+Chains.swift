// Propagates a job's outcome to its downstream jobs within the same call.

internal import Vocabulary

extension StoreModel {
    /// Records the start of an attempt at `key`, and returns its step.
    @discardableResult
    mutating func begin(
        _ key: RunKey,
        _ cause: Cause,
        of job: JobCursor,
        _ snapshot: ClaimContext?,
        at now: Instant
    ) -> FlowStep {
        var step = step(job.uid, key.instant)
        let before = step
        if cause.isBackfill, step.phase != .begun { renew(&step, of: job, key.instant, at: now) }
        step.phase = .begun
        step.reason = ""
        step.cutAt = nil
        if !job.flow.isFollower { step.origin = nil }
        step.attempt = max(step.attempt, key.attempt)
        step.isSerial = step.isSerial || job.flow.isSerial
        step.settleParameters(by: snapshot, at: key.instant)
        if !cause.isPart {
            step.results = [:]
            step.dropped = [:]
            step.parts = StepParts()
        }
        if step != before { save(step, job.uid, key.instant, at: now) }
        noteBegun(key.instant, of: job)
        noteTurn(of: cause, job)
        return step
    }

    /// Resets a backfilled step as if it had never run, and makes downstream jobs wait for it
    /// again.
    mutating func renew(
        _ step: inout FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        at now: Instant
    ) {
        step.phase = .waiting
        step.reason = ""
        step.heard = [:]
        step.awaited = [:]
        step.parts = StepParts()
        step.isSerial = isSerialBackfill(of: job, instant)
        step.forgetParameters()
        reopenFollowers(of: job, instant, at: now)
    }

    /// Counts an attempt that the store has opened without a claim.
    mutating func noteAttempt(_ key: RunKey, at now: Instant) {
        guard job(key.job)?.gate.flow != nil else { return }
        var step = step(key.job, key.instant)
        step.attempt = max(step.attempt, key.attempt)
        save(step, key.job, key.instant, at: now)
    }

    /// Records the outcome of the final attempt at `key`.
    mutating func conclude(
        _ key: RunKey,
        _ cause: Cause,
        as state: RunState,
        by run: RunID? = nil,
        results: [String: String] = [:],
        dropped: [String: ResultLoss] = [:],
        at now: Instant
    ) {
        guard let job = jobs[key.job]?.cursor, !job.isDeleted, job.gate.flow != nil || cause.isPart
        else { return }
        var step = step(job.uid, key.instant)
        step.lastRun = run ?? step.lastRun
        if cause.isPart { step.note(lost: dropped.keys, byPartThatWentWell: state.wentWell) }
        step.take(results, dropped: dropped, part: cause.isPart ? key.shard.index : nil)
        guard cause.isPart else {
            (step.phase, step.state) = (.ended, state)
            return end(step, of: job, key.instant, at: now)
        }
        guard let place = step.parts.live.firstIndex(of: key.shard.index) else { return }
        step.parts.live.remove(at: place)
        step.state = step.state.worse(state)
        if !state.wentWell { step.parts.failed.append(key.shard.index) }
        issueParts(step, of: job, key.instant, at: now)
    }

    /// Removes a trigger, and ends the step that was waiting for it.
    mutating func withdraw(_ trigger: Trigger, at now: Instant) {
        pending[trigger.id] = nil
        guard jobs[trigger.key.job]?.cursor.gate.flow != nil || trigger.cause.isPart else { return }
        var step = step(trigger.key.job, trigger.key.instant)
        if case .manual = trigger.cause, step.phase != .begun {
            (step.phase, step.reason) = (.passed, Reasons.steps.startTakenBack().text)
            return save(step, trigger.key.job, trigger.key.instant, at: now)
        }
        guard step.phase == .begun || trigger.cause == .after else { return }
        conclude(trigger.key, trigger.cause, as: .killed, at: now)
    }

    /// Saves a finished step, and advances its downstream jobs.
    mutating func end(_ step: FlowStep, of job: JobCursor, _ instant: Instant, at now: Instant) {
        guard step.outdated.isEmpty || !job.flow.isFollower else {
            var step = step
            step.reopen(for: step.outdated)
            save(step, job.uid, instant, at: now)
            return follow(job, instant, at: now)
        }
        save(step, job.uid, instant, at: now)
        for uid in step.isAlone ? [] : job.flow.followers {
            // Request these together with the job, to save a round trip.
            for key in [FlowStep.key(uid, instant), StepIndex.key(uid)] { has(.ledger(key)) }
            guard let follower = self.job(uid) else { continue }
            if follower.flow.isFollower {
                follow(follower, instant, at: now)
            } else {
                release(follower, after: job, instant, at: now)
            }
        }
    }

    /// Starts or skips a job without a schedule, once all its upstream jobs have finished.
    mutating func follow(_ job: JobCursor, _ instant: Instant, at now: Instant) {
        var step = step(job.uid, instant)
        guard step.phase == .waiting else { return }
        for need in job.flow.needs where step.heard[need.name] == nil {
            hear(need, instant, &step, for: job)
        }
        guard job.flow.needs.allSatisfy({ step.heard[$0.name] != nil }) else {
            return save(step, job.uid, instant, at: now)
        }
        if !step.meets(job.flow) {
            pass(step, of: job, instant, because: .after, at: now)
        } else if job.flow.isPaused(at: now) {
            step.cutAt = now
            step.reason = Reasons.steps.stepPaused().text
            pass(step, of: job, instant, because: .paused, at: now)
        } else if isBacklogged(job) {
            step.reason = Reasons.steps.stepBacklogged().text
            pass(step, of: job, instant, because: .overlap, at: now)
        } else {
            start(step, of: job, instant, .after, at: now)
        }
    }

    /// Creates a step's trigger, or triggers for its unsuccessful shards.
    mutating func start(
        _ step: FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        _ cause: Cause,
        at now: Instant
    ) {
        var step = step
        step.phase = .begun
        step.reason = ""
        step.cutAt = nil
        guard step.parts.count == 0 else { return resumeParts(step, of: job, instant, at: now) }
        save(step, job.uid, instant, at: now)
        let key = RunKey(job: job.uid, instant: instant, attempt: step.attempt + 1)
        _ = add(key, of: job.name, cause, Lineage(), notBefore: now)
    }

    /// Ends a step without a run; downstream jobs treat it as skipped.
    mutating func pass(
        _ step: FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        because reason: SkipReason,
        at now: Instant
    ) {
        var step = step
        step.phase = .passed
        step.state = .skipped
        step.lastRun = nil
        put(.single(instant, because: reason), of: job.uid, at: now)
        end(step, of: job, instant, at: now)
    }

    /// Clears the outcome of `job` downstream; steps in progress are re-evaluated when they finish.
    mutating func reopenFollowers(of job: JobCursor, _ instant: Instant, at now: Instant) {
        var rest = [job]
        var seen: Set = [job.uid]
        while let job = rest.popLast() {
            for uid in job.flow.followers {
                guard let follower = self.job(uid), follower.flow.isFollower else { continue }
                var step = step(uid, instant)
                // After a restore, a step may be `begun` without any run or trigger.
                if step.phase == .begun, !takeBackStart(step, of: uid, instant),
                    isBusy(follower, at: instant)
                {
                    step.outdated.insert(job.name.name)
                    save(step, uid, instant, at: now)
                    continue
                }
                // Continue past a job with no step for this time, which may have been added since.
                if seen.insert(uid).inserted { rest.append(follower) }
                guard !step.isBlank else { continue }
                step.reopen(for: [job.name.name])
                save(step, uid, instant, at: now)
            }
        }
    }

    /// Cancels a follower's unclaimed start, and returns whether there was one.
    private mutating func takeBackStart(_ step: FlowStep, of job: UID, _ instant: Instant) -> Bool {
        let start = triggers(of: job).first { $0.key.instant == instant && $0.cause == .after }
        guard let start, step.parts.count == 0 else { return false }
        pending[start.id] = nil
        return true
    }

    /// Copies the outcome and results of `need` into `step`, if its step at `instant` is over.
    mutating func hear(
        _ need: JobFlow.Need,
        _ instant: Instant,
        _ step: inout FlowStep,
        for job: JobCursor
    ) {
        let theirs = self.step(need.job, instant)
        guard theirs.isOver else { return }
        step.heard[need.name] = theirs.state
        if job.flow.isFollower {
            step.startParameters.merge(theirs.startParameters) { $1 }
            step.isSerial = step.isSerial || theirs.isSerial
            step.origin = ChainOrigin(
                first: theirs.origin?.first ?? need.job,
                run: theirs.lastRun ?? theirs.origin?.run
            )
        }
        let prefix = InputName.result("", of: need.name)
        for name in job.flow.inputNames where name.hasPrefix(prefix) {
            // A name containing a dot may belong to another job.
            let isOthers = job.flow.needs.contains {
                $0.name.count > need.name.count && name.hasPrefix(InputName.result("", of: $0.name))
            }
            guard !isOthers else { continue }
            let (value, loss) = theirs.result(String(name.dropFirst(prefix.count)))
            step.inputs[name] = value
            step.withheld[name] = loss
        }
        let lists = step.inputs.filter { $0.key.hasPrefix(prefix + ResultName.partsPrefix) }
        guard !lists.isEmpty, let copies = self.job(need.job)?.flow.followers.count,
            lists.values.reduce(0, { $0 + $1.utf8.count }) * copies > FlowStep.copiedListBytes
        else { return }
        for name in lists.keys {
            step.inputs[name] = nil
            step.withheld[name] = .parts
        }
    }

    private mutating func isBacklogged(_ job: JobCursor) -> Bool {
        index(of: job.uid)?.open.count ?? 0 >= StepIndex.backlog
            && triggers(of: job.uid).count >= StepIndex.backlog
    }

    // MARK: Jobs with a schedule of their own

    /// Records in `step` which upstream scheduled times it waits for, and any known outcomes.
    mutating func findNeeds(
        of step: inout FlowStep,
        _ job: JobCursor,
        _ instant: Instant,
        _ snapshot: ClaimContext?
    ) {
        let due = instant.advanced(by: .zero - (snapshot?.jitter[instant] ?? .zero))
        for need in job.flow.needs {
            guard let first = need.first else { continue }
            // Manual starts are in no schedule, and a time that just came due may have no step yet.
            var known = (index(of: first).map { $0.open + $0.over } ?? []).filter { $0 <= due }
            if let last = snapshot?.lastDue[instant]?[first] {
                known.append(self.instant(standingFor: last, of: first, begun: known))
            }
            step.awaited[need.name] = known.max()
            if let newest = known.max() { hear(need, newest, &step, for: job) }
        }
    }

    /// Makes a step wait for its upstream jobs, with a trigger that serves as the timeout.
    mutating func wait(_ step: FlowStep, of job: JobCursor, _ key: RunKey, at now: Instant) {
        guard !isBacklogged(job) else {
            return pass(step, of: job, key.instant, because: .after, at: now)
        }
        save(step, job.uid, key.instant, at: now)
        // Jitter may have moved an awaited time later than this one.
        let start = max(now, step.awaited.values.max() ?? now)
        _ = add(
            key,
            of: job.name,
            .after,
            Lineage(),
            notBefore: start.advanced(by: job.flow.within ?? .zero)
        )
    }

    /// Starts the steps of `job` that were waiting only for this step of `other` to finish.
    private mutating func release(
        _ job: JobCursor,
        after other: JobCursor,
        _ instant: Instant,
        at now: Instant
    ) {
        guard let need = job.flow.needs.first(where: { $0.job == other.uid }) else { return }
        for trigger in triggers(of: job.uid)
        where trigger.cause == .after && trigger.notBefore > now {
            var step = step(job.uid, trigger.key.instant)
            guard step.phase == .waiting, step.awaited[need.name] ?? instant == instant else {
                continue
            }
            hear(need, instant, &step, for: job)
            save(step, job.uid, trigger.key.instant, at: now)
            guard step.meets(job.flow) else { continue }
            pending[trigger.id] = nil
            start(step, of: job, trigger.key.instant, .after, at: now)
        }
    }
}

extension FlowStep {
    /// Resets the step to wait again for the jobs `names`.
    fileprivate mutating func reopen(for names: Set<String>) {
        for name in names.union(outdated) { heard[name] = nil }
        phase = .waiting
        outdated = []
        parts = StepParts()
        reason = ""
        cutAt = nil
        forgetParameters()
    }

    /// Whether all upstream jobs have finished with the required outcomes.
    func meets(_ flow: JobFlow) -> Bool {
        flow.needs.allSatisfy { heard[$0.name].map($0.end.isMet) ?? false }
    }
}
