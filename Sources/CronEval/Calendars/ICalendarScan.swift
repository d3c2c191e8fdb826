// Finds the days of a recurrence rule, month by month.

internal import Vocabulary

/// One search for the days on which one event recurs by one rule.
struct ICalendarScan {
    private let rule: ICalendarRule
    private let budget: ICalendarBudget
    /// The event's start date.
    private let start: CivilDate
    private let startDay: Int64
    /// The length of each occurrence, in days.
    private let length: Int64
    /// The last day that may be found.
    private let lastDay: Int64

    /// The number of occurrences left, if the rule has a COUNT.
    private var remaining: Int?
    private var found: [Int64] = []
    private var isDone = false
    /// The days of the current week, month or year, if some of them are chosen by position.
    private var candidates: [Int64] = []
    private var period: Int64 = .min

    /// - Parameters:
    ///   - rule: The rule as parsed.
    ///   - startDay: The event's start, in days since 1970-01-01.
    ///   - length: The event's length in days, at least 1.
    ///   - budget: The limits that all events of the file share.
    init(_ rule: ICalendarRule, from startDay: Int64, length: Int64, budget: ICalendarBudget) {
        start = CivilDate(daysSinceEpoch: startDay)
        self.rule = rule.completed(by: start)
        self.startDay = startDay
        self.length = length
        self.budget = budget
        lastDay = min(rule.until ?? .max, ICalendarExpansion.bounds.upperBound)
        // The event's own first day is the first occurrence, whether the rule finds it or not.
        remaining = rule.count.map { $0 - 1 }
    }

    /// The sorted start days of all occurrences after the first that overlap 1970 to 2199.
    ///
    /// - Complexity: 40 to 300 ns per month, from 1970 or, with COUNT, from the event's start.
    mutating func days() throws(ICalendarError) -> [Int64] {
        guard remaining != 0 else { return [] }
        var month = firstMonth
        // Positions refer to whole periods, so the last period must be scanned to its end.
        let end = rule.positions.isEmpty ? lastDay : lastDay + 366
        while !isDone, month.firstDay <= end {
            if let later = firstInStep(from: month) {
                try budget.spendMonth()
                month = later
                continue
            }
            // Months that BYMONTH excludes are cheap to skip, so they do not use the budget.
            if rule.months == 0 || rule.months >> UInt32(month.month) & 1 == 1 {
                try budget.spendMonth()
                try search(month)
            }
            month.advance()
        }
        try selectByPosition()
        return found
    }

    /// The month in which the first period that can match begins.
    private var firstMonth: Month {
        // A rule with COUNT must be scanned from its start, others from the first relevant day.
        let earliest =
            rule.count == nil
            ? max(startDay, ICalendarExpansion.bounds.lowerBound - length) : startDay
        let day = rule.frequency == .weekly ? earliest - 6 : earliest
        let date = CivilDate(daysSinceEpoch: day)
        return Month(
            year: Int64(date.year),
            month: rule.frequency == .yearly ? 1 : date.month,
            weekStart: !rule.weekNumbers.isEmpty ? rule.weekStart : nil
        )
    }

    /// The next month that the interval selects, or `nil` if it selects `month` itself.
    private func firstInStep(from month: Month) -> Month? {
        switch rule.frequency {
        case .daily, .weekly: return nil
        case .monthly:
            let index = month.year * 12 + Int64(month.month)
            let late = (index - Int64(start.year * 12 + start.month)) % rule.interval
            guard late != 0 else { return nil }
            let next = index + rule.interval - late - 1
            return Month(year: next / 12, month: Int(next % 12) + 1, weekStart: month.weekStart)
        case .yearly:
            let late = (month.year - Int64(start.year)) % rule.interval
            guard late != 0 else { return nil }
            return Month(
                year: month.year + rule.interval - late,
                month: 1,
                weekStart: month.weekStart
            )
        }
    }

    // MARK: - Days

    private mutating func search(_ month: Month) throws(ICalendarError) {
        for number in 1...month.length where selects(number, of: month) {
            let day = month.firstDay + Int64(number - 1)
            guard let period = period(of: day, in: month) else { continue }
            if rule.positions.isEmpty {
                try addOccurrence(day)
            } else {
                if period != self.period { try selectByPosition() }
                self.period = period
                candidates.append(day)
            }
            if isDone { return }
        }
    }

    /// Which day, week, month or year `day` is in, or `nil` if the interval leaves it out.
    private func period(of day: Int64, in month: Month) -> Int64? {
        switch rule.frequency {
        case .daily: return (day - startDay) % rule.interval == 0 ? day : nil
        case .weekly:
            // 1969-12-28 was a Sunday.
            let week = (day + 4 - Int64(rule.weekStart)).floorDivided(by: 7)
            let first = (startDay + 4 - Int64(rule.weekStart)).floorDivided(by: 7)
            return (week - first) % rule.interval == 0 ? week : nil
        case .monthly: return month.year * 12 + Int64(month.month)
        case .yearly: return month.year
        }
    }

