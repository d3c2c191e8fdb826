// How a job uses calendars.

/// The names of the calendars that decide on which days a job may be due.
package struct CalendarUse: Hashable, Sendable {
    package static let exceptLimit = 8

    /// The calendar of allowed days; `nil` allows every day.
    package var only: String?
    /// Calendars whose days and periods are left out.
    package var except: [String]
    /// How scheduled times on disallowed days are moved; `nil` drops them.
    package var shift: CalendarShift?

    package init(only: String? = nil, except: [String] = [], shift: CalendarShift? = nil) {
        self.only = only
        self.except = except
        self.shift = shift
    }

    /// The names of all calendars in use, with `only` first.
    package var names: [String] { (only.map { [$0] } ?? []) + except }
}

/// Whether a scheduled time on a disallowed day moves to the next or the previous allowed day.
package enum CalendarShift: String, CaseIterable, Hashable, Sendable {
    case next, previous
}
