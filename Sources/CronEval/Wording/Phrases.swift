// The phrase table for describing schedules in one language.

/// Templates for describing schedules, with placeholders such as `{0}` and `{1}`.
///
/// Each language is a value of this type.
struct Phrases: Sendable {
    static let english = Self()

    /// Whether a sentence goes from the year down to the second.
    var putsLargestFirst = false

    var months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September",
        "October", "November", "December",
    ]
    var weekdays = [
        "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday",
    ]
    var ordinals = ["first", "second", "third", "fourth", "fifth"]

    // MARK: Counting

    var day = Unit(one: "day", many: "days")
    var week = Unit(one: "week", many: "weeks")
    var month = Unit(one: "month", many: "months")
    var hour = Unit(one: "hour", many: "hours")
    var minute = Unit(one: "minute", many: "minutes")
    var second = Unit(one: "second", many: "seconds")
    var millisecond = Unit(one: "millisecond", many: "milliseconds")
    /// The phrase for 24 elapsed hours, as opposed to a calendar day, which may have 23 or 25.
    var elapsedDay = "24 hours"
    var every = "every {0}"
    /// An amount, as in `5 minutes`; `numbered` is a position, as in `minute 5`.
    var counted = "{0} {1}"
    var numbered = "{0} {1}"
    var through = "{0} to {1}"
    var separator = ", "
    /// Joins the last item of a list to the others.
    var last = "{0} and {1}"
    /// The separator between the schedules of a list, or `nil` to use ordinary list punctuation.
    var scheduleSeparator: String?

    // MARK: Times of day

    var at = "at {0}"
    var minutesOfHours = "at {0} of {1}"
    var everyHour = "every hour"
    var within = "in {0}"

    // MARK: Days

    var everyDay = "every day"
    var on = "on {0}"
    /// These two combine days of the month, `{0}`, with weekdays, `{1}`.
    var bothDays = "{0} if it is {1}"
    var eitherDay = "{0} and on {1}"
    var ofMonths = "{0} of {1}"
    var theMonth = "the month"
    var nearestWeekday = "the weekday nearest to {0}"
    var lastDay = "the last day"
    var dayBeforeLast = "the day before the last"
    var daysBeforeLast = "the day {0} before the last"
    var ordinalWeekday = "the {0} {1}"
    var lastWeekday = "the last {0}"

    // MARK: Whole schedules

    var never = "never: {0}"
    var once = "once at {0}"
    var inZone = "{0}, {1}"
    var allowedDays = "{0}, on days that its calendar allows"
    var movedToNext = "{0}, moved to the next day that its calendar allows"
    var movedToPrevious = "{0}, moved to the previous day that its calendar allows"
    var fromDay = "{0}, from {1}"
    var throughDay = "{0}, through {1}"
    var cooledDown = "{0}, at least {1} after its last end"
    var delayed = "{0}, delayed by {1} of jitter"

    // MARK: Clock changes

    var forward = "On {0}, clocks in {1} go forward from {2} to {3}"
    var back = "On {0}, clocks in {1} go back from {2} to {3}"
    var skippedAndCaughtUp = "{0}: {1} is skipped, so it runs at {2}"
    var skipped = "{0}: {1} is skipped, and so is its run"
    var repeatedFirst = "{0}: {1} comes twice, and it runs the first time"
    var repeatedLast = "{0}: {1} comes twice, and it runs the second time"
    var repeatedBoth = "{0}: {1} comes twice, and it runs both times"
    var andMore = "{0} and {1} more"

    /// The singular and plural names of a unit.
    struct Unit: Sendable {
        let one: String
        let many: String
        /// The word for a position, as in "minute 5", if it differs from the word for a duration.
        var position: String?
    }

    /// A number with its unit, as in `1 minute` or `5 minutes`.
    func count(_ count: Int64, _ unit: Unit) -> String {
        counted.filled("\(count)", count == 1 ? unit.one : unit.many)
    }

    /// Joins `parts`, given smallest unit first, in the language's order.
    func sentence(_ parts: [String]) -> String {
        (putsLargestFirst ? parts.reversed() : parts).joined(separator: " ")
    }

    /// `a`, `a and b`, `a, b and c`.
    func list(_ parts: [String]) -> String {
        guard let end = parts.last, parts.count > 1 else { return parts.first ?? "" }
        return last.filled(parts.dropLast().joined(separator: separator), end)
    }

    private var unitsBelowDay: [(unit: Unit, milliseconds: Int64)] {
        [(hour, 3_600_000), (minute, 60_000), (second, 1_000), (millisecond, 1)]
    }

    /// A length of time in its units, `1 hour 30 minutes`.
    func duration(milliseconds: Int64) -> String {
        if milliseconds == 86_400_000 { return elapsedDay }
        let units = [(unit: day, milliseconds: Int64(86_400_000))] + unitsBelowDay
        var rest = milliseconds
        var parts: [String] = []
        for (unit, milliseconds) in units where rest >= milliseconds {
            parts.append(count(rest / milliseconds, unit))
            rest %= milliseconds
        }
        return parts.joined(separator: " ")
    }

    /// `every hour`, `every 90 seconds`.
    func every(milliseconds: Int64) -> String {
        let single = unitsBelowDay.first { $0.milliseconds == milliseconds }
        return every.filled(single?.unit.one ?? duration(milliseconds: milliseconds))
    }
}

extension String {
    /// Substitutes `parts` for the placeholders in a phrase such as `{0} more times`.
    func filled(_ parts: String...) -> String {
        var text = ""
        var rest = self[...]
        while let open = rest.firstIndex(of: "{") {
            text += rest[..<open]
            let digit = rest.index(after: open)
            if let position = rest[digit].wholeNumberValue, position < parts.count {
                text += parts[position]
            }
            rest = rest[rest.index(digit, offsetBy: 2)...]  // Skip the digit and the `}`.
        }
        return text + rest
    }
}
