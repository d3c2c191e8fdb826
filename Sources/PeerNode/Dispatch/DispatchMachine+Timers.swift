// Claims due timers (one-off runs that applications schedule), and closes their orphaned runs.

package import JobList
package import LockLease
internal import Runner
internal import Scheduler
package import Vocabulary

/// A timer event that the ``Dispatcher`` reports to the machine.
package enum TimerEvent: Sendable {
    /// Each job's timer counts and earliest times; `nil` if the store did not respond.
    case summary(TimerSummary?)
    /// Another member reports that a job has a timer due soon.
    case hint(TimerHint)
    /// The store has recorded this node's completions of the job's timers.
    case recorded(UID, runs: [RunID] = [])
    indirect case claimed(UID, TimerOutcome, JobDefinition)
    /// A claim failed; with `isUnknown`, the store may still have committed it.
    case failed(UID, isUnknown: Bool)
    /// The job's running timers, read from the store in response to an `audit` action.
    case audited(UID, RunningTimers)
    /// The time requested by a `wake` action has come.
    case deadlineReached
}

/// A timer action for the ``Dispatcher``, which must always respond to `readSummary` and `claim`.
package enum TimerAction: Sendable {
    case readSummary
    /// Add the timer settings of the job's definition to the claim, and send it to the store.
    case claim(UID, TimerClaim)
    /// Read the job's open timer runs claimed up to `through`, to find orphans and pending kills.
    case audit(UID, through: Instant)
    case kill(KillOrder)
    /// Record in the store the end of an orphaned run, which no node is executing.
    case close(UID, TimerEnd)
    case wake(at: MonotonicInstant)
}

/// The timer state of a ``DispatchMachine``.
///
/// The summary is the store's periodically read overview of all jobs' timers. An audit reads one
/// job's running timers.
struct TimerDispatch: Sendable {
    var queues = TimerQueues()
    var random: SeededGenerator
    /// The time at which the pending summary was requested.
    var summaryRequestedAt: MonotonicInstant?
    var nextSummary: MonotonicInstant?
    var summaryCount = 0
    /// The store's clock in the first summary that this process received.
    var firstSummaryTime: Instant?
    /// Whether audits have been requested for all that this node's previous process has claimed.
    var hasRequestedInitialAudits = false
    /// The time of the pending wake-up, if one has been requested.
    var alarm: MonotonicInstant?
    /// The job of each open run.
    var runs: [RunID: UID] = [:]
    /// Each job's ended slow HTTP calls, which held no slot, until the store has recorded them.
    ///
    /// A job claims that many fewer timers, so if the store refuses its ends, only that job stalls.
    var unrecordedSlowCalls: [UID: Set<RunID>] = [:]
    /// The most recent claims that got no response; any runs that they won were not started.
    var unconfirmedClaims: [(nonce: ClaimNonce, at: MonotonicInstant)] = []
    /// The store's clock in the first claim response that this process received.
    ///
    /// This session's orphaned runs that were claimed before then count as never started, not lost.
    var firstResponseTime = Instant.endOfTime
    var endedSessions = EndedSessions()
    /// This node's tags, which include the apps that have workers here.
    var ownTags: [String: String]?

    /// Has the summary read at once if the tags have changed, as when an app's first worker comes.
    ///
    /// Until then this node has ignored all hints of that app's timers.
    mutating func record(ownTags tags: [String: String]?) {
        if exchange(&ownTags, with: tags) != tags { nextSummary = nil }
    }
}

extension DispatchMachine {
    /// After this many reads of the timer summary, a node checks all jobs for orphaned runs.
    private static let summariesPerAudit = 15
    /// How long this node assumes that a claim without a response may still be committed.
    private static let unconfirmedClaimTimeout = Duration.seconds(30)
    private static let unconfirmedClaimLimit = 1_000

