// The day-level subset of iCalendar recurrence rules: RFC 5545, section 3.3.10.

internal import Vocabulary

/// A set of positions in a sequence, counted from its start or, if negative, from its end.
struct ICalendarPositions: Equatable, Sendable {
    /// One bit per place: from the beginning in the first half, from the end in the second.
    private var bits: [UInt64] = []

    private static let half = 384

    var isEmpty: Bool { bits.isEmpty }

    /// - Precondition: `position` is from -366 to 366.
    mutating func insert(_ position: Int) {
        if bits.isEmpty { bits = Array(repeating: 0, count: 2 * Self.half / 64) }
        let bit = position >= 0 ? position : Self.half - position
        bits[bit / 64] |= 1 << UInt64(bit % 64)
    }

    mutating func insert(_ positions: [Int]) {
        for position in positions { insert(position) }
    }

    /// Whether the set has the item that is `position` from the start and `fromEnd` from the end.
    func contains(_ position: Int, fromEnd: Int) -> Bool {
        !isEmpty && (hasBit(position) || hasBit(Self.half + fromEnd))
    }

    private func hasBit(_ bit: Int) -> Bool { (bits[bit / 64] >> UInt64(bit % 64)) & 1 == 1 }
}

/// A rule for the days on which an event recurs, without the event's own first day.
struct ICalendarRule: Equatable, Sendable {
    enum Frequency: String, CaseIterable, Sendable {
        case daily = "DAILY"
        case weekly = "WEEKLY"
        case monthly = "MONTHLY"
        case yearly = "YEARLY"
    }

    var frequency: Frequency
    /// The step between occurrences, in units of `frequency`.
    var interval: Int64 = 1
    /// How many occurrences there are, the event's first one included.
    var count: Int?
    /// The last day on which the event may recur, in days since 1970-01-01.
    var until: Int64?
    /// The first day of the week, with 0 for Sunday.
    var weekStart = 1

    /// One bit per month, at 1 to 12; 0 means every month.
    var months: UInt32 = 0
    /// The selected days of the month (BYMONTHDAY).
    var monthDays = ICalendarPositions()
    /// The selected days of the year (BYYEARDAY).
    var yearDays = ICalendarPositions()
    /// The selected weeks of the year, numbered as in ISO 8601 but beginning on `weekStart`.
    var weekNumbers = ICalendarPositions()
    /// Bits 0 for Sunday to 6 for Saturday.
    var weekdays: UInt8 = 0
    /// Each weekday's selected occurrences in the month or year, as in `2MO`; empty if unused.
    var numberedWeekdays: [ICalendarPositions] = []
    /// The positions to keep among the matching days of each period (BYSETPOS).
    var positions = ICalendarPositions()

    /// Whether the rule has a BYDAY part.
    var namesWeekdays: Bool { weekdays != 0 || !numberedWeekdays.isEmpty }
    /// Whether the rule has a BYDAY, BYMONTHDAY or BYYEARDAY part.
    var namesDays: Bool { namesWeekdays || !monthDays.isEmpty || !yearDays.isEmpty }

    /// The rule's days if they are the same every year, or else `nil`.
    ///
    /// A range that spans the end of February ends on a different date in leap years.
    func daysOfEveryYear(from start: Int64, length: Int64) -> CalendarDays? {
        let first = CivilDate(daysSinceEpoch: start)
        guard length < 365 else { return nil }
        // The rule must equal an endless yearly one that names only the event's own date.
        var named = Self(frequency: .yearly, weekStart: weekStart)
        named.months = 1 << UInt32(first.month)
        named.monthDays.insert(first.day)
        guard completed(by: first) == named else { return nil }
        // Compare a common year with a leap year.
        let ends = [2027, 2028]
            .compactMap { CivilDate(year: $0, month: first.month, day: first.day) }
            .map { MonthDay(CivilDate(daysSinceEpoch: $0.daysSinceEpoch + length - 1)) }
        guard let through = ends.first, ends.allSatisfy({ $0 == through }) else { return nil }
        return .yearly(from: MonthDay(first), through: through)
    }

    /// The rule with omitted parts filled in from the event's first day: RFC 5545, section 3.3.10.
    ///
    /// Yearly in January, starting on a 7th, means 7 January. Weekly from a Tuesday means Tuesdays.
    func completed(by start: CivilDate) -> Self {
        guard !namesDays else { return self }
        var rule = self
        switch frequency {
        case .daily: break
        case .weekly: rule.weekdays = 1 << UInt8(start.weekday)
        case .monthly: rule.monthDays.insert(start.day)
        case .yearly where !weekNumbers.isEmpty: rule.weekdays = 1 << UInt8(start.weekday)
        case .yearly:
            rule.monthDays.insert(start.day)
            if months == 0 { rule.months = 1 << UInt32(start.month) }
        }
        return rule
    }
}
