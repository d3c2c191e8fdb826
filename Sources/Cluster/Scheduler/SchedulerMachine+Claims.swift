// Builds claims, and handles their outcomes.

internal import LockLease
internal import Vocabulary

extension SchedulerMachine {
    /// How often a start that waits for a pause checks whether the pause was ended early.
    private static let pauseCheckInterval = Duration.seconds(2)
    /// How long a job that the store has refused is left out of claims.
    private static let refusalPause = Duration.seconds(2)

    // MARK: Making claims

    /// The next claim, if one may be sent: a repeat of one with an unknown outcome, or a new one.
    ///
    /// A `JobSlot` is a job's row in the job table, whereas a free slot is capacity for one run.
    mutating func nextClaim(at now: Moment) -> [SchedulerAction] {
        guard pendingClaims.isTrusted(at: now.monotonic),
            pendingClaims.backoff.isOver(at: now.monotonic)
        else {
            return []
        }
        if let request = pendingClaims.takeUnknown() { return [.claim(request.id, request.items)] }
        guard pendingClaims.count < settings.requestLimit, !ready.isEmpty else {
            return []
        }
        var batch = ClaimBatch(slots: max(0, pendingClaims.available), request: .init(sentAt: now))
        let limit = pendingClaims.isInBurst ? settings.batchLimit : settings.firstBatch
        while batch.request.items.count < limit, batch.examined < settings.timesPerCall,
            let item = ready.popFirst()
        {
            if quotaWaits.hold(item) { continue }
            // A lane is a tenant's queue for slow claims, and gets only a share of the slots.
            let isForLane = isForLane(item)
            let capacity = batch.capacity
            if isForLane, capacity > 0,
                laneCapacity(of: item.tenant, free: capacity, planned: batch.laneRuns) <= 0
            {
                lanes.hold(item)
                continue
            }
            switch item.subject {
            case .job(let slot, let key):
                if jobs.holds(slot, key, in: .ready) { plan(slot, as: item, in: &batch, at: now) }
            case .pendingStart(let id):
                plan(id, as: item, in: &batch, at: now)
            }
            if isForLane { batch.laneRuns[item.tenant, default: 0] += capacity - batch.capacity }
        }
        pendingClaims.isInBurst = !ready.isEmpty
        guard !batch.request.items.isEmpty else { return [] }
        batch.request.id = makeRequestID()
        pendingClaims.requests.append(batch.request)
        return [.claim(batch.request.id, batch.request.items)]
    }

    /// Adds a ready job's due runs and skips to `batch`, or makes the job wait if it cannot.
    private mutating func plan(
        _ slot: JobSlot,
        as item: ReadyItem,
        in batch: inout ClaimBatch,
        at now: Moment
    ) {
        guard let index = jobs.plan(of: slot), !plans.isPaused(index, at: now.wall),
            rank(slot, due: item.scheduledTime) != nil
        else { return waitUntilDue(slot, at: now) }
        let jobPlan = plans[index]
        // The cursor of a ready job has just been read or moved.
        let cursor = jobs[slot].position
        let clock = planClock.time(at: now)
        var rules = VerdictRules(
            misfires: jobPlan.misfires,
            lateAfter: settings.lateAfter,
            outages: outages.all(at: now.wall)
        )
        if !refusedSince.isEmpty, let since = refusedSince[jobs.uid(of: slot)], since < now.wall {
            rules.outages.append(OutagePeriod(from: since, through: now.wall))
        }
        rules.overQuotaSince = quotaWaits.since(item.tenant)
        let (capacity, share) = capacity(in: batch, for: jobPlan.worker, of: slot, item.tenant)
        var runsBefore = 0
        if let earlier = catchUps[slot], earlier.cursor == cursor { runsBefore = earlier.runs }
        let verdicts = VerdictPlan(
            from: cursor,
            at: clock,
            along: plans.timeline(of: index, for: jobs.seed(of: slot)),
            under: rules,
            within: PlanLimits(
                scheduledTimes: settings.timesPerItem,
                // The store admits all of an item's runs or none, so over the quota ask for one.
                runs: rules.overQuotaSince == nil ? capacity : min(1, capacity),
                catchUps: budget.available(at: now.monotonic),
                runsBefore: runsBefore
            )
        )
        batch.examined += verdicts.examined
        guard verdicts.to > cursor else {
            switch verdicts.end {
            case .noSlot: waitForSlot(item, slot, for: jobPlan.worker, within: share)
            case .paced: paced.insert(item)
            case .complete, .moreTimes: waitForNextRun(slot, by: clock, at: now)
            }
            return
        }
        add(verdicts, of: slot, jobPlan, to: &batch.request, at: now)
    }

