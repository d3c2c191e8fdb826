// Finds due jobs and pending starts, and decides when it is this node's turn to claim.
//
// Eligible nodes try in order of rank, and one without capacity announces a pass so that the next
// need not wait. A `JobSlot` is a row in the job table.

internal import Vocabulary

/// A job or pending start that is ready to be claimed.
struct ReadyItem: Comparable, Sendable {
    enum Subject: Hashable, Sendable {
        case job(JobSlot, JobKey)
        case pendingStart(PendingStartID)
    }

    /// A sort key for a uid; one that is not 32 hexadecimal digits is kept as text, and sorts last.
    struct Order: Comparable, Sendable {
        private static let last = JobKey(high: .max, low: 0)
        private let key: JobKey
        private let text: String

        init(_ key: JobKey, in uids: IrregularUIDs) {
            self.key = key.isIrregular ? Self.last : key
            text = key.isIrregular ? uids.uid(of: key).text : ""
        }

        /// Creates the key for a uid that need not be in any table.
        init(_ uid: UID) {
            let key = UIDBits(uid).flatMap { JobKey($0) }
            self.key = key ?? Self.last
            text = key == nil ? uid.text : ""
        }

        static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.key, lhs.text) < (rhs.key, rhs.text)
        }
    }

    /// Whether the item was already late when it became ready; on-time items go first.
    var isLate = false
    /// Whether the item has waited for its tenant's quota and should be tried now.
    var isReleased = false
    let tenant: String
    let scheduledTime: Instant
    /// This node's rank for the item; busy nodes clash less if each claims its best ranks first.
    var rank = 0
    let job: Order
    let subject: Subject

    static func < (lhs: Self, rhs: Self) -> Bool {
        guard lhs.isLate == rhs.isLate else { return rhs.isLate }
        return (lhs.scheduledTime, lhs.rank, lhs.job, lhs.order) < (
            rhs.scheduledTime, rhs.rank, rhs.job, rhs.order
        )
    }

    /// A job goes before its own pending starts.
    private var order: Int64 {
        switch subject {
        case .job: .min
        case .pendingStart(let id): id.rawValue
        }
    }
}

extension SchedulerMachine {
    /// How far the wall clock may depart from the monotonic one before it counts as having jumped.
    private static let jumpTolerance = Duration.seconds(1)

    // MARK: The clock

    /// Records the time without a valid store session as an outage, and adapts to clock jumps.
    mutating func checkClocks(at now: Moment) {
        if startedAt == nil {
            startedAt = now.wall
            outages.begin(.untrusted, at: now.wall)
        }
        if let trusted = pendingClaims.trustedUntil, trusted <= now.monotonic {
            let since = trusted.duration(to: now.monotonic)
            outages.begin(.untrusted, at: now.wall - since)
        }
        if let last = lastMoment {
            let elapsed = last.monotonic.duration(to: now.monotonic)
            let expected = last.wall + elapsed
            if now.wall + Self.jumpTolerance < expected {
                shortenDelays(at: now)
                (auditSlot, auditAt) = (0, now.monotonic)  // Restart `audit(at:)` at once.
            }
            if now.wall > expected + Self.jumpTolerance {
                planClock.recordJump(from: expected, now.monotonic)
            }
        }
        lastMoment = now
    }

    /// Keeps short delays short after the clock has jumped back.
    ///
    /// Scheduled times that are in the future again simply wait, and the store refuses to repeat
    /// those already decided. `audit(at:)` finds those that were left to other nodes before the
    /// jump.
    private mutating func shortenDelays(at now: Moment) {
        let latest = now.wall + settings.holdBack
        for slot in fires.alarmed(jobs)
        where [.turn, .reading, .held, .aside].contains(jobs[record: slot].phase) {
            if let time = fires.alarm(of: slot, jobs), time > latest { moveAlarm(slot, to: latest) }
        }
        pendingStarts.makeAllDue(at: now.wall)
    }

    /// Sets the job's alarm, in place of whatever it was queued for.
    mutating func moveAlarm(_ slot: JobSlot, to time: Instant) {
        fires.remove(slot, &jobs)
        fires.alarm(slot, at: time, &jobs)
    }

