/// Turns the parsed fields of a cron expression into a sentence, using one language's `phrases`.
struct PatternDescription {
    let pattern: FieldPattern
    let phrases: Phrases

    var sentence: String {
        let clock = clockTimes
        var parts = [clock ?? timeOfDay]
        if let days = dayText {
            parts.append(phrases.on.filled(days))
        } else if clock != nil, pattern.cycle?.unit != .days {
            parts.append(phrases.everyDay)
        }
        if let cycle = pattern.cycle { parts.append(text(of: cycle)) }
        if !monthsAreNamed, let months { parts.append(phrases.within.filled(months)) }
        if pattern.dates.years != .all { parts.append(phrases.within.filled(years)) }
        return phrases.sentence(parts)
    }

    private func text(of cycle: DayCycle) -> String {
        let unit =
            switch cycle.unit {
            case .days: phrases.day
            case .weeks: phrases.week
            case .months: phrases.month
            }
        return phrases.every.filled(phrases.count(cycle.count, unit))
    }

    private var seconds: [Int] { Self.setBits(pattern.times.seconds) }
    private var minutes: [Int] { Self.setBits(pattern.times.minutes) }
    private var hours: [Int] { Self.setBits(UInt64(pattern.times.hours)) }

    /// A phrase such as `at 03:00 and 15:00`, or `nil` if the times are too many to list.
    private var clockTimes: String? {
        guard seconds.count == 1, minutes.count * hours.count <= 4 else { return nil }
        let times = hours.flatMap { hour in
            minutes.map { WallText.time(hour: hour, minute: $0, second: seconds[0]) }
        }
        return phrases.at.filled(phrases.list(times))
    }

    /// Describes the time fields one by one, as in `every 5 minutes in hours 9 to 17`.
    private var timeOfDay: String {
        if seconds == [0] { return minutesOfHours }
        let interval = every(seconds, of: 60, phrases.second)
        var parts = [interval ?? phrases.at.filled(numbered(seconds, phrases.second))]
        if minutes.count < 60 {
            parts.append(phrases.within.filled(numbered(minutes, phrases.minute)))
        }
        if hours.count < 24 { parts.append(phrases.within.filled(numbered(hours, phrases.hour))) }
        return phrases.sentence(parts)
    }

    private var minutesOfHours: String {
        if minutes == [0], let text = every(hours, of: 24, phrases.hour) { return text }
        let hourList = hours.count == 24 ? nil : numbered(hours, phrases.hour)
        if let text = every(minutes, of: 60, phrases.minute) {
            return hourList.map { phrases.sentence([text, phrases.within.filled($0)]) } ?? text
        }
        let minutes = numbered(minutes, phrases.minute)
        return phrases.minutesOfHours.filled(minutes, hourList ?? phrases.everyHour)
    }

    /// A phrase such as `every 5 minutes`, if `values` start at 0 and divide `size` evenly.
    private func every(_ values: [Int], of size: Int, _ unit: Phrases.Unit) -> String? {
        guard size % values.count == 0, values.count > 1 else { return nil }
        let step = size / values.count
        guard values == Array(stride(from: 0, to: size, by: step)) else { return nil }
        return phrases.every.filled(step == 1 ? unit.one : phrases.count(Int64(step), unit))
    }

    private var days: DayPattern { pattern.dates.days }
    /// The items with `L`, `W` or `#`; masks that count backwards have the last day at bit 31.
    private var special: SpecialDates { pattern.dates.special?.value ?? SpecialDates() }

    /// The description of the selected days, or `nil` if every day is selected.
    private var dayText: String? {
        if days.isEveryDay { return nil }
        if days.needsBoth {
            if days.selectsEveryDate { return weekdays }
            if days.selectsEveryWeekday { return dates }
            return phrases.bothDays.filled(dates, weekdays)
        }
        return phrases.eitherDay.filled(dates, weekdays)
    }

    /// Whether the description of the days already names the months.
    private var monthsAreNamed: Bool {
        days.needsBoth && days.selectsEveryWeekday && !days.selectsEveryDate
    }

    /// Describes the day-of-month field, as in `day 1 of the month` or `the last day of February`.
    private var dates: String {
        var parts: [String] = []
        let plain = Self.setBits(UInt64(days.days))
        if !plain.isEmpty { parts.append(numbered(plain, phrases.day)) }
        parts += Self.setBits(UInt64(special.nearest)).map {
            phrases.nearestWeekday.filled(numbered([$0], phrases.day))
        }
        parts += Self.setBits(UInt64(special.fromLast)).reversed().map { fromLast(31 - $0) }
        parts += Self.setBits(UInt64(special.nearestFromLast)).reversed().map {
            phrases.nearestWeekday.filled(fromLast(31 - $0))
        }
        let months = (monthsAreNamed ? months : nil) ?? phrases.theMonth
        return phrases.ofMonths.filled(phrases.list(parts), months)
    }

    private func fromLast(_ days: Int) -> String {
        switch days {
        case 0: phrases.lastDay
        case 1: phrases.dayBeforeLast
        default: phrases.daysBeforeLast.filled(phrases.count(Int64(days), phrases.day))
        }
    }

    /// Describes the day-of-week field, as in `Monday to Friday` or `the last Friday of the month`.
    private var weekdays: String {
        var parts = runs(Self.setBits(UInt64(days.weekdays))) { phrases.weekdays[$0] }
        // `weeks` has seven weekday bits for each of the month's five weeks, as in `FRI#2`.
        let weekMasks = (0..<5).map { special.weeks >> UInt64(7 * $0) & 0x7F }
        let isPlain = special.weeks == 0 && special.lastWeek == 0  // No `#` or `L` item.
        for (weekMask, ordinal) in zip(weekMasks, phrases.ordinals) {
            parts += Self.setBits(weekMask).map {
                phrases.ordinalWeekday.filled(ordinal, phrases.weekdays[$0])
            }
        }
        parts += Self.setBits(UInt64(special.lastWeek)).map {
            phrases.lastWeekday.filled(phrases.weekdays[$0])
        }
        let text = phrases.list(parts)
        return isPlain ? text : phrases.ofMonths.filled(text, phrases.theMonth)
    }

    /// The list of selected months, or `nil` if every month is selected.
    private var months: String? {
        let months = Self.setBits(UInt64(pattern.dates.months))
        return months.count < 12 ? phrases.list(runs(months) { phrases.months[$0 - 1] }) : nil
    }

    private var years: String {
        let all = (1970...YearSet.last).filter { pattern.dates.years.contains($0) }
        return phrases.list(runs(all))
    }

    private static func setBits(_ mask: UInt64) -> [Int] {
        (0..<64).filter { mask >> $0 & 1 == 1 }
    }

    /// Lists `values` with their unit, as in `minute 5` or `minutes 0 to 9 and 30`.
    private func numbered(_ values: [Int], _ unit: Phrases.Unit) -> String {
        let name = unit.position ?? (values.count == 1 ? unit.one : unit.many)
        return phrases.numbered.filled(name, phrases.list(runs(values)))
    }

    /// Collapses three or more consecutive values to `first to last`.
    private func runs(_ values: [Int], name: (Int) -> String = { "\($0)" }) -> [String] {
        RangeSet(values.map { $0..<$0 + 1 }).ranges.flatMap { run -> [String] in
            guard run.count >= 3 else { return run.map(name) }
            return [phrases.through.filled(name(run.lowerBound), name(run.upperBound - 1))]
        }
    }
}