    /// Adds the runs and skips of `plan` to `request`, and marks the job as being claimed.
    private mutating func add(
        _ plan: VerdictPlan,
        of slot: JobSlot,
        _ jobPlan: JobPlan,
        to request: inout ClaimRequest,
        at now: Moment
    ) {
        let cursor = jobs[slot].position
        let clock = planClock.time(at: now)
        let isComplete = plan.end == .complete
        budget.spend(plan.runs.count { $0.cause == .catchUp })
        let runs = plan.runs.map {
            let id = RunID.make(at: now.wall, using: &random)
            return PlannedRun(scheduledTime: $0.scheduledTime, run: id, cause: $0.cause)
        }
        enter(slot, .claiming)
        var claim = ClaimItem(
            job: jobs.uid(of: slot),
            revision: jobs.revision(of: slot),
            subject: .scheduledTimes(from: cursor, to: plan.to, runs: runs, skips: plan.skips),
            calendars: jobPlan.calendars
        )
        // Skips other than for a pause depend on this node's clock, so the store is told its time.
        if plan.skips.contains(where: { $0.reason != .paused }) { claim.judgedAt = clock }
        if case .all(let limit) = jobPlan.misfires.policy, plan.catchUpRuns > 0 {
            claim.catchUp = CatchUpLimit(limit, continuesThrough: isComplete ? nil : clock)
        }
        let key = jobs[record: slot].key
        let caughtUp = isComplete ? nil : plan.catchUpRuns
        let subject = ClaimRequest.Subject.job(slot, key, to: plan.to, caughtUp: caughtUp)
        request.add(claim, of: jobPlan.tenant, about: subject, for: jobPlan.worker)
    }

    func worker(of slot: JobSlot) -> WorkerRequirement? {
        jobs.plan(of: slot).flatMap { plans[$0].worker }
    }

    /// How many more runs of the job fit in `batch`, and the share of slots that is full, if any.
    private func capacity(
        in batch: ClaimBatch,
        for worker: WorkerRequirement?,
        of slot: JobSlot,
        _ tenant: String
    ) -> (count: Int, share: ShareWaits.Share?) {
        var free = batch.capacity
        if let worker {
            let reserved = pendingClaims.workers.merging(batch.request.workers, uniquingKeysWith: +)
            free = workerWaits.capacity(for: worker, besides: reserved)
        }
        guard free > 0 else { return (0, nil) }
        let holder = Occupancy.Holder(jobs.uid(of: slot), of: tenant)
        let room = room(of: slot, as: holder, free: batch.capacity, besides: batch.request.slots)
        guard room.count == 0 else { return (min(free, room.count), nil) }
        return (0, ShareWaits.Share(of: holder, room, inWorkers: worker != nil))
    }

    /// Makes a job wait until its next run is due by `clock`, which may be behind this node's own.
    private mutating func waitForNextRun(_ slot: JobSlot, by clock: Instant, at now: Moment) {
        guard clock < now.wall, let due = dueTime(slot, at: now), clock < due
        else { return waitUntilDue(slot, at: now) }
        hold(slot, as: .held, for: delay(from: clock, to: due), at: now)
    }

