internal import API
internal import Notifier
internal import Verdicts
internal import Manifests
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/jobs/{name}/why`: gathers the facts for ``WhyReport``.
struct WhyRoutes: RouteGroup {
    /// The most records that are read of newer runs, of open runs or of later skips.
    private static let countLimit = 1_000

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.why, .role(.reader), why) }

    private func why(_ request: APIRequest<String, WhyQuery, Nothing>) async throws -> VerdictView {
        let (record, job) = try await find(request.path, as: caller(request))
        let now = master.clock.now
        let first = try await firstJob(of: record, job)
        let root = first.record.uid
        let cursor = try await master.store.cursors(of: [root])[root]
        let timesInChain = try await chainTimes(of: job, first: first)

        let timeline = try await timeline(of: first.record, first.job)
        let waiting = try await master.store.pendingStarts(of: record.uid)
        let question = try await question(
            request.query.at,
            about: record.uid,
            along: timeline,
            timesInChain: timesInChain,
            waiting: waiting,
            now: now
        )
        let schedule = timeline.scheduleInForce(
            at: question.withdrawnAt ?? question.at,
            of: job,
            in: request.query.wording.language
        )
        var facts = WhyFacts(of: record, job, at: question.at, by: schedule, now: now)
        (facts.dueStatus, facts.waiting) = (question.dueStatus, waiting)
        (facts.before, facts.after) = (question.before, question.after)
        facts.next = nextUndecided(after: max(now, cursor ?? now), of: first.job, along: timeline)
        if let span = timeline.span(at: facts.at) {
            facts.calendars = CalendarExplanation.lines(on: facts.at, in: span, zones: master.zones)
        }
        try await addRecords(of: record, to: &facts)
        facts.mayBeBackfilled = try await mayBeBackfilled(record, facts, along: timeline)
        if facts.runs.isEmpty, schedule.isPaused || job.isPaused(at: facts.at) {
            let paused = schedule.isPaused ? first.record : record
            facts.window = try await operations.windows.window(catchingUp: facts.at, of: paused)
        }
        if job.spec.isFollower {
            let isExpected = timesInChain.contains(question.at) || facts.isUnclaimed(after: cursor)
            facts.chainRoot = (first.record.key.name, isExpected)
            facts.mayReadFirstJob = caller(request).filter.admits(first.record.key.name)
            if facts.runs.isEmpty {
                facts.chainSkip = try await skip(of: root, at: facts.at, searchAll: false)?.reason
            }
        }
        try await addWaits(of: record, for: caller(request), to: &facts)
        try await addQuotas(request.call, to: &facts)
        let refusals = try await operations.rejections.refusals(of: record, app: job.spec.task.app)
        facts.refusals = refusals.map(\.summary)
        if job.spec.timers != nil, request.query.at == nil {
            try await addTimers(of: record, to: &facts)
        }
        facts.chain = try await master.chainState(
            from: first,
            along: timeline,
            cursor: cursor,
            as: caller(request)
        )
        return VerdictView(facts, of: record.uid)
    }

    /// The first scheduled time after `time`, omitting those run or skipped under a fast clock.
    private func nextUndecided(
        after time: Instant,
        of job: Job,
        along timeline: JobTimeline
    ) -> Instant? {
        var next = timeline.next(after: time)
        while let decided = job.decidedAhead.first(where: { next.map($0.contains) == true }) {
            next = timeline.next(after: decided.through)
        }
        return next
    }

    /// Whether a time without runs may have had one in a backfill whose records were pruned.
    private func mayBeBackfilled(
        _ record: ObjectRecord,
        _ facts: WhyFacts,
        along timeline: JobTimeline
    ) async throws -> Bool {
        guard facts.runs.isEmpty, facts.skip != nil || facts.at <= record.createdAt else {
            return false
        }
        let pruned = try await operations.backfills.prunedBackfillRanges(
            of: record,
            in: facts.at...facts.at,
            keeping: facts.job.spec.keep,
            along: timeline
        )
        return !pruned.isEmpty
    }

    /// Picks the scheduled time to explain: the one that matches `given`, or else the newest.
    private func question(
        _ given: Instant?,
        about job: UID,
        along timeline: JobTimeline,
        timesInChain: [Instant],
        waiting: [PendingStart],
        now: Instant
    ) async throws -> WhyQuestion {
        // A time after the newest scheduled one comes from a start outside the schedule.
        let manualStart = timesInChain.last.flatMap {
            $0 > (timeline.instant(atOrBefore: now) ?? .epoch) ? $0 : nil
        }
        var requested = given ?? manualStart
        let newest = WhyQuestion(nil, at: now, along: timeline)
        // Without a valid scheduled time, take the latest run or start since any withdrawal.
        if requested == nil, newest.isUnscheduled || newest.withdrawnAt != nil {
            let last = RunFilter.matching(job: job, before: .bound(after: now), limit: 1)
            let keys = try await master.runs(last).map(\.key) + waiting.map(\.key)
            let withdrawnAt = newest.withdrawnAt ?? .startOfTime
            requested = keys.map(\.scheduledTime).filter { $0 > withdrawnAt }.max()
        }
        var others = waiting.map(\.key.scheduledTime) + timesInChain
        if let requested {
            let matchingRuns = try await runs(job, in: WhyQuestion.matchRange(of: requested))
            others += matchingRuns.map(\.key.scheduledTime)
        }
        let question = WhyQuestion(requested, at: now, along: timeline, besides: others)
        // If `given` was resolved to a start delayed by jitter, a skip at `given` may disprove it.
        guard let given, !WhyQuestion.matchRange(of: given).contains(question.at) else {
            return question
        }
        let skip = try await skip(of: job, at: given, searchAll: false)
        return WhyQuestion(given, at: now, along: timeline, besides: others, within: skip)
    }

    /// The job's schedules over time, with its calendars.
    func timeline(of record: ObjectRecord, _ job: Job) async throws -> JobTimeline {
        let calendars = try await master.calendars.all(of: job, in: record.key.tenant)
        return JobTimeline(record: record, job: job, calendars: calendars, zones: master.zones)
    }

    /// The first job of the chain, whose scheduled times this job shares.
    func firstJob(
        of record: ObjectRecord,
        _ job: Job
    ) async throws -> (record: ObjectRecord, job: Job) {
        guard job.spec.isFollower, let name = job.spec.flow.after.keys.min() else {
            return (record, job)
        }
        let upstream = try await master.editor.job(name, tenant: record.key.tenant)
        return try await firstJob(of: upstream.record, upstream.job)
    }

    /// The scheduled times with stored progress, for a job in a chain or pool, or with shards.
    ///
    /// For a downstream job, they include the first job's pending starts and open runs.
    func chainTimes(
        of job: Job,
        first: (record: ObjectRecord, job: Job)
    ) async throws -> [Instant] {
        guard JobFlow(first.job) != nil else { return [] }
        let (root, now) = (first.record.uid, master.clock.now)
        var keys: [RunKey] = []
        if job.spec.isFollower {
            keys = try await master.store.pendingStarts(of: root).map(\.key)
            let open = RunFilter.matching(job: root, states: [.open], limit: Self.countLimit)
            keys += try await master.runs(open).map(\.key)
        }
        let stored = try await master.store.stepInstants(of: root)
        let past = stored.filter { !$0.isAhead(of: now) }
        return Set(past + keys.map(\.scheduledTime).filter { $0 <= now }).sorted()
    }

    /// Why the Pod of an open run has not started, if it has not.
    func podWaitReason(_ run: RunRecord) async -> Reason? {
        guard !run.isUnwatched else { return Reasons.endings.podUnwatched() }
        let detail = await master.logs.facts(of: run)?.results[PodTask.waitResult]
        return detail.map { Reasons.waits.awaitsKubernetes($0) }
    }

    /// Adds what the job's own starts may be waiting for.
    private func addWaits(
        of record: ObjectRecord,
        for caller: Caller,
        to facts: inout WhyFacts
    ) async throws {
        if !facts.waiting.isEmpty {
            facts.openRuns = try await master.runsInProgress(of: record.uid)
        }
        facts.waits = try await master.waitReader(for: caller).waits(of: record, facts.job)
        guard JobFlow(facts.job) != nil else { return }
        let key = RunKey(job: record.uid, scheduledTime: facts.at)
        facts.step = try await master.store.steps(of: [key])[0]
        guard let name = facts.job.spec.flow.pool else { return }
        let poolKey = ObjectKey(tenant: record.key.tenant, kind: .pool, name: name)
        let query = ClaimQuery(pools: [poolKey])
        let pool = try await master.store.dryRunClaims(query).pools.values.first
        facts.pool = pool.map { Reasons.why.poolUse(name, $0.used, $0.limit) }
        guard let pool, pool.used > 0, !facts.waiting.isEmpty, caller.app == nil else { return }
        facts.poolHolders = try await master.store.runs(inPool: poolKey)
    }

    private func addTimers(of record: ObjectRecord, to facts: inout WhyFacts) async throws {
        let timers = try await master.editor.timerSummary().jobs[record.uid] ?? TimerSummary.Job()
        facts.timers = timers
        if facts.job.spec.hook != nil {
            let log = try await master.operations.deliveries.log(of: record.uid)
            facts.deliveries = log.summary(of: record.key.name)
        }
        facts.timerFailures = try await master.store.timerFailures(of: record.uid)
        facts.timerRetry = try await master.store.oldestRetriedTimers(of: [record.uid])[record.uid]?
            .retryReason(in: record.key.name)
    }

    private func addQuotas(_ call: Call, to facts: inout WhyFacts) async throws {
        let limits = try await master.editor.tenant(call.tenant).quotas
        for quota in [Quota.running, .starts] {
            guard let limit = limits[quota] else { continue }
            let used = try await master.editor.use(of: quota, in: call.tenant)
            facts.quotas.append(
                Reasons.why.quotaUse(call.tenant, quota.rawValue, limit, used, used >= limit)
            )
        }
    }

    /// The job, or its tombstone if it was deleted; for a former name, throws the current one.
    private func find(
        _ name: String,
        as caller: Caller
    ) async throws -> (record: ObjectRecord, job: Job) {
        do {
            return try await master.editor.job(name, tenant: caller.tenant)
        } catch {
            guard error.problem.kind == .notFound else { throw error }
            let key = ObjectKey(tenant: caller.tenant, kind: .job, name: name)
            let record = try await master.editor.tenancy.objectOrTombstone(key)
            guard let record else { throw error }
            if let renamed = try await master.editor.job(formerly: key, of: nil) {
                throw Problems.apps.renamedByCode(name, renamed.key.name)
            }
            if record.isLeftByRename {
                let current = try await operations.renames.currentName(for: record, as: caller)
                guard let current else { throw error }
                throw Problems.renames.jobRenamed(name, current)
            }
            // A tombstone has no spec, so an empty job stands in for it.
            return (record, Job(spec: JobSpec(task: .shell(ShellTask(command: "")))))
        }
    }

    /// Adds the stored runs and skip of the time `facts.at`, and the nodes that may run the job.
    private func addRecords(of record: ObjectRecord, to facts: inout WhyFacts) async throws {
        let at = facts.at
        let uid = record.uid
        facts.runs = try await runs(record.uid, in: at...at)
            .sorted { ($0.key.attempt, $0.id) < ($1.key.attempt, $1.id) }
        facts.skip = try await skip(of: uid, at: at, searchAll: facts.runs.isEmpty)
        if facts.skip?.reason == .overlap {
            facts.findOverlappingRun(among: try await runs(uid, in: (at - .seconds(86_400))...at))
        }
        facts.cursor = try await master.store.cursors(of: [uid])[uid]
        if facts.runs.isEmpty, facts.skip == nil, let cursor = facts.cursor, at <= cursor {
            facts.newerRuns = try await newerRuns(uid, than: at, upTo: facts.job.spec.keep.runs)
        }
        if facts.runs.contains(where: \.state.isOpen) {
            facts.liveSessions = try await master.liveSessions()
        }
        if let run = facts.runs.last(where: \.outlivesNode) {
            facts.podWait = await podWaitReason(run)
        }
        facts.placement = Placement(of: record, facts.job, among: master.members)
    }

    /// The skipped range that contains `time` and ends soonest.
    ///
    /// `searchAll` reads all later skips if need be, for a time that nothing else explains.
    private func skip(of job: UID, at time: Instant, searchAll: Bool) async throws -> SkipRange? {
        let found = try await skips(of: job, covering: time)
        guard found.skips.isEmpty, searchAll, !found.isComplete else { return found.skips.first }
        return try await master.store.skips(of: job, from: time, through: time, limit: 1).first
    }

    /// The skipped ranges that contain `time`, as far as a bounded read finds them.
    ///
    /// Skips are ordered by their ends, so a long range comes after the single skips inside it.
    /// The read is therefore complete once it finds a skip that cannot be inside a range.
    func skips(
        of job: UID,
        covering time: Instant
    ) async throws -> (skips: [SkipRange], isComplete: Bool) {
        var (next, isComplete) = ([SkipRange](), false)
        for limit in [10, Self.countLimit] where !isComplete {
            next = try await master.store.skips(
                of: job,
                from: time,
                through: .endOfTime,
                limit: limit
            )
            isComplete = next.count < limit || !next.allSatisfy(\.mayBeInsideRange)
        }
        return (next.filter { $0.covers(time) }, isComplete)
    }

    private func runs(_ job: UID, in range: ClosedRange<Instant>) async throws -> [RunRecord] {
        var filter = RunFilter.matching(job: job, from: range.lowerBound, through: range.upperBound)
        filter.isForDisplay = true
        return try await master.store.runs(filter)
    }

    /// The number of runs after `time`, up to `kept`; `nil` if `countLimit` ends the count sooner.
    func newerRuns(_ job: UID, than time: Instant, upTo kept: Int) async throws -> Int? {
        var filter = RunFilter.matching(job: job, from: time + .milliseconds(1))
        filter.isForDisplay = true
        filter.limit = min(kept, Self.countLimit)
        let count = try await master.runs(filter).count
        let isCutShort = count >= filter.limit && filter.limit < kept
        return isCutShort ? nil : count
    }
}