    mutating func handle(_ event: TimerEvent, at now: Moment) -> [Action] {
        switch event {
        case .summary(let summary):
            defer { timers.summaryRequestedAt = nil }
            guard let summary, let summaryRequestedAt = timers.summaryRequestedAt else { return [] }
            timers.queues.recordClock(summary.clock, requestedAt: summaryRequestedAt)
            return apply(summary, at: now)
        case .hint(let hint):
            if let assignment = scheduler.assignment(forTimersOf: hint.job, at: now.wall) {
                timers.queues.recordHint(hint, assignment)
            }
            return []
        case .recorded(let job, let runs):
            timers.unrecordedSlowCalls[job]?.subtract(runs)
            if timers.unrecordedSlowCalls[job] == [] { timers.unrecordedSlowCalls[job] = nil }
            timers.queues.release(job, runs: runs.count)
            return []
        case .claimed(let job, let outcome, let definition):
            return start(outcome, of: job, definition, at: now)
        case .failed(let job, let isUnknown):
            if isUnknown, let claim = timers.queues.claim(of: job) {
                let claims = timers.unconfirmedClaims + [(claim.nonce, now.monotonic)]
                timers.unconfirmedClaims = claims.suffix(Self.unconfirmedClaimLimit)
            }
            timers.queues.recordFailure(job, at: now)
            return schedule(.slots(free: freeSlots), at: now)
        case .audited(let job, var running):
            let living = running.liveSessions
            // The runs of an ended session are left alone until their outage grace has passed.
            running.runs.removeAll { _, run in
                !living.contains(run.session)
                    && timers.endedSessions.age(of: run.session, at: now.monotonic)
                        < run.outageGrace
            }
            return audit(running, of: job).map(Action.timers)
        case .deadlineReached:
            if timers.alarm.isNil(orAtMost: now.monotonic) { timers.alarm = nil }
            return []
        }
    }

    /// Claims the timers that are due and schedules the next wake-up; called after every event.
    mutating func advanceTimers(at now: Moment) -> [Action] {
        guard scheduler.hasTimers || !timers.runs.isEmpty || hasUnconfirmedClaims(at: now),
            let session,
            isTrusted(at: now.monotonic)
        else { return [] }
        var actions: [Action] = []
        if timers.summaryRequestedAt == nil, timers.nextSummary.isNil(orAtMost: now.monotonic) {
            timers.summaryRequestedAt = now.monotonic
            timers.nextSummary = now.monotonic + TimerQueues.summaryInterval
            actions.append(.timers(.readSummary))
        }
        let clock = timers.queues.clock(at: now)
        timers.queues.advance(to: clock) { scheduler.workerRequirement(of: $0)?.app }
        var wake = timers.queues.dueJobs.nextTime
        var claims: [Action] = []
        for app in timers.queues.dueJobs.groups {
            claims += claimTimers(of: app, by: session, wake: &wake, at: now)
        }
        if !claims.isEmpty { actions += claims + schedule(.slots(free: freeSlots), at: now) }
        let times = [
            timers.summaryRequestedAt == nil ? timers.nextSummary : nil,
            wake.map { now.monotonic + clock.duration(to: $0) },
        ]
        guard let time = times.compactMap(\.self).min() else { return actions }
        // Request a wake-up unless one is already pending for that time or an earlier one.
        if let alarm = timers.alarm, alarm > now.monotonic, alarm <= time { return actions }
        timers.alarm = time
        return actions + [.timers(.wake(at: time))]
    }