    /// Queues `item` until there is capacity to run it, and lets other nodes claim it at once.
    private mutating func waitForSlot(
        _ item: ReadyItem,
        _ slot: JobSlot,
        for worker: WorkerRequirement?,
        within share: ShareWaits.Share?
    ) {
        hold(item, for: worker, within: share)
        if hasCompetitors(slot) {
            passedShards.pass(jobs[record: slot].shard, through: item.scheduledTime)
        }
    }

    /// Queues `item` until `share` has room, or else until a `worker` or this node has a free slot.
    mutating func hold(
        _ item: ReadyItem,
        for worker: WorkerRequirement?,
        within share: ShareWaits.Share? = nil
    ) {
        if let share { return shareWaits.hold(item, for: share) }
        if let worker { workerWaits.hold(item, for: worker) } else { slotWaits.insert(item) }
    }

    /// Adds a pending start to `batch`, or makes it wait if it cannot.
    private mutating func plan(
        _ id: PendingStartID,
        as item: ReadyItem,
        in batch: inout ClaimBatch,
        at now: Moment
    ) {
        guard let entry = pendingStarts.entries[id], case .ready = entry.step else { return }
        guard let slot = jobs.slot(of: entry.pendingStart.key.job) else {
            return pendingStarts.wait(id, .waiting, until: now.wall)
        }
        // The store enforces only open-ended pauses.
        if entry.pendingStart.cause.waitsInPause, let plan = jobs.plan(of: slot),
            let end = plans.pause(of: plan, at: now.wall)?.until
        {
            let next = min(end + .milliseconds(1), now.wall + Self.pauseCheckInterval)
            return pendingStarts.wait(id, .waiting, until: next)
        }
        var worker = worker(of: slot)
        // Another node's shard is claimed only to abandon it, so it needs no worker.
        if case .shard(let owner?) = entry.pendingStart.cause, owner != ranking.me { worker = nil }
        let (capacity, share) = capacity(in: batch, for: worker, of: slot, item.tenant)
        guard capacity > 0 else { return hold(item, for: worker, within: share) }
        pendingStarts.enter(id, .claiming)
        let claim = ClaimItem(
            job: entry.pendingStart.key.job,
            revision: jobs.revision(of: slot),
            subject: .pendingStart(id, run: RunID.make(at: now.wall, using: &random))
        )
        batch.request.add(claim, of: item.tenant, about: .pendingStart(id), for: worker)
    }

    /// Retries the items that waited for a slot, once slots are free.
    mutating func retrySlotWaits(at now: Moment) {
        guard !slotWaits.isEmpty, ready.isEmpty else { return }
        var capacity = pendingClaims.available
        var planned: [String: Int] = [:]
        while capacity > 0, let item = slotWaits.popFirst() {
            if isForLane(item) {
                // Otherwise the slot would stay empty while later items keep waiting.
                guard laneCapacity(of: item.tenant, free: capacity, planned: planned) > 0 else {
                    lanes.hold(item)
                    continue
                }
                planned[item.tenant, default: 0] += 1
            }
            capacity -= 1
            retry(item, at: now)
        }
    }

    mutating func retryWorkerWaits(at now: Moment) {
        guard !workerWaits.isEmpty, ready.isEmpty else { return }
        // A waiting item may have been edited or claimed since, which frees its slot for the next.
        while ready.isEmpty, pendingReads.isEmpty,
            case let items = workerWaits.release(besides: pendingClaims.workers), !items.isEmpty
        {
            for item in items { retry(item, at: now) }
        }
    }

    /// Retries a waiting item, rereading its cursor first if other nodes have had their turn.
    mutating func retry(_ item: ReadyItem, checkingPass: Bool = true, at now: Moment) {
        switch item.subject {
        case .pendingStart(let id): if pendingStarts.entries[id] != nil { ready.insert(item) }
        case .job(let slot, let key):
            guard jobs.holds(slot, key, in: .ready) else { return }
            let due = item.scheduledTime
            let isPassed = checkingPass && passedShards.hasPassed(jobs[record: slot].shard, at: due)
            let isOld = due.duration(to: now.wall) > stagger(for: slot)
            // A worker's job skips the read, during which a backlog of timers would take the slot.
            guard hasCompetitors(slot), worker(of: slot) == nil, isPassed || isOld else {
                return ready.insert(item)
            }
            rereadAndClaim(slot)
        }
    }

