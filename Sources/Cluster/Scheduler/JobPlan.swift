// Plans: the compiled schedules and rules shared by jobs with the same outline.
//
// An outline is the part of a job's definition that scheduling needs.

internal import LockLease
internal import Vocabulary

/// A job's outline (its scheduling fields) with the schedules compiled, to compute due times.
struct JobPlan: Sendable {
    typealias Index = Int

    /// A period of the job's history with one schedule, which ends at `through`.
    struct Span: Sendable {
        let schedule: ScheduleLibrary.Index?
        let isPaused: Bool
        let through: Instant
    }

    /// The rules for scheduled times at which no run was started in time.
    struct Misfires: Sendable {
        let policy: MisfirePolicy
        let startDeadline: Duration
        let catchUpWindow: Duration
        let storeLoss: StoreLossPolicy

        init(_ spec: JobSpec) {
            policy = spec.misfire
            startDeadline = spec.startDeadline
            catchUpWindow = spec.catchUpWindow
            storeLoss = spec.storeLoss
        }
    }

    /// An outline on the heap with its hash cached, kept only if it will be needed again.
    final class HashedOutline: Hashable, Sendable {
        let outline: JobOutline
        private let hash: Int

        init(_ outline: JobOutline) {
            self.outline = outline
            hash = outline.hashValue
        }

        func hash(into hasher: inout Hasher) { hasher.combine(hash) }

        static func == (lhs: HashedOutline, rhs: HashedOutline) -> Bool {
            lhs === rhs || (lhs.hash == rhs.hash && lhs.outline == rhs.outline)
        }
    }

    let tenant: String
    /// The time zone that jobs running after this one inherit, set even if it has no schedule.
    let timeZone: String
    /// Identifies the nodes that may run the job, and their order.
    let rankingGroup: RankingGroup
    let misfires: Misfires
    let pause: Pause?
    let plannedPauses: [Pause]
    let hasTimers: Bool
    /// The outline, if the plan is shared or must be recompiled when calendars change.
    var kept: HashedOutline?
    var spans: [Span] = []
    /// The error that keeps the plan's jobs from being scheduled.
    var compileError: String?
    /// Whether all schedules could be parsed and the job can ever be due.
    var hasTimes = false
    /// The end of the latest era, a past period whose schedule an edit has replaced.
    var lastEraEnd: Instant?
    /// The time up to which the schedule is uncertain, because older eras were dropped.
    var uncertainThrough: Instant?
    /// The kind of worker process that must be connected to run the job; `nil` if it needs none.
    var worker: WorkerRequirement?
    /// The calendar versions that scheduled times are computed from, which claims include.
    var calendars: [CalendarVersion] = []
    /// The number of jobs that use this plan.
    var users = 1

    /// The pause during which nothing may be claimed at `now`.
    func pause(at now: Instant) -> Pause? { Pause.inForce(pause, planned: plannedPauses, at: now) }
}

/// All plans, shared between jobs and freed when their last job releases them.
///
/// A job that was edited or is paused has its own history, and so its own plan.
struct PlanLibrary: Sendable {
    var schedules: ScheduleLibrary
    var calendars = CalendarTable()
    /// A plan without users is vacant.
    private var plans: [JobPlan] = []
    private var shared: [JobPlan.HashedOutline: JobPlan.Index] = [:]
    private var vacant: [JobPlan.Index] = []

    private(set) var timerCount = 0

    /// The number of plans of each tenant that has jobs, and of each handler in workers.
    private(set) var countByTenant: [String: Int] = [:]
    private var countByHandler: [WorkerRequirement: Int] = [:]

    init(_ schedules: ScheduleLibrary) { self.schedules = schedules }

    var count: Int { plans.count - vacant.count }

    subscript(index: JobPlan.Index) -> JobPlan { plans[index] }

    /// Reads `hasTimes` without copying the plan, since it is read for very many jobs.
    func hasTimes(_ index: JobPlan.Index) -> Bool { plans[index].hasTimes }
    func pause(of index: JobPlan.Index, at now: Instant) -> Pause? { plans[index].pause(at: now) }
    func rankingGroup(of index: JobPlan.Index) -> RankingGroup { plans[index].rankingGroup }
    func lastEraEnd(of index: JobPlan.Index) -> Instant? { plans[index].lastEraEnd }
    func tenant(of index: JobPlan.Index) -> String { plans[index].tenant }

    func compileError(of index: JobPlan.Index) -> String? { plans[index].compileError }

    /// Whether nothing may be claimed under the plan at `now`.
    func isPaused(_ index: JobPlan.Index, at now: Instant) -> Bool {
        (plans[index].pause != nil || !plans[index].plannedPauses.isEmpty)
            && pause(of: index, at: now) != nil
    }

    /// The plan's schedule, if it has exactly one and was never edited or paused.
    func onlySchedule(of index: JobPlan.Index) -> ScheduleLibrary.Index? {
        let plan = plans[index]
        guard plan.hasTimes, plan.pause == nil, plan.lastEraEnd == nil, plan.spans.count == 1,
            !plan.spans[0].isPaused
        else { return nil }
        return plan.spans[0].schedule
    }