    /// Ends a period by adding the candidate days that BYSETPOS selects.
    private mutating func selectByPosition() throws(ICalendarError) {
        let count = candidates.count
        for (position, day) in candidates.enumerated()
        where rule.positions.contains(position + 1, fromEnd: count - position) {
            try addOccurrence(day)
        }
        candidates.removeAll(keepingCapacity: true)
    }

    private mutating func addOccurrence(_ day: Int64) throws(ICalendarError) {
        guard day > startDay, !isDone else { return }
        guard day <= lastDay else {
            isDone = true
            return
        }
        let count = ICalendarExpansion.count(from: day, length: length)
        try budget.spend(days: count)
        if count > 0 { found.append(day) }
        if let left = remaining {
            remaining = left - 1
            isDone = left == 1
        }
    }

    private func selects(_ number: Int, of month: Month) -> Bool {
        if !rule.monthDays.isEmpty,
            !rule.monthDays.contains(number, fromEnd: month.length - number + 1)
        {
            return false
        }
        let position = month.firstDayOfYear + number - 1
        if !rule.yearDays.isEmpty,
            !rule.yearDays.contains(position, fromEnd: month.yearLength - position + 1)
        {
            return false
        }
        let weekday = (month.firstWeekday + number - 1) % 7
        if rule.namesWeekdays, rule.weekdays >> UInt8(weekday) & 1 == 0,
            !hasNumbered(weekday, number, position, of: month)
        {
            return false
        }
        guard !rule.weekNumbers.isEmpty else { return true }
        let (week, fromEnd) = month.week(of: month.firstDay + Int64(number - 1))
        return rule.weekNumbers.contains(week, fromEnd: fromEnd)
    }

    /// Whether a numbered weekday such as `2MO` selects the day, within its month or year.
    private func hasNumbered(
        _ weekday: Int,
        _ number: Int,
        _ position: Int,
        of month: Month
    ) -> Bool {
        guard !rule.numberedWeekdays.isEmpty else { return false }
        let isOfYear = rule.frequency == .yearly && rule.months == 0
        let (position, length) = isOfYear ? (position, month.yearLength) : (number, month.length)
        return rule.numberedWeekdays[weekday]
            .contains((position - 1) / 7 + 1, fromEnd: (length - position) / 7 + 1)
    }
}

extension ICalendarScan {
    /// A month, with the precomputed facts about it and its year that the scan needs.
    private struct Month {
        private(set) var year: Int64
        private(set) var month: Int
        private(set) var firstDay: Int64
        /// The 1-based day of the year on which the month begins.
        private(set) var firstDayOfYear: Int
        private(set) var length = 0
        /// 0 for Sunday.
        private(set) var firstWeekday = 0
        private(set) var yearLength = 0
        /// If weeks are numbered, the first weekday, and the start of week 1 in the surrounding
        /// years.
        let weekStart: Int?
        private var firstWeeks: [Int64] = []

        /// - Precondition: `month` is from 1 to 12.
        init(year: Int64, month: Int, weekStart: Int?) {
            self.year = year
            self.month = month
            self.weekStart = weekStart
            firstDay = Self.newYear(year)
            firstDayOfYear = 1
            for earlier in 1..<month {
                firstDayOfYear += CivilDate.length(ofMonth: earlier, year: Int(year))
            }
            firstDay += Int64(firstDayOfYear - 1)
            updateYearFacts()
            updateMonthFacts()
        }

        mutating func advance() {
            firstDay += Int64(length)
            firstDayOfYear += length
            month += 1
            if month > 12 {
                (year, month, firstDayOfYear) = (year + 1, 1, 1)
                updateYearFacts()
            }
            updateMonthFacts()
        }

        private mutating func updateMonthFacts() {
            length = CivilDate.length(ofMonth: month, year: Int(year))
            firstWeekday = Int((firstDay + 4).floorRemainder(dividingBy: 7))
        }

        private mutating func updateYearFacts() {
            yearLength = CivilDate.isLeap(Int(year)) ? 366 : 365
            guard let weekStart else { return }
            firstWeeks = (year - 1...year + 2).map { year in
                // Week 1 is the first that has at least four days in the year.
                let fourth = Self.newYear(year) + 3
                return fourth - (fourth + 4 - Int64(weekStart)).floorRemainder(dividingBy: 7)
            }
        }

        private static func newYear(_ year: Int64) -> Int64 {
            let last = year - 1
            return 365 * (year - 1970) + last.floorDivided(by: 4) - last.floorDivided(by: 100)
                + last.floorDivided(by: 400) - 477
        }

        /// The number of the week that `day` of this month is in, and its number from the end.
        ///
        /// - SeeAlso: RFC 5545, section 3.3.10, BYWEEKNO.
        func week(of day: Int64) -> (number: Int, fromEnd: Int) {
            var position = 1
            if day < firstWeeks[1] { position = 0 }
            if day >= firstWeeks[2] { position = 2 }
            let week = (day - firstWeeks[position]) / 7
            let weeks = (firstWeeks[position + 1] - firstWeeks[position]) / 7
            return (Int(week + 1), Int(weeks - week))
        }
    }
}
