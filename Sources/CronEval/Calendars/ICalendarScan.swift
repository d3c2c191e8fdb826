internal import Vocabulary

/// One search, month by month, for the days on which one event recurs by one rule.
struct ICalendarScan {
    private let rule: ICalendarRule
    private let budget: ICalendarBudget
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
    /// The number of the week, month or year to which `candidates` belong.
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
            if let later = nextMonthInInterval(from: month) {
                try budget.spendMonth()
                month = later
                continue
            }
            // BYMONTH is a bit mask, in which 0 means all. Excluded months do not use the budget.
            if rule.months == 0 || rule.months >> UInt32(month.month) & 1 == 1 {
                try budget.spendMonth()
                try search(month)
            }
            month = Month(index: month.index + 1)
        }
        try selectByPosition()
        return found
    }

    /// The month in which the first period that can match begins; a week may begin 6 days earlier.
    private var firstMonth: Month {
        // A rule with COUNT must be scanned from its start, others from the first relevant day.
        let earliest =
            rule.count == nil
            ? max(startDay, ICalendarExpansion.bounds.lowerBound - length) : startDay
        let day = rule.frequency == .weekly ? earliest - 6 : earliest
        let date = CivilDate(daysSinceEpoch: day)
        let monthOfYear = rule.frequency == .yearly ? 0 : date.month - 1
        return Month(index: Int64(date.year * 12 + monthOfYear))
    }

    /// The next month that the interval selects, or `nil` if it selects `month` itself.
    private func nextMonthInInterval(from month: Month) -> Month? {
        switch rule.frequency {
        case .daily, .weekly: return nil
        case .monthly:
            let remainder = (month.index - Int64(start.year * 12 + start.month - 1)) % rule.interval
            return remainder == 0 ? nil : Month(index: month.index + rule.interval - remainder)
        case .yearly:
            let remainder = (month.year - Int64(start.year)) % rule.interval
            return remainder == 0
                ? nil : Month(index: (month.year + rule.interval - remainder) * 12)
        }
    }

    // MARK: - Days

    /// Adds the matching days of `month` as occurrences, or as candidates for BYSETPOS.
    private mutating func search(_ month: Month) throws(ICalendarError) {
        let firstWeeks = rule.weekNumbers.isEmpty ? [] : month.firstWeeks(from: rule.weekStart)
        for number in 1...month.length where selects(number, of: month) {
            let day = month.firstDay + Int64(number - 1)
            guard firstWeeks.isEmpty || selectsWeek(of: day, firstWeeks) else { continue }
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
            // Adding 4 counts the days from 1969-12-28, which was a Sunday.
            let week = (day + 4 - Int64(rule.weekStart)).floorDivided(by: 7)
            let first = (startDay + 4 - Int64(rule.weekStart)).floorDivided(by: 7)
            return (week - first) % rule.interval == 0 ? week : nil
        case .monthly: return month.index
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
        guard day > startDay, !isDone else { return }  // The first occurrence is not reported.
        guard day <= lastDay else {
            isDone = true
            return
        }
        let daysInBounds = ICalendarExpansion.count(from: day, length: length)
        try budget.spend(days: daysInBounds)
        if daysInBounds > 0 { found.append(day) }
        if let left = remaining {
            remaining = left - 1
            isDone = left == 1
        }
    }

    /// Whether day `number` of `month` satisfies BYMONTHDAY, BYYEARDAY and BYDAY.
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
        if !rule.namesWeekdays || rule.weekdays >> UInt8(weekday) & 1 == 1 { return true }
        guard !rule.numberedWeekdays.isEmpty else { return false }
        // A numbered weekday such as `2MO` counts within its month or year.
        let isOfYear = rule.frequency == .yearly && rule.months == 0
        let (day, length) = isOfYear ? (position, month.yearLength) : (number, month.length)
        return rule.numberedWeekdays[weekday]
            .contains((day - 1) / 7 + 1, fromEnd: (length - day) / 7 + 1)
    }

    /// Whether BYWEEKNO selects the week of `day`; RFC 5545, section 3.3.10.
    private func selectsWeek(of day: Int64, _ firstWeeks: [Int64]) -> Bool {
        // The week belongs to the previous year (0), this year (1) or the next (2).
        let year = day < firstWeeks[1] ? 0 : day < firstWeeks[2] ? 1 : 2
        let week = Int(day - firstWeeks[year]) / 7
        let weeks = Int(firstWeeks[year + 1] - firstWeeks[year]) / 7
        return rule.weekNumbers.contains(week + 1, fromEnd: weeks - week)
    }
}

extension ICalendarScan {
    /// A month, with the precomputed facts about it and its year that the scan needs.
    private struct Month {
        /// Months since January of the year 0.
        let index: Int64
        let year: Int64
        let month: Int
        let firstDay: Int64
        /// The 1-based day of the year on which the month begins.
        let firstDayOfYear: Int
        let length: Int
        /// 0 for Sunday; day 0, 1970-01-01, was a Thursday (4).
        let firstWeekday: Int
        let yearLength: Int

        init(index: Int64) {
            self.index = index
            year = index.floorDivided(by: 12)
            month = Int(index - year * 12) + 1
            length = CivilDate.length(ofMonth: month, year: Int(year))
            yearLength = CivilDate.isLeap(Int(year)) ? 366 : 365
            // The first term (1, 32, 62, …) gives February 30 days; the second corrects that.
            firstDayOfYear = (367 * month - 350) / 12 - (month > 2 ? 367 - yearLength : 0)
            firstDay = Self.newYear(year) + Int64(firstDayOfYear - 1)
            firstWeekday = Int((firstDay + 4).floorRemainder(dividingBy: 7))
        }

        /// The first day of week 1 in the previous year, this year and the next two.
        func firstWeeks(from weekStart: Int) -> [Int64] {
            (year - 1...year + 2).map { year in
                // Week 1 is the first that has at least four days in the year.
                let fourth = Self.newYear(year) + 3
                return fourth - (fourth + 4 - Int64(weekStart)).floorRemainder(dividingBy: 7)
            }
        }

        /// 1 January of `year`, in days since 1970-01-01.
        private static func newYear(_ year: Int64) -> Int64 {
            // 477 is the number of leap years before 1970.
            let last = year - 1
            return 365 * (year - 1970) + last.floorDivided(by: 4) - last.floorDivided(by: 100)
                + last.floorDivided(by: 400) - 477
        }
    }
}
