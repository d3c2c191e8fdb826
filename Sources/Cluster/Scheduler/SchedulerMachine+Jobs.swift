// Adds, updates and removes jobs, each known by its slot (row in the job table), and tracks phases.
//
// A plan is a compiled schedule that jobs share.

internal import LockLease
internal import Vocabulary

extension SchedulerMachine {
    // MARK: The job list

    /// Adds or updates a job; a full load also overrides a newer revision, as after a rollback.
    mutating func put(_ entry: JobEntry, isFullLoad: Bool = false, at now: Moment) {
        let outline = JobOutline(of: entry.job, in: entry.name.tenant)
        if let slot = jobs.slot(of: entry.uid) {
            jobs[record: slot].loadMarker = loading.generation
            guard isFullLoad || entry.revision > jobs.revision(of: slot) else { return }
            guard let plan = plans.acquire(outline, &ranking) else {
                remove(slot)
                return markIndexFull(entry.uid)
            }
            // A full load may repeat the same revision and plan; then nothing changes.
            guard entry.revision != jobs.revision(of: slot) || jobs.plan(of: slot) != plan else {
                return plans.release(plan, &ranking)
            }
            if !isFullLoad { lanes.jobs.remove(slot) }  // Its claims may no longer be slow.
            return redefine(slot, plan, entry.revision, at: now)
        }
        guard let plan = plans.acquire(outline, &ranking),
            let slot = jobs.insert(entry.uid)
        else { return markIndexFull(entry.uid) }
        startScheduling(slot, plan, entry.revision, createdAt: entry.createdAt, at: now)
    }

    /// Starts scheduling a new job, for which `plan` has already been retained.
    mutating func startScheduling(
        _ slot: JobSlot,
        _ plan: JobPlan.Index,
        _ revision: Revision,
        createdAt: Instant,
        at now: Moment
    ) {
        jobs.setPlan(of: slot, to: plan)
        jobs.setRevision(of: slot, to: revision)
        jobs[record: slot].loadMarker = loading.generation
        recordScheduleError(of: slot)
        // A job that was just created has no claims yet, so its cursor is known.
        if let startedAt, createdAt > startedAt {
            jobs[slot].setCursor(at: createdAt)
            waitUntilDue(slot, at: now)
        } else {
            awaitCursorRead(slot, at: now)
        }
    }

    /// Marks a job as unschedulable because the index is full, so that the limit is reported.
    mutating func markIndexFull(_ uid: UID) {
        jobs.unreadable[uid] = """
            this node cannot schedule the job, because its job index is full at \(jobs.count) jobs
            """
    }

    /// Switches the job to `plan`, which has already been retained.
    mutating func redefine(
        _ slot: JobSlot,
        _ plan: JobPlan.Index,
        _ revision: Revision,
        at now: Moment
    ) {
        let (old, formerNeed) = (jobs.plan(of: slot), worker(of: slot))
        jobs.setPlan(of: slot, to: plan)
        jobs.setRevision(of: slot, to: revision)
        if let old { plans.release(old, &ranking) }
        // An edit may move back a cursor that is far in the future, so such a cursor is reread.
        if jobs[slot].position.isAhead(of: now.wall) { jobs[slot].knowsCursor = false }
        reschedule(slot, at: now)
        // Retry the runs that wait for the former worker, which may never come after a rollback.
        guard let formerNeed, formerNeed != worker(of: slot) else { return }
        for item in workerWaits.removeAll(waitingFor: formerNeed) { retry(item, at: now) }
    }

    private mutating func recordScheduleError(of slot: JobSlot) {
        let planError = jobs.plan(of: slot).flatMap { plans.compileError(of: $0) }
        if planError != nil || !jobs.unreadable.isEmpty {
            jobs.unreadable[jobs.uid(of: slot)] = planError  // `nil` clears an earlier error.
        }
    }

