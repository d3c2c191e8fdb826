internal import Vocabulary

/// Days and the times on them, such as "weekdays at 9", as cron text; each part may occur once.
struct Clause {
    typealias ParseError = ScheduleSentence.ParseError

    /// A repetition in seconds, minutes or hours, as in "every 5 minutes".
    private var interval: Phrase.Every?
    /// A repetition in days or longer units, as in "every 2 weeks".
    private var period: Phrase.Every?
    private var days: Phrase.Days?
    private var months: Set<Int>?
    private var except: (weekdays: Set<Int>, months: Set<Int>)?
    private var times: [ClockTime]?
    private var window: (from: ClockTime, to: ClockTime)?
    private var minutesPast: [Int]?
    /// Whether "mon-fri" in "daily at 9 and 17 mon-fri" was guessed to apply to all the times.
    private(set) var narrowsEveryDay = false

    init(_ phrases: ArraySlice<Phrase>) throws(ParseError) {
        func set<Part>(_ slot: inout Part?, _ part: Part) throws(ParseError) {
            guard slot == nil else { throw .unclearClauses }
            slot = part
        }
        for (index, phrase) in zip(phrases.indices, phrases) {
            // In "except on Sundays in June", June may belong to the exception.
            guard except == nil || phrase.specifiesTime || phrase == .comma else {
                throw .unclearClauses
            }
            switch phrase {
            case .every(let every) where every.isWithinDay: try set(&interval, every)
            case .every(let every): if period != every { try set(&period, every) }
            case .days(let named): try set(&days, named)
            case .months(let named): try set(&months, named)
            case .except(let weekdays, let months): try set(&except, (weekdays, months))
            case .window(let from, let to): try set(&window, (from, to))
            case .minutesPast(let minutes): try set(&minutesPast, minutes)
            case .times(let named):
                // "Daily at 9 and 10 on Monday" may be one clause or two.
                let sides = [phrases[..<index], phrases[index...]]
                if named.count > 1, sides.allSatisfy({ $0.contains(where: \.specifiesDay) }) {
                    narrowsEveryDay =
                        Self.isEveryDayOfRange(phrases)
                        && !named.dropFirst().contains(where: \.hasOwnAt)
                    guard narrowsEveryDay else { throw .unclearClauses }
                }
                try set(&times, named)
            case .and, .comma: break
            }
        }
    }

    /// Whether "every day" is narrowed to most of the week, as in "every day at 9 mon-fri".
    private static func isEveryDayOfRange(_ phrases: ArraySlice<Phrase>) -> Bool {
        let named = phrases.filter(\.specifiesDay)
        guard named.count == 2, case .days(.weekdays(let days)) = named[1] else { return false }
        return named[0] == .every(.init(unit: .day)) && days.count > 3
    }

    /// Whether the clause is complete, so that no part of `other` could be meant for it as well.
    func standsAlone(beside other: Self) -> Bool {
        let namesTimes = times != nil || interval != nil
        let namesDatesAlike =
            namesDays == other.namesDays && (months == nil) == (other.months == nil)
        let onlyOneHasWindow = (window == nil) != (other.window == nil)
        // If only one of two intervals has a window, it may be meant for both.
        let mayShareWindow =
            interval != nil && other.interval != nil && !namesDays && onlyOneHasWindow
        return namesTimes && namesDatesAlike && except == nil && !skipsPeriods && !mayShareWindow
    }

    private var restrictsDays: Bool { days != nil || months != nil || except != nil }
    private var namesDays: Bool { restrictsDays || period != nil }
    /// Whether the clause leaves out whole days, weeks or months, as in "every 2 weeks".
    private var skipsPeriods: Bool { period.map { $0.count > 1 || $0.unit == .quarter } == true }
    private var isEveryDay: Bool { !restrictsDays && period.isNil(or: Phrase.Every(unit: .day)) }

    /// Returns one cron line, or several if the clause's hours have different minutes.
    func cronLines() throws(ParseError) -> [String] {
        // A bare repetition that cron fields cannot express, such as 7 minutes, becomes `@every`.
        let hasTimeOfDay = times != nil || window != nil || minutesPast != nil
        if !hasTimeOfDay, !restrictsDays {
            if let interval, period == nil, Self.step(of: interval) == nil {
                return ["@every \(interval.count)\(interval.unit.rawValue.prefix(1))"]
            }
            if let period, interval == nil, period.unit == .day, period.count > 1 {
                return ["@every \(period.count)d"]
            }
        }
        let dates = try dateFields()
        return try timeFields().map { "\($0) \(dates)" }
    }

    // MARK: Times

    /// Returns the time fields of each cron line: minute and hour, after the second if needed.
    private func timeFields() throws(ParseError) -> [String] {
        let written = times ?? window.map { [$0.from, $0.to] } ?? []
        guard !zip(written, written.dropFirst()).contains(where: { $0.isAmbiguous(before: $1) })
        else { throw .unclearTime }
        guard isEveryDay || !written.contains(where: \.isAfterMidnight) else {
            throw ParseError(reason: Reasons.sentences.nightUnclear())
        }
        guard let interval else {
            guard window == nil, minutesPast == nil else { throw .unclearInterval }
            return Self.fields(for: times?.map(\.minuteOfDay) ?? [0])
        }
        let allowsMinutesPast = interval.unit == .hour && window == nil
        guard times == nil, minutesPast == nil || allowsMinutesPast else { throw .unclearInterval }
        if let window {
            let (start, end) = (window.from.minuteOfDay, window.to.minuteOfDay)
            // The hours after midnight may belong to either day.
            let isDayClear = start < end || (start > end && isEveryDay)
            guard interval.unit != .second, isDayClear else { throw .unclearInterval }
            let step = interval.count * (interval.unit == .hour ? 60 : 1)
            let minutes = stride(from: start, through: start < end ? end : end + 1_440, by: step)
            return Self.fields(for: minutes.map { $0 % 1_440 })
        }
        guard let step = Self.step(of: interval) else { throw .unclearInterval }
        if interval.unit == .hour { return ["\(Self.list(minutesPast ?? [0])) \(step)"] }
        return [interval.unit == .second ? "\(step) * *" : "\(step) *"]
    }

