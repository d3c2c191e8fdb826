// The kinds of schedule, each with its own search.

internal import Vocabulary

/// A parsed schedule (cron fields, `@every` or `@at`), before calendars, bounds and jitter apply.
enum Timing: Equatable, Sendable {
    case fields(FieldPattern)
    /// A fixed interval of elapsed time.
    case every(Grid)
    case at(Instant)
}

extension Timing {
    /// Returns the timing with its interval, or a suffix like `every 2 weeks`, begun at `start`.
    func anchored(at start: Instant, in zone: TimeZoneRules) -> Self {
        switch self {
        case .every(let grid): return .every(Grid(periodInMilliseconds: grid.period, anchor: start))
        case .at: return self
        case .fields(let pattern):
            guard let cycle = pattern.cycle else { return self }
            let day = zone.wall(at: start).floorDivided(by: 86_400)
            return .fields(pattern.repeating(cycle, from: day))
        }
    }
}

/// Fire time searches, which accept any instant but find nothing before 1970 or after 2199.
extension Timing {
    func next(after instant: Instant, by clock: WallClock) -> Instant? {
        switch self {
        case .fields(let pattern): pattern.wallTimes.next(after: instant, by: clock)
        case .every(let grid): grid.first(after: instant)
        case .at(let only): only > instant ? only : nil
        }
    }

    func previous(before instant: Instant, by clock: WallClock) -> Instant? {
        switch self {
        case .fields(let pattern): pattern.wallTimes.previous(before: instant, by: clock)
        case .every(let grid): grid.last(before: instant)
        case .at(let only): only < instant ? only : nil
        }
    }

    func count(in instants: Range<Instant>, by clock: WallClock) -> Int {
        switch self {
        case .fields(let pattern): pattern.wallTimes.count(in: instants, by: clock)
        case .every(let grid): grid.count(in: instants)
        case .at(let only): instants.contains(only) ? 1 : 0
        }
    }
}

/// Fire time searches restricted to the days that a calendar allows.
extension CalendarRule {
    func next(after instant: Instant, of schedule: Schedule) -> Instant? {
        switch schedule.timing {
        case .fields(let pattern): wallTimes(of: pattern).next(after: instant, by: schedule.clock)
        case .every(let grid): filter(grid, of: schedule).first(after: instant)
        case .at(let only): adjust(only, of: schedule).flatMap { $0 > instant ? $0 : nil }
        }
    }

    func previous(before end: Instant, of schedule: Schedule) -> Instant? {
        switch schedule.timing {
        case .fields(let pattern): wallTimes(of: pattern).previous(before: end, by: schedule.clock)
        case .every(let grid): filter(grid, of: schedule).last(before: end)
        case .at(let only): adjust(only, of: schedule).flatMap { $0 < end ? $0 : nil }
        }
    }

    func count(in instants: Range<Instant>, of schedule: Schedule) -> Int {
        switch schedule.timing {
        case .fields(let pattern): wallTimes(of: pattern).count(in: instants, by: schedule.clock)
        case .every(let grid): filter(grid, of: schedule).count(in: instants)
        case .at(let only): adjust(only, of: schedule).map(instants.contains) == true ? 1 : 0
        }
    }

    /// Whether the calendar leaves `schedule` no day to fire on.
    func allowsNoDay(of schedule: Schedule) -> Bool {
        switch schedule.timing {
        case .fields(let pattern):
            wallTimes(of: pattern).dates.first(atOrAfter: DayBounds.first) == nil
        case .every, .at: next(after: Instant(unixSeconds: -1), of: schedule) == nil
        }
    }

    /// The local times of `pattern`, with those on disallowed days dropped or moved.
    func wallTimes(of pattern: FieldPattern) -> WallTimes<FilteredDates> {
        let dates = FilteredDates(pattern: pattern.dates, allowed: allowed, shift: shift)
        return WallTimes(times: pattern.times, dates: dates)
    }

    private func filter(_ grid: Grid, of schedule: Schedule) -> FilteredGrid {
        FilteredGrid(grid: grid, allowed: allowed, zone: schedule.clock.zone)
    }

    /// Applies the calendar to one fire time, which is kept, moved to another day, or dropped.
    private func adjust(_ instant: Instant, of schedule: Schedule) -> Instant? {
        let zone = schedule.clock.zone
        let wall = zone.wall(at: instant)
        let day = wall.floorDivided(by: 86_400)
        if allowed.contains(day) { return instant }
        guard let shift else { return nil }
        let other = shift == .next ? allowed.first(atOrAfter: day) : allowed.last(atOrBefore: day)
        return other.map { Instant(unixSeconds: zone.second(ofWall: wall + ($0 - day) * 86_400)) }
    }
}

/// Adapters from `Instant` to the searches in whole seconds, clamped so that nothing overflows.
extension WallTimes {
    fileprivate func next(after instant: Instant, by clock: WallClock) -> Instant? {
        let second = min(max(instant.unixSeconds, -1), Self.lastSecond) + 1
        return firstFire(atOrAfter: second, by: clock).map { Instant(unixSeconds: $0) }
    }

    fileprivate func previous(before instant: Instant, by clock: WallClock) -> Instant? {
        let bounded = min(max(instant, .epoch), Instant(unixSeconds: Self.lastSecond))
        // The last whole second strictly before the instant.
        let second = (bounded.unixMilliseconds - 1).floorDivided(by: 1_000)
        return lastFire(atOrBefore: second, by: clock).map { Instant(unixSeconds: $0) }
    }

    fileprivate func count(in instants: Range<Instant>, by clock: WallClock) -> Int {
        let bounds = instants.clamped(to: .epoch..<Instant(unixSeconds: Self.lastSecond + 1))
        let seconds = bounds.lowerBound.secondsRoundedUp..<bounds.upperBound.secondsRoundedUp
        return fireCount(in: seconds, by: clock)
    }

    /// 2200-01-03T00:00:00Z, which is after the end of 2199 in every time zone.
    private static var lastSecond: Int64 { (DayBounds.last + 3) * 86_400 }
}

extension Instant {
    /// Whole seconds since the epoch, rounded towards the future.
    var secondsRoundedUp: Int64 {
        -(-unixMilliseconds).floorDivided(by: 1_000)
    }
}
