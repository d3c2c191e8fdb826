// Propagates a job's outcome to its downstream jobs within the same call. A follower is a job
// started only by its upstream jobs. A step is the stored state of one scheduled time of a job.

package import Vocabulary

extension StoreModel {
    /// Records the start of an attempt at `key`, and returns its step.
    @discardableResult
    mutating func begin(_ key: RunKey, _ cause: Cause, of job: JobCursor) -> FlowStep {
        var step = step(job.uid, key.scheduledTime)
        let before = step
        if cause.isBackfill, step.phase != .begun { resetStep(&step, of: job, key.scheduledTime) }
        step.enter(.begun)
        if !job.flow.isFollower { step.origin = nil }  // Only a follower has an origin.
        step.attempt = max(step.attempt, key.attempt)
        step.isSerial = step.isSerial || job.flow.isSerial
        step.resolveParameters(by: claimContext, at: key.scheduledTime)
        if !cause.isShard {
            step.results = [:]
            step.dropped = [:]
            step.shards = StepShards()
        }
        if step != before { save(step, job.uid, key.scheduledTime) }
        recordBegun(key.scheduledTime, of: job)
        recordStartKind(of: cause, job)
        return step
    }

    /// Resets a backfilled step as if it had never run, so downstream jobs wait for it again.
    mutating func resetStep(_ step: inout FlowStep, of job: JobCursor, _ time: Instant) {
        step.phase = .waiting
        step.reason = ""
        step.upstreamStates = [:]
        step.awaited = [:]
        step.shards = StepShards()
        step.isSerial = isSerialBackfill(of: job, time)
        step.clearParameters()
        reopenFollowers(of: job, time)
    }

    /// Counts an attempt that the store has opened without a claim.
    mutating func recordAttempt(_ key: RunKey) {
        guard job(key.job)?.policy.flow != nil else { return }
        var step = step(key.job, key.scheduledTime)
        step.attempt = max(step.attempt, key.attempt)
        save(step, key.job, key.scheduledTime)
    }

    /// Records the outcome of the final attempt at `key`.
    package mutating func recordOutcome(
        _ key: RunKey,
        _ cause: Cause,
        as state: RunState,
        by run: RunID? = nil,
        results: [String: String] = [:],
        dropped: [String: ResultLoss] = [:],
        at now: Instant
    ) {
        self.now = now
        guard let job = liveJob(key.job), job.policy.flow != nil || cause.isShard else { return }
        var step = step(job.uid, key.scheduledTime)
        step.lastRun = run ?? step.lastRun
        if cause.isShard { step.record(lost: dropped.keys, shardSucceeded: state.isSuccessful) }
        step.mergeResults(results, dropped: dropped, shard: cause.isShard ? key.shard.index : nil)
        guard cause.isShard else {
            (step.phase, step.state) = (.ended, state)
            return end(step, of: job, key.scheduledTime)
        }
        guard let position = step.shards.live.firstIndex(of: key.shard.index) else { return }
        step.shards.live.remove(at: position)
        step.state = step.state.worse(state)
        if !state.isSuccessful { step.shards.failed.append(key.shard.index) }
        issueShards(step, of: job, key.scheduledTime)
    }

    /// Removes a pending start, and ends the step that was waiting for it.
    mutating func withdraw(_ start: PendingStart) {
        let (key, cause) = (start.key, start.cause)
        pending[start.id] = nil
        guard jobs[key.job]?.cursor.policy.flow != nil || cause.isShard else { return }
        var step = step(key.job, key.scheduledTime)
        // A manual or webhook start that never began ends without advancing downstream jobs.
        if cause.hasOwnTime, step.phase != .begun {
            (step.phase, step.reason) = (.passed, Reasons.steps.startCancelled().text)
            return save(step, key.job, key.scheduledTime)
        }
        guard step.phase == .begun || cause == .after else { return }
        recordOutcome(key, cause, as: .killed, at: now)
    }

    /// Saves a finished step, and advances its downstream jobs.
    mutating func end(_ step: FlowStep, of job: JobCursor, _ time: Instant) {
        // An upstream job restarted while this step ran, so the step waits for it again.
        if job.flow.isFollower, !step.outdated.isEmpty {
            var step = step
            step.reopen(for: step.outdated)
            save(step, job.uid, time)
            return advanceFollower(job, time)
        }
        save(step, job.uid, time)
        guard !step.isStandalone else { return }
        for uid in job.flow.followers {
            // Request these together with the job, to save a round trip.
            for key in [FlowStep.key(uid, time), StepIndex.key(uid)] { require(.ledger(key)) }
            guard let follower = self.job(uid) else { continue }
            if follower.flow.isFollower {
                advanceFollower(follower, time)
            } else {
                release(follower, after: job, time)
            }
        }
    }

