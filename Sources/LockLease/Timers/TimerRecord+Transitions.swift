// The state transitions of a timer.
//
// A round is one due time with all its attempts. `plan` is the current round's time and data, and
// `next` is a replacement that waits for the run to end. A delivery is a webhook request stored as
// a timer. `buildFallback` tracks whether an older version (build) of the user's app than the one
// that set the timer may run it.

internal import Vocabulary

extension TimerRecord {
    /// The maximum stored length of a reason, in bytes.
    private static let reasonBytes = 500
    /// The number of idempotency tokens kept in addition to the latest.
    private static let earlierTokenLimit = 31
    /// The longest that a timer is postponed at a time while its own build is missing.
    private static let buildDelayLimit = Duration.seconds(300)

    init(_ id: TimerID, _ setting: TimerSetting, at now: Instant) {
        self.init(id, TimerPlan(setting, at: now), at: now)
        requestToken = setting.requestToken
        round = setting.round(at: now) ?? round
        if let alias = setting.alias { earlierRequestTokens = [alias.requestToken] }
        if refusal != nil { state = .failed }
    }

    /// Creates the record of a cancellation that arrived before its timer was set.
    init(cancelling id: TimerID, at now: Instant) {
        self.init(id, TimerPlan(due: now), at: now)
        state = .cancelled
        round = 0
    }

    /// Handles a request to set a timer whose key already exists.
    ///
    /// - Returns: `.created` if the old timer expired at least `setting.keep` ago, or is a refused
    ///   delivery that has arrived again; `.kept` if the request may not replace it, is a repeat or
    ///   changes nothing; otherwise `.replaced`.
    ///   The replacement of a running timer takes effect when the run ends.
    mutating func set(_ setting: TimerSetting, at now: Instant) -> TimerResponse.Result {
        let isRedelivery = setting.isDelivery && refusal != nil && state == .failed
        let isKeyFree = state == .expired && setting.keep.map { at + $0 <= now } == true
        if isRedelivery || isKeyFree {
            self = Self(id, setting, at: now)
            return .created
        }
        // An outbox row that may not replace a timer can still undo the outbox's own cancellation.
        guard setting.replaces || setting.isFromOutbox, !remembers(setting.requestToken) else {
            return .kept
        }
        // Remember even a request that changes nothing, so that its retry cannot undo a cancel.
        remember(setting.requestToken)
        guard setting.replaces || isCancelledByOutbox else { return .kept }
        isCancelledByOutbox = false
        // Only a round that has not started passes its `latest` time on to the replacement.
        let pending = next ?? (state == .waiting && !hasStarted ? plan : nil)
        var wanted = TimerPlan(setting, at: now, latest: pending?.latest)
        let current = next ?? plan
        // A replacement without a group keeps the current one, so that it cannot run out of turn.
        if wanted.data.group == nil {
            (wanted.data.group, wanted.sequence) = (current.data.group, current.sequence)
        }
        let isActive = (state == .waiting || state == .running) && !isStopped
        let isInForce = next != nil || isActive || state == .done
        if isInForce, wanted.due == current.due, wanted.data == current.data,
            wanted.latest == current.latest
        {
            return .kept
        }
        if state == .running {
            next = wanted
        } else if pending != nil {
            plan = wanted
            buildFallback = .allowed
            firstDueTime = nil
            // A timer that is due keeps its place in the queue, however often it is replaced.
            at = max(wanted.due, min(at, now))
        } else {
            beginRound(wanted, at: now)
        }
        // While a run is in progress, store one less: its end begins a round, which adds 1.
        if let own = setting.round(at: now) { round = state == .running ? own - 1 : own }
        return .replaced
    }

    /// Returns the original result of a repeated request; `nil` for a new request.
    func earlierResult(of change: TimerChange) -> TimerResponse.Result? {
        guard let request = change.requestToken else { return nil }
        if remembers(~request) { return .started }  // An inverted token marks a late cancel.
        guard remembers(request) else { return nil }
        return switch change.request {
        case .set: .kept
        case .cancel: .cancelled
        case .retry, .rerun, .resolve: .retried
        case .move: .moved
        }
    }

    /// Records the change's idempotency token, with its bits inverted if a cancel came too late.
    mutating func remember(_ result: TimerResponse.Result, of change: TimerChange) {
        let isRejected = result == .nothingToRetry || result == .wrongState || result == .refused
        guard let request = change.requestToken, !isRejected else { return }
        remember(result == .started ? ~request : request)
    }

    /// Whether the request with this token is among the latest that have changed the timer.
    package func remembers(_ request: UInt64) -> Bool {
        request == requestToken || earlierRequestTokens.contains(request)
    }