    /// Retries the missed runs that waited for the catch-up rate limit.
    mutating func retryPaced(at now: Moment) {
        guard !paced.isEmpty, ready.isEmpty else { return }
        let permits = budget.available(at: now.monotonic)
        guard permits >= budget.batchSize else { return }
        for _ in 0..<permits {
            guard let item = paced.popFirst() else { return }
            retry(item, checkingPass: false, at: now)
        }
    }

    mutating func retryQuotas(at now: Moment) {
        guard !quotaWaits.isEmpty else { return }
        let released = quotaWaits.release(at: now.monotonic) { [jobs, pendingStarts] item in
            switch item.subject {
            case .job(let slot, let key): jobs.holds(slot, key, in: .ready)
            case .pendingStart(let id): pendingStarts.entries[id] != nil
            }
        }
        for item in released { ready.insert(item) }
    }

    private mutating func updateQuotaWaits(
        from outcomes: [ClaimOutcome],
        of items: [ClaimItem],
        at now: Moment
    ) {
        guard !quotaWaits.isEmpty || outcomes.contains(.overQuota) else { return }
        var byTenant: [String: [ClaimOutcome]] = [:]
        for (item, outcome) in zip(items, outcomes) {
            guard let plan = jobs.plan(of: item.job) else { continue }
            byTenant[plans.tenant(of: plan), default: []].append(outcome)
        }
        for (tenant, outcomes) in byTenant {
            quotaWaits.updateBackoff(outcomes, of: tenant, at: now)
        }
    }

    /// Whether this node and at least one other may run the job.
    private mutating func hasCompetitors(_ slot: JobSlot) -> Bool {
        rankingGroup(of: slot).map { ranking.count($0) > 1 } ?? false
    }

    mutating func makeRequestID() -> RequestID {
        RequestID(Digest(high: random.next(), low: random.next()).description)
    }

    // MARK: Trust

    /// Sets how long this node may rely on its store session; `nil` abandons all pending claims.
    mutating func setTrusted(until: MonotonicInstant?, at now: Moment) {
        let wasTrusted = pendingClaims.isTrusted(at: now.monotonic)
        pendingClaims.trustedUntil = until
        guard let until else {
            outages.begin(.untrusted, at: now.wall)
            // The next session sends its own requests; the cursors will show how these ended.
            for request in exchange(&pendingClaims.requests, with: []) { abandon(request, at: now) }
            return
        }
        guard until > now.monotonic else { return }
        outages.end(.untrusted, at: now.wall)
        guard !wasTrusted else { return }
        let waiting =
            slotWaits.removeAll() + shareWaits.removeAll() + paced.removeAll()
            + lanes.removeAllWaiting()
        for item in ready.removeAll() + waiting {
            switch item.subject {
            case .pendingStart: ready.insert(item)
            case .job(let slot, let key):
                if jobs.holds(slot, key, in: .ready) { rereadAndClaim(slot) }
            }
        }
    }

    // MARK: Outcomes