    /// Starts or skips a job without a schedule, once all its upstream jobs have finished.
    mutating func advanceFollower(_ job: JobCursor, _ time: Instant) {
        var step = step(job.uid, time)
        guard step.phase == .waiting else { return }
        for need in job.flow.needs where step.upstreamStates[need.name] == nil {
            copyUpstream(need, time, &step, for: job)
        }
        guard job.flow.needs.allSatisfy({ step.upstreamStates[$0.name] != nil }) else {
            return save(step, job.uid, time)
        }
        if !step.meets(job.flow) {
            skipStep(step, of: job, time, because: .after)
        } else if job.flow.isPaused(at: now) {
            step.pausedAt = now
            step.reason = Reasons.steps.stepPaused().text
            skipStep(step, of: job, time, because: .paused)
        } else if isBacklogged(job) {
            step.reason = Reasons.steps.stepBacklogged().text
            skipStep(step, of: job, time, because: .overlap)
        } else {
            start(step, of: job, time, .after)
        }
    }

    /// Creates a step's pending start, or pending starts for its unsuccessful shards.
    mutating func start(_ step: FlowStep, of job: JobCursor, _ time: Instant, _ cause: Cause) {
        var step = step
        step.enter(.begun)
        guard step.shards.count == 0 else { return resumeShards(step, of: job, time) }
        save(step, job.uid, time)
        let key = RunKey(job: job.uid, scheduledTime: time, attempt: step.attempt + 1)
        add(key, of: job.name, cause, notBefore: now)
    }

    /// Ends a step without a run; downstream jobs treat it as skipped.
    mutating func skipStep(
        _ step: FlowStep,
        of job: JobCursor,
        _ time: Instant,
        because reason: SkipReason
    ) {
        var step = step
        step.phase = .passed
        step.state = .skipped
        step.lastRun = nil
        put(.single(time, because: reason), of: job.uid)
        end(step, of: job, time)
    }

    /// Clears the outcome of `job` downstream; steps in progress are re-evaluated when they finish.
    mutating func reopenFollowers(of job: JobCursor, _ time: Instant) {
        var rest = [job]
        var seen: Set = [job.uid]
        while let job = rest.popLast() {
            for uid in job.flow.followers {
                guard let follower = self.job(uid), follower.flow.isFollower else { continue }
                var step = step(uid, time)
                // Work in progress is only marked as outdated. An unclaimed start is cancelled
                // instead, and after a restore a `begun` step may have no work at all.
                let isStillBegun = step.phase == .begun && !cancelStart(step, of: uid, time)
                if isStillBegun, isBusy(follower, at: time) {
                    step.outdated.insert(job.name.name)
                    save(step, uid, time)
                    continue
                }
                // Continue past a job with no step for this time, which may have been added since.
                if seen.insert(uid).inserted { rest.append(follower) }
                guard !step.isBlank else { continue }
                step.reopen(for: [job.name.name])
                save(step, uid, time)
            }
        }
    }

    /// Cancels a follower's unclaimed start, and returns whether there was one.
    private mutating func cancelStart(_ step: FlowStep, of job: UID, _ time: Instant) -> Bool {
        let start = pendingStarts(of: job).first {
            $0.key.scheduledTime == time && $0.cause == .after
        }
        guard let start, step.shards.count == 0 else { return false }
        pending[start.id] = nil
        return true
    }