    mutating func remove(_ slot: JobSlot) {
        enter(slot, .dormant)
        fires.remove(slot, &jobs)
        catchUps[slot] = nil
        lastNodes[slot] = nil
        lanes.jobs.remove(slot)
        if let plan = jobs.plan(of: slot) { plans.release(plan, &ranking) }
        jobs.remove(slot)
    }

    // MARK: Calendars

    /// Recompiles the plans that use `calendar`, and reschedules their jobs.
    ///
    /// - Complexity: O(jobs), as there is no index from plans to jobs; calendars change rarely.
    mutating func recompile(using calendar: ObjectKey, at now: Moment) {
        let changed = plans.calendars.plans(using: calendar)
        guard !changed.isEmpty else { return }
        for plan in changed { plans.recompile(plan) }
        let changedSet = Set(changed)
        for slot in 0..<jobs.end {
            guard let plan = jobs.plan(of: slot), changedSet.contains(plan) else { continue }
            reschedule(slot, at: now)
        }
    }

    /// Recompiles all schedules after the time zones have changed.
    ///
    /// - Complexity: O(jobs), a few times a year.
    mutating func renewZones(at now: Moment) {
        plans.schedules.recompileAll()
        for plan in plans.invalid { plans.recompile(plan) }
        for slot in 0..<jobs.end where jobs.plan(of: slot) != nil {
            reschedule(slot, at: now)
        }
    }

    private mutating func reschedule(_ slot: JobSlot, at now: Moment) {
        recordScheduleError(of: slot)
        switch jobs[record: slot].phase {
        case .resting, .dormant, .turn:
            waitUntilDue(slot, at: now)
        case .unread:
            awaitCursorRead(slot, at: now)
        case .held, .aside:
            // Other nodes may have moved the cursor while the job was held back.
            jobs[slot].knowsCursor = false
            waitUntilDue(slot, at: now)
        case .wantsRead, .reading, .ready, .claiming:
            // The new definition takes effect when the response arrives or the claim is made.
            break
        }
    }

    /// Reranks the nodes and, if they changed, schedules a check for runs that nobody has claimed.
    mutating func update(_ members: [Candidate], at now: Moment) {
        let hasChanged = ranking.update(members)
        measureStagger()
        guard hasChanged else { return }
        reviewLongWaits(at: now)
        auditSlot = 0  // The check rereads cursors, beginning with the first slot.
        auditAt = now.monotonic + retryDelay
    }

    // MARK: Phases

    /// Changes a job's phase; all changes must go through here to keep the counters right.
    mutating func enter(_ slot: JobSlot, _ phase: JobState.Phase) {
        let record = jobs[record: slot]
        let old = record.phase
        jobs[record: slot].phase = phase
        let change = (phase.isUndecided ? 1 : 0) - (old.isUndecided ? 1 : 0)
        if change != 0 { settledShards.count(record.shard, undecided: Int32(change)) }
        readingCount += (phase == .reading ? 1 : 0) - (old == .reading ? 1 : 0)
        turnCount += (phase == .turn ? 1 : 0) - (old == .turn ? 1 : 0)
    }

    /// Makes a job wait for its first scheduled time that is not yet claimed, skipped or left to
    /// other nodes, which may already have passed.
    ///
    /// If that time is not known for certain, the job's cursor is read from the store first.
    mutating func waitUntilDue(_ slot: JobSlot, at now: Moment) {
        guard prepareToWait(slot, at: now) else { return }
        guard jobs[slot].knowsCursor, !hasLeftFutureRuns(slot, at: now) else {
            return requestRead(slot)
        }
        enter(slot, .resting)
        enqueueNext(slot)
    }

    /// Whether this node, while its clock was fast, left runs that are not due yet to other nodes.
    ///
    /// It must then reread the cursor, since those nodes may be gone when the runs are due.
    func hasLeftFutureRuns(_ slot: JobSlot, at now: Moment) -> Bool {
        let job = jobs[slot]
        return job.isAhead && job.position > now.wall + settings.noteLead
    }

