// Combines the parsed fields of a cron expression into the bit masks that the search uses.

/// The values that one field's text selects.
struct FieldSelection {
    /// One bit per value; for the year, see ``years``.
    var values: UInt64 = 0
    var years = YearSet()
    /// The field's items with `L`, `W` or `#`.
    var special = SpecialDates()
    /// The whole text is `*` or `?`.
    var isPlain = false
    /// The text is `?` or begins with `*`.
    var isStarred = false
    /// The text begins with `+`, which requires both day fields to match.
    var hasPlus = false
    /// A step is so large that only its first value is selected, as in `*/90` for minutes.
    var hasExcessiveStep = false
    /// The modulus that each `H` in the field applies to the hash.
    var moduli: [UInt64] = []
}

/// Collects the fields of an expression, from left to right.
struct PatternBuilder {
    private var seconds: UInt64 = 1  // Second 0, for an expression without that field.
    private var minutes: UInt64 = 0
    private var hours: UInt32 = 0
    private var months: UInt32 = 0
    private var years = YearSet.all
    private var dates = FieldSelection()
    private var weekdays = FieldSelection()
    /// Whether a time field begins with `*`, which determines how clock changes are handled.
    private var isInterval = false
    private var excessiveSteps: WarningSet = []

    mutating func add(_ selection: FieldSelection, to field: ScheduleField) {
        switch field {
        case .second: seconds = selection.values
        case .minute: minutes = selection.values
        case .hour: hours = UInt32(truncatingIfNeeded: selection.values)
        case .dayOfMonth: dates = selection
        case .month: months = UInt32(truncatingIfNeeded: selection.values)
        case .dayOfWeek: weekdays = selection
        case .year: years = selection.isPlain ? .all : selection.years
        }
        if selection.isStarred, [.second, .minute, .hour].contains(field) { isInterval = true }
        if selection.hasExcessiveStep, let index = ScheduleField.allCases.firstIndex(of: field) {
            excessiveSteps.insert(.stepExceedsField(at: index))
        }
    }

    var pattern: FieldPattern {
        FieldPattern(
            times: TimePattern(seconds: seconds, minutes: minutes, hours: hours),
            dates: DatePattern(
                months: months,
                days: DayPattern(
                    days: UInt32(truncatingIfNeeded: dates.values),
                    weekdays: everyWeek,
                    needsBoth: dates.isStarred || weekdays.isStarred || weekdays.hasPlus
                ),
                special: special
            ),
            isInterval: isInterval
        )
    }

    /// The selected weekdays, as seven bits for each of a month's five weeks.
    private var weeks: UInt64 { weekdays.special.weeks | (weekdays.values * SpecialDates.everyRow) }

    /// The weekdays that are selected in all five weeks.
    private var everyWeek: UInt8 {
        (0..<5).reduce(0x7F) { $0 & UInt8(truncatingIfNeeded: weeks >> UInt64(7 * $1)) }
    }

    /// The restrictions by `L`, `W`, `#` and year, or `nil` if there are none.
    private var special: Shared<SpecialDates>? {
        var special = dates.special
        special.years = years
        // Keep only the weekdays that some weeks lack; `everyRow` copies seven bits to each week.
        special.weeks = weeks & ~(UInt64(everyWeek) * SpecialDates.everyRow)
        special.lastWeek = weekdays.special.lastWeek
        return special == SpecialDates() ? nil : Shared(special)
    }

    /// The warnings about valid but probably unintended fields; `pattern` is this builder's result.
    func warnings(of pattern: FieldPattern) -> WarningSet {
        let warnings = WarningSet(of: pattern.dates).union(excessiveSteps)
        let hasStarStepDay =
            !dates.isPlain && !weekdays.isPlain && !weekdays.hasPlus
            && (dates.isStarred || weekdays.isStarred)
        return hasStarStepDay ? warnings.union(.starStepDay) : warnings
    }
}