    /// Divides the free slots of an app's workers, or of this node, evenly among their due jobs.
    ///
    /// It lowers `wake` to the deadline of any claim that it puts off.
    private mutating func claimTimers(
        of app: AppName?,
        by session: SessionID,
        wake: inout Instant?,
        at now: Moment
    ) -> [Action] {
        var (free, forTimers) = (scheduler.spareSlots, app == nil ? freeTimerSlots : 0)
        var actions: [Action] = []
        // A job leaves its group when it is claimed, so only those that are passed over stay.
        var passedOver = 0
        while app != nil || min(free, forTimers) > 0,
            let job = timers.queues.dueJobs.job(at: passedOver, in: app)
        {
            let need = scheduler.workerRequirement(of: job)
            // If an edit has moved the job to another group, the next summary puts it there.
            guard need?.app == app else {
                timers.queues.forget(job)
                continue
            }
            let unrecorded = timers.unrecordedSlowCalls[job]?.count ?? 0
            let spare = need.map(scheduler.spareSlots(for:)) ?? min(free, forTimers) - unrecorded
            let capacity =
                spare > 0
                ? min(spare, scheduler.timerRoom(of: job, free: free, forTimers: forTimers)) : 0
            guard capacity > 0 else {
                passedOver += 1
                continue
            }
            if let deadline = batchDeadline(of: job, free: capacity, at: now) {
                wake = min(deadline, wake ?? deadline)
                passedOver += 1
                continue
            }
            guard let assignment = scheduler.assignment(forTimersOf: job, at: now.wall) else {
                timers.queues.forget(job)
                continue
            }
            let competingJobs = timers.queues.dueJobs.count(in: app) - passedOver
            let hasMoreJobsThanSlots = competingJobs > spare
            let share = hasMoreJobsThanSlots ? timers.queues.burst(of: job) : spare / competingJobs
            // The first claim for this node's own slots may wait, as may a burst that lacks slots.
            let opensRound = hasMoreJobsThanSlots && app == nil && actions.isEmpty
            let prefersToWait = share > spare || (opensRound && isRoundEarly(free: spare))
            if prefersToWait, let deadline = timers.queues.burstDeadline(at: now) {
                wake = min(deadline, wake ?? deadline)
                break
            }
            let limit = min(capacity, share)
            let (revision, nonce) = (assignment.revision, ClaimNonce(timers.random.next()))
            var claim = TimerClaim(by: session, revision: revision, nonce: nonce, limit: limit)
            claim.buckets = assignment.buckets
            claim.builds = need.map(scheduler.builds)
            claim = timers.queues.send(claim, of: job, for: need, at: now)
            if need == nil { (free, forTimers) = (free - claim.limit, forTimers - claim.limit) }
            updateReservations()
            actions.append(.timers(.claim(job, claim)))
        }
        return actions
    }

    /// Whether to delay the first of several claims, as those sent together share a transaction.
    private func isRoundEarly(free: Int) -> Bool {
        timers.queues.isClaiming || free < timers.runs.count
    }

    /// How much is left of the part of this node's slots that timers may take.
    private var freeTimerSlots: Int {
        FairShare.forTimers(of: slots) - scheduler.heldSlots.ofTimers.total - timers.queues.reserved
    }

    /// Until when a backlogged job delays its claim, while it has fewer free slots than open runs.
    ///
    /// One half of its slots is then refilled while the other works. Claiming each slot as it
    /// becomes free would cost a transaction for every few timers.
    private func batchDeadline(of job: UID, free: Int, at now: Moment) -> Instant? {
        timers.queues.batchDeadline(of: job, free: free, at: now).flatMap { deadline in
            free < timers.runs.values.count { $0 == job } ? deadline : nil
        }
    }

    /// Whether a claim without a response may have won timers, which only this node can return.
    func hasUnconfirmedClaims(at now: Moment) -> Bool {
        guard let latest = timers.unconfirmedClaims.last else { return false }
        return latest.at.duration(to: now.monotonic) < Self.unconfirmedClaimTimeout
    }

    /// Notes when each job's earliest waiting timer is due, and requests this node's audits.
    private mutating func apply(_ summary: TimerSummary, at now: Moment) -> [Action] {
        timers.summaryCount += 1
        let isUnsure = hasUnconfirmedClaims(at: now)
        // Audit the runs claimed up to `through`: recent ones only while a claim is unconfirmed.
        let through = isUnsure ? summary.clock : summary.clock - TimerQueues.summaryInterval
        let auditsAll =
            isUnsure || !timers.hasRequestedInitialAudits
            || timers.summaryCount.isMultiple(of: Self.summariesPerAudit)
        // A claim of the previous process may be committed a little after this process started.
        let firstTime = timers.firstSummaryTime ?? summary.clock
        timers.firstSummaryTime = firstTime
        if through >= firstTime + TimerQueues.summaryInterval {
            timers.hasRequestedInitialAudits = true
        }
        let own = Set(timers.runs.values)
        var actions: [Action] = []
        for (job, found) in summary.jobs.sorted(by: { $0.key < $1.key }) {
            let assignment = scheduler.assignment(forTimersOf: job, at: now.wall)
            if let assignment, let oldest = found.nextClaimTime {
                timers.queues.recordOldest(
                    job,
                    oldest: oldest,
                    of: found,
                    at: summary.clock,
                    assignment
                )
            }
            // The node that has a job's first bucket audits it even without runs of its own.
            let hasFirstBucket = assignment?.buckets.contains(TimerBuckets(bucket: 0)) == true
            guard let oldest = found.oldest[.running], oldest <= through,
                auditsAll || own.contains(job) || hasFirstBucket
            else { continue }
            actions.append(.timers(.audit(job, through: through)))
        }
        return actions
    }

