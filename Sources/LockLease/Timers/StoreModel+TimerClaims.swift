// Selection of the timers that a node gets when it asks for due ones.
//
// A build is a numbered version of a user's app. A timer prefers a worker that is at least as new
// as the build that set it.

internal import Vocabulary

extension StoreModel {
    private typealias Candidate = (timer: TimerRecord, lowestBuild: Int)

    /// Starts due timers of `job` on `node` as limits allow, and reports when to claim again.
    mutating func claim(
        _ claim: TimerClaim,
        of job: JobCursor,
        on node: NodeName,
        _ call: inout TimerCall
    ) {
        let waiting = timers(of: job.uid, .waiting).filter {
            $0.at >= claim.earliest && $0.group == nil
        }
        // Timers in groups are not in `waiting`; they come from the groups whose turn it is.
        let turns = turns(in: claim, of: job.uid, at: now)
        let claimable = waiting.filter { claim.claimableTime(at: $0.position) <= now }
        let due = Array(merging(turns, into: claimable).prefix(max(0, claim.limit)))
        let startable = selectStartable(due, for: claim, policy: job.policy, &call)
        if job.hasFollowers, !due.isEmpty {
            startChains(for: startable, of: job, &call)
            return endTurns(turns, of: claim, &call)
        }
        var candidates = match(startable, with: claim)
        // A timer must not start before an earlier one of its group that has to keep waiting.
        if !turns.isEmpty {
            let overtaking = overtaking(candidates.map(\.timer.id), among: due)
            candidates.removeAll { overtaking.contains($0.timer.id) }
        }
        let admission = admit(timers: candidates.count, of: job, &call)
        begin(candidates.prefix(admission.count), for: claim, of: job, on: node, admission, &call)
        endTurns(turns, of: claim, &call)
        // All startable timers wait for a newer build; report the latest of their queue times.
        if candidates.isEmpty, !startable.isEmpty {
            let times = startable.map { $0.groupEntry.flatMap { groupTurns[$0.group] } ?? $0.at }
            call.outcome.obstacle = .build(through: min(now, times.max() ?? now))
            call.outcome.next = now
            return
        }
        call.outcome.obstacle = admission.obstacle
        func nextClaimableTime() -> Instant? {
            var left = waiting.filter { timers[$0.id]?.state == .waiting }.map(\.position)
            if claim.groupLimit != nil {
                left += groupPositions(of: job.uid).map(\.position).filter {
                    $0.at >= claim.earliest
                }
            }
            return (left + timerFacts.ahead[job.uid, default: []]).map(claim.claimableTime).min()
        }
        // If a limit was reached, more timers may be due than were loaded.
        let found = max(due.count, turns.count)
        let isLimited = found == claim.limit || timerFacts.cutJobs.contains(job.uid)
        let next = (found > 0 && isLimited) ? now : nextClaimableTime()
        let nextWithinHorizon = next.flatMap { $0 <= now + TimerClaim.horizon ? max($0, now) : nil }
        call.outcome.next = admission.retry ?? nextWithinHorizon
    }

    /// Opens an attempt of each timer, for which `admission` has room, and grants it.
    private mutating func begin(
        _ candidates: ArraySlice<Candidate>,
        for claim: TimerClaim,
        of job: JobCursor,
        on node: NodeName,
        _ admission: TimerAdmission,
        _ call: inout TimerCall
    ) {
        let fence = FencingToken(number(of: call))
        call.outcome.grants.reserveCapacity(candidates.count)
        for (var timer, lowestBuild) in candidates {
            let run = RunID(at: now, timer.id.keyHash, claim.nonce)
            var attempt = TimerAttempt(run: run, of: job.name)
            attempt.number = timer.started + 1
            attempt.due = timer.plan.due
            attempt.fence = max(fence, FencingToken((timer.attempts.last?.fence.rawValue ?? 0) + 1))
            attempt.revision = job.revision
            attempt.node = node
            attempt.session = claim.session
            attempt.claimedAt = now
            attempt.ledgerKeys = admission.usageKeys
            attempt.outageGrace = job.policy.flow?.outageGrace ?? .zero
            timer.begin(attempt)
            timer.keepsTurn = timer.group != nil && claim.keepsTurns
            timer.buildFallback.recordGrant(
                toOlderBuild: claim.builds != nil && lowestBuild < timer.plan.build
            )
            save(timer, &call)
            var grant = Grant(attempt, of: timer, digest: job.digest)
            grant.lowestBuild = lowestBuild
            call.outcome.grants.append(grant)
        }
    }

    /// Returns the `timers` that the claim's workers can run, each with the lowest build to do so.
    private func match(_ timers: [TimerRecord], with claim: TimerClaim) -> [Candidate] {
        guard var builds = claim.builds else { return timers.map { (timer: $0, lowestBuild: 0) } }
        return timers.compactMap { timer in
            let wait = timer.at.duration(to: now)
            return builds.reserve(
                for: timer.plan.build,
                dueFor: wait,
                deadline: claim.deadline,
                fallback: timer.buildFallback
            ).map { (timer: timer, lowestBuild: $0) }
        }
    }

    /// Ends or postpones the `due` timers that must not start; returns others that fit one commit.
    private mutating func selectStartable(
        _ due: some Collection<TimerRecord>,
        for claim: TimerClaim,
        policy: ClaimPolicy,
        _ call: inout TimerCall
    ) -> [TimerRecord] {
        var candidates: [TimerRecord] = []
        candidates.reserveCapacity(due.count)
        // Two timers with the same `keyHash` would get the same run id.
        var hashes = Set<TimerHash>(minimumCapacity: due.count)
        var bytes = 0
        for found in due where bytes < TimerClaim.byteLimit {
            guard var timer = timer(found.id, call) else { continue }
            bytes += timer.plan.data.byteCount
            let wait = (timer.firstDueTime ?? timer.at).duration(to: now)
            if let deadline = claim.deadline, !timer.hasStarted, wait > deadline {
                timer.enter(.expired, at: now)
            }
            if !claim.keepsTurns { timer.keepsTurn = false }
            timer.postponeForOwnBuild(claim, policy: policy, at: now)
            if timer.state != .waiting || timer.at > now {
                save(timer, &call)
            } else if hashes.insert(timer.id.keyHash).inserted {
                candidates.append(timer)
            }
        }
        return candidates
    }
}

extension Grant {
    fileprivate init(_ attempt: TimerAttempt, of timer: TimerRecord, digest: Digest) {
        self.init(
            run: attempt.run,
            key: RunKey(job: timer.id.job, scheduledTime: attempt.due, attempt: attempt.number),
            cause: .timer(timer.id.key),
            fence: attempt.fence,
            digest: digest
        )
        inputs = timer.plan.data.inputs
        freeAttempts = attempt.number - 1 - timer.retries
        if timer.round > 1 { inputs[InputName.round] = "\(timer.round)" }
    }
}
