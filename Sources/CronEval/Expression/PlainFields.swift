/// The five fields of a simple cron expression as bit masks: the fast-path parser's result.
///
/// Each mask is a whole `UInt64`, because a processor stalls if it loads a value from memory in
/// another size than it was just stored in.
struct PlainFields {
    private struct Traits: OptionSet {
        let rawValue: UInt64

        /// The minute or hour field begins with `*`.
        static var isInterval: Self { Self(rawValue: 1) }
        /// A date must match both the day of month and the day of week, not just one of them.
        static var needsBothDays: Self { Self(rawValue: 2) }
        /// Both day fields are restricted, and one begins with `*`, as in `*/2`.
        static var hasStarStepDay: Self { Self(rawValue: 4) }
    }

    private let minutes: UInt64
    private let hours: UInt64
    private let dates: UInt64
    private let months: UInt64
    private let weekdays: UInt64
    private let traits: Traits

    @inline(__always)
    init(
        _ minute: PlainReader.Field,
        _ hour: PlainReader.Field,
        _ date: PlainReader.Field,
        _ month: PlainReader.Field,
        _ weekday: PlainReader.Field
    ) {
        minutes = minute.values
        hours = hour.values
        dates = date.values
        months = month.values
        weekdays = weekday.values
        var traits: Traits = []
        if minute.isStarred || hour.isStarred { traits.insert(.isInterval) }
        if date.isStarred || weekday.isStarred {
            traits.insert(.needsBothDays)
            if !date.isPlain && !weekday.isPlain { traits.insert(.hasStarStepDay) }
        }
        self.traits = traits
    }

    @inline(__always)
    var isInterval: Bool { traits.contains(.isInterval) }

    @inline(__always)
    var pattern: FieldPattern {
        FieldPattern(
            times: TimePattern(
                seconds: 1,  // Only bit 0 is set: second 0 of the minute.
                minutes: minutes,
                hours: UInt32(truncatingIfNeeded: hours)
            ),
            dates: Self.datePattern(dates, months, weekdays, traits),
            isInterval: isInterval
        )
    }

    /// The warnings about valid but probably unintended day fields, such as 30 February.
    @inline(__always)
    var warnings: WarningSet {
        let pattern = Self.datePattern(dates, months, weekdays, traits)
        let warnings: WarningSet =
            pattern.selectsSomeDayOfEveryMonth
            ? [] : Self.warnings(dates, months, weekdays, traits)
        return traits.contains(.hasStarStepDay) ? warnings.union(.starStepDay) : warnings
    }

    @inline(never)
    private static func warnings(
        _ dates: UInt64,
        _ months: UInt64,
        _ weekdays: UInt64,
        _ traits: Traits
    ) -> WarningSet {
        WarningSet(of: datePattern(dates, months, weekdays, traits))
    }

    @inline(__always)
    private static func datePattern(
        _ dates: UInt64,
        _ months: UInt64,
        _ weekdays: UInt64,
        _ traits: Traits
    ) -> DatePattern {
        DatePattern(
            months: UInt32(truncatingIfNeeded: months),
            days: DayPattern(
                days: UInt32(truncatingIfNeeded: dates),
                weekdays: UInt8(truncatingIfNeeded: weekdays),
                needsBoth: traits.contains(.needsBothDays)
            )
        )
    }
}
