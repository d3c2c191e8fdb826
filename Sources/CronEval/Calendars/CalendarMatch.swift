// Classifies a time against a calendar, for `rota why`.

package import Vocabulary

/// Where an instant falls in a calendar.
package enum CalendarMatch: Equatable, Sendable {
    /// Its date is one of the calendar's days.
    case day(CivilDate)
    /// It lies in one of the calendar's periods.
    case period(CalendarPeriod)
    /// Its date is not one of the calendar's days.
    case outside(CivilDate)
}

extension DayCalendar {
    /// Where `instant` falls as seen in `zone`.
    package func match(at instant: Instant, in zone: TimeZoneRules) -> CalendarMatch {
        let date = CivilDate(daysSinceEpoch: zone.wall(at: instant).floorDivided(by: 86_400))
        if days.contains(date) { return .day(date) }
        let period = periods.first { $0.seconds(in: zone).contains(instant.unixSeconds) }
        return period.map { .period($0) } ?? .outside(date)
    }
}
