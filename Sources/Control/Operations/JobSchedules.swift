// Compiles job schedules from this member's replica.

package import API
package import CronEval
internal import LockLease
package import Vocabulary

/// Compiles schedules with the calendars that they use.
package struct JobSchedules: Sendable {
    package let calendars: CalendarCache
    package let zones: ZoneCatalog

    package init(calendars: CalendarCache, zones: ZoneCatalog) {
        (self.calendars, self.zones) = (calendars, zones)
    }

    /// The compiled schedule of a job, or `nil` if it has none or one of its calendars is missing.
    package func schedule(of record: ObjectRecord, _ job: Job) async throws -> Schedule? {
        var rule: CalendarRule?
        if let use = job.spec.rules.calendar {
            let found = try await calendars.all(of: use, in: record.key.tenant)
            guard found.count == use.names.count else { return nil }
            rule = use.rule(use.names.compactMap { found[$0]?.current })
        }
        return job.schedule(uid: record.uid, under: rule, in: zones)
    }
}

extension ZoneCatalog {
    /// Compiles `text` without a job's rules; `nil` if it is missing or invalid.
    func schedule(_ text: String?, zone: String, seed: String) -> Schedule? {
        guard let text else { return nil }
        return ifValid { try Schedule(parsing: text, zone: zone, in: self, seed: seed) }
    }

    /// Compiles `text` under the rules and calendars of `job`; `nil` if it is missing or invalid.
    func schedule(
        _ text: String?,
        zone: String,
        of job: UID,
        _ rules: ScheduleRules,
        _ days: CalendarRule?
    ) -> Schedule? {
        guard let text else { return nil }
        let id = job.text
        return ifValid { () throws -> Schedule in
            try .init(parsing: text, zone: zone, in: self, seed: id, rules: rules, calendar: days)
        }
    }
}

extension Job {
    /// The job's compiled schedule, if it has one; `rule` combines its calendars.
    func schedule(uid: UID, under rule: CalendarRule?, in zones: ZoneCatalog) -> Schedule? {
        zones.schedule(spec.schedule, zone: spec.timeZone, of: uid, spec.rules, rule)?
            .following(jitterChanges, seed: uid.text, in: zones)
    }

    /// The first time of `schedule` after `instant` that no pause covers.
    package func next(after instant: Instant, by schedule: Schedule?) -> Instant? {
        let pause = pause.flatMap { instant <= $0.end ? $0 : nil }
        // Search from the end of the pause, if there is one; an endless pause leaves no time.
        guard let start = pause == nil ? instant : pause?.until else { return nil }
        return next(after: start, by: schedule, besides: plannedPauses)
    }

    /// The first scheduled time after `cursor` under the job's present schedule and pauses.
    package func firstUnclaimed(after cursor: Instant, by schedule: Schedule?) -> Instant? {
        next(after: max(cursor, eras.last?.until ?? cursor), by: schedule)
    }

    /// The first time of `schedule` after `instant` that none of `pauses` covers, and that was not
    /// decided ahead of time.
    package func next(
        after instant: Instant,
        by schedule: Schedule?,
        besides pauses: [Pause]
    ) -> Instant? {
        var due = schedule?.next(after: instant)
        while let time = due,
            let end = Pause.inForce(nil, planned: pauses, at: time)?.end
                ?? decidedAhead.first(where: { $0.contains(time) })?.through
        { due = end == .endOfTime ? nil : schedule?.next(after: end) }
        return due
    }
}

extension Editor {
    /// The time after which the job's schedule can start it: now, unless a clock was ahead.
    package func firstOpenTime(of uid: UID, _ job: Job) async throws -> Instant {
        let cursor = try await store.cursors(of: [uid])[uid]
        return cursor.flatMap { job.decided(by: $0, aheadOf: clock.now) } ?? clock.now
    }
}

extension ScheduleView {
    /// Creates the preview of `schedule` that is shown when `job` is saved.
    ///
    /// No time up to `start` is listed.
    package init(_ schedule: Schedule, of job: Job, at now: Instant, startingAfter start: Instant) {
        self.init(schedule, at: now)
        let starts = sequence(first: max(now, start)) { job.next(after: $0, by: schedule) }
        items = Array(starts.dropFirst().prefix(3))
    }
}
