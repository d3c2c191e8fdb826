// Backfills, which run a job for past scheduled times.

internal import Gossip
package import LockLease
package import Vocabulary

package struct Backfill: Equatable, Sendable {
    package struct Item: Equatable, Sendable {
        package let scheduledTime: Instant
        package let verdict: BackfillVerdict
    }

    package let job: ObjectKey
    /// Oldest first.
    package let items: [Item]
    /// The scheduled time to continue from, if the range held more than the limit.
    package let next: Instant?
    /// The job's current pause, during which none of its runs start.
    package let pause: Pause?
    /// The id under which the backfill is listed; `nil` for a dry run, or if nothing starts.
    package let id: String?
    /// Whether the job's chain runs its scheduled times one by one; `nil` if there is no chain.
    package let isSerial: Bool?
    /// The later jobs of its chain that are paused now.
    package let pausedFollowers: [String]
    /// The upstream jobs in `after`, whose outcomes decide whether each scheduled time runs.
    package let preconditions: [String]
    /// Whether it may repeat an earlier backfill's work, which was recorded under other times.
    package let mayRepeatBackfill: Bool
}

/// Starts, lists and cancels backfills.
package struct BackfillService: OperationService {
    package let editor: Editor

    /// A validated request, with the scheduled times that it selects.
    private struct Plan {
        let job: StoredJob
        let timeline: JobTimeline
        let times: [Instant]
        var options: BackfillOptions
    }

    /// Starts a job for past scheduled times that definitely never ran.
    ///
    /// The times come from the schedules that were in force then, including during pauses. For the
    /// time before the job was created, its current schedule is used.
    ///
    /// - Returns: The actual or predicted outcome for each scheduled time.
    /// - Throws: If the options are invalid, there are too many scheduled times, or the job does
    ///   not exist or has never had a schedule.
    /// - Complexity: Four reads of the store, and one write for each 500 scheduled times.
    package func backfill(
        _ name: String,
        _ options: BackfillOptions,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> Backfill {
        try caller.require(.backfillJob)
        try options.check(at: clock.now)
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        try expectation.check(record)
        try await runs.requireApprover(before: [record], caller)
        guard !options.isParallel || !job.spec.flow.isSerial else {
            throw Problem.field("parallel", Problems.starts.parallelOfSerial(name))
        }
        let timeline = try await timeline(of: record, job)
        let (times, next) = try options.scheduledTimes(of: record.key.name, along: timeline)
        var plan = Plan(job: (record, job), timeline: timeline, times: times, options: options)
        // The backfill is parallel in any case while a node cannot run chains serially.
        plan.options.isParallel = options.isParallel || !fleet.lacking(.serialChains).isEmpty
        let id = try await id(of: options, record, intent)
        try await runs.requireQueueCapacity(of: record, for: times.count) {
            try await write(plan, id: nil, caller, .dryRun).count(where: \.isStart)
        }
        let wasBackfilled = try await wasBackfilledUnderOtherSchedule(plan)
        let verdicts = try await write(plan, id: id, caller, intent)
        let hasStarts = intent != .dryRun && verdicts.contains(where: \.isStart)
        if hasStarts { await fleet.announceStarts() }
        let followers = try await chain(of: record).dropFirst()
        let paused = followers.filter { $0.job?.isPaused(at: clock.now) == true }
            .filter { caller.filter.admits($0.name) }
        return Backfill(
            job: record.key,
            items: zip(times, verdicts).map { .init(scheduledTime: $0, verdict: $1) },
            next: next,
            pause: job.pause(at: clock.now),
            id: hasStarts ? id : options.continued,
            isSerial: followers.isEmpty ? nil : !plan.options.isParallel,
            pausedFollowers: paused.map(\.name),
            preconditions: job.spec.flow.after.keys.sorted(),
            mayRepeatBackfill: wasBackfilled
                && zip(times, verdicts).contains { $0 <= record.createdAt && $1 == .starts }
        )
    }

    /// Whether the plan's period before the job's creation was backfilled before an edit of the
    /// schedule, which also changes the times of that period.
    private func wasBackfilledUnderOtherSchedule(_ plan: Plan) async throws -> Bool {
        let (record, job) = plan.job
        let edits = job.eras.filter {
            $0.schedule != job.spec.schedule || $0.timeZone != job.spec.timeZone
        }
        guard plan.options.from <= record.createdAt,
            let editedAt = (edits.map(\.until) + [job.uncertainThrough].compactMap(\.self)).max()
        else { return false }
        // Add a day at each end, since the edit may have moved a day's time out of the period.
        let (day, end) = (Duration.seconds(86_400), min(plan.options.to, record.createdAt))
        let period = (plan.options.from - day)...(end + day)
        return try await backfilledRanges(of: record).contains {
            $0.requestedAt <= editedAt && $0.scheduledTimes.overlaps(period)
        }
    }

    func backfilledRanges(of job: ObjectRecord) async throws -> [BackfilledRange] {
        try await store.ledger(under: BackfilledRange.prefix(of: job))
            .compactMap { entry in ifValid { try BackfilledRange(entry.value) } }
    }

    /// The job's schedules over time, using the calendars in this member's replica.
    package func timeline(of record: ObjectRecord, _ job: Job) async throws -> JobTimeline {
        try await editor.timeline(of: record, job)
    }

    /// The previously backfilled ranges overlapping `range` in which a missing run proves nothing.
    ///
    /// Their run records may have been pruned or lost in a restore, or be stored under other times
    /// because the job's jitter has changed since.
    ///
    /// - Complexity: O(the job's backfills), and O(its kept runs) if one of them is in `range`.
    package func prunedBackfillRanges(
        of job: ObjectRecord,
        in range: ClosedRange<Instant>,
        keeping keep: Retention,
        along timeline: JobTimeline
    ) async throws -> [ClosedRange<Instant>] {
        let all = try await backfilledRanges(of: job)
        let moved = all.compactMap { $0.moved(along: timeline) }.filter { $0.overlaps(range) }
        let near = all.filter { $0.scheduledTimes.overlaps(range) }
        guard let since = near.map(\.requestedAt).min() else { return moved }
        let least = try await editor.leastRetention(of: job, since: since, keeping: keep)
        let count = near.map { $0.keptRuns(under: least) }.max() ?? 0
        let acceptance = try await acceptedAt()
        let newest = RunFilter.matching(job: job.uid, limit: max(1, count))
        let claims = try await store.runs(newest).map(\.claimedAt)
        // Runs between a backup and its restore have left no records.
        let lost = near.filter {
            $0.requestedAt <= acceptance
                || $0.mayBePruned(under: least, claims: claims, at: clock.now)
        }
        return moved + lost.map(\.scheduledTimes)
    }

    /// When an admin last accepted a restored store; the start of time if never.
    func acceptedAt() async throws -> Instant {
        HistoryAcceptance(try await ledger.bytes(HistoryAcceptance.key)).at
    }

    /// The backfill's id, which stays the same when the request is retried.
    private func id(
        of options: BackfillOptions,
        _ job: ObjectRecord,
        _ intent: Intent
    ) async throws -> String? {
        if let id = options.continued {
            let record = try await backfillRecord(id, in: job.key.tenant)
            guard record?.job == job.uid, record?.cancelledBy == nil else {
                throw Problem.field("continues", Problems.starts.backfillNotContinued(id.shownAsID))
            }
            return id
        }
        guard case .change(let request) = intent else { return nil }
        return shortID(of: request.text)
    }

    /// Submits the plan's times to the store in batches, and returns its decision for each.
    private func write(
        _ plan: Plan,
        id backfill: String?,
        _ caller: Caller,
        _ intent: Intent
    ) async throws -> [BackfillVerdict] {
        let (record, keep, options) = (plan.job.record, plan.job.job.spec.keep, plan.options)
        let uncertainRanges = try await prunedBackfillRanges(
            of: record,
            in: options.from...options.to,
            keeping: keep,
            along: plan.timeline
        )
        var verdicts: [BackfillVerdict] = []
        for times in plan.times.slices(ofAtMost: BackfillOrder.limit) {
            let start = times.startIndex
            var order = BackfillOrder(
                job: record.key,
                scheduledTimes: Array(times),
                isRerun: options.isAgain,
                isDryRun: intent == .dryRun
            )
            order.isParallel = options.isParallel
            order.id = backfill
            order.uncertainRanges = uncertainRanges
            let period = BackfilledRange(
                scheduledTimes: times[start]...times[times.endIndex - 1],
                requestedAt: clock.now,
                keep: keep,
                delay: plan.timeline.delay(at: times[start])
            )
            // Each batch needs its own request id, or the store would drop it as a duplicate.
            var id = RequestID.random
            if case .change(let request) = intent { id = RequestID("\(request.text)+\(start)") }
            let span = "instants: \(times[start]) … \(period.scheduledTimes.upperBound)"
            let entry = audit("job.backfill", order.job.name, by: caller, diff: [span])
            let writes = entry + period.writes(for: record)
            verdicts += try await repeatingUnknownOutcome {
                try await store.backfill(order, id: id, author: caller.name, posting: writes)
            }
        }
        return verdicts
    }
}
