// A node's calendars, and how plans (compiled job schedules) are built from them.

internal import CronEval
internal import LockLease
internal import Vocabulary

/// Calendars by name, and the plans that refer to each name, even if that calendar is missing.
struct CalendarTable: Sendable {
    private var entries: [ObjectKey: CalendarEntry] = [:]
    private var users: [ObjectKey: Set<JobPlan.Index>] = [:]  // The inverse of `uses`.
    private var uses: [JobPlan.Index: [ObjectKey]] = [:]

    subscript(name: String, in tenant: String) -> CalendarEntry? {
        entries[Self.key(name, tenant)]
    }

    var names: Set<ObjectKey> { Set(entries.keys) }

    /// Stores `entry` if it is newer than the known one, and returns whether it was.
    mutating func put(_ entry: CalendarEntry) -> Bool {
        if let known = entries[entry.name], known.revision >= entry.revision { return false }
        entries[entry.name] = entry
        return true
    }

    /// Stores `entry` from a full load of the job list, and returns whether it differs.
    ///
    /// It may be older than the known entry, since the history may have been rolled back.
    mutating func load(_ entry: CalendarEntry) -> Bool {
        entries.updateValue(entry, forKey: entry.name) != entry
    }

    /// Removes the calendar, and returns whether it existed.
    mutating func remove(_ name: ObjectKey) -> Bool {
        entries.removeValue(forKey: name) != nil
    }

    /// The plans that use the calendar, sorted so that the same events yield the same actions.
    func plans(using name: ObjectKey) -> [JobPlan.Index] {
        (users[name] ?? []).sorted()
    }

    mutating func record(_ plan: JobPlan.Index, uses use: CalendarUse?, in tenant: String) {
        for name in uses.removeValue(forKey: plan) ?? [] {
            users[name]?.remove(plan)
            if users[name]?.isEmpty == true { users[name] = nil }
        }
        guard let use else { return }
        let names = use.names.map { Self.key($0, tenant) }
        uses[plan] = names
        for name in names { users[name, default: []].insert(plan) }
    }

    /// The current versions of the calendars that `use` names; missing calendars are omitted.
    func versions(of use: CalendarUse?, in tenant: String) -> [CalendarVersion] {
        (use?.names ?? []).compactMap { name in
            self[name, in: tenant].map { CalendarVersion(name: name, digest: $0.digest) }
        }
    }

    private static func key(_ name: String, _ tenant: String) -> ObjectKey {
        ObjectKey(tenant: tenant, kind: .calendar, name: name)
    }
}

extension PlanLibrary {
    /// Compiles a job's schedule history into `plan.spans`, each a time range with one schedule.
    ///
    /// A new span begins where the job or one of its calendars changed. Schedules are
    /// reference-counted, and the caller must release those of the plan's former spans.
    mutating func compile(_ outline: JobOutline, into plan: inout JobPlan) {
        plan.spans = []
        plan.compileError = nil
        plan.lastEraEnd = outline.job.eras.map(\.until).max()
        var start = Instant.startOfTime
        for period in outline.job.periods {
            compile(period, of: outline.job, after: start, into: &plan)
            start = period.through
        }
        let isScheduled = plan.lastEraEnd != nil || plan.spans.contains { $0.schedule != nil }
        plan.hasTimes = plan.compileError == nil && isScheduled
        plan.uncertainThrough = outline.job.uncertainThrough
        plan.calendars = calendars.versions(of: outline.job.spec.rules.calendar, in: plan.tenant)
    }

    private mutating func compile(
        _ period: JobPeriod,
        of job: Job,
        after start: Instant,
        into plan: inout JobPlan
    ) {
        func append(_ schedule: ScheduleLibrary.Index?, through: Instant) {
            plan.spans.append(
                .init(schedule: schedule, isPaused: period.isPaused, through: through)
            )
        }
        guard let text = period.schedule else { return append(nil, through: period.through) }
        func acquire(_ calendar: ScheduleLibrary.KeyedRule?) -> ScheduleLibrary.Index? {
            do throws(ScheduleError) {
                return try schedules.acquire(
                    text,
                    zone: period.timeZone,
                    rules: period.rules,
                    jitterChanges: job.jitterChanges,
                    calendar: calendar
                )
            } catch {
                plan.compileError = plan.compileError ?? error.description
                return nil
            }
        }
        guard let use = period.rules.calendar else {
            return append(acquire(nil), through: period.through)
        }
        let missing = use.names.filter { calendars[$0, in: plan.tenant] == nil }
        guard missing.isEmpty else {
            // A past period's calendars may have been deleted, but the current ones must exist.
            if !period.isPast, plan.compileError == nil {
                plan.compileError = "there is no calendar \(missing.joined(separator: ", "))"
            }
            return append(nil, through: period.through)
        }
        let named = use.names.compactMap { calendars[$0, in: plan.tenant] }
        let pieces = use.spans(after: start, through: period.through, of: named.map(\.calendar))
        for piece in pieces {
            let schedule = piece.versions.flatMap { versions in
                let key = ScheduleLibrary.RuleKey(
                    digests: named.map(\.digest),
                    versions: versions,
                    hasOnly: use.only != nil,
                    shift: use.shift
                )
                return acquire((key, { use.rule(zip(named, versions).map { $0.calendar[$1] }) }))
            }
            append(schedule, through: piece.through)  // It is `nil` before a calendar exists.
        }
        // A calendar's last change ends an era (a past period with a replaced schedule) too.
        guard let cut = pieces.dropLast().last?.through else { return }
        plan.lastEraEnd = max(plan.lastEraEnd ?? cut, cut)
    }
}