    /// Retains and returns the plan for `outline`, reusing what is already compiled.
    ///
    /// Returns `nil` if all plan indexes are in use.
    mutating func acquire(_ outline: JobOutline, _ ranking: inout Ranking) -> JobPlan.Index? {
        let isShared = outline.job.eras.isEmpty && outline.job.pause == nil
        let rules = [outline.job.spec.rules] + outline.job.eras.map(\.rules)
        let usesCalendars = rules.contains { $0.calendar?.names.isEmpty == false }
        let kept = isShared || usesCalendars ? JobPlan.HashedOutline(outline) : nil
        if isShared, let kept, let index = shared[kept] {
            plans[index].users += 1
            return index
        }
        guard !vacant.isEmpty || plans.count < JobTable.planLimit else { return nil }
        var plan = JobPlan(
            tenant: outline.tenant,
            timeZone: outline.job.spec.timeZone,
            rankingGroup: ranking.acquire(outline.job.spec, in: outline.tenant),
            misfires: JobPlan.Misfires(outline.job.spec),
            pause: outline.job.pause,
            plannedPauses: outline.job.plannedPauses,
            hasTimers: outline.job.spec.timers != nil,
            kept: kept,
            worker: WorkerRequirement(of: outline.job.spec.task, in: outline.tenant)
        )
        compile(outline, into: &plan)
        // Keep the outline, to compile an invalid plan again when the time zones change.
        if plan.compileError != nil { plan.kept = kept ?? JobPlan.HashedOutline(outline) }
        add(1, toCountsOf: plan)
        let index = vacant.popLast() ?? plans.count
        if index == plans.count { plans.append(plan) } else { plans[index] = plan }
        if isShared, let kept { shared[kept] = index }
        calendars.record(index, uses: outline.job.spec.rules.calendar, in: outline.tenant)
        return index
    }

    private mutating func add(_ number: Int, toCountsOf plan: JobPlan) {
        if plan.hasTimers { timerCount += number }
        let ofTenant = countByTenant[plan.tenant, default: 0] + number
        countByTenant[plan.tenant] = ofTenant > 0 ? ofTenant : nil
        guard let need = plan.worker else { return }
        let ofHandler = countByHandler[need, default: 0] + number
        countByHandler[need] = ofHandler > 0 ? ofHandler : nil
    }

    /// Whether several jobs use this plan, or another plan uses the same worker handler.
    func sharesHandler(_ index: JobPlan.Index) -> Bool {
        if plans[index].users > 1 { return true }
        guard let worker = plans[index].worker else { return false }
        return countByHandler[worker] != 1
    }

    mutating func retain(_ index: JobPlan.Index, by count: Int = 1) {
        plans[index].users += count
    }

    /// Drops `count` references to the plan, and frees it if none remain.
    mutating func release(_ index: JobPlan.Index, by count: Int = 1, _ ranking: inout Ranking) {
        plans[index].users -= count
        guard plans[index].users <= 0 else { return }
        let plan = plans[index]
        plans[index].spans = []
        plans[index].calendars = []
        plans[index].kept = nil
        vacant.append(index)
        add(-1, toCountsOf: plan)
        if let kept = plan.kept {
            if shared[kept] == index { shared[kept] = nil }
            calendars.record(index, uses: nil, in: "")  // The plan now uses no calendars.
        }
        ranking.release(plan.rankingGroup, handler: plan.worker?.handler)
        releaseSchedules(of: plan)
    }

    /// The plans that cannot be scheduled because they failed to compile.
    var invalid: [JobPlan.Index] {
        plans.indices.filter { plans[$0].users > 0 && plans[$0].compileError != nil }
    }

    /// Reads the schedules anew, because a calendar or a time zone has changed.
    mutating func recompile(_ index: JobPlan.Index) {
        let old = plans[index]
        guard let outline = old.kept?.outline else { return }
        var plan = old
        compile(outline, into: &plan)
        plans[index] = plan
        releaseSchedules(of: old)
    }

    private mutating func releaseSchedules(of plan: JobPlan) {
        for schedule in plan.spans.compactMap(\.schedule) { schedules.release(schedule) }
    }

    /// The plans' size in bytes, with 32 for each array's header, but without the kept outlines.
    var footprint: Int {
        let spans = plans.reduce(0) { sum, plan in
            sum + 32 + plan.spans.capacity * MemoryLayout<JobPlan.Span>.stride
        }
        return plans.capacity * MemoryLayout<JobPlan>.stride + spans
    }
}

// MARK: Scheduled times

extension PlanLibrary {
    /// The first scheduled time after `time`, whether paused or not.
    mutating func next(of index: JobPlan.Index, for seed: JobSeed, after time: Instant) -> Instant?
    {
        var start = time
        for spanIndex in plans[index].spans.indices {
            let through = plans[index].spans[spanIndex].through
            guard through > start else { continue }
            if let schedule = plans[index].spans[spanIndex].schedule,
                let fire = schedules.next(schedule, for: seed, after: start), fire <= through
            {
                return fire
            }
            start = through
        }
        return nil
    }

    /// The plan's past and current schedules, as they apply to the job with `seed`.
    func timeline(of index: JobPlan.Index, for seed: JobSeed) -> Timeline {
        let plan = plans[index]
        return Timeline(
            periods: plan.spans.map { span in
                Timeline.Period(
                    schedule: span.schedule.flatMap { schedules.schedule($0, for: seed) },
                    isPaused: span.isPaused,
                    through: span.through
                )
            },
            lastEraEnd: plan.lastEraEnd,
            uncertainThrough: plan.uncertainThrough
        )
    }
}