    /// Applies the store's response to a claim, and returns a start action for each run won.
    mutating func applyOutcomes(
        _ id: RequestID,
        _ outcomes: [ClaimOutcome],
        at now: Moment
    ) -> [SchedulerAction] {
        guard let request = pendingClaims.finish(id) else { return [] }
        pendingClaims.backoff.succeed()
        if request.isInLane { lanes.backoff.succeed() }
        if !request.mayHaveCommitted {
            let time = request.sentAt.monotonic.duration(to: now.monotonic)
            if request.isInLane { lanes.latency.add(time) } else { latency.add(time) }
            measureStagger()
        }
        outages.end(.refused, at: now.wall)
        if !refusedSince.isEmpty { for item in request.items { refusedSince[item.job] = nil } }
        updateQuotaWaits(from: outcomes, of: request.items, at: now)
        var actions: [SchedulerAction] = []
        for (index, subject) in request.subjects.enumerated() {
            let outcome = index < outcomes.count ? outcomes[index] : nil
            if case .won(let grants) = outcome {
                if let worker = request.needs[index] {
                    workerWaits.count(won: grants.count, of: worker)
                } else {
                    pendingClaims.free -= grants.count
                }
                let kind: HeldSlots.Kind = request.needs[index] == nil ? .ofNode : .ofWorker
                justWon.add(grants.count, kind, for: request.holders[index])
                for grant in grants {
                    recordStart(grant)
                    actions.append(.start(grant))
                }
            }
            switch subject {
            case .pendingStart(let id): applyOutcome(id, outcome, of: request.items[index], at: now)
            case .job(let slot, let key, let to, let catchUpRuns):
                guard jobs.holds(slot, key, in: .claiming) else { continue }
                catchUps[slot] = nil
                // The job may have been moved to a lane only for this claim.
                if request.items[index].catchUp != nil { lanes.jobs.remove(slot) }
                guard let outcome else {
                    rereadAndClaim(slot)
                    continue
                }
                if case .won = outcome { catchUps[slot] = catchUpRuns.map { (to, $0) } }
                applyOutcome(slot, outcome, to: to, of: request.items[index], at: now)
            }
        }
        return actions
    }

    private mutating func applyOutcome(
        _ slot: JobSlot,
        _ outcome: ClaimOutcome,
        to: Instant,
        of item: ClaimItem,
        at now: Moment
    ) {
        switch outcome {
        case .won:
            moveCursor(slot, to: to)
            proceed(slot, at: now)
        case .overQuota: proceed(slot, at: now)
        case .taken(let cursor):
            moveCursor(slot, to: cursor)
            waitUntilDue(slot, at: now)
        case .stale, .disabled, .gone:
            // If the job or its calendars changed during the claim, retry with the new version.
            let calendars = jobs.plan(of: slot).map { plans[$0].calendars }
            guard jobs.revision(of: slot) == item.revision, calendars == item.calendars else {
                jobs[slot].knowsCursor = false
                return waitUntilDue(slot, at: now)
            }
            if outcome != .disabled { jobsToRefresh.append(item.job) }
            let isBarred = outcome == .disabled || outcome == .gone
            hold(slot, as: isBarred ? .aside : .held, for: settings.holdBack, at: now)
        case .early(let clock):
            planClock.recordStoreTime(at: clock, now.monotonic)
            // By the store's clock, the first run may be due even though the last is not.
            let due = nextDueTime(slot) ?? to
            hold(slot, as: .held, for: delay(from: clock, to: due), at: now)
        }
    }

    private mutating func applyOutcome(
        _ id: PendingStartID,
        _ outcome: ClaimOutcome?,
        of item: ClaimItem,
        at now: Moment
    ) {
        let rest: Duration
        switch outcome {
        case .won, .taken, .disabled:
            // The pending start is claimed, or waits for capacity or for its job to be resumed. The
            // store reports when that changes, whereas polling would never end.
            return pendingStarts.finishClaim(id, retryAt: now.wall + retryDelay)
        case .overQuota:
            if let entry = pendingStarts.entries[id] { makeReady(entry.pendingStart) }
            return
        case nil: rest = retryDelay
        case .stale, .gone:
            jobsToRefresh.append(item.job)
            rest = settings.holdBack
        case .early(let clock):
            let time = pendingStarts.entries[id]?.pendingStart.notBefore ?? clock
            rest = delay(from: clock, to: time)
        }
        pendingStarts.wait(id, .waiting, until: now.wall + rest)
    }

