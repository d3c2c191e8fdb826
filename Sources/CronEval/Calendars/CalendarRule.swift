package import Vocabulary

/// The days on which a schedule may fire, according to its calendars.
package struct CalendarRule: Equatable, Sendable {
    package let allowed: DaySet
    /// The periods in which the schedule must not fire.
    package let blackouts: [CalendarPeriod]
    /// Where fire times on other days move to; `nil` drops them.
    package let shift: CalendarShift?

    /// - Parameters:
    ///   - only: The days to keep, or `nil` for all. Its periods are ignored.
    ///   - except: The days and periods to exclude.
    ///   - shift: Where fire times on excluded days move to. Periods do not move them.
    package init(
        only: DayCalendar? = nil,
        except: [DayCalendar] = [],
        shift: CalendarShift? = nil
    ) {
        allowed = except.reduce(into: only?.days ?? .all) { $0.subtract($1.days) }
        self.shift = shift
        blackouts = except.flatMap(\.periods)
    }
}
