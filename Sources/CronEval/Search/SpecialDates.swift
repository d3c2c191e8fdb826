/// Years, days counted from a month's end, nearest weekdays, and weekdays of a certain week.
///
/// Patterns hold it by reference, so that the many schedules without it are a quarter as large.
struct SpecialDates: Equatable, Sendable {
    var years = YearSet.all
    /// Days whose nearest weekday is meant (`15W`), at 1 to 31.
    var nearest: UInt32 = 0
    /// Days counted back from the month's end, with `L` at bit 31 and `L-3` at bit 28.
    var fromLast: UInt32 = 0
    /// Days counted from the last whose nearest weekday is meant (`LW`, `L-3W`), placed likewise.
    var nearestFromLast: UInt32 = 0
    /// Five rows of seven bits: the weekdays selected on days 1–7, 8–14 and so on.
    var weeks: UInt64 = 0
    /// The weekdays whose last occurrence is selected (`5L`).
    var lastWeek: UInt8 = 0
    /// A suffix such as `every 2 weeks`, which keeps only some of the selected days.
    var cycle: DayCycle?

    /// The multiplier that copies seven bits into all five rows.
    static var everyRow: UInt64 { 1 | 1 << 7 | 1 << 14 | 1 << 21 | 1 << 28 }
    private static var allWeeks: UInt64 { 0x7F * everyRow }

    /// The selected dates (bits 1 to 31) of a month of `length` days beginning on weekday `first`.
    ///
    /// Bits below 1 and above `length` stand for days that the month does not have.
    func dates(first: Int, length: Int) -> UInt32 {
        var mask = fromLast >> UInt32(31 - length)
        if nearest | nearestFromLast != 0 {
            let wanted = nearest | (nearestFromLast >> UInt32(31 - length))
            for day in 1...length where wanted >> UInt32(day) & 1 == 1 {
                mask |= 1 << UInt32(Self.nearestWeekday(to: day, first: first, length: length))
            }
        }
        return mask
    }

    /// The day of the same month from Monday to Friday that is nearest to `day`.
    private static func nearestWeekday(to day: Int, first: Int, length: Int) -> Int {
        switch (first + day - 1) % 7 {
        case 6: day == 1 ? 3 : day - 1  // Saturday moves to Friday, but the 1st to Monday.
        case 0: day == length ? day - 2 : day + 1  // Sunday moves to Monday, if it exists.
        default: day
        }
    }

    /// The days that the day-of-week field selects; `first` and `length` are as for `dates`.
    func weekdays(first: Int, length: Int) -> UInt32 {
        // Rotate each row so that its bit 0 is the weekday on which the month begins.
        let shift = UInt64(first)
        let low = ((1 << (7 - shift)) - 1) * Self.everyRow
        let high = Self.allWeeks ^ low
        let rotated = ((weeks >> shift) & low) | ((weeks << (7 - shift)) & high)
        var mask = UInt32(truncatingIfNeeded: rotated << 1)
        if lastWeek != 0 {
            for day in length - 6...length where lastWeek >> ((first + day - 1) % 7) & 1 == 1 {
                mask |= 1 << UInt32(day)
            }
        }
        return mask
    }
}
