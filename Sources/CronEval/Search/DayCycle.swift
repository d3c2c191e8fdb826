// Cycles such as every second week or every third day, which cron fields cannot express.

internal import Vocabulary

/// Keeps one of every `count` days, weeks or months of the calendar; weeks begin on Monday.
struct DayCycle: Equatable, Sendable {
    enum Unit: String, Sendable { case days, weeks, months }

    static let counts: ClosedRange<Int64> = 2...366

    let count: Int64
    let unit: Unit
    /// A day that the cycle keeps, counted from 1970-01-01.
    var origin: Int64 = 0

    /// Filters the `days` of `month`, a mask with bits 1 to 31, to those that the cycle keeps.
    func keeping(_ days: UInt32, in month: CivilMonth) -> UInt32 {
        let first = period(of: origin)
        var kept = days
        for day in 1...month.length where days >> day & 1 == 1 {
            let distance = period(of: month.firstDay + Int64(day - 1)) - first
            if !distance.isMultiple(of: count) { kept ^= 1 << day }
        }
        return kept
    }

    /// The sequence number of the day, week or month that contains `day`.
    private func period(of day: Int64) -> Int64 {
        switch unit {
        case .days: return day
        // 1970-01-01 was a Thursday.
        case .weeks: return (day + 3).floorDivided(by: 7)
        case .months:
            let month = CivilMonth(containing: day)
            return Int64(month.year * 12 + month.month)
        }
    }
}

extension FieldPattern {
    var cycle: DayCycle? { dates.special?.value.cycle }

    /// Returns the pattern with `cycle` applied, from the first selected day on or after `day`.
    func repeating(_ cycle: DayCycle, from day: Int64) -> Self {
        func selected(under cycle: DayCycle?) -> DatePattern {
            let special = modified(dates.special?.value ?? SpecialDates()) { $0.cycle = cycle }
            return DatePattern(months: dates.months, days: dates.days, special: Shared(special))
        }
        var cycle = cycle
        cycle.origin = selected(under: nil).first(atOrAfter: day) ?? day
        return Self(times: times, dates: selected(under: cycle), isInterval: isInterval)
    }
}
