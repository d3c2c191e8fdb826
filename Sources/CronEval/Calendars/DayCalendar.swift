/// A user-maintained set of days and periods, such as workdays, holidays or a freeze.
///
/// `included` takes precedence over `excluded`, which takes precedence over `weekdays`. So China's
/// workdays are Monday to Friday, without the holidays, with the make-up workdays.
package struct DayCalendar: Hashable, Sendable {
    /// Bits 0 for Sunday to 6 for Saturday.
    package var weekdays: UInt8
    /// Days that always belong to the calendar, even if `excluded` lists them.
    package var included: [CalendarDays]
    package var excluded: [CalendarDays]
    /// Time ranges that belong to the calendar; they are blackouts for schedules that exclude it.
    package var periods: [CalendarPeriod]

    package static let workweek: UInt8 = 0b011_1110

    package init(
        weekdays: UInt8 = 0,
        included: [CalendarDays] = [],
        excluded: [CalendarDays] = [],
        periods: [CalendarPeriod] = []
    ) {
        self.weekdays = weekdays
        self.included = included
        self.excluded = excluded
        self.periods = periods
    }

    /// The days that belong to the calendar.
    ///
    /// - Complexity: About 30 µs, plus 10 ns for each month of each entry.
    package var days: DaySet {
        var set = DaySet(weekdays: weekdays)
        for entry in excluded { entry.forEachRange { set.remove($0) } }
        for entry in included { entry.forEachRange { set.insert($0) } }
        return set
    }
}
