internal import Vocabulary

/// The days that a cron expression's date fields select, filtered or shifted by a calendar.
struct FilteredDates: Equatable, Sendable {
    let pattern: DatePattern
    let allowed: DaySet
    /// Where disallowed days move to; `nil` drops them.
    let shift: CalendarShift?
}

// With a shift, an allowed day fires if the pattern selects it, or one of the disallowed days
// directly before it (`.next`) or after it (`.previous`).
extension FilteredDates: DateSource {
    func first(atOrAfter day: Int64) -> Int64? {
        switch shift {
        case nil:
            return firstCommon(atOrAfter: day)
        case .next:
            guard let allowedDay = allowed.first(atOrAfter: day) else { return nil }
            // `edge` is the earliest day that fires on `allowedDay` if the pattern selects it.
            let edge = allowed.last(atOrBefore: allowedDay - 1).map { $0 + 1 } ?? DayBounds.first
            return pattern.first(atOrAfter: edge).flatMap {
                allowed.first(atOrAfter: max($0, allowedDay))
            }
        case .previous:
            guard let allowedDay = allowed.first(atOrAfter: day) else { return nil }
            return pattern.first(atOrAfter: allowedDay).flatMap { allowed.last(atOrBefore: $0) }
        }
    }

    func last(atOrBefore day: Int64) -> Int64? {
        switch shift {
        case nil:
            return lastCommon(atOrBefore: day)
        case .next:
            guard let allowedDay = allowed.last(atOrBefore: day) else { return nil }
            // A month's mask can include days before `DayBounds.first`; those are not shifted.
            return pattern.last(atOrBefore: allowedDay).flatMap { selected in
                selected < DayBounds.first ? nil : allowed.first(atOrAfter: selected)
            }
        case .previous:
            guard let allowedDay = allowed.last(atOrBefore: day) else { return nil }
            // `edge` is the latest day that fires on `allowedDay` if the pattern selects it.
            let edge = allowed.first(atOrAfter: allowedDay + 1).map { $0 - 1 } ?? DayBounds.last
            return pattern.last(atOrBefore: edge).flatMap {
                allowed.last(atOrBefore: min($0, allowedDay))
            }
        }
    }

    func count(in days: Range<Int64>) -> Int {
        var count = 0
        var start = days.lowerBound
        while let day = first(atOrAfter: start), day < days.upperBound {
            count += 1
            start = day + 1
        }
        return count
    }

    private func firstCommon(atOrAfter day: Int64) -> Int64? {
        guard let start = pattern.first(atOrAfter: day) else { return nil }
        var month = CivilMonth(containing: start)
        var mask = common(month) & month.days(from: start, through: DayBounds.last)
        while mask == 0 {
            guard let next = pattern.month(after: month) else { return nil }
            month = next
            mask = common(month)
        }
        return month.firstDay + Int64(mask.trailingZeroBitCount - 1)
    }

    private func lastCommon(atOrBefore day: Int64) -> Int64? {
        guard let start = pattern.last(atOrBefore: day) else { return nil }
        var month = CivilMonth(containing: start)
        var mask = common(month) & month.days(from: DayBounds.first, through: start)
        while mask == 0 {
            guard let previous = pattern.month(before: month) else { return nil }
            month = previous
            mask = common(month)
        }
        return month.firstDay + Int64(31 - mask.leadingZeroBitCount - 1)  // The highest set bit.
    }

    /// The days of `month` that the pattern selects and the calendar allows, at bits 1 to 31.
    private func common(_ month: CivilMonth) -> UInt32 {
        pattern.mask(of: month) & allowed.mask(of: month)
    }
}