    /// Closes the runs that no node is executing, and passes on kill orders for this node's runs.
    private func audit(_ running: RunningTimers, of job: UID) -> [TimerAction] {
        var actions = running.lost.filter { !isOpen($0.completion.run) }.map {
            TimerAction.close(job, $0)
        }
        for (key, attempt) in running.runs where attempt.session == session {
            let nonce = ClaimNonce(of: attempt.run)
            if isOpen(attempt.run) {
                if let order = attempt.kill { actions.append(.kill(order)) }
            } else if nonce != timers.queues.claim(of: job)?.nonce {
                // If the run has just ended here, its real completion reaches the store first and
                // wins. See `ForgottenRuns` for when a run has definitely not begun.
                let isUnstarted =
                    attempt.claimedAt < timers.firstResponseTime
                    || timers.unconfirmedClaims.contains { $0.nonce == nonce }
                let why = isUnstarted ? Reasons.endings.neverStarted : Reasons.endings.unknownToNode
                let state: RunState = isUnstarted ? .returned : .lost
                let end = Completion(losing: attempt, as: state, because: why())
                actions.append(.close(job, TimerEnd(end, of: key)))
            }
        }
        return actions
    }

    /// Handles the response to a timer claim by starting the runs that it won.
    ///
    /// A run is refused instead if the session is no longer trusted or the job's definition differs
    /// from the store's, and it fails if its inputs are invalid.
    private mutating func start(
        _ outcome: TimerOutcome,
        of job: UID,
        _ definition: JobDefinition,
        at now: Moment
    ) -> [Action] {
        guard let claim = timers.queues.claim(of: job) else { return [] }
        let scope = TimerQueues.CapacityScope(
            tenant: definition.name.tenant,
            pool: definition.spec.flow.pool
        )
        timers.firstResponseTime = min(timers.firstResponseTime, outcome.clock)
        timers.queues.recordOutcome(job, outcome, in: scope)
        scheduler.count(timerRuns: outcome.grants.count, of: job)
        var actions: [Action] = outcome.obstacle == .stale ? [.refresh([job])] : []
        for grant in outcome.grants {
            timers.runs[grant.run] = job
            let (spec, tenant) = (definition.spec, definition.name.tenant)
            let run = OpenRun(grant, of: spec, in: tenant, by: claim.session, lane: .plain)
            open(grant.run, as: run)
        }
        let isTrusted = claim.session == session && isTrusted(at: now.monotonic)
        var localTimes: [Instant: LocalTime] = [:]
        let spec = SharedSpec(definition.spec)
        for var grant in outcome.grants {
            for (name, parameter) in definition.spec.flow.parameters
            where grant.inputs[InputName.parameter(name)] == nil {
                grant.inputs[InputName.parameter(name)] = parameter.defaultValue
            }
            if !isTrusted || grant.digest != definition.digest {
                actions += refuse(grant, isTrusted ? .differs : .untrusted, at: now)
            } else if let report = definition.spec.failure(ofInputsOf: grant) {
                actions += end(report, at: now)
            } else {
                let known = localTimes[grant.key.scheduledTime]
                let run = order(
                    grant,
                    of: definition,
                    by: claim.session,
                    localTime: known,
                    sharing: spec,
                    at: now
                )
                if known == nil { localTimes[grant.key.scheduledTime] = run.localTime }
                actions.append(.start(run))
            }
        }
        return actions + schedule(.slots(free: freeSlots), at: now)
    }
}