    /// Returns the cron field for an interval that divides the minute, hour or day evenly.
    private static func step(of interval: Phrase.Every) -> String? {
        let size = interval.unit == .hour ? 24 : 60
        guard size.isMultiple(of: interval.count) else { return nil }
        if interval.count == 1 { return "*" }
        return interval.count == size ? "0" : "*/\(interval.count)"
    }

    /// The minute and hour fields; hours with the same minutes share a line.
    private static func fields(for minutesOfDay: [Int]) -> [String] {
        let byHour = Dictionary(grouping: minutesOfDay) { $0 / 60 }
        let byMinutes = Dictionary(grouping: byHour.keys.sorted()) { hour in
            stepped(byHour[hour, default: []].map { $0 % 60 })
        }
        return byMinutes.sorted { $0.value[0] < $1.value[0] }.map { "\($0) \(stepped($1))" }
    }

    /// Like ``list(_:name:)``, but many evenly spaced values are a range with a step.
    private static func stepped(_ values: [Int]) -> String {
        let sorted = Set(values).sorted()
        let steps = Set(zip(sorted.dropFirst(), sorted).map(-))
        guard sorted.count > 4, steps.count == 1, let step = steps.first, step > 1 else {
            return list(values)
        }
        return "\(sorted[0])-\(sorted[sorted.count - 1])/\(step)"
    }

    // MARK: Days

    /// The day of month, month and day of week fields, and any suffix such as `every 2 weeks`.
    private func dateFields() throws(ParseError) -> String {
        let days = try chosenDays()
        let months = try chosenMonths(for: days).subtracting(except?.months ?? [])
        let excluded = except?.weekdays ?? []
        let month = months.count == 12 ? "*" : Self.list(months)
        let suffix = period.flatMap { $0.count > 1 ? " every \($0.count) \($0.unit)s" : nil } ?? ""
        guard !months.isEmpty else { throw .unclearDays }
        switch days {
        case .weekdays(let named) where !named.isSubset(of: excluded):
            let kept = named.subtracting(excluded)
            // A user who names Sunday and Monday without Saturday may start the week on Sunday.
            if skipsPeriods, kept.isSuperset(of: [7, 1]), !kept.contains(6) { throw .unclearDays }
            let names = Self.list(kept) { SentenceWords.weekdays[$0 - 1].prefix(3).uppercased() }
            return "* \(month) \(kept.count == 7 ? "*" : names)\(suffix)"
        case .dates(let dates) where excluded.isEmpty:
            return "\(dates.joined(separator: ",")) \(month) *\(suffix)"
        case .weekdaysOfMonth(let named) where excluded.isEmpty:
            return "* \(month) \(named.joined(separator: ","))\(suffix)"
        case .weekdays, .dates, .weekdaysOfMonth: throw .unclearDays
        }
    }

    /// Returns the days that the clause names, or else those that its period implies.
    private func chosenDays() throws(ParseError) -> Phrase.Days {
        let unit = period?.unit ?? .day
        guard let days else {
            if unit == .day, months == nil || period != nil || interval != nil {
                return .weekdays(Set(1...7))  // Every day; "in June at 9" is refused below.
            }
            guard unit != .day, interval == nil else { throw .unclearDays }
            return unit == .week ? .weekdays([1]) : .dates(["1"])  // Monday, or the first day.
        }
        let isWeekly = if case .weekdays = days { true } else { false }
        // A period in weeks needs weekdays, and a longer one days of the month.
        let daysFitPeriod = unit == .day ? !skipsPeriods : isWeekly == (unit == .week)
        guard daysFitPeriod else { throw .unclearDays }
        return days
    }

    /// Returns the months that the clause names, or else those that its period implies.
    ///
    /// A quarter or year implies its first month, or its last if the `chosen` days count from the
    /// end, as in "the last day of the quarter".
    private func chosenMonths(for chosen: Phrase.Days) throws(ParseError) -> Set<Int> {
        guard let period, period.unit == .quarter || period.unit == .year else {
            return months ?? Set(1...12)
        }
        guard period.count == 1, months == nil || period.unit == .year else { throw .unclearDays }
        if let months { return months }
        let fromEnd: [Bool] =
            switch chosen {
            case .dates(let texts), .weekdaysOfMonth(let texts): texts.map { $0.contains("L") }
            case .weekdays: []
            }
        guard Set(fromEnd).count == 1 else { throw .unclearDays }
        let length = period.unit == .year ? 12 : 3
        return Set(stride(from: fromEnd[0] ? length : 1, through: 12, by: length))
    }

    /// Formats a cron field, writing three or more consecutive values as a range.
    private static func list(
        _ values: some Sequence<Int>,
        name: (Int) -> String = { "\($0)" }
    ) -> String {
        let all = Set(values)
        return all.filter { !all.contains($0 - 1) }.sorted().map { first in
            var last = first
            while all.contains(last + 1) { last += 1 }
            if last == first { return name(first) }
            return name(first) + (last > first + 1 ? "-" : ",") + name(last)
        }.joined(separator: ",")
    }
}
