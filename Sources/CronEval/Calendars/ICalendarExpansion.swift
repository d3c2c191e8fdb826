internal import Vocabulary

/// Expands an iCalendar file's entries to all-day events with their days, one at a time.
///
/// An entry is an event's raw properties. An override is an entry with a RECURRENCE-ID, which
/// replaces one occurrence of the series that has the same UID.
struct ICalendarExpansion {
    private(set) var notes: ICalendarNotes
    private(set) var timedEventCount = 0
    private let budget = ICalendarBudget()
    /// For the uid of a series, the days on which its occurrences are replaced by others.
    private var replaced: [[UInt8]: Set<Int64>] = [:]

    /// 1970-01-01 to 2199-12-31.
    static var bounds: ClosedRange<Int64> { 0...DayBounds.last }

    init(notes: ICalendarNotes) {
        self.notes = notes
    }

    mutating func events(of entries: [ICalendarEntry]) throws(ICalendarError) -> [AllDayEvent] {
        var candidates: [(entry: ICalendarEntry, start: Int64)] = []
        var overrides: [ICalendarEntry] = []
        for entry in entries {
            if let property = entry[.recurrenceID] {
                guard try property.parameter("RANGE") == nil else {
                    let text = "changes all later occurrences, which is not supported"
                    skip(.unsupportedOverride, entry, text)
                    continue
                }
                overrides.append(entry)
            }
            if let start = try allDayStart(of: entry) { candidates.append((entry, start)) }
        }
        try replaceOccurrences(of: candidates.map(\.entry), by: overrides)

        var events: [AllDayEvent] = []
        for (entry, start) in candidates {
            if let event = try event(entry, on: start) { events.append(event) }
        }
        return events
    }

    // MARK: - Which events count

    /// The first day of an event that lasts whole days and is not cancelled.
    private mutating func allDayStart(of entry: ICalendarEntry) throws(ICalendarError) -> Int64? {
        guard !entry.isCancelled else {
            // A cancelled override is not ignored: it removes the occurrence.
            if entry[.recurrenceID] == nil { skip(.cancelledEvent, entry, "is cancelled") }
            return nil
        }
        guard let property = entry[.start] else {
            skip(.eventWithoutStart, entry, "has no DTSTART")
            return nil
        }
        let value = try property.plainValue()
        guard let date = ICalendarDate(value) else { throw property.invalidDate(value) }
        if date.hasTime {
            if try property.parameter("VALUE") == "DATE" {
                recordIgnoredTime(of: property, value)
            } else if try !isWholeDays(entry, from: date) {
                timedEventCount += 1
                skip(.timedEvent, entry, "has a time of day")
                return nil
            }
        }
        guard let day = date.day else { throw property.invalidDate(value) }
        return day
    }

    /// Whether the times of `entry` are Outlook's way to write whole days.
    private func isWholeDays(
        _ entry: ICalendarEntry,
        from start: ICalendarDate
    ) throws(ICalendarError) -> Bool {
        guard entry.isMarkedAllDay, start.isLocalMidnight else { return false }
        if let end = entry[.end] {
            return ICalendarDate(try end.plainValue())?.isLocalMidnight == true
        }
        guard let duration = entry[.duration] else { return true }
        return ICalendarDuration.days(try duration.plainValue()) != nil
    }

    /// Records which occurrences of all-day series are overridden by other events, all-day or not.
    private mutating func replaceOccurrences(
        of entries: [ICalendarEntry],
        by overrides: [ICalendarEntry]
    ) throws(ICalendarError) {
        let series = Set(entries.filter { $0[.recurrenceID] == nil }.compactMap(\.uid))
        for entry in overrides {
            guard let uid = entry.uid, series.contains(uid), let property = entry[.recurrenceID]
            else { continue }
            let day = try day(property.plainValue(), of: property)
            replaced[uid, default: []].insert(day)
        }
    }

    // MARK: - Days of one event

    private mutating func event(
        _ entry: ICalendarEntry,
        on start: Int64
    ) throws(ICalendarError) -> AllDayEvent? {
        let length = try length(of: entry, from: start)
        guard var starts = try starts(of: entry, from: start, length: length) else { return nil }
        for property in entry.exceptDates {
            for day in try days(property) { starts.remove(day) }
        }
        if entry[.recurrenceID] == nil, let uid = entry.uid, let days = replaced[uid] {
            starts = starts.filter { !days.contains($0) }
        }
        let days = Self.joined(starts, length: length)
        guard !days.isEmpty else {
            skip(
                .eventWithoutDays,
                entry,
                "has no days left between 1970 and 2199 after exclusions"
            )
            return nil
        }
        return AllDayEvent(
            line: entry.line,
            summary: entry.summary,
            details: entry.details,
            categories: entry.categories,
            marker: entry.marker,
            days: days,
            recurrence: try recurrence(of: entry, from: start, length: length)
        )
    }

    /// Classifies the recurrence; exceptions or multiple rules prevent the compact yearly form.
    private func recurrence(
        of entry: ICalendarEntry,
        from start: Int64,
        length: Int64
    ) throws(ICalendarError) -> AllDayEvent.Recurrence {
        guard let property = entry.rules.first,
            case .rule(let rule, _) = try ICalendarRule.read(property), rule.until == nil,
            rule.count == nil
        else { return .listed }
        let isReplaced = entry.uid.map { replaced[$0] != nil } ?? false
        guard entry.rules.count == 1, entry.extraDates.isEmpty, entry.exceptDates.isEmpty,
            !isReplaced, let days = rule.daysOfEveryYear(from: start, length: length)
        else { return .endless }
        return .yearly(days, since: CivilDate(daysSinceEpoch: start))
    }