    private mutating func remember(_ request: UInt64) {
        let tokens = earlierRequestTokens + [requestToken]
        earlierRequestTokens = tokens.suffix(Self.earlierTokenLimit)
        requestToken = request
    }

    /// Prevents any further start; a run in progress continues.
    mutating func cancel(at now: Instant) -> TimerResponse.Result {
        next = nil
        switch state {
        case .running: isStopped = true
        case .waiting, .expired, .failed: enter(.cancelled, at: now)
        case .done, .cancelled: break
        }
        return hasStarted ? .started : .cancelled
    }

    /// Requeues a failed or expired timer and resets its retry counts.
    mutating func retry(at now: Instant) -> TimerResponse.Result {
        guard state == .failed || state == .expired else { return .nothingToRetry }
        guard refusal == nil else { return .refused }
        retries = 0
        losses = 0
        firstDueTime = nil
        keepsTurn = false
        if plan.build > 0 { buildFallback = .released }
        enter(.waiting, at: now)
        return .retried
    }

    /// Changes the time of a waiting timer's next attempt, and keeps its data.
    mutating func move(to time: Instant, at now: Instant) -> TimerResponse.Result {
        guard state == .waiting else { return .wrongState }
        // A grouped timer that is due and stays due keeps `due`, and so its place in its group.
        let keepsPlaceInGroup = group != nil && plan.due <= now && time <= now
        if !hasStarted, !keepsPlaceInGroup {
            plan.due = min(time, plan.latest ?? time)
            firstDueTime = nil
        }
        // Without this, a timer of a build that was withdrawn could only be cancelled.
        if plan.build > 0, time <= now { buildFallback = .released }
        // A timer that is already due keeps its place in the queue.
        at = max(hasStarted ? time : plan.due, min(at, now))
        return .moved
    }

    /// Begins a new round of a done or cancelled timer, with the same data.
    mutating func rerun(at now: Instant) -> TimerResponse.Result {
        guard state == .done || state == .cancelled, !isPlaceholder else { return .wrongState }
        guard refusal == nil else { return .refused }
        var again = plan
        again.due = now
        again.latest = nil
        beginRound(again, at: now)
        return .retried
    }

    mutating func begin(_ attempt: TimerAttempt) {
        firstDueTime = firstDueTime ?? at
        started += 1
        if let last = attempts.indices.last {
            (attempts[last].results, attempts[last].hasIncompleteResults) = ([:], false)
        }
        attempts = (attempts + [attempt]).suffix(Self.attemptLimit)
        enter(.running, at: attempt.claimedAt)
    }

    /// Ends the current run; `policy` has the job's retry settings, and `nil` forbids a retry.
    mutating func end(_ report: Completion, under policy: ClaimPolicy?, at now: Instant) {
        guard var attempt = attempts.popLast() else { return }
        // This round's previous attempt, ignoring those that a node simply gave back.
        let previous = attempts.suffix(max(0, started - 1)).last {
            $0.state != .returned || $0.ending.isPostponement || $0.ending.isInterruption
        }
        let facts = RunConclusion.Facts(
            lineage: Lineage(retries: retries, losses: losses),
            hasKillOrder: attempt.kill != nil,
            wasPostponed: previous?.ending.isPostponement == true,
            isOnOlderBuild: buildFallback.isOnOlderBuild
        )
        let conclusion = RunConclusion(of: report, facts, under: policy)
        let completion = conclusion.end
        attempt.state = completion.state
        attempt.exit = completion.exit
        attempt.ending = Self.shortened(completion.ending)
        attempt.finishedAt = attempt.finishedAt ?? now
        attempt.ledgerKeys = []
        attempt.results = completion.results
        attempt.hasIncompleteResults =
            !completion.dropped.isEmpty || completion.ending.isCommittedEarlier
        attempts.append(attempt)
        // An attempt that its node released before the task began does not count as a start.
        if completion.kind == .neverBegan { returned += 1 }
        if let next { return beginRound(next, at: now) }
        guard !completion.state.isSuccessful else { return enter(.done, at: now) }
        guard !isStopped else { return enter(.cancelled, at: now) }
        if conclusion.awaitsOwnBuild {
            buildFallback = .exhausted
            return enter(.waiting, at: now)
        }
        guard let further = conclusion.next else { return enter(.failed, at: now) }
        retries = further.lineage.retries
        losses = further.lineage.losses
        enter(.waiting, at: now + max(.zero, completion.retryDelay))
    }

