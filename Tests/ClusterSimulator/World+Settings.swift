// What `Trouble.settings` adds: edits of every field of a schedule, and a backlog.

internal import StoreFixtures
internal import CronEval
internal import LockLease
internal import Manifests
internal import Vocabulary

extension World {
    /// The starts of the backlog, which is kept short, since every call to the store looks at it.
    static let backlog = 10
    private static let calendar = "freeze"

    /// The periods of the calendar, in milliseconds since 1970: the first 20 minutes of each of
    /// six consecutive hours, beginning with the hour of the epoch.
    var blackouts: [Range<Int64>] {
        let first = epoch.unixMilliseconds / .hours(1)
        return (first..<first + 6).map { Int64.hours($0)..<Int64.hours($0) + Int64.minutes(20) }
    }

    func makeCalendarAndBacklog() {
        var freeze = CalendarSpec()
        freeze.calendar.periods = blackouts.compactMap { period in
            let ends = [period.lowerBound, period.upperBound].map { Instant(unixMilliseconds: $0) }
            return try? CalendarPeriod(parsing: "\(ends[0])..\(ends[1])")
        }
        master?.create(Self.calendar, freeze)
        var spec = JobSpec(task: .shell(ShellTask(command: TaskBehaviour().command)))
        spec.overlap = .allow(limit: nil)
        // No node has this tag, so the job's starts keep waiting.
        spec.selector.tags = ["rack": "none"]
        master?.create("backlog", Job(spec: spec), uid: UID("backlog"))
        after(.seconds(30), "backlog") { [unowned self] in
            for _ in 0..<Self.backlog { master?.startByHand("backlog") }
        }
    }

    /// `rules` with some of their fields changed.
    func edited(_ rules: ScheduleRules, at now: Instant) -> ScheduleRules {
        // Half of the bounds are removed, and the others lie `seconds` from now.
        func bound(_ seconds: ClosedRange<Int64>) -> ScheduleBounds.Bound? {
            happens(50) ? nil : .instant(Instant(unixSeconds: now.unixSeconds + draw(seconds)))
        }
        var rules = rules
        if happens(60) { rules.jitter = pick([.zero, .seconds(40), .seconds(600)]) }
        if happens(25) { rules.bounds.first = bound(-600...600) }
        if happens(25) { rules.bounds.last = bound(-600...3_600) }
        if happens(25) { rules.clockChanges.gap = pick([nil, .next, .skip]) }
        if happens(25) { rules.clockChanges.overlap = pick([nil, .first, .last, .both]) }
        // A master refuses a job whose calendar is not there.
        let key = ObjectKey(tenant: SimulatedMaster.tenant, kind: .calendar, name: Self.calendar)
        if happens(25), store.model.object(key) != nil {
            rules.calendar = happens(50) ? nil : CalendarUse(except: [Self.calendar])
        }
        return rules
    }
}
