internal import API
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Verdicts
internal import Vocabulary

/// `GET /v1/jobs/{name}/history`: gathers what became of each scheduled time, for ``JobHistory``.
struct HistoryRoutes: RouteGroup {
    private static let pageLimit = 200
    /// The most reads of runs for one page; a page of times with many runs is short.
    private static let readLimit = 8
    /// The most runs that are read of one scheduled time.
    private static let shardLimit = 10_000
    /// The most runs whose logs are asked for their last line, or for the state of their Pod.
    private static let logLimit = 5
    /// How far the clock that dated a record may be ahead of this master's.
    private static let clockMargin = Duration.seconds(600)

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.jobHistory, .role(.reader), history) }

    private var why: WhyRoutes { WhyRoutes(master: master) }

    private func history(
        _ request: APIRequest<String, HistoryQuery, Nothing>
    ) async throws -> JobHistoryView {
        let start = try start(of: request.query)
        let limit = min(request.query.page.limit ?? 50, Self.pageLimit)
        let (record, job) = try await master.editor.job(request.path, tenant: request.tenant)
        // The job whose schedule this one follows: the first of its chain, or else itself.
        let first = try await why.firstJob(of: record, job)
        // Pending work is read before runs, so a start that is claimed meanwhile is not left out.
        var facts = try await pendingWork(of: record, job, first: first, as: caller(request))
        try await addRuns(of: record.uid, through: start.time, limit: limit, to: &facts)
        facts.skips = try await skips(of: record.uid, through: start.time, limit: limit, &facts)
        if job.spec.isFollower {
            facts.common.mayReadFirstJob = caller(request).filter.admits(first.record.key.name)
            facts.chainSkips = try await skips(
                of: first.record.uid,
                through: start.time,
                limit: limit,
                &facts
            )
        }
        try await addSteps(of: record.uid, through: start.time, limit: limit, to: &facts)
        facts.versions = try await versions(of: record.key.name, as: caller(request))
        facts.common.chain = try await master.chainState(
            from: first,
            along: facts.timeline,
            cursor: facts.common.cursor,
            as: caller(request)
        )

        // A first draft shows which times need further facts; with those, the page is rebuilt.
        var history = JobHistory(facts, from: start, limit: limit)
        for time in history.pausedTimes {
            let isFirstJobPaused = facts.timeline.span(at: time)?.period.isPaused ?? false
            let paused = isFirstJobPaused ? first.record : record
            facts.windows[time] = try await operations.windows.window(catchingUp: time, of: paused)
        }
        try await countRuns(of: record.uid, after: history.unrecordedTimes, to: &facts)
        if !facts.windows.isEmpty || !facts.newerRuns.isEmpty {
            history = JobHistory(facts, from: start, limit: limit)
        }
        return await view(of: history, facts)
    }

    /// Counts the runs after each of `times`, newest first, until they reach the number kept.
    private func countRuns(
        of job: UID,
        after times: [Instant],
        to facts: inout HistoryFacts
    ) async throws {
        let kept = facts.common.job.spec.keep.runs
        for (index, time) in times.enumerated() {
            guard index < Self.readLimit else {
                return facts.markUnread(before: time + .milliseconds(1))  // Includes `time`.
            }
            let count = try await why.newerRuns(job, than: time, upTo: kept)
            guard let count, count < kept else { return }
            facts.newerRuns[time] = count
        }
    }

    private func start(of query: HistoryQuery) throws -> HistoryCursor {
        var start = HistoryCursor(master.clock.now + Self.clockMargin)
        if let end = query.to { start = min(start, HistoryCursor(end)) }
        guard let text = query.page.cursor else { return start }
        guard let cursor = HistoryCursor(text: text) else { throw Problem.invalidCursor(text) }
        return min(start, cursor)
    }

    /// The job's schedules, what it has yet to start, and what prevents that.
    private func pendingWork(
        of record: ObjectRecord,
        _ job: Job,
        first: (record: ObjectRecord, job: Job),
        as caller: Caller
    ) async throws -> HistoryFacts {
        let now = master.clock.now
        let timeline = try await why.timeline(of: first.record, first.job)
        let schedule = timeline.scheduleInForce(at: now, of: job)
        var common = WhyFacts(of: record, job, at: now, by: schedule, now: now)
        common.cursor = try await master.store.cursors(of: [first.record.uid])[first.record.uid]
        common.waiting = try await master.store.pendingStarts(of: record.uid)
        common.placement = Placement(of: record, job, among: master.members)
        // `HistoryFacts` sets `isExpected` for each scheduled time.
        if job.spec.isFollower { common.chainRoot = (first.record.key.name, isExpected: false) }
        if !common.waiting.isEmpty {
            common.openRuns = try await master.runsInProgress(of: record.uid)
        }
        let unclaimed = timeline.next(after: common.cursor ?? first.record.createdAt) ?? .endOfTime
        if !common.waiting.isEmpty || unclaimed <= now {
            common.waits = try await master.waitReader(for: caller).waits(of: record, job)
        }
        var facts = HistoryFacts(common, along: timeline)
        facts.chainTimes = Set(try await why.chainTimes(of: job, first: first))
        return facts
    }

    /// Adds the runs of about `limit` scheduled times up to `end`.
    private func addRuns(
        of job: UID,
        through end: Instant,
        limit: Int,
        to facts: inout HistoryFacts
    ) async throws {
        // With one run per time, two extra leave more than a page after the oldest is dropped.
        var filter = RunFilter.matching(job: job, through: end, limit: max(limit, 50) + 2)
        filter.isByScheduledTime = true
        var runCount = 0
        for read in 1...Self.readLimit {
            let runs = try await master.runs(filter)
            var times = Dictionary(grouping: runs, by: \.key.scheduledTime)
            let isFull = runs.count == filter.limit
            // The oldest time of a full read may have more runs. Drop it if there are others.
            if isFull, let last = runs.last {
                let time = last.key.scheduledTime
                if times.count > 1 {
                    times.removeValue(forKey: time)
                } else {
                    times[time] = try await completing(runs, of: last.key.unsharded)
                }
            }
            facts.runs.merge(times) { $1 }
            runCount += times.values.joined().count
            guard isFull, let oldest = times.keys.min() else { break }
            guard facts.runs.count < limit, read < Self.readLimit, runCount < Self.shardLimit else {
                facts.markUnread(before: oldest)
                break
            }
            filter.through = oldest - .milliseconds(1)
            filter.limit = max(filter.limit, Self.pageLimit)
        }
        let open = facts.runs.values.joined().filter(\.state.isOpen).sorted { $0.id > $1.id }
        if !open.isEmpty { facts.common.liveSessions = try await master.liveSessions() }
        for run in open.filter(\.outlivesNode).prefix(Self.logLimit) {
            facts.podWaits[run.key.scheduledTime] = await why.podWaitReason(run)
        }
    }

    /// Adds the runs that decide the outcome to a `sample` of the runs of one scheduled time.
    private func completing(_ sample: [RunRecord], of key: RunKey) async throws -> [RunRecord] {
        let time = key.scheduledTime
        var filter = RunFilter.matching(job: key.job, from: time, through: time)
        filter.isForDisplay = true
        let step = try await master.store.steps(of: [key])[0]
        guard let step, step.shards.count > 0 else {
            filter.limit = Self.shardLimit
            return try await master.runs(filter)
        }
        filter.states = [.open]
        var more = step.isFinished ? [] : try await master.runs(filter)
        if let failed = try await master.store.failedPart(of: step, key) { more.append(failed) }
        var seen: Set<RunID> = []
        return (more + sample).filter { seen.insert($0.id).inserted }
    }

    /// The newest skips up to `end`, including one that `end` falls into.
    private func skips(
        of job: UID,
        through end: Instant,
        limit: Int,
        _ facts: inout HistoryFacts
    ) async throws -> [SkipRange] {
        let older = try await master.store.newestSkips(of: job, through: end, limit: limit + 1)
        if older.count > limit, let last = older.last {
            // A range begins just after `from`, but never later than `through`.
            let oldestCovered = min(last.through, last.from + .milliseconds(1))
            facts.markUnread(before: oldestCovered)
        }
        return try await why.skips(of: job, covering: end).skips.filter { $0.through > end } + older
    }

    private func addSteps(
        of job: UID,
        through end: Instant,
        limit: Int,
        to facts: inout HistoryFacts
    ) async throws {
        guard JobFlow(facts.common.job) != nil else { return }
        let all = facts.recordedTimes.union(facts.skips.map(\.through)).filter { $0 <= end }
        let times = all.sorted(by: >).prefix(limit)
        guard let oldest = times.last else { return }
        if all.count > limit { facts.markUnread(before: oldest) }
        let keys = times.map { RunKey(job: job, scheduledTime: $0) }
        let steps = try await master.store.steps(of: keys)
        for (time, step) in zip(times, steps) { facts.steps[time] = step }
    }

    /// The job's retained versions, whose number is limited, as `caller` may see them.
    private func versions(of name: String, as caller: Caller) async throws -> [JobVersionView] {
        var found: [JobVersionView] = []
        while true {
            let before = found.last?.head.version ?? .max
            let page = try await operations.jobs.versions(of: name, before: before, as: caller)
            found += page.items.map(\.content)
            if page.next == nil || page.items.isEmpty { return found }
        }
    }

    /// The page, with shard counts, open approvals and the last log lines of the newest failures.
    private func view(of history: JobHistory, _ facts: HistoryFacts) async -> JobHistoryView {
        let deciding = history.entries.map { entry in
            facts.runs[entry.at]?.first { $0.id == entry.run }
        }
        let failures = deciding.compactMap(\.self).filter { RunState.failures.contains($0.state) }
        let lines = await master.logs.lastLines(of: Array(failures.prefix(Self.logLimit)))
        var page = JobHistoryView()
        page.next = history.next?.text
        for (var entry, run) in zip(history.entries, deciding) {
            if let run, let index = entry.runs.firstIndex(where: { $0.id == run.id }) {
                entry.runs[index].lastLine = lines[run.id]
                if run.cause.isShard, let step = facts.steps[entry.at], step.shards.count > 0 {
                    let failed = RunState.failures.contains(run.state) ? run.id : nil
                    entry.runs[index].shards = RunView.Parts(step, failedRun: failed)
                }
                if run.state.isOpen {
                    entry.runs[index].approval = RunView.Approval(run, of: facts.common.job.spec)
                }
            }
            page.items.append(Encoded(entry))
        }
        return page
    }
}
