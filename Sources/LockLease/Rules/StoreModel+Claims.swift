// Decides claims, pending starts and kills.
//
// A job's flow is its dependencies, shards, pool and the like.

package import Vocabulary

extension ClaimOutcome {
    package var isWon: Bool { if case .won = self { true } else { false } }
}

extension StoreModel {
    /// The new pending starts, and the bytes of run values, at which a claim defers further flows.
    private static let claimLimit = (starts: 1_000, valueBytes: 256 << 10)

    /// Decides which of `items` the node of `session` may run; a repeated `id` wins the same runs.
    package mutating func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem],
        at now: Instant
    ) throws(StoreError) -> [ClaimOutcome] {
        self.now = now
        for item in items { item.checkPlan() }
        guard let view = sessions[session]?.view, view.isLive else { throw .sessionLost }
        if case .claim(let kept) = requests[id] { return kept }
        let startsBefore = counters.pendingStarts
        // Growing a table rehashes all its keys, which would happen eight times in a batch of 250.
        runs.reserveCapacity(runs.count + items.count)
        openRuns.reserveCapacity(openRuns.count + items.count)
        var hasKilled = false
        var valueBytes = 0
        defer { fullPools = [:] }
        let outcomes = items.map { item -> ClaimOutcome in
            claimContext = item.snapshot
            // Only the item of a job with a flow has a snapshot, and only such items are limited.
            guard item.snapshot != nil else { return decide(item, for: view, &hasKilled) }
            // Shards and values must not make the commit too large; the rest is claimed later.
            guard counters.pendingStarts - startsBefore < Self.claimLimit.starts,
                valueBytes < Self.claimLimit.valueBytes
            else { return .early(clock: now) }
            let outcome = decide(item, for: view, &hasKilled)
            for run in item.runIDs { valueBytes += runs[run]?.record.details.count ?? 0 }
            return outcome
        }
        guard outcomes.contains(where: \.isWon) else {
            isInFlow = false  // `countWrite` would reset it, but nothing is written.
            return outcomes
        }
        raiseBeat(of: session)
        remember(id, .claim(outcomes))
        countWrite(pendingStarts: startsBefore != counters.pendingStarts, kills: hasKilled)
        return outcomes
    }

    /// Decides one item; winning scheduled times advances the cursor, so no other node can.
    private mutating func decide(
        _ item: ClaimItem,
        for session: SessionView,
        _ hasKilled: inout Bool
    ) -> ClaimOutcome {
        guard let job = liveJob(item.job) else { return .gone }
        guard job.revision == item.revision else { return .stale(current: job.revision) }
        facts?.subject = job.uid
        enterFlow(of: job)
        switch item.subject {
        case .scheduledTimes(let from, let to, var runs, var skips):
            if let newer = staleCalendar(of: item, tenant: job.name.tenant) {
                return .stale(current: newer)
            }
            guard job.at == from else { return .taken(cursor: job.at) }
            guard job.policy.isEnabled || runs.isEmpty else { return .disabled }
            guard max(to, item.judgedAt ?? to) <= now + tolerance else { return .early(clock: now) }
            var progress = item.catchUp == nil ? nil : catchUpProgress(of: job.uid)
            skips += item.catchUp?.apply(to: &runs, &progress) ?? []
            let plan: OverlapPlan
            do { plan = try admit(runs, of: job, queueLimit: item.queueLimit) } catch {
                return error.outcome(of: job, due: to, at: now)
            }
            if item.catchUp != nil { save(progress, of: job.uid) }
            for skip in skips { put(skip, of: job.uid) }
            if plan.supersedesWaiting { supersedeWaiting(job.uid) }
            if plan.killsOpen, killOpenRuns(of: job.uid, author: KillOrder.replaceAuthor) {
                hasKilled = true
            }
            shortenCooldown(of: job)
            jobs[job.uid]?.cursor.at = to
            return .won(applyDecisions(Array(zip(runs, plan.decisions)), of: job, for: session))
        case .pendingStart(let id, let run):
            guard let waiting = pending[id], waiting.pendingStart.key.job == item.job else {
                return .taken(cursor: job.at)
            }
            return decide(waiting, as: run, of: job, for: session)
        }
    }

    private mutating func decide(
        _ waiting: StoredStart,
        as run: RunID,
        of job: JobCursor,
        for session: SessionView
    ) -> ClaimOutcome {
        let start = waiting.pendingStart
        do {
            guard try admit(start, of: job, by: session.node.name) else { return .won([]) }
        } catch {
            if case .cooldown = error, postponeForCooldown(start, of: job) { return .won([]) }
            return error.outcome(of: job, due: start.notBefore, at: now)
        }
        pending[start.id] = nil
        return .won([open(run, start.key, start.cause, waiting.lineage, for: session)])
    }

    /// Applies `overlap` to due scheduled `runs`, and counts those that start against the quota.
    mutating func admit(
        _ runs: [PlannedRun],
        of job: JobCursor,
        queueLimit: Int
    ) throws(ClaimRefusal) -> OverlapPlan {
        let queued = pending.values.count {
            $0.pendingStart.key.job == job.uid && $0.pendingStart.cause == .queued
        }
        let plan = OverlapPlan(runs, job: overlapView(job), queued: queued, limit: queueLimit)
        let defersStart = job.policy.flow?.defersStart == true
        let starts = defersStart ? 0 : plan.decisions.count { $0 == .start }
        try admit(starts, of: job.name.tenant)
        return plan
    }

    /// Decides whether `node` may have a pending start, and counts it against pool and quota.
    ///
    /// - Returns: `false` if the start was used up without a run: it was skipped, divided into
    ///   shards, or made to wait for upstream jobs.
    mutating func admit(
        _ start: PendingStart,
        of job: JobCursor,
        by node: NodeName
    ) throws(ClaimRefusal) -> Bool {
        guard job.admits(start.cause) else { throw .paused }
        guard start.notBefore <= now + tolerance else { throw .notDue }
        if skipIfTooLate(start, of: job) { return false }
        guard try admitToFlow(start, of: job, by: node) else { return false }
        try admit(1, of: job.name.tenant)
        return true
    }

    /// Returns the current revision of a calendar whose digest differs from that in `item`.
    private func staleCalendar(of item: ClaimItem, tenant: String) -> Revision? {
        for calendar in item.calendars {
            let record = objects[ObjectKey(tenant: tenant, kind: .calendar, name: calendar.name)]
            guard let record, !record.isDeleted, record.digest == calendar.digest else {
                return record?.revision ?? .zero
            }
        }
        return nil
    }

    /// Starts, queues or skips each run as the overlap policy decided; returns those started.
    private mutating func applyDecisions(
        _ decisions: [(PlannedRun, OverlapPlan.Decision)],
        of job: JobCursor,
        for session: SessionView
    ) -> [Grant] {
        var grants: [Grant] = []
        for (planned, decision) in decisions {
            let key = RunKey(job: job.uid, scheduledTime: planned.scheduledTime)
            switch decision {
            case .start where job.policy.flow?.defersStart == true:
                postpone(key, planned.cause, of: job)
            case .start:
                grants.append(open(planned.run, key, planned.cause, Lineage(), for: session))
            case .wait(let cause):
                add(key, of: job.name, cause, notBefore: now)
            case .skip(let reason):
                put(.single(planned.scheduledTime, because: reason), of: job.uid)
            }
        }
        return grants
    }

    /// Records a new open run with the next fencing token, and returns the permission to start it.
    private mutating func open(
        _ id: RunID,
        _ key: RunKey,
        _ cause: Cause,
        _ lineage: Lineage,
        for session: SessionView
    ) -> Grant {
        let uid = key.job
        guard var job = jobs[uid]?.cursor else {
            preconditionFailure("cannot open a run of missing job \(uid)")
        }
        let hasStep = job.policy.flow != nil || cause.isShard
        let step = hasStep ? begin(key, cause, of: job) : nil
        let node = if case .shard(let owner?) = cause { owner } else { session.node.name }
        let fence = job.issueFence()
        jobs[uid]?.cursor = job
        // A ping reports finished work, so its run is backdated to last as long as that work.
        let length = step?.inputs[PingTask.durationInput].flatMap(DurationText.parse) ?? .zero
        var record = RunRecord(
            id: id,
            key: key,
            name: job.name,
            cause: cause,
            fence: fence,
            revision: job.revision,
            node: node,
            session: session.id,
            state: .open,
            claimedAt: startOfInterruptedApproval(before: key, cause) ?? now - length
        )
        if let step { record.values = step.values(for: key) }
        record.values.outageGrace = job.policy.flow?.outageGrace ?? .zero
        record.values.pod = job.policy.flow?.site.map {
            PodReference(site: $0, job: job.name.name, run: id)
        }
        let stored = StoredRun(record: record, lineage: lineage)
        runs[id] = stored
        openRuns.insert(id)
        emit(.claimed(record))
        return Grant(stored, fence: fence, digest: job.digest)
    }

    /// When the approval began to wait, if the attempt `key` continues one that lost its node.
    ///
    /// The deadline counts from then, or it would never pass in a fleet whose nodes are replaced.
    private mutating func startOfInterruptedApproval(before key: RunKey, _ cause: Cause) -> Instant?
    {
        guard claimContext?.isApproval == true, key.attempt > 1,
            require(.history(key.job, key.scheduledTime)),
            let former = runs.values.first(where: { $0.record.key.nextAttempt == key })?.record
        else { return nil }
        // A returned attempt is always continued, a lost one only by its restart or by a shard.
        let followsLoss = cause.isShard || cause == .nodeLoss(of: former.id)
        let isContinued = former.state == .lost ? followsLoss : former.state == .returned
        return isContinued ? former.claimedAt : nil
    }

    /// Records a range of skipped scheduled times, and emits its event.
    mutating func put(_ skip: SkipRange, of job: UID) {
        guard let name = jobs[job]?.cursor.name else { return }
        jobs[job]?.skips[skip.through] = StoredSkip(range: skip, at: now)
        emit(.skipped(job, name, skip))
    }

    /// Skips a run waiting under `overlap: replace`, because a newer one takes its place.
    private mutating func supersedeWaiting(_ job: UID) {
        for waiting in pending.values.map(\.pendingStart)
        where waiting.key.job == job && waiting.cause == .replacement {
            put(.single(waiting.key.scheduledTime, because: .superseded), of: job)
            pending[waiting.id] = nil
        }
    }

    /// Orders the open runs of `job` killed; returns whether any run got a new order.
    private mutating func killOpenRuns(of job: UID, author: String) -> Bool {
        if let cursor = jobs[job]?.cursor, cursor.policy.flow?.shards != nil {
            for time in activeTimes(of: job, counting: \.isShard) { stop(cursor, time) }
        }
        return killRuns(by: author) { $0.job == job }
    }

    /// Orders the matching open runs killed; returns whether any run got a new order.
    mutating func killRuns(by author: String, where matches: (RunKey) -> Bool) -> Bool {
        let running = open { matches($0.key) && $0.kill == nil }
        for id in running.map(\.record.id) {
            runs[id]?.record.kill = KillOrder(run: id, author: author, grace: nil, requestedAt: now)
        }
        return !running.isEmpty
    }

    // MARK: Pending starts and kills

    /// Queues a manual run of the job `name`.
    package mutating func addManualStart(
        _ name: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String] = [:],
        at now: Instant
    ) throws(StoreError) -> PendingStart {
        self.now = now
        if case .pendingStart(let kept) = requests[id] { return kept }
        guard let record = objects[name], !record.isDeleted, name.kind == .job,
            let job = jobs[record.uid]?.cursor
        else { throw .noSuchJob(name) }
        var hasKilled = false
        if job.open > 0 {
            switch job.policy.overlap {
            case .forbid:
                let running = open { $0.key.job == job.uid }
                if let run = running.first { throw .jobBusy(run.record.id) }
            case .replace: hasKilled = killOpenRuns(of: job.uid, author: author)
            case .queue, .allow: break
            }
        }
        let start = addStart(of: job, named: name, .manual(by: author), inputs: inputs)
        remember(id, .pendingStart(start))
        countWrite(pendingStarts: true, kills: hasKilled)
        return start
    }

    /// Adds a pending start with a scheduled time of its own.
    mutating func addStart(
        of job: JobCursor,
        named name: ObjectKey,
        _ cause: Cause,
        inputs: [String: String]
    ) -> PendingStart {
        let key = RunKey(job: job.uid, scheduledTime: unusedTime(of: job))
        let start = add(key, of: name, cause, .manual, notBefore: now)
        if let flow = job.policy.flow {
            var step = step(job.uid, start.key.scheduledTime)
            step.inputs = inputs
            step.startParameters = inputs.under(InputName.parameterPrefix)
            step.isStandalone = flow.isFollower
            save(step, job.uid, start.key.scheduledTime)
        }
        return start
    }

    /// A unique scheduled time for a manual run, avoiding the whole seconds that schedules use.
    private mutating func unusedTime(of cursor: JobCursor) -> Instant {
        let job = cursor.uid
        // A burst takes times ahead of the clock, whose runs may have ended already.
        let finished = cursor.policy.flow == nil ? [] : index(of: job)?.finished ?? []
        let keys = runs.values.map(\.record.key) + pending.values.map(\.pendingStart.key)
        let taken = Set(keys.filter { $0.job == job }.map(\.scheduledTime) + finished)
        var time = now
        while time.unixMilliseconds % 1_000 == 0 || taken.contains(time) {
            time = time + .milliseconds(1)
        }
        return time
    }

    package func pendingStarts(_ filter: PendingStartFilter, limit: Int) -> PendingStartPage {
        let waiting = pending.values.map(\.pendingStart).filter(filter.matches).sorted(by: isOlder)
        return PendingStartPage(waiting, limit: limit)
    }

    /// Removes and returns a pending start; for a shard, no further shards are queued either.
    package mutating func cancel(
        _ id: PendingStartID,
        of job: UID,
        by author: String?,
        at now: Instant
    ) -> PendingStart? {
        self.now = now
        guard let start = pending[id]?.pendingStart, start.key.job == job else { return nil }
        facts?.subject = job
        if start.cause.isShard { haltShards(of: job, start.key.scheduledTime) }
        withdraw(start)
        if start.cause.isOfSchedule {
            // `author` is `nil` for members before 0.5.0, which cannot read `cancelled`.
            let reason: SkipReason = author == nil ? .overlap : .cancelled
            var skip = SkipRange.single(start.key.scheduledTime, because: reason)
            skip.author = author
            put(skip, of: job)
        } else if let author, let previous = start.cause.previousRun,
            require(.history(job, start.key.scheduledTime)), let run = runs[previous]?.record
        {
            let note = Reasons.endings.nextAttemptCancelled(author)
            runs[previous]?.record.ending = run.ending.adding(note: note)
        }
        countWrite(pendingStarts: true)
        return start
    }

    /// Records the kill order of an open run, cancels any pending retry, and returns the record.
    package mutating func kill(_ order: KillOrder) -> RunRecord? {
        now = order.requestedAt
        guard let run = runs[order.run] else { return nil }
        let key = run.record.key
        if jobs[key.job]?.cursor.policy.flow != nil { require(.work(key.job)) }
        let next = pending.values.filter { waiting in
            let other = waiting.pendingStart.key
            let isNextAttempt =
                switch waiting.pendingStart.cause {
                case .retry, .nodeLoss, .shard: true
                // A manual start that ended as `returned` keeps its cause.
                case .manual: run.record.wasReturned && other.attempt == key.attempt + 1
                case .schedule, .catchUp, .queued, .replacement, .backfill, .after, .timer,
                    .webhook:
                    false
                }
            return isNextAttempt && other.job == key.job && other.scheduledTime == key.scheduledTime
                && other.shard == key.shard && waiting.lineage.isManual == run.lineage.isManual
        }
        for waiting in next { withdraw(waiting.pendingStart) }
        let isNewOrder = run.record.state.isOpen && run.record.kill == nil
        if isNewOrder { runs[order.run]?.record.kill = order }
        if isNewOrder || !next.isEmpty { countWrite(kills: isNewOrder) }
        return runs[order.run]?.record
    }
}
