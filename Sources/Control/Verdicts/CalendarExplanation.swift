// Explains how a job's calendars affect one scheduled time.

package import CronEval
package import Operations
package import Vocabulary

/// Produces one sentence for each calendar that a job uses.
package enum CalendarExplanation {
    /// Explains whether the calendars in force during `span` allow, move or exclude `time`.
    package static func lines(
        on time: Instant,
        in span: JobTimeline.Span,
        zones: ZoneCatalog
    ) -> [Reason] {
        guard let use = span.period.rules.calendar else { return [] }
        guard let calendars = span.calendars else {
            return [Reasons.why.calendarsMissing(use.names)]
        }
        guard let bare = span.withoutCalendars, let zone = zones.rules(named: bare.zoneName) else {
            return []
        }
        // Calendars apply to the scheduled day, before jitter is added.
        let named = time - bare.delay(at: time)
        let allowed = use.rule(calendars.map(\.calendar)).allowed
        func shiftOutcome(of date: CivilDate) -> Reason {
            let other: CivilDate? =
                switch use.shift {
                case nil: nil
                case .next: allowed.first(onOrAfter: date)
                case .previous: allowed.last(onOrBefore: date)
                }
            guard let other else { return Reasons.why.dayExcluded() }
            return Reasons.why.dayMoved(weekday(of: other), other)
        }
        return calendars.enumerated().map { index, entry in
            let isOnly = index == 0 && use.only != nil
            func line(on date: CivilDate, isIn: Bool) -> Reason {
                // A day is allowed if it is in the `only` calendar, or not in an `except` calendar.
                let outcome = isIn == isOnly ? Reasons.why.dayAllowed() : shiftOutcome(of: date)
                return Reasons.why.calendarDay(entry.name, weekday(of: date), date, isIn, outcome)
            }
            switch entry.calendar.match(at: named, in: zone) {
            case .day(let date): return line(on: date, isIn: true)
            case .outside(let date): return line(on: date, isIn: false)
            case .period(let period):
                return Reasons.why.calendarPeriod(entry.name, "\(period)")
            }
        }
    }

    private static func weekday(of date: CivilDate) -> String {
        ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"][date.weekday]
    }
}

extension CalendarUse {
    /// A description such as `on days of cn-workdays, except freeze, else the next day`.
    package var summary: String {
        var parts: [String] = []
        if let only { parts.append("on days of \(only)") }
        if !except.isEmpty { parts.append("except \(except.joined(separator: " and "))") }
        switch shift {
        case .next: parts.append("else the next day")
        case .previous: parts.append("else the day before")
        case nil: break
        }
        return parts.joined(separator: ", ")
    }
}
