// The parts that a schedule's sentence is made of.

/// A group of words that specifies one aspect of a schedule.
enum Phrase: Equatable {
    /// A repetition, such as "every 2 weeks", "hourly" or "of the month".
    struct Every: Equatable {
        enum Unit: String {
            case second = "sec"
            case minute, hour, day, week, month, quarter, year
        }

        var count = 1
        let unit: Unit

        var isWithinDay: Bool { [.second, .minute, .hour].contains(unit) }
    }

    /// Days that are named one by one.
    enum Days: Equatable {
        /// Days of the week, from 1 for Monday to 7 for Sunday.
        case weekdays(Set<Int>)
        /// Values in the syntax of cron's day of month field, such as `15` or `L`.
        case dates([String])
        /// Values in the syntax of cron's day of week field, such as `MON#2`.
        case weekdaysOfMonth([String])
    }

    case every(Every)
    case days(Days)
    case months(Set<Int>)
    case except(weekdays: Set<Int>, months: Set<Int>)
    case times([ClockTime])
    /// A time range that includes both ends.
    case window(from: ClockTime, to: ClockTime)
    case minutesPast([Int])
    case and
    case comma

    var specifiesTime: Bool {
        switch self {
        case .times: true
        case .every(let every): every.isWithinDay
        case .days, .months, .except, .window, .minutesPast, .and, .comma: false
        }
    }

    var specifiesDay: Bool {
        switch self {
        case .days, .months: true
        case .every(let every): every.unit == .day
        case .except, .times, .window, .minutesPast, .and, .comma: false
        }
    }
}

/// A time of day as it was written.
struct ClockTime: Equatable {
    /// The part of the day, which distinguishes 9:00 from 21:00.
    enum DayPeriod { case am, pm, evening, night }

    let hour: Int
    let minute: Int
    /// The part of the day that was written with the time; `nil` reads it on a 24-hour clock.
    var half: DayPeriod?
    var hasLeadingZero = false
    /// Whether "at" directly precedes this time, as at the beginning of a clause.
    var hasOwnAt = false

    var minuteOfDay: Int {
        let isPM = half != .am && !isAfterMidnight
        return (half == nil ? hour : hour % 12 + (isPM ? 12 : 0)) * 60 + minute
    }

    /// Whether the time is past midnight, so its day is ambiguous, as in "Friday night at 2".
    var isAfterMidnight: Bool {
        guard half == .night || half == .evening, hour <= 12 else { return false }
        // This covers 12:00 to 4:59 "at night", and 12:00 to 12:59 "in the evening".
        return hour % 12 < (half == .night ? 5 : 1)
    }

    private var couldBePM: Bool { half == nil && !hasLeadingZero && (1...11).contains(hour) }

    /// Whether this time or `next` might mean the afternoon, as in "9 to 5" and "2 and 5pm".
    func isAmbiguous(before next: Self) -> Bool {
        if next.couldBePM || (next.half == nil && next.hour == 12) {
            // As written, `next` would not be later than this time, as in "9 to 5".
            return hour <= 12 && next.minuteOfDay <= minuteOfDay
        }
        // This time would precede `next` even in the afternoon, as in "2 and 5pm".
        return couldBePM && next.half != nil && minuteOfDay + 12 * 60 < next.minuteOfDay
    }
}