    // MARK: Due

    /// Gives each due job and pending start its next step, up to the limit per call.
    mutating func findDue(at now: Moment) {
        var count = 0
        while let first = fires.first(jobs), first.at <= now.wall, count < settings.jobsPerCall {
            guard case .slot(let slot, let due) = first else {
                expandNextList()
                continue
            }
            count += 1
            fires.remove(slot, &jobs)
            switch jobs[record: slot].phase {
            case .resting, .unread: handleDue(slot, due: due, at: now)
            case .turn: takeTurn(slot, at: now)
            case .reading: readTimedOut(slot)
            case .held, .aside:
                jobs[slot].knowsCursor = false  // After a refused claim, read the cursor again.
                waitUntilDue(slot, at: now)
            case .dormant: waitUntilDue(slot, at: now)
            case .wantsRead, .ready, .claiming: break
            }
        }
        while let entry = pendingStarts.popDue(at: now.wall) { handleDue(entry, at: now) }
    }

    /// Replaces the queue's earliest one-second bucket by its jobs, each at its exact due time.
    private mutating func expandNextList() {
        guard let list = fires.takeList(&jobs) else { return }
        let start = Instant(unixSeconds: list.second)
        let end = start + .milliseconds(999)
        var timed: [(slot: JobSlot, at: Instant)] = []
        timed.reserveCapacity(list.slots.count)
        for slot in list.slots {
            var at = start
            if !list.isOnFullSecond, let due = nextDueTime(slot) {
                // Clamp to the list's second, so that no job is lost or delayed further.
                at = min(max(due, start), end)
            }
            timed.append((slot, at))
        }
        fires.requeue(timed, &jobs)
    }

    /// Queues a due job for claiming if this node ranks first, or else waits for this node's turn.
    ///
    /// The run is left to others if this node may not run it, or if a peer reports it as decided.
    private mutating func handleDue(_ slot: JobSlot, due: Instant, at now: Moment) {
        guard let rank = rank(slot, due: due) else {
            return pass(slot, through: now.wall, at: now)
        }
        let settled = settledThrough(slot)
        let nodesAhead = rank - passedNodeCount(slot, due: due, before: rank)
        guard nodesAhead == 0 else {
            if settled >= due { return pass(slot, through: settled, at: now) }
            enter(slot, .turn)
            turns.append(JobHandle(slot: slot, key: jobs[record: slot].key))
            let time =
                mustCatchUpAll(slot, due: due, at: now)
                ? now.wall + settings.catchUpTimeout
                : turn(of: slot, due: due, rank: nodesAhead, at: now)
            return fires.alarm(slot, at: time, &jobs)
        }
        jobs[record: slot].hasTurn = true
        let job = jobs[slot]
        // Another node may have decided this run, so read the cursor before claiming.
        if job.isAhead || !job.knowsCursor || settled >= due {
            requestRead(slot)
        } else {
            makeReady(slot, due: due, at: now)
        }
    }

    /// Ends the wait for higher-ranked nodes, and goes on to claim the run if it is undecided.
    private mutating func takeTurn(_ slot: JobSlot, at now: Moment) {
        guard let due = dueTime(slot, at: now) else { return waitUntilDue(slot, at: now) }
        guard rank(slot, due: due) != nil else {
            return pass(slot, through: now.wall, at: now)
        }
        let settled = settledThrough(slot)
        if settled >= due { return pass(slot, through: settled, at: now) }
        rereadAndClaim(slot)
    }

    /// Whether the job must catch up on all missed runs, which only one node should count.
    ///
    /// False for routes other than `spread`, where nodes may disagree on that node and all wait.
    private func mustCatchUpAll(_ slot: JobSlot, due: Instant, at now: Moment) -> Bool {
        guard due.duration(to: now.wall) > settings.lateAfter,
            let plan = jobs.plan(of: slot),
            ranking.route(of: plans.rankingGroup(of: plan)) == .spread,
            case .all = plans[plan].misfires.policy
        else { return false }
        // Runs that fell into a pause are not caught up.
        let late = now.wall - settings.lateAfter
        return timeline(of: slot)?.newest(after: due - .milliseconds(1), through: late) != nil
    }

