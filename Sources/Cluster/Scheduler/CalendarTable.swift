// A node's calendars, and the plans (compiled job schedules) that use them.

internal import CronEval
internal import LockLease
internal import Vocabulary

/// Calendars by name, and the plans that refer to each name, even if that calendar is missing.
struct CalendarTable: Sendable {
    private var entries: [ObjectKey: CalendarEntry] = [:]
    private var users: [ObjectKey: Set<JobPlan.Index>] = [:]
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
        guard entries[entry.name] != entry else { return false }
        entries[entry.name] = entry
        return true
    }

    /// Removes the calendar, and returns whether it existed.
    mutating func remove(_ name: ObjectKey) -> Bool {
        entries.removeValue(forKey: name) != nil
    }

    /// The plans that use the calendar, sorted so that the same events yield the same actions.
    func plans(using name: ObjectKey) -> [JobPlan.Index] {
        (users[name] ?? []).sorted()
    }

    /// Records which calendars `plan` now uses.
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

/// Compiles the periods of a job's schedule history, splitting them where its calendars changed.
struct SpanCompiler {
    /// The scheduling part of the job's definition.
    let outline: JobOutline
    let calendars: CalendarTable
    private(set) var spans: [JobPlan.Span] = []
    /// Why the job cannot be scheduled: an invalid schedule or a missing calendar.
    private(set) var compileError: String?
    /// The end of the latest period that an edit of the job or of its calendars has closed.
    private(set) var lastEraEnd: Instant?

    init(outline: JobOutline, calendars: CalendarTable) {
        self.outline = outline
        self.calendars = calendars
        lastEraEnd = outline.job.eras.map(\.until).max()
    }

    /// Acquires a shared schedule for every period; the spans' owner must release them.
    mutating func compile(with library: inout ScheduleLibrary) {
        var start = Instant.startOfTime
        for period in outline.job.periods {
            if let text = period.schedule, let use = period.rules.calendar {
                compile(text, period, use, after: start, with: &library)
            } else {
                let schedule = period.schedule.flatMap {
                    acquireSchedule($0, period, nil, &library)
                }
                append(schedule, period, through: period.through)
            }
            start = period.through
        }
    }

    private mutating func compile(
        _ text: String,
        _ period: JobPeriod,
        _ use: CalendarUse,
        after start: Instant,
        with library: inout ScheduleLibrary
    ) {
        let tenant = outline.tenant
        let missing = use.names.filter { calendars[$0, in: tenant] == nil }
        guard missing.isEmpty else {
            // A past period's calendars may have been deleted, but the current ones must exist.
            if !period.isPast {
                compileError =
                    compileError ?? "there is no calendar \(missing.joined(separator: ", "))"
            }
            return append(nil, period, through: period.through)
        }
        let named = use.names.compactMap { calendars[$0, in: tenant] }
        let pieces = use.spans(
            after: start,
            through: period.through,
            of: named.map(\.calendar)
        )
        for piece in pieces {
            var schedule: ScheduleLibrary.Index?
            if let indexes = piece.versions {
                let states = zip(named, indexes).map {
                    ScheduleLibrary.RuleKey.State(digest: $0.digest, position: $1)
                }
                let key = ScheduleLibrary.RuleKey(
                    states: states,
                    hasOnly: use.only != nil,
                    shift: use.shift
                )
                let rule = { use.rule(zip(named, indexes).map { $0.calendar[$1] }) }
                schedule = acquireSchedule(text, period, (key, rule), &library)
            }
            append(schedule, period, through: piece.through)
        }
        if let cut = pieces.dropLast().last?.through { lastEraEnd = max(lastEraEnd ?? cut, cut) }
    }

    private mutating func acquireSchedule(
        _ text: String,
        _ period: JobPeriod,
        _ calendar: (key: ScheduleLibrary.RuleKey, rule: () -> CalendarRule)?,
        _ library: inout ScheduleLibrary
    ) -> ScheduleLibrary.Index? {
        do throws(ScheduleError) {
            return try library.acquire(
                text,
                zone: period.timeZone,
                rules: period.rules,
                jitterChanges: outline.job.jitterChanges,
                calendar: calendar
            )
        } catch {
            compileError = compileError ?? error.description
            return nil
        }
    }

    private mutating func append(
        _ schedule: ScheduleLibrary.Index?,
        _ period: JobPeriod,
        through: Instant
    ) {
        spans.append(
            JobPlan.Span(schedule: schedule, isPaused: period.isPaused, through: through)
        )
    }
}