    /// How many days each occurrence has; at least 1.
    private mutating func length(
        of entry: ICalendarEntry,
        from start: Int64
    ) throws(ICalendarError) -> Int64 {
        if let end = entry[.end] {
            guard entry[.duration] == nil else {
                let problem = "the event has both DURATION and DTEND"
                throw end.error(.contradiction, problem, fix: "Keep one of them")
            }
            let value = try end.plainValue()
            guard let date = ICalendarDate(value), let day = date.day else {
                throw end.invalidDate(value)
            }
            let isDeclaredAsDate = try end.parameter("VALUE") == "DATE"
            guard day >= start else {
                let problem = "DTEND value \(value.quoted) is before DTSTART"
                let fix = "Write the day after the event's last day"
                throw end.error(.endBeforeStart, problem, fix: fix)
            }
            let isOutlookDate = date.isLocalMidnight && entry.isMarkedAllDay
            if !date.hasTime || isDeclaredAsDate || isOutlookDate { return max(day - start, 1) }
            let text = "DTEND value \(value.quoted) has a time, but DTSTART does not"
            let use = date.isMidnight ? "only its date is used" : "its date is used as the last day"
            notes.add(.ignoredTime, line: end.line, "\(text): \(use)")
            // The end day is exclusive only at midnight, as it is for a plain date.
            return date.isMidnight ? max(day - start, 1) : day - start + 1
        }
        guard let duration = entry[.duration] else { return 1 }
        let value = try duration.plainValue()
        guard let days = ICalendarDuration.days(value) else {
            let problem = "\(value.quoted) is not a duration in whole days"
            let fix = "Write days or weeks, as in P2D or P1W"
            throw duration.error(.invalidDuration, problem, fix: fix)
        }
        return max(days, 1)
    }

    /// The start days of all occurrences before exceptions apply; `nil` if a rule is unsupported.
    private mutating func starts(
        of entry: ICalendarEntry,
        from start: Int64,
        length: Int64
    ) throws(ICalendarError) -> Set<Int64>? {
        if let property = entry.exceptRule {
            let text = "has an EXRULE (line \(property.line)), which is no longer part of iCalendar"
            skip(.unsupportedRecurrence, entry, text)
            return nil
        }
        budget.line = entry.line
        var starts: Set<Int64> = []
        // DTSTART is an occurrence too, unless there are rules and each has an UNTIL before it.
        var endsBeforeStart = !entry.rules.isEmpty
        for property in entry.rules {
            switch try ICalendarRule.read(property) {
            case .unsupported(let part):
                let text = "recurs by \(part) (line \(property.line)), which is not supported"
                skip(.unsupportedRecurrence, entry, text)
                return nil
            case .rule(let rule, let remarks):
                for note in remarks { notes.add(note.kind, line: property.line, note.text) }
                if rule.until.isNil(orAtLeast: start) { endsBeforeStart = false }
                var scan = ICalendarScan(rule, from: start, length: length, budget: budget)
                starts.formUnion(try scan.days())
            }
        }
        func add(_ day: Int64) throws(ICalendarError) {
            try budget.spend(days: Self.count(from: day, length: length))
            starts.insert(day)
        }
        if !endsBeforeStart { try add(start) }
        for property in entry.extraDates {
            for day in try days(property) { try add(day) }
        }
        return starts
    }

    /// How many of `length` days from `day` on are within the bounds.
    static func count(from day: Int64, length: Int64) -> Int64 {
        max(min(day + length - 1, bounds.upperBound) - max(day, bounds.lowerBound) + 1, 0)
    }

    /// The days covered by occurrences of `length` days, merged and clamped to ``bounds``.
    private static func joined(_ starts: Set<Int64>, length: Int64) -> [ClosedRange<CivilDate>] {
        let spans = starts.filter { count(from: $0, length: length) > 0 }.map { $0..<$0 + length }
        return RangeSet(spans).ranges.map { ClosedRange($0).clamped(to: bounds) }.map {
            CivilDate(daysSinceEpoch: $0.lowerBound)...CivilDate(daysSinceEpoch: $0.upperBound)
        }
    }
}

// MARK: - Lists of dates

extension ICalendarExpansion {
    /// The dates of RDATE or EXDATE, which some programs leave empty.
    private mutating func days(_ property: ICalendarProperty) throws(ICalendarError) -> [Int64] {
        let value = try property.plainValue()
        guard !value.isEmpty else { return [] }
        return try value.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
            .map { text throws(ICalendarError) in try day(text.trimmed, of: property) }
    }

    private mutating func day(
        _ value: [UInt8],
        of property: ICalendarProperty
    ) throws(ICalendarError) -> Int64 {
        guard let date = ICalendarDate(value), let day = date.day else {
            throw property.invalidDate(value)
        }
        if date.hasTime, !date.isLocalMidnight { recordIgnoredTime(of: property, value) }
        return day
    }

    private mutating func recordIgnoredTime(of property: ICalendarProperty, _ value: [UInt8]) {
        let text = "\(property.name) value \(value.quoted) has a time, but a date is expected"
        notes.add(.ignoredTime, line: property.line, "\(text): only its date is used")
    }

    private mutating func skip(
        _ kind: ICalendarNote.Kind,
        _ entry: ICalendarEntry,
        _ text: String
    ) {
        notes.add(kind, line: entry.line, "\(entry.summary.utf8.quoted) \(text): ignored")
    }
}