    /// Queues a job that predates this process to read its cursor: how far its runs are decided.
    mutating func awaitCursorRead(_ slot: JobSlot, at now: Moment) {
        guard prepareToWait(slot, at: now) else { return }
        jobs[slot].position = now.wall  // This is a placeholder until the cursor is read.
        enter(slot, .unread)
        enqueueNext(slot)
        unreadSlot = min(unreadSlot ?? slot, slot)
    }

    /// Removes a job from the queue, and returns whether it has scheduled times to wait for.
    private mutating func prepareToWait(_ slot: JobSlot, at now: Moment) -> Bool {
        guard let plan = jobs.plan(of: slot) else { return false }
        jobs[record: slot].hasTurn = false
        fires.remove(slot, &jobs)
        guard plans.hasTimes(plan) else {
            enter(slot, .dormant)
            return false
        }
        guard !plans.isPaused(plan, at: now.wall) else {
            enter(slot, .dormant)
            if let until = plans.pause(of: plan, at: now.wall)?.until {
                fires.alarm(slot, at: until + .milliseconds(1), &jobs)
            }
            return false
        }
        return true
    }

    private mutating func enqueueNext(_ slot: JobSlot) {
        guard let due = nextDueTime(slot) else { return }
        fires.file(slot, at: due, &jobs)
    }

    /// Continues after this node's turn: makes the job ready if still due, and otherwise waits.
    mutating func proceed(_ slot: JobSlot, at now: Moment) {
        guard let plan = jobs.plan(of: slot), !plans.isPaused(plan, at: now.wall),
            let due = dueTime(slot, at: now), rank(slot, due: due) != nil
        else { return waitUntilDue(slot, at: now) }
        makeReady(slot, due: due, at: now)
    }

    /// Keeps a job back until `duration` has passed or a newer revision comes.
    mutating func hold(
        _ slot: JobSlot,
        as phase: JobState.Phase,
        for duration: Duration,
        at now: Moment
    ) {
        enter(slot, phase)
        fires.alarm(slot, at: now.wall + duration, &jobs)
    }

    /// Queues the job's run at `due` for this node to claim.
    mutating func makeReady(_ slot: JobSlot, due: Instant, at now: Moment) {
        enter(slot, .ready)
        let key = jobs[record: slot].key
        let rank = rank(slot, due: due) ?? 0
        ready.insert(
            ReadyItem(
                isLate: due.duration(to: now.wall) > settings.lateAfter,
                tenant: jobs.plan(of: slot).map { plans.tenant(of: $0) } ?? "",
                scheduledTime: due,
                rank: rank,
                job: ReadyItem.Order(key, in: jobs.uids),
                subject: .job(slot, key)
            )
        )
    }

    // MARK: Queries

    /// The job's first undecided time, if that has come.
    mutating func dueTime(_ slot: JobSlot, at now: Moment) -> Instant? {
        nextDueTime(slot).flatMap { $0 <= now.wall ? $0 : nil }
    }

    /// The job's first scheduled time that this node has yet to handle.
    ///
    /// An unhandled schedule change counts too, so that a claim moves the cursor past it.
    mutating func nextDueTime(_ slot: JobSlot) -> Instant? {
        let instant = jobs[slot].position
        guard let plan = jobs.plan(of: slot) else { return nil }
        let due = plans.next(of: plan, for: jobs.seed(of: slot), after: instant)
        guard let lastEraEnd = plans.lastEraEnd(of: plan), lastEraEnd > instant else { return due }
        return min(due ?? lastEraEnd, lastEraEnd)
    }

    /// The group of nodes that may run the job.
    func rankingGroup(of slot: JobSlot) -> RankingGroup? {
        jobs.plan(of: slot).map { plans.rankingGroup(of: $0) }
    }

