// Reads recurrence rules such as FREQ=MONTHLY;BYDAY=-1FR.

extension ICalendarRule {
    enum ParseResult {
        case rule(ICalendarRule, remarks: [(kind: ICalendarNote.Kind, text: String)])
        /// The unsupported part of a valid rule, with its value.
        case unsupported(String)
    }

    /// Parses an RRULE value, case-insensitively and with its parts in any order.
    static func read(_ property: ICalendarProperty) throws(ICalendarError) -> ParseResult {
        var reader = ICalendarRuleReader(line: property.line)
        return try reader.read(String(decoding: try property.plainValue(), as: UTF8.self))
    }
}

private struct ICalendarRuleReader {
    let line: Int
    var parts: [(name: String, value: String)] = []
    var remarks: [(kind: ICalendarNote.Kind, text: String)] = []
    var rule = ICalendarRule(frequency: .yearly)

    private static let weekdays = ["SU", "MO", "TU", "WE", "TH", "FR", "SA"]
    private static let subDaily: Set = ["SECONDLY", "MINUTELY", "HOURLY"]
    private static let subDailyParts: Set = ["BYSECOND", "BYMINUTE", "BYHOUR"]
    /// The rule parts that select days, from which BYSETPOS can choose.
    private static let dayParts: Set = [
        "BYMONTH", "BYWEEKNO", "BYYEARDAY", "BYMONTHDAY", "BYDAY",
    ]
    private static let known = dayParts.union(subDailyParts).union([
        "FREQ", "INTERVAL", "COUNT", "UNTIL", "WKST", "BYSETPOS", "RSCALE", "SKIP",
    ])

    mutating func read(_ text: String) throws(ICalendarError) -> ICalendarRule.ParseResult {
        try split(text)
        guard let name = value("FREQ") else {
            throw invalid("the rule has no FREQ. Write it first, as in FREQ=YEARLY")
        }
        if Self.subDaily.contains(name) { return .unsupported("FREQ=\(name)".utf8.quoted) }
        guard let frequency = ICalendarRule.Frequency(rawValue: name) else {
            throw invalid("FREQ", name, "Write DAILY, WEEKLY, MONTHLY or YEARLY")
        }
        for (name, value) in parts {
            let isUnknown = !Self.known.contains(name)
            let isForeign = name == "RSCALE" && value != "GREGORIAN"
            let isShifting = name == "SKIP" && value != "OMIT"
            // RFC 7529 has leap months, as in 5L.
            let isLeapMonth = name == "BYMONTH" && value.contains("L")
            if isUnknown || isForeign || isShifting || isLeapMonth {
                return .unsupported("\(name)=\(value)".utf8.quoted)
            }
        }
        rule.frequency = frequency
        for (name, value) in parts { try read(name, value) }
        try checkCombination()
        return .rule(rule, remarks: remarks)
    }

    /// Splits the text at semicolons, tolerating the extra one that some programs write.
    private mutating func split(_ text: String) throws(ICalendarError) {
        for part in text.utf8.split(separator: UInt8(ascii: ";")) {
            let bytes = part.trimmed
            guard !bytes.isEmpty else { continue }
            let words = bytes.split(separator: UInt8(ascii: "="), maxSplits: 1)
                .map(\.trimmed.uppercased)
            guard words.count == 2 else {
                throw invalid(
                    "\(bytes.quoted) is not a valid rule part. Write NAME=VALUE, as in INTERVAL=2"
                )
            }
            guard value(words[0]) == nil else {
                throw invalid("the rule has \(words[0].utf8.quoted) twice. Keep one")
            }
            parts.append((words[0], words[1]))
        }
    }

    private func value(_ name: String) -> String? {
        parts.first { $0.name == name }?.value
    }

    // MARK: - Parts

    private mutating func read(_ name: String, _ value: String) throws(ICalendarError) {
        switch name {
        case "INTERVAL": rule.interval = Int64(try count(name, value))
        case "COUNT": rule.count = try count(name, value)
        case "UNTIL": rule.until = try until(value)
        case "WKST":
            guard let day = Self.weekdays.firstIndex(of: value) else {
                throw invalid(name, value, "Write SU, MO, TU, WE, TH, FR or SA")
            }
            rule.weekStart = day
        case "BYMONTH":
            for month in try numbers(name, in: 1...12) { rule.months |= 1 << UInt32(month) }
        case "BYMONTHDAY": rule.monthDays.insert(try numbers(name, in: -31...31))
        case "BYYEARDAY": rule.yearDays.insert(try numbers(name, in: -366...366))
        case "BYWEEKNO": rule.weekNumbers.insert(try numbers(name, in: -53...53))
        case "BYSETPOS": rule.positions.insert(try numbers(name, in: -366...366))
        case "BYDAY": for item in items(of: name) { try readWeekday(item) }
        case "BYHOUR", "BYMINUTE", "BYSECOND":
            // RFC 5545, section 3.3.10, requires ignoring these for dates.
            let part = "\(name)=\(value)".utf8.quoted
            remarks.append((.ignoredPart, "\(part) does not apply to all-day events: ignored"))
        default: break
        }
    }

