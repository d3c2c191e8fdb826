internal import CronEval
internal import Fields
internal import Vocabulary

/// Checks that a job's schedule and time zone are valid, and that the job will ever be due.
enum ScheduleCheck {
    /// Moves a `CRON_TZ=` prefix of the schedule into the zone, and checks both.
    ///
    /// A stored spec was checked when written, so it is decoded without `zones` and these checks.
    static func complete(_ spec: inout JobSpec, _ members: MappingMembers<JobSpec>) {
        let written = spec
        if let (zone, body) = spec.schedule.flatMap(split) {
            spec.schedule = body
            let hasZone = members.isRead(\.timeZone)
            if !hasZone { spec.timeZone = zone }
            if spec.timeZone != zone {
                members.location(of: \.schedules).report(
                    Reasons.jobs.twoTimeZones(zone, spec.timeZone),
                    span: 0..<(written.schedule?.count ?? 0) - body.count
                )
            }
        }
        guard let zones = members.location.context.zones else { return }
        let isZoneValid =
            !members.isRead(\.timeZone)
            || isZone(written.timeZone, in: zones, at: members.location(of: \.timeZone))
        if isZoneValid { checkBounds(of: spec, in: zones, MappingMembers(members)) }
        guard let text = written.schedule, let body = spec.schedule else { return }
        let zone = isZoneValid ? written.timeZone : "UTC"
        check(text, zone: zone, in: zones, at: members.location(of: \.schedules))
        for text in Schedule.alternatives(in: body) {
            check(spec.rules, of: text, MappingMembers(members))
        }
    }

    /// Takes `CRON_TZ=zone` or `TZ=zone` off the front; `nil` if there is none.
    static func split(_ text: String) -> (zone: String, body: String)? {
        let trimmed = text.drop { $0 == " " || $0 == "\t" }
        guard let prefix = ["CRON_TZ=", "TZ="].first(where: trimmed.hasPrefix) else { return nil }
        let rest = trimmed.dropFirst(prefix.count)
        let zone = rest.prefix { $0 != " " && $0 != "\t" }
        let body = rest[zone.endIndex...].drop { $0 == " " || $0 == "\t" }
        return (String(zone), String(body))
    }

    /// Returns whether `zone` is a known time zone, and reports an error if it is not.
    private static func isZone(
        _ zone: String,
        in zones: ZoneCatalog,
        at location: DocumentLocation
    ) -> Bool {
        do throws(ScheduleError) {
            // The expression is valid, so only the zone can cause an error.
            _ = try Schedule(parsing: "0 0 1 1 *", zone: zone, in: zones)
            return true
        } catch {
            location.report(error.detail)
            return false
        }
    }

    /// Reports an error if the schedule is never due between `first_day` and `last_day`.
    private static func checkBounds(
        of spec: JobSpec,
        in zones: ZoneCatalog,
        _ members: MappingMembers<ScheduleRules>
    ) {
        let bounds = spec.rules.bounds
        guard !bounds.isUnbounded, let text = spec.schedule else { return }
        let location = members.location(of: bounds.last == nil ? \.bounds.first : \.bounds.last)
        func parsed(_ text: String) -> Schedule? {
            ifValid { try Schedule(parsing: text, zone: spec.timeZone, in: zones) }
        }
        // The times of a schedule with `H` (which does not parse without a seed) or a calendar
        // shift are not known here, so `@every 1s` stands in and only the bounds are checked.
        let exact = spec.rules.calendar?.shift == nil ? parsed(text) : nil
        guard let schedule = exact ?? parsed("@every 1s") else { return }
        // The time from which an interval counts (its anchor) is chosen later, so try both.
        let anchored = modified(bounds) { $0.anchor = bounds.anchor ?? .firstDay }
        if [bounds, anchored].allSatisfy({ schedule.within($0).next(after: .epoch) == nil }) {
            location.report(Reasons.jobs.boundsEmpty())
        }
    }

    /// Reports rules that could never have an effect, since they indicate a misunderstanding.
    private static func check(
        _ rules: ScheduleRules,
        of body: String,
        _ members: MappingMembers<ScheduleRules>
    ) {
        if rules.calendar?.shift != nil, body.hasPrefix("@every") {
            let location = members.location(of: \.calendar)[CalendarUse.name(of: \.shift)]
            location.report(Reasons.jobs.shiftWithoutDays())
        }
        if rules.clockChanges != .standard,
            let word = ["@every", "@at"].first(where: body.hasPrefix)
        {
            members.report(\.clockChanges, Reasons.jobs.dstWithoutClock(word))
        }
    }

    /// Reports an error if `text` cannot be parsed in `zone`, or is never due.
    static func check(
        _ text: String,
        zone: String,
        in zones: ZoneCatalog,
        at location: DocumentLocation
    ) {
        do throws(ScheduleError) {
            // The seed for `H` does not matter here: any seed gives the same errors.
            let schedule = try Schedule(parsing: text, zone: zone, in: zones, seed: "0")
            guard schedule.neverFires else { return }
            location.report(Reasons.jobs.neverDue(Value.string(text).forDisplay))
        } catch {
            // A schedule is ASCII, so byte offsets equal character offsets.
            let start = max(0, error.column - 1)
            location.report(error.reason, span: (start..<start + error.length).nonEmpty)
        }
    }
}