    /// Records that the store has decided every scheduled time up to `cursor`.
    private mutating func moveCursor(_ slot: JobSlot, to cursor: Instant) {
        jobs[slot].setCursor(at: cursor)
        settledShards.recordDecision(jobs[record: slot].shard, through: cursor)
    }

    /// How long until the store's clock has passed `time`, within sensible bounds.
    private func delay(from clock: Instant, to time: Instant) -> Duration {
        min(max(clock.duration(to: time), .milliseconds(20)), settings.holdBack)
    }

    // MARK: Failures

    /// Backs off after an attempt to send a claim has failed without any effect in the store.
    mutating func handleRefusal(_ id: RequestID, at now: Moment) {
        // Only this attempt was refused. If an earlier one committed, we must start its runs.
        guard !pendingClaims.mayHaveCommitted(id) else { return handleUnknownOutcome(id, at: now) }
        guard let request = pendingClaims.finish(id) else { return }
        // Runs that were on time when the claim was sent count as due during the store outage.
        let since = request.sentAt.wall - settings.lateAfter
        outages.begin(.refused, at: since)
        guard !request.isInLane else { return holdBack(request, at: now) }
        pendingClaims.backoff.fail(at: now.monotonic, settings, &random)
        abandon(request, at: now)
    }

    /// Backs off the items of a claim from a tenant's lane, without delaying other claims.
    private mutating func holdBack(_ request: ClaimRequest, at now: Moment) {
        lanes.backoff.fail(at: now.monotonic, settings, &random)
        let pause = now.monotonic.duration(to: lanes.backoff.until ?? now.monotonic)
        for subject in request.subjects { hold(subject, for: pause, at: now) }
    }

    private mutating func hold(_ subject: ClaimRequest.Subject, for pause: Duration, at now: Moment)
    {
        switch subject {
        case .pendingStart(let id): pendingStarts.wait(id, .waiting, until: now.wall + pause)
        case .job(let slot, let key, _, _):
            if jobs.holds(slot, key, in: .claiming) { hold(slot, as: .held, for: pause, at: now) }
        }
    }

    mutating func handleUnknownOutcome(_ id: RequestID, at now: Moment) {
        guard pendingClaims.markUnknown(id) else { return }
        pendingClaims.backoff.fail(at: now.monotonic, settings, &random)
    }

    /// Removes jobs whose definitions cannot be read from a request, and retries each later.
    mutating func withdraw(_ uids: [UID], from id: RequestID, at now: Moment) {
        for (subject, item) in pendingClaims.withdraw(Set(uids), from: id) {
            jobsToRefresh.append(item.job)
            hold(subject, for: settings.holdBack, at: now)
        }
    }

    /// Removes jobs that the store refuses from a request, and retries them later.
    mutating func setAside(_ uids: [UID], from id: RequestID, at now: Moment) {
        guard let request = pendingClaims.requests.first(where: { $0.id == id }) else { return }
        for (subject, item) in pendingClaims.withdraw(Set(uids), from: id) {
            hold(subject, for: Self.refusalPause, at: now)
            let since = refusedSince[item.job] ?? request.sentAt.wall - settings.lateAfter
            refusedSince[item.job] = since
        }
    }

    /// Abandons a request, so that its jobs and pending starts are evaluated again.
    private mutating func abandon(_ request: ClaimRequest, at now: Moment) {
        for subject in request.subjects {
            switch subject {
            case .pendingStart(let id): pendingStarts.wait(id, .waiting, until: now.wall)
            case .job(let slot, let key, _, _):
                if jobs.holds(slot, key, in: .claiming) { rereadAndClaim(slot) }
            }
        }
    }
}

private struct ClaimBatch {
    /// The run slots that were free at the start.
    let slots: Int
    var request: ClaimRequest
    var examined = 0
    /// The number of runs planned for each tenant's lane.
    var laneRuns: [String: Int] = [:]

    /// How many more runs may be planned.
    var capacity: Int { slots - request.runs }
}