    /// After a membership change, re-evaluates the jobs whose turn is over five staggers away.
    mutating func reviewLongWaits(at now: Moment) {
        for pending in turns where jobs.holds(pending.slot, pending.key, in: .turn) {
            let soon = now.wall + stagger * 5
            guard let time = fires.alarm(of: pending.slot, jobs), soon < time else { continue }
            waitUntilDue(pending.slot, at: now)
        }
    }

    // MARK: Passing

    /// The number of nodes ahead of this node's `rank` that have passed on the run at `due`.
    private mutating func passedNodeCount(_ slot: JobSlot, due: Instant, before rank: Int) -> Int {
        let shard = jobs[record: slot].shard
        let passing = passedShards.passing(shard, at: due)
        guard rank > 0, !passing.isEmpty, let group = rankingGroup(of: slot) else { return 0 }
        let order = ranking.order(group, shard, routeContext(slot, group, due: due))
        return order.prefix(rank).count(where: passing.contains)
    }

    /// Records that `node` has no free slot, and moves this node's turns forward accordingly.
    mutating func recordPasses(
        _ notes: [VirtualShardProgressReport],
        by node: NodeName,
        at now: Moment
    ) {
        passedShards.record(notes, by: node, upTo: now.wall + settings.noteLead)
        let shards = Set(notes.map(\.shard))
        turns.removeAll { !jobs.holds($0.slot, $0.key, in: .turn) }
        for pending in turns where shards.contains(jobs[record: pending.slot].shard) {
            let slot = pending.slot
            guard let due = dueTime(slot, at: now), let rank = rank(slot, due: due) else {
                continue
            }
            let count = passedNodeCount(slot, due: due, before: rank)
            guard count > 0 else { continue }
            if count < rank {
                let turn = turn(of: slot, due: due, rank: rank - count, at: now)
                moveAlarm(slot, to: min(turn, fires.alarm(of: slot, jobs) ?? turn))
            } else if settledThrough(slot) < due {
                fires.remove(slot, &jobs)
                jobs[record: slot].hasTurn = true
                makeReady(slot, due: due, at: now)
            }
        }
    }

    /// Removes stale entries from `turns` once they outnumber the live ones.
    mutating func pruneTurns() {
        guard turns.count > 2 * turnCount + 64 else { return }
        turns.removeAll { !jobs.holds($0.slot, $0.key, in: .turn) }
    }

    /// Leaves what is due up to `scheduledTime` to others.
    private mutating func pass(_ slot: JobSlot, through scheduledTime: Instant, at now: Moment) {
        jobs[slot].pass(through: scheduledTime)
        if jobs[record: slot].phase == .unread {
            awaitCursorRead(slot, at: now)
        } else {
            waitUntilDue(slot, at: now)
        }
    }

    /// When a node with `rank` tries to claim: `due`, plus one delay (stagger) per rank and jitter.
    ///
    /// For long overdue runs, the staggers count from now. Nodes of rank 3 and later all try at
    /// about the same time. Jobs due at the same time share the jitter, so that one read serves
    /// them all.
    mutating func turn(of slot: JobSlot, due: Instant, rank: Int, at now: Moment) -> Instant {
        let base = due.duration(to: now.wall) > stagger ? now.wall : due
        if jitters?.base != base {
            let short = stagger.milliseconds / 4
            let long = stagger.milliseconds
            let draws = [short, short, long].map { Int64.random(in: 0...$0, using: &random) }
            jitters = (base, draws.map { .milliseconds($0) })
        }
        let step = min(rank, 3)  // `rank` is at least 1, and `jitters` has one delay per step.
        let jitter = jitters?.delays[step - 1] ?? .zero
        return base + (stagger(for: slot) * step + jitter)
    }

    // MARK: Pending starts