    /// Postpones a due timer whose own build is missing, unless an older build may try it.
    ///
    /// The last attempt is always kept for the timer's own build. Postponing the timer takes it off
    /// the head of the queue, where it would hold up the job's other timers.
    mutating func postponeForOwnBuild(_ claim: TimerClaim, policy: ClaimPolicy, at now: Instant) {
        let isLastAttempt = policy.retries.remaining(after: retries) == 0
        guard state == .waiting, buildFallback != .released,
            buildFallback == .exhausted || isLastAttempt, let builds = claim.builds,
            builds.hasGivenUp(
                on: plan.build,
                after: at.duration(to: now),
                deadline: claim.deadline,
                fallback: buildFallback
            )
        else { return }
        buildFallback = .exhausted
        let due = firstDueTime ?? at
        firstDueTime = due
        // Wait up to half the time it has been due; the hash spreads timers over 50 to 99% of it.
        var longest = min(due.duration(to: now) / 2, Self.buildDelayLimit)
        if let deadline = claim.deadline, !hasStarted {
            longest = min(longest, now.duration(to: due + deadline) / 2)
        }
        at = now + max(.seconds(1), longest * (50 + id.keyHash.rawValue % 50) / 100)
    }

    /// Records the `report` of an attempt that other nodes have closed as lost.
    ///
    /// It counts as if it were on time, unless another attempt or round has started since.
    mutating func recordLate(_ report: Completion, under policy: ClaimPolicy?, at now: Instant) {
        guard let index = attempts.lastIndex(where: { $0.run == report.run }),
            attempts[index].state == .lost, let ending = attempts[index].ending.amended(by: report)
        else { return }
        attempts[index].ending = Self.shortened(ending)
        guard run?.run == report.run, state == .waiting || state == .failed, report.kind != .unknown
        else { return }
        // A manual retry resets `losses`. After one, only a success makes another run unnecessary.
        let isRetriedByHand = state == .waiting && losses == 0
        let needsSuccess = isRetriedByHand || mayHaveRun
        if needsSuccess, !report.state.isSuccessful { return }
        if state == .waiting, !isRetriedByHand { losses -= 1 }  // The loss no longer counts.
        end(report.afterTakeover, under: policy, at: now)
    }

    private static func shortened(_ ending: RunEnding) -> RunEnding {
        ending.replacingText(
            with: String(decoding: ending.text.utf8.prefix(reasonBytes), as: UTF8.self)
        )
    }

    /// Attaches `order` to the run that it names, if that is the timer's run in progress.
    ///
    /// With `cancelling`, the timer is cancelled too: at once if it is waiting to retry that run,
    /// and otherwise when the run ends unsuccessfully.
    mutating func kill(_ order: KillOrder, cancelling: Bool) {
        guard run?.run == order.run else { return }
        if cancelling, state == .waiting { enter(.cancelled, at: order.requestedAt) }
        guard state == .running else { return }
        if cancelling { isStopped = true }
        guard run?.kill == nil else { return }
        attempts[attempts.count - 1].kill = order
    }

    /// Fails a timer that may or may not have run, which is safer than starting it twice.
    mutating func failUnconfirmed(at now: Instant) {
        mayHaveRun = true
        enter(.failed, at: now)
    }

    /// Changes the state; `time` is the earliest start for `.waiting`, else the time of the change.
    mutating func enter(_ state: TimerState, at time: Instant) {
        self.state = state
        at = time
    }

    private mutating func beginRound(_ plan: TimerPlan, at now: Instant) {
        var fresh = Self(id, plan, at: now)
        fresh.round = round + 1
        fresh.attempts = attempts
        fresh.requestToken = requestToken
        fresh.earlierRequestTokens = earlierRequestTokens
        fresh.epoch = epoch
        self = fresh
    }
}

extension TimerSetting {
    /// The number of the round that this request begins; `nil` to count on from the last.
    ///
    /// Key, due time and round identify the work. Counting from 1 could repeat them once the key is
    /// free again after `timers.keep`, so long-past times and outbox rows use the request token.
    fileprivate func round(at now: Instant) -> Int? {
        let mayRepeatTime = time.resolved(from: now) + TimerSpec.shortestKeep <= now
        guard isFromOutbox || mayRepeatTime else { return nil }
        let aboveCountedRounds: UInt64 = 1 << 48
        return Int(aboveCountedRounds + requestToken % aboveCountedRounds)
    }
}

extension TimerPlan {
    /// Creates the plan for `setting`; a `latest` time from an earlier setting takes precedence.
    fileprivate init(_ setting: TimerSetting, at now: Instant, latest fixed: Instant? = nil) {
        let latest = fixed ?? setting.latest?.resolved(from: now)
        let due = setting.time.resolved(from: now)
        self.init(due: min(due, latest ?? due), latest: latest, data: setting.data)
        traceContext = setting.link
        build = setting.build
        if data.group != nil { sequence = setting.sequence }
    }
}
