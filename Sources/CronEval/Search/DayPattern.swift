/// The day-of-month and day-of-week fields together, which give one mask of days per month.
struct DayPattern: Equatable, Sendable {
    /// One bit per day of the month, at 1 to 31.
    let days: UInt32
    /// One bit per weekday, at 0 for Sunday to 6.
    let weekdays: UInt8
    /// Whether a day must satisfy both fields rather than either.
    let needsBoth: Bool

    static var allDays: UInt32 { 0xFFFF_FFFE }
    static var allWeekdays: UInt8 { 0x7F }

    var isEveryDay: Bool {
        needsBoth
            ? selectsEveryDate && selectsEveryWeekday : selectsEveryDate || selectsEveryWeekday
    }

    var selectsEveryDate: Bool { days == Self.allDays }
    var selectsEveryWeekday: Bool { weekdays == Self.allWeekdays }

    /// The days of `month` that the fields and `special` select, one bit per day, at 1 to 31.
    ///
    /// `special` holds the items with `L`, `W` or `#`, and any suffix such as `every 2 weeks`.
    func mask(in month: CivilMonth, with special: Shared<SpecialDates>? = nil) -> UInt32 {
        let first = month.firstWeekday
        // Bits 1 to `month.length` are set.
        let existing = UInt32(truncatingIfNeeded: 2 << UInt64(month.length)) &- 2
        var byDate = days
        // Rotate so that bit 0 is the month's first weekday, then repeat that for five weeks.
        let twoWeeks = (UInt64(weekdays) << 7) | UInt64(weekdays)
        let rotated = (twoWeeks >> UInt64(first)) & 0x7F
        var byWeekday = UInt32(truncatingIfNeeded: rotated * (SpecialDates.everyRow << 1))
        if let special {
            byDate |= special.value.dates(first: first, length: month.length)
            byWeekday |= special.value.weekdays(first: first, length: month.length)
        }
        let selected = (needsBoth ? byDate & byWeekday : byDate | byWeekday) & existing
        return special?.value.cycle?.keeping(selected, in: month) ?? selected
    }
}
