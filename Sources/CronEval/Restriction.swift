// Calendars, bounds and jitter, which modify the fire times of a schedule's text.

internal import Vocabulary

/// Filters fire times by calendar days and blackout periods, then delays them by the jitter.
struct Restriction: Sendable {
    /// Unix seconds that hold all fires: from before 1970 to twice `Grid.last`, which is in ms.
    private static let allSeconds: Range<Int64> = -100_000..<(Grid.last / 500)

    var calendar: CalendarRule?
    var blackouts = ExcludedPeriods()
    /// Added to every fire, unless there are ``periods``.
    var delay = Duration.zero
    /// The delay for each range of scheduled times; empty unless the jitter has been edited.
    var periods: [DelayPeriod] = []
    /// The schedules of a list such as `A | B`; if present, their union supplies the fire times.
    var alternatives: [Schedule] = []
    /// The schedule's first and last day, which are enforced as `blackouts` before and after them.
    private(set) var bounds = ScheduleBounds()

    mutating func setBounds(_ bounds: ScheduleBounds, in zone: TimeZoneRules) {
        self.bounds = bounds
        let all = Self.allSeconds
        let start = bounds.first?.seconds(in: zone).lowerBound ?? all.lowerBound
        let end = bounds.last?.seconds(in: zone).upperBound ?? all.upperBound
        // Each member of a schedule list applies the blackouts itself.
        blackouts = ExcludedPeriods(alternatives.isEmpty ? calendar?.blackouts ?? [] : [], in: zone)
        blackouts.add([(.min..<start).clamped(to: all), (end..<Int64.max).clamped(to: all)])
    }

    /// The first fire time of `schedule` after `instant`, with the filters and the delay applied.
    func next(after instant: Instant, of schedule: Schedule) -> Instant? {
        var start = removingDelay(instant)
        while let fire = nextOnAllowedDay(after: start, of: schedule) {
            guard let period = blackouts.period(at: fire.unixSeconds) else { return fire + delay }
            start = Instant(unixMilliseconds: period.upperBound * 1_000 - 1)  // Skip the blackout.
        }
        return nil
    }

    func previous(before instant: Instant, of schedule: Schedule) -> Instant? {
        var start = removingDelay(instant)
        while let fire = previousOnAllowedDay(before: start, of: schedule) {
            guard let period = blackouts.period(at: fire.unixSeconds) else { return fire + delay }
            start = Instant(unixSeconds: period.lowerBound)
        }
        return nil
    }

    func count(in instants: Range<Instant>, of schedule: Schedule) -> Int {
        let range = removingDelay(instants.lowerBound)..<removingDelay(instants.upperBound)
        let seconds = range.lowerBound.unixSeconds..<range.upperBound.secondsRoundedUp
        let all = countOnAllowedDays(in: range, of: schedule)
        return blackouts.overlaps(in: seconds).reduce(all) { sum, part in
            let closed =
                Instant(unixSeconds: part.lowerBound)..<Instant(unixSeconds: part.upperBound)
            return sum - countOnAllowedDays(in: closed.clamped(to: range), of: schedule)
        }
    }

    /// The next time that the calendar's days allow, before this value's blackouts and delay.
    private func nextOnAllowedDay(after instant: Instant, of schedule: Schedule) -> Instant? {
        guard alternatives.isEmpty else {
            return alternatives.lazy.compactMap { $0.next(after: instant) }.min()
        }
        guard let calendar else { return schedule.timing.next(after: instant, by: schedule.clock) }
        return calendar.next(after: instant, of: schedule)
    }

    private func previousOnAllowedDay(before instant: Instant, of schedule: Schedule) -> Instant? {
        guard alternatives.isEmpty else {
            return alternatives.lazy.compactMap { $0.previous(before: instant) }.max()
        }
        guard let calendar else {
            return schedule.timing.previous(before: instant, by: schedule.clock)
        }
        return calendar.previous(before: instant, of: schedule)
    }

    private func countOnAllowedDays(in range: Range<Instant>, of schedule: Schedule) -> Int {
        guard alternatives.isEmpty else { return alternatives.countDistinct(in: range) }
        guard let calendar else { return schedule.timing.count(in: range, by: schedule.clock) }
        return calendar.count(in: range, of: schedule)
    }

    /// `instant` with the jitter subtracted, clamped so that no arithmetic overflows.
    private func removingDelay(_ instant: Instant) -> Instant {
        let bounds: ClosedRange<Int64> = -1_000_000...Grid.last * 2
        let bounded = min(max(instant.unixMilliseconds, bounds.lowerBound), bounds.upperBound)
        return Instant(unixMilliseconds: bounded - delay.milliseconds)
    }
}

extension Restriction: Equatable {
    static func == (lhs: Restriction, rhs: Restriction) -> Bool {
        lhs.calendar == rhs.calendar && lhs.blackouts == rhs.blackouts && lhs.delay == rhs.delay
            && lhs.periods == rhs.periods && lhs.alternatives == rhs.alternatives
    }
}

extension ScheduleBounds.Bound {
    /// The UTC seconds that the bound covers: a whole day in `zone`, or a single second.
    func seconds(in zone: TimeZoneRules) -> Range<Int64> {
        switch self {
        case .instant(let instant): return instant.unixSeconds..<instant.unixSeconds + 1
        case .day(let date):
            let midnight = date.daysSinceEpoch * 86_400
            let start = zone.second(ofWall: midnight)
            return start..<max(start, zone.second(ofWall: midnight + 86_400))
        }
    }
}