    private func items(of name: String) -> [[UInt8]] {
        value(name)?.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
            .map(\.trimmed) ?? []
    }

    private func count(_ name: String, _ value: String) throws(ICalendarError) -> Int {
        guard value.utf8.count <= 9, let number = Int(value), number > 0 else {
            throw invalid(name, value, "Write a number from 1 to 999999999")
        }
        return number
    }

    private func numbers(_ name: String, in range: ClosedRange<Int>) throws(ICalendarError) -> [Int]
    {
        try items(of: name).map { item throws(ICalendarError) in
            let text = String(decoding: item, as: UTF8.self)
            if let number = Int(text), range.contains(number), number != 0 { return number }
            let lowest = range.lowerBound
            let fromEnd = lowest < 0 ? ", or -1 to \(lowest) to count from the end" : ""
            throw invalid(name, text, "Write 1 to \(range.upperBound)\(fromEnd)")
        }
    }

    private mutating func readWeekday(_ bytes: [UInt8]) throws(ICalendarError) {
        let text = String(decoding: bytes, as: UTF8.self)
        let name = String(decoding: bytes.suffix(2), as: UTF8.self)
        guard let day = Self.weekdays.firstIndex(of: name) else {
            let remedy = "Write MO for every Monday, 2MO for the second or -1MO for the last"
            throw invalid("BYDAY", text, remedy)
        }
        if bytes.count == 2 {
            rule.weekdays |= 1 << UInt8(day)
            return
        }
        let number = Int(String(decoding: bytes.dropLast(2), as: UTF8.self))
        guard let number, (-53...53).contains(number), number != 0 else {
            let remedy = "Write 1\(name) to 53\(name), or a negative number to count from the end"
            throw invalid("BYDAY", text, remedy)
        }
        if rule.numberedWeekdays.isEmpty {
            rule.numberedWeekdays = Array(repeating: ICalendarPositions(), count: 7)
        }
        rule.numberedWeekdays[day].insert(number)
    }

    /// Parses UNTIL; for a date-time, its date is the last day, even if it is in UTC.
    private mutating func until(_ value: String) throws(ICalendarError) -> Int64 {
        guard let date = ICalendarDate(value.utf8), let day = date.day else {
            throw invalid("UNTIL", value, "Write the last day, as in 20261231")
        }
        if date.hasTime, !date.isLocalMidnight {
            let words = "UNTIL value \(value.utf8.quoted) has a time, but a date is expected"
            remarks.append((.ignoredTime, "\(words): only its date is used"))
        }
        return day
    }

    // MARK: - Valid combinations

    private func checkCombination() throws(ICalendarError) {
        if rule.count != nil, rule.until != nil {
            throw invalid("the rule has both COUNT and UNTIL. Keep one of them")
        }
        let hasNumberedWeekday = !rule.numberedWeekdays.isEmpty
        let (isDaily, isWeekly) = (rule.frequency == .daily, rule.frequency == .weekly)
        if hasNumberedWeekday, isDaily || isWeekly || !rule.weekNumbers.isEmpty {
            throw invalid(
                """
                a numbered weekday in BYDAY needs FREQ=MONTHLY, or YEARLY without BYWEEKNO. Write \
                weekdays without numbers, as in BYDAY=MO
                """
            )
        }
        if isWeekly, !rule.monthDays.isEmpty {
            throw misplaced("BYMONTHDAY", "DAILY, MONTHLY or YEARLY")
        }
        if rule.frequency != .yearly {
            if !rule.yearDays.isEmpty { throw misplaced("BYYEARDAY", "YEARLY") }
            if !rule.weekNumbers.isEmpty { throw misplaced("BYWEEKNO", "YEARLY") }
        }
        if !rule.positions.isEmpty, !parts.contains(where: { Self.dayParts.contains($0.name) }) {
            throw invalid("BYSETPOS has no days to choose from. Add BYDAY or another BY… part")
        }
    }

    private func misplaced(_ name: String, _ frequency: String) -> ICalendarError {
        invalid("\(name) is not allowed with the rule's FREQ. Use it with FREQ=\(frequency)")
    }

    private func invalid(_ name: String, _ value: String, _ remedy: String) -> ICalendarError {
        invalid("\(name) value \(value.utf8.quoted) is invalid. \(remedy)")
    }

    private func invalid(_ problem: String) -> ICalendarError {
        ICalendarError(.invalidRule, line: line, problem)
    }
}
