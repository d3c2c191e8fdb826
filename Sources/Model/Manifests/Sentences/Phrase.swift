// The parts that a schedule's sentence is made of.

/// Some words that say one thing about a schedule.
enum Phrase: Equatable {
    /// "Every 2 weeks", "hourly", "of the month".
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
        /// From 1 for Monday to 7.
        case weekdays(Set<Int>)
        /// As the day of month field has them, such as `15` or `L`.
        case dates([String])
        /// As the day of week field has them, such as `MON#2`.
        case weekdaysOfMonth([String])
    }

    case every(Every)
    case days(Days)
    case months(Set<Int>)
    case except(weekdays: Set<Int>, months: Set<Int>)
    case times([ClockTime])
    /// Both ends are included.
    case window(from: ClockTime, to: ClockTime)
    case minutesPast([Int])
    case and
    case comma

    var saysTime: Bool {
        switch self {
        case .times: true
        case .every(let every): every.isWithinDay
        case .days, .months, .except, .window, .minutesPast, .and, .comma: false
        }
    }

    var saysDay: Bool {
        switch self {
        case .days, .months: true
        case .every(let every): every.unit == .day
        case .except, .times, .window, .minutesPast, .and, .comma: false
        }
    }
}

/// A time of day as it was written.
struct ClockTime: Equatable {
    /// What tells 9:00 from 21:00.
    enum Half { case am, pm, evening, night }

    let hour: Int
    let minute: Int
    var half: Half?
    var hasLeadingZero = false
    /// Whether "at" stands right before it, as at the beginning of a clause.
    var hasOwnAt = false

    var minuteOfDay: Int {
        let isLate = half != .am && !isAfterMidnight
        return (half == nil ? hour : hour % 12 + (isLate ? 12 : 0)) * 60 + minute
    }

    /// "Friday night at 2" is on Friday to some people, and on Saturday to others.
    var isAfterMidnight: Bool {
        (half == .night || half == .evening) && hour <= 12 && hour % 12 < (half == .night ? 5 : 1)
    }

    private var couldBeLate: Bool { half == nil && !hasLeadingZero && (1...11).contains(hour) }

    /// Whether one of the two may be in the afternoon, as in "9 to 5" and "2 and 5pm".
    func isInDoubt(before next: Self) -> Bool {
        if next.couldBeLate || next.half == nil && next.hour == 12 {
            return hour <= 12 && next.minuteOfDay <= minuteOfDay
        }
        return couldBeLate && next.half != nil && minuteOfDay + 720 < next.minuteOfDay
    }
}
