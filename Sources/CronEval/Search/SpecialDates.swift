// Rarely used date features of cron expressions.

/// Years, days counted from a month's end, nearest weekdays, and weekdays of a certain week.
///
/// Held by reference, so that the many schedules without it are a quarter as large.
final class SpecialDates: Sendable {
    let years: YearSet
    /// Days whose nearest weekday is meant (`15W`), at 1 to 31.
    let nearest: UInt32
    /// Days counted from the last (`L`, `L-3`), placed as if the month had 31 days.
    let fromLast: UInt32
    /// Days counted from the last whose nearest weekday is meant (`LW`, `L-3W`), placed likewise.
    let nearestFromLast: UInt32
    /// Five groups (lanes) of seven bits: the weekdays selected on days 1–7, 8–14 and so on.
    let weeks: UInt64
    /// The weekdays whose last occurrence is selected (`5L`).
    let lastWeek: UInt8
    let cycle: DayCycle?

    /// The neutral value: all years, and no special dates.
    static let none = SpecialDates()

    /// The multiplier that copies seven bits into all five lanes.
    static var everyLane: UInt64 { 1 | 1 << 7 | 1 << 14 | 1 << 21 | 1 << 28 }
    private static var allWeeks: UInt64 { 0x7F * everyLane }

    init(
        years: YearSet = .all,
        nearest: UInt32 = 0,
        fromLast: UInt32 = 0,
        nearestFromLast: UInt32 = 0,
        weeks: UInt64 = 0,
        lastWeek: UInt8 = 0,
        cycle: DayCycle? = nil
    ) {
        self.years = years
        self.nearest = nearest
        self.fromLast = fromLast
        self.nearestFromLast = nearestFromLast
        self.weeks = weeks
        self.lastWeek = lastWeek
        self.cycle = cycle
    }

    func with(_ cycle: DayCycle?) -> SpecialDates {
        SpecialDates(
            years: years,
            nearest: nearest,
            fromLast: fromLast,
            nearestFromLast: nearestFromLast,
            weeks: weeks,
            lastWeek: lastWeek,
            cycle: cycle
        )
    }

    /// The selected dates, at bits 1 to 31, of a month of `length` days beginning on weekday
    /// `first`.
    ///
    /// Bits below 1 and above `length` stand for days that the month does not have.
    func dates(first: Int, length: Int) -> UInt32 {
        var mask = fromLast >> UInt32(31 - length)
        if nearest | nearestFromLast != 0 {
            let wanted = nearest | nearestFromLast >> UInt32(31 - length)
            for day in 1...length where wanted >> UInt32(day) & 1 == 1 {
                mask |= 1 << UInt32(Self.nearestWeekday(to: day, first: first, length: length))
            }
        }
        return mask
    }

    /// The day of the same month from Monday to Friday that is nearest to `day`.
    private static func nearestWeekday(to day: Int, first: Int, length: Int) -> Int {
        switch (first + day - 1) % 7 {
        case 6: day == 1 ? 3 : day - 1
        case 0: day == length ? day - 2 : day + 1
        default: day
        }
    }

    /// The days that the day-of-week field selects in a month of `length` days beginning on
    /// `first`.
    func weekdays(first: Int, length: Int) -> UInt32 {
        // Rotate each lane so that its bit 0 is the weekday on which the month begins.
        let turn = UInt64(first)
        let low = (1 << (7 - turn) - 1) * Self.everyLane
        let high = Self.allWeeks ^ low
        let turned = weeks >> turn & low | weeks << (7 - turn) & high
        var mask = UInt32(truncatingIfNeeded: turned << 1)
        if lastWeek != 0 {
            for day in length - 6...length where lastWeek >> ((first + day - 1) % 7) & 1 == 1 {
                mask |= 1 << UInt32(day)
            }
        }
        return mask
    }
}

extension SpecialDates: Equatable {
    static func == (lhs: SpecialDates, rhs: SpecialDates) -> Bool {
        lhs === rhs
            || lhs.years == rhs.years && lhs.nearest == rhs.nearest
                && lhs.fromLast == rhs.fromLast && lhs.nearestFromLast == rhs.nearestFromLast
                && lhs.weeks == rhs.weeks && lhs.lastWeek == rhs.lastWeek && lhs.cycle == rhs.cycle
    }
}