    /// Queues a due start for claiming, after waiting for any higher-ranked nodes to try first.
    private mutating func handleDue(_ entry: PendingStartTable.Entry, at now: Moment) {
        let id = entry.pendingStart.id
        if case .shard(let owner?) = entry.pendingStart.cause,
            let plan = jobs.plan(of: entry.pendingStart.key.job)
        {
            return handleDue(entry, of: owner, plan, at: now)
        }
        guard let slot = jobs.slot(of: entry.pendingStart.key.job),
            let rank = rank(slot, pendingStart: entry.pendingStart)
        else {
            // The job is not known here yet, or this node may not run it.
            return pendingStarts.wait(id, .waiting, until: now.wall + retryDelay)
        }
        if case .waiting = entry.step, rank > 0 {
            let turn = turn(of: slot, due: entry.at, rank: rank, at: now)
            return pendingStarts.wait(id, .turn, until: turn)
        }
        makeReady(entry.pendingStart)
    }

    mutating func makeReady(_ pendingStart: PendingStart) {
        pendingStarts.enter(pendingStart.id, .ready)
        let rank = jobs.slot(of: pendingStart.key.job).flatMap {
            self.rank($0, due: pendingStart.notBefore)
        }
        ready.insert(
            ReadyItem(
                tenant: pendingStart.name.tenant,
                scheduledTime: pendingStart.notBefore,
                rank: rank ?? 0,
                job: ReadyItem.Order(pendingStart.key.job),
                subject: .pendingStart(pendingStart.id)
            )
        )
    }

    // MARK: Announcements and wake-ups

    /// Announces the shards that this node leads and whose due runs are all decided.
    mutating func settleActions(at now: Moment) -> [SchedulerAction] {
        // A due job that has not been examined yet is not settled.
        if let first = fires.first(jobs), first.at <= now.wall { return [] }
        let notes = settledShards.takeSettled()
            .filter { ranking.rank(Ranking.everybody, $0.shard, .plain) == 0 }
            .map { VirtualShardProgressReport(shard: $0.shard, through: min($0.through, now.wall)) }
        // A peer that is unaware of this node's tenants would apply the note to all tenants.
        return notes.isEmpty || !ranking.servesAll ? [] : [.settle(notes)]
    }

    /// Announces the shards that this node has no slot for, and the jobs that it has started.
    mutating func announcements() -> [SchedulerAction] {
        var actions: [SchedulerAction] = []
        let passed = passedShards.takeUnannounced()
        if !passed.isEmpty { actions.append(.pass(passed)) }
        if !newLastNodes.isEmpty { actions.append(.ran(exchange(&newLastNodes, with: []))) }
        return actions
    }

    /// When there is something to do next; within a second while something is due.
    mutating func nextWake(at now: Moment) -> Instant? {
        var wakes = [fires.first(jobs)?.at, pendingStarts.first].compactMap { $0 }
        func add(_ deadline: MonotonicInstant) {
            let rest = now.monotonic.duration(to: deadline) + .milliseconds(1)
            wakes.append(now.wall + rest)
        }
        if let retry = quotaWaits.nextRetry { add(retry) }
        if !paced.isEmpty, ready.isEmpty, let next = budget.nextBatchAt { add(next) }
        let hasClaimWork =
            !ready.isEmpty || !slotWaits.isEmpty || !pendingClaims.requests.isEmpty
            || !lanes.waiting.isEmpty
        let hasReadWork = readingCount > 0 || !pendingReads.isEmpty || unreadSlot != nil
        if hasClaimWork || hasReadWork { wakes.append(now.wall + .seconds(1)) }
        let hasUnknown = pendingClaims.requests.contains(where: \.isUnknown)
        // Wake to send or resend claims: after the backoff, or at once if a request may be sent.
        if !ready.isEmpty || hasUnknown {
            if let until = pendingClaims.backoff.until, until > now.monotonic {
                add(until)
            } else if pendingClaims.isTrusted(at: now.monotonic),
                pendingClaims.count < settings.requestLimit || hasUnknown
            {
                wakes.append(now.wall)
            }
        }
        if !pendingReads.isEmpty, let until = readBackoff.until, until > now.monotonic {
            add(until)
        }
        // While reads are held up, so is the audit.
        if pendingReads.isEmpty, unreadSlot == nil, auditSlot != nil, let auditAt { add(auditAt) }
        return wakes.min().map { max($0, now.wall + .milliseconds(1)) }
    }
}