    /// This node's rank for the run at `due`; `nil` if it is not eligible.
    mutating func rank(_ slot: JobSlot, due: Instant) -> Int? {
        guard let group = rankingGroup(of: slot) else { return nil }
        return rank(slot, group, routeContext(slot, group, due: due))
    }

    /// This node's rank for a pending start of the job.
    mutating func rank(_ slot: JobSlot, pendingStart: PendingStart) -> Int? {
        guard let group = rankingGroup(of: slot) else { return nil }
        var context = RouteContext(route: ranking.route(of: group))
        context.last = lastNodes[slot]?.node
        context.ordinal = pendingStart.id.rawValue
        let rank = rank(slot, group, context)
        guard pendingStart.cause.isShard, context.route != .roundRobin else { return rank }
        // Spread the shards of one scheduled time over the nodes.
        return rank.map { ($0 + pendingStart.key.shard.index) % max(1, ranking.count(group)) }
    }

    private mutating func rank(
        _ slot: JobSlot,
        _ group: RankingGroup,
        _ context: RouteContext
    ) -> Int? {
        let rank = ranking.rank(group, jobs[record: slot].shard, context)
        // Other nodes may know where the job last ran, so let them go first.
        guard context.route == .sticky, context.last == nil, ranking.count(group) > 1 else {
            return rank
        }
        return rank.map { $0 + 1 }
    }

    /// The inputs that determine the order of the nodes for the job's run at `due`.
    func routeContext(_ slot: JobSlot, _ group: RankingGroup, due: Instant) -> RouteContext {
        var context = RouteContext(route: ranking.route(of: group))
        switch context.route {
        case .spread, .leastLoaded, .node: break
        case .sticky: context.last = lastNodes[slot]?.node
        case .roundRobin: context.ordinal = timeline(of: slot)?.ordinal(of: due) ?? 0
        }
        return context
    }

    func timeline(of slot: JobSlot) -> Timeline? {
        jobs.plan(of: slot).map { plans.timeline(of: $0, for: jobs.seed(of: slot)) }
    }

    // MARK: Where jobs ran

    mutating func recordLastNode(_ lastNode: LastNode) {
        guard let slot = jobs.slot(of: lastNode.job),
            let group = rankingGroup(of: slot),
            ranking.route(of: group) == .sticky
        else { return }
        if let known = lastNodes[slot], known.fence >= lastNode.fence { return }
        lastNodes[slot] = lastNode
    }

    /// Records that this node starts a job with a sticky route, and queues the announcement.
    mutating func recordStart(_ grant: Grant) {
        let lastNode = LastNode(job: grant.key.job, node: ranking.me, fence: grant.fence)
        recordLastNode(lastNode)
        if jobs.slot(of: lastNode.job).flatMap({ lastNodes[$0] }) == lastNode {
            newLastNodes.append(lastNode)  // It was recorded, so the route is sticky.
        }
    }

    /// The time in which all nodes get their turn at a job, unless its claims are slow (`Lanes`).
    var retryDelay: Duration { stagger * 4 }

    /// Adjusts the delay between successive nodes' claims to the measured latency and clock skew.
    mutating func measureStagger() {
        let measured = max((latency.p99 ?? .zero) * 4, ranking.clockSpread * 2)
        stagger = min(max(settings.stagger, measured), settings.staggerLimit)
        lanes.stagger = min((lanes.latency.p99 ?? .zero) * 4, settings.staggerLimit)
    }

    /// The time up to which peers report all runs in this job's group as claimed or skipped.
    ///
    /// It is `.startOfTime` for a job that does not use the default order of nodes.
    mutating func settledThrough(_ slot: JobSlot) -> Instant {
        guard let group = rankingGroup(of: slot), ranking.usesDefaultOrder(group) else {
            return .startOfTime
        }
        return settledShards.reported(of: jobs[record: slot].shard)
    }
}