    /// Copies the outcome and results of `need` into `step`, if its step at `time` is over.
    mutating func copyUpstream(
        _ need: JobFlow.Dependency,
        _ time: Instant,
        _ step: inout FlowStep,
        for job: JobCursor
    ) {
        let upstream = self.step(need.job, time)
        guard upstream.isFinished else { return }
        step.upstreamStates[need.name] = upstream.state
        if job.flow.isFollower {
            step.startParameters.merge(upstream.startParameters) { $1 }
            step.isSerial = step.isSerial || upstream.isSerial
            step.origin = ChainOrigin(
                first: upstream.origin?.first ?? need.job,
                run: upstream.lastRun ?? upstream.origin?.run
            )
        }
        let prefix = InputName.result("", of: need.name)
        for name in job.flow.inputNames where name.hasPrefix(prefix) {
            // Job names may contain dots, so an input of the job `a.b` also has the prefix of `a`.
            let belongsToOtherJob = job.flow.needs.contains {
                $0.name.count > need.name.count && name.hasPrefix(InputName.result("", of: $0.name))
            }
            guard !belongsToOtherJob else { continue }
            let (value, loss) = upstream.result(String(name.dropFirst(prefix.count)))
            step.inputs[name] = value
            step.withheld[name] = loss
        }
        // Every follower gets a copy of the shards' lists, so withhold them if that is too much.
        let lists = step.inputs.filter { $0.key.hasPrefix(prefix + ResultName.shardsPrefix) }
        guard !lists.isEmpty, let copies = self.job(need.job)?.flow.followers.count,
            lists.values.reduce(0, { $0 + $1.utf8.count }) * copies > FlowStep.copiedListBytes
        else { return }
        for name in lists.keys {
            step.inputs[name] = nil
            step.withheld[name] = .parts
        }
    }

    /// Whether `job` already has the maximum number of pending starts.
    private mutating func isBacklogged(_ job: JobCursor) -> Bool {
        (index(of: job.uid)?.open.count ?? 0) >= StepIndex.backlogLimit
            && pendingStarts(of: job.uid).count >= StepIndex.backlogLimit
    }

    // MARK: Jobs with a schedule of their own

    /// Records in `step` which upstream scheduled times it waits for, and any known outcomes.
    mutating func resolveDependencies(of step: inout FlowStep, _ job: JobCursor, _ time: Instant) {
        let due = time - (claimContext?.jitter[time] ?? .zero)
        for need in job.flow.needs {
            guard let first = need.first else { continue }
            // Manual starts are in no schedule, and a time that just came due may have no step yet.
            var known = (index(of: first).map { $0.open + $0.finished } ?? []).filter { $0 <= due }
            if let last = claimContext?.lastDue[time]?[first] {
                known.append(awaitedTime(for: last, of: first, begun: known))
            }
            step.awaited[need.name] = known.max()
            if let newest = known.max() { copyUpstream(need, newest, &step, for: job) }
        }
    }

    /// Makes a step wait for its upstream jobs, with a pending start that serves as the timeout.
    mutating func wait(_ step: FlowStep, of job: JobCursor, _ key: RunKey) {
        guard !isBacklogged(job) else {
            return skipStep(step, of: job, key.scheduledTime, because: .after)
        }
        save(step, job.uid, key.scheduledTime)
        // Jitter may have moved an awaited time later than this one.
        let start = max(now, step.awaited.values.max() ?? now)
        add(key, of: job.name, .after, notBefore: start + (job.flow.within ?? .zero))
    }

    /// Starts the steps of `job` that were waiting only for this step of `other` to finish.
    private mutating func release(_ job: JobCursor, after other: JobCursor, _ time: Instant) {
        guard let need = job.flow.needs.first(where: { $0.job == other.uid }) else { return }
        // Find the waiting steps by their timeouts, skipping those that have already expired.
        for timeout in pendingStarts(of: job.uid)
        where timeout.cause == .after && timeout.notBefore > now {
            let ownTime = timeout.key.scheduledTime
            var step = step(job.uid, ownTime)
            guard step.phase == .waiting, step.awaited[need.name].isNil(or: time) else { continue }
            copyUpstream(need, time, &step, for: job)
            save(step, job.uid, ownTime)
            guard step.meets(job.flow) else { continue }
            pending[timeout.id] = nil
            start(step, of: job, ownTime, .after)
        }
    }
}

extension FlowStep {
    /// Resets the step to wait again for the jobs `names`.
    fileprivate mutating func reopen(for names: Set<String>) {
        for name in names.union(outdated) { upstreamStates[name] = nil }
        enter(.waiting)
        outdated = []
        shards = StepShards()
        clearParameters()
    }

    /// Whether all upstream jobs have finished with the required outcomes.
    func meets(_ flow: JobFlow) -> Bool {
        flow.needs.allSatisfy { upstreamStates[$0.name].map($0.end.isMet) ?? false }
    }
}
