// The grammar of a schedule's sentence.

internal import Vocabulary

/// Parses a whole sentence into phrases, from left to right.
enum PhraseReader {
    static func phrases(in sentence: String) throws(ScheduleSentence.ParseError) -> [Phrase] {
        var words = SentenceWords(sentence)
        // The first rule that matches wins; one that returns `nil` consumes no words.
        let rules: [(inout SentenceWords) -> [Phrase]?] = [
            { $0.separator() }, { $0.minutesPast() }, { $0.alternating() }, { $0.countedDays() },
            { $0.every() }, { $0.exception() }, { $0.monthsAndDay() }, { $0.window() },
            { $0.times() }, { $0.namedDays() },
        ]
        var phrases: [Phrase] = []
        reading: while !words.rest.isEmpty {
            for rule in rules {
                guard let found = words.attempt(rule) else { continue }
                phrases += found
                continue reading
            }
            if words.accept("every"), words.ordinal() != nil { throw .unclearDays }
            // The words may have been normalized or translated, so quote only what the user typed.
            let rest = words.rest.joined(separator: " ")
            let isAsTyped = !rest.isEmpty && sentence.lowercased().hasSuffix(rest)
            throw .init(reason: Reasons.sentences.wordsNotUnderstood(isAsTyped ? rest : sentence))
        }
        return phrases
    }
}

// MARK: - Repetition

extension SentenceWords {
    fileprivate mutating func separator() -> [Phrase]? {
        if accept(", and", "and", ";") { return [.and] }
        return accept(",") ? [.comma] : nil
    }

    /// Parses phrases such as "every other day" and "every second Monday".
    fileprivate mutating func alternating() -> [Phrase]? {
        guard accept("every other", "every second"), !rest.contains("of"), next != "weekday" else {
            return nil
        }
        if let unit = take(Phrase.Every.Unit.init) { return [.every(.init(count: 2, unit: unit))] }
        // In "every second Tuesday in June", the Tuesdays may be counted within the month.
        guard !["on", "in", "from", "between"].contains(next),
            !rest.contains(where: Self.months.contains)
        else { return nil }
        return weekdays(allowsWordEvery: false).map {
            [.every(.init(count: 2, unit: .week)), .days(.weekdays($0))]
        }
    }

    /// Parses phrases such as "every 5 minutes" and "of the month".
    fileprivate mutating func every() -> [Phrase]? {
        guard accept("every", "of every", "in every", "at every", "on every", "of the", "of") else {
            return nil
        }
        let count = accept("other") ? 2 : number(in: 1...99_999_999)
        if accept("second") {
            let isOrdinal = count == nil && !rest.isEmpty && next != "on"
            return isOrdinal ? nil : [.every(.init(count: count ?? 1, unit: .second))]
        }
        guard let unit = take(Phrase.Every.Unit.init) else { return nil }
        return [.every(.init(count: count ?? 1, unit: unit))]
    }
}

// MARK: - Days

extension SentenceWords {
    /// The ordinal that stands for "last".
    private static let last = -1

    fileprivate mutating func namedDays() -> [Phrase]? { weekdays().map { [.days(.weekdays($0))] } }

    fileprivate mutating func exception() -> [Phrase]? {
        guard accept("except for", "except", "but not", "but", "not") else { return nil }
        if let days = weekdays() { return [.except(weekdays: days, months: [])] }
        return months().map { [.except(weekdays: [], months: $0)] }
    }

    /// Parses phrases such as "in June", "on March 15" and "15 March".
    fileprivate mutating func monthsAndDay() -> [Phrase]? {
        accept("on")
        let dateBeforeMonth = number(in: 1...31)
        guard let months = months() else { return nil }
        let date = dateBeforeMonth ?? attempt { $0.dateAfterMonth() }
        // Refuse "December 20-23", whose numbers would otherwise be read as hours.
        let after = Array(rest.drop(while: ["from", "between", ","].contains).prefix(2))
        if after.count == 2, Int(after[0]) != nil, ["to", "and"].contains(after[1]) { return nil }
        return [.months(months)] + (date.map { [.days(.dates(["\($0)"]))] } ?? [])
    }

    private mutating func dateAfterMonth() -> Int? {
        guard let date = number(in: 1...31) else { return nil }
        return rest.isEmpty || ["at", ",", "every"].contains(next) ? date : nil
    }

    /// Parses "the 1st and 15th", "the last weekday" or "the first and third Monday".
    fileprivate mutating func countedDays() -> [Phrase]? {
        let isAfterEvery = accept("on every", "every")
        // In "every day 9 to 17", the numbers are not dates.
        guard !isAfterEvery || next != "day" else { return nil }
        guard let counts = list(needsSeparator: true, of: { $0.ordinals() }) else { return nil }
        // "Every third Monday" and "every third day" may be intervals.
        let couldBeInterval = isAfterEvery && counts.count == 1 && counts[0] > 1
        if let day = take(Self.weekdays.firstIndex) {
            guard counts.allSatisfy({ $0 <= 5 }), !couldBeInterval || next == "of" else {
                return nil
            }
            // In cron's notation, `MON#2` is the second Monday of the month, and `MONL` the last.
            let name = Self.weekdays[day].prefix(3).uppercased()
            return [
                .days(.weekdaysOfMonth(counts.map { name + ($0 == Self.last ? "L" : "#\($0)") }))
            ]
        }
        let dates = counts.map { $0 == Self.last ? "L" : "\($0)" }
        if accept("weekday") {  // Only the first and last have a cron form: `1W` and `LW`.
            return counts.allSatisfy { $0 <= 1 } ? [.days(.dates(dates.map { $0 + "W" }))] : nil
        }
        let hasWordDay = accept("day")
        // "Every 15th at 9" and "every 2nd of the month" are dates nonetheless.
        let endsPhrase = ["", "at", ","].contains(next) || next.contains(":")
        let isDate = (counts[0] > 2 && endsPhrase) || (next == "of" && rest.contains("month"))
        if couldBeInterval, hasWordDay || !isDate { return nil }
        return [.days(.dates(dates))]
    }

    /// Parses one ordinal number, or a range such as "the 1st to the 5th".
    private mutating func ordinals() -> [Int]? {
        let isRange = accept("from")
        accept("on", "at")
        guard let first = ordinal() else { return nil }
        guard accept("to") else { return isRange ? nil : [first] }
        return ordinal().flatMap { 0 < first && first < $0 ? Array(first...$0) : nil }
    }

    fileprivate mutating func ordinal() -> Int? {
        attempt { words in
            if words.accept("day") { return words.number(in: 1...31) }
            words.accept("the")
            if words.accept("last") { return Self.last }
            let names = ["first", "second", "third", "fourth", "fifth"]
            if let index = words.take(names.firstIndex) { return index + 1 }
            return words.number(in: 1...31).flatMap {
                words.accept("st", "nd", "rd", "th") ? $0 : nil
            }
        }
    }

    private mutating func weekdays(allowsWordEvery: Bool = true) -> Set<Int>? {
        list { words in
            if allowsWordEvery { words.accept("on every", "every") }
            words.accept("/", "on the", "at the", "on", "at", "in the", "the")
            if words.accept("weekday") { return Array(1...5) }
            return words.accept("weekend") ? [6, 7] : words.range(of: Self.weekdays)
        }.map(Set.init)
    }

    private mutating func months() -> Set<Int>? {
        list { words in
            words.accept("of every", "in", "of", "every")
            return words.range(of: Self.months)
        }.map(Set.init)
    }

    /// Parses one of `names` or a range of them, which may wrap around, into 1-based positions.
    private mutating func range(of names: [String]) -> [Int]? {
        let isBetween = accept("between")
        let isRange = isBetween || accept("from")
        guard let first = take(names.firstIndex) else { return nil }
        guard accept(isBetween ? "and" : "to") else { return isRange ? nil : [first + 1] }
        return take(names.firstIndex).map { last in
            (first...last + (last < first ? names.count : 0)).map { $0 % names.count + 1 }
        }
    }
}

// MARK: - Times

extension SentenceWords {
    private static let partsOfDay: [String: ClockTime.DayPeriod] = [
        "am": .am, "morning": .am, "pm": .pm, "afternoon": .pm, "evening": .evening,
        "night": .night,
    ]

    /// Parses phrases such as "at 9 and 17:30" and "every evening at 6".
    fileprivate mutating func times() -> [Phrase]? {
        accept("on")
        let isAfterEvery = accept("every")
        let half = partOfDay()
        let isDaily = isAfterEvery && half != nil
        var wordsLeftAfterLastTime = 0  // Shows whether `list` has consumed a separator since.
        let times = list { words -> [ClockTime]? in
            // A bare number is an hour only after "at" or a separator, so not the 15 in "at 9 15".
            let hasOwnAt = words.accept("at")
            let followsSeparator = words.rest.count < wordsLeftAfterLastTime
            guard var time = words.time(in: half, mayBeBare: hasOwnAt || followsSeparator) else {
                return nil
            }
            time.hasOwnAt = hasOwnAt
            wordsLeftAfterLastTime = words.rest.count
            return [time]
        }
        // "Every 1:30" may be an interval.
        guard !isAfterEvery || times?.first?.half != nil else { return nil }
        return times.map { (isDaily ? [.every(.init(unit: .day))] : []) + [.times($0)] }
    }

    /// Parses phrases such as "from 9 to 17" and "between 9am and 5pm".
    fileprivate mutating func window() -> [Phrase]? {
        let isBetween = accept("between")
        accept("from")
        guard let start = time(), accept("to") || (isBetween && accept("and")), let end = time(),
            next != "of", !Self.months.contains(next)
        else { return nil }
        return [.window(from: start, to: end)]
    }

    /// Parses "at :15", "at minute 15", "at half past", "5 minutes past every hour", "on the hour".
    fileprivate mutating func minutesPast() -> [Phrase]? {
        if accept("on the hour") { return [.minutesPast([0])] }
        accept("at")
        var isMarkedAsMinutes = accept("minute")
        let minutes = list(needsSeparator: true) { words -> [Int]? in
            isMarkedAsMinutes = isMarkedAsMinutes || words.next.hasPrefix(":")
            let fractions = ["half": 30, "quarter": 15]
            let minute = words.take { fractions[$0] ?? Int($0.trimmingPrefix(":")) }
            return minute.map { [$0] }
        }
        guard let minutes, minutes.allSatisfy({ $0 < 60 }),
            accept("minute past", "past") || isMarkedAsMinutes
        else { return nil }
        accept("the hour")
        return [.minutesPast(minutes)]
    }

    private mutating func partOfDay() -> ClockTime.DayPeriod? {
        attempt { words in
            words.accept("in the", "at")
            return words.take { Self.partsOfDay[$0] }
        }
    }

    /// Parses a time; with `mayBeBare`, a number without minutes, am or pm counts as an hour.
    private mutating func time(
        in half: ClockTime.DayPeriod? = nil,
        mayBeBare: Bool = true
    ) -> ClockTime? {
        if accept("noon") { return ClockTime(hour: 12, minute: 0, half: .pm) }
        if accept("midnight") {
            return ClockTime(hour: 12, minute: 0, half: half == nil ? .am : .night)
        }
        guard let parts = take({ $0.split(separator: ":", omittingEmptySubsequences: false) })
        else { return nil }
        let hasMinutes = parts.count == 2 && parts[1].count == 2
        let isOrdinal = ["st", "nd", "rd", "th"].contains(next)
        guard parts.count == 1 || hasMinutes, parts[0].count <= 2, !isOrdinal else { return nil }
        guard let hour = Int(parts[0]), hour < 24 else { return nil }
        guard let minute = Int(hasMinutes ? parts[1] : "0"), minute < 60 else { return nil }
        let own = partOfDay()
        var time = ClockTime(
            hour: hour,
            minute: minute,
            half: own ?? half,
            hasLeadingZero: parts[0].hasPrefix("0")
        )
        // A time before 5am, as in "every night at 2am", is past midnight and so keeps `night`.
        if own == .am, half == .night, hour % 12 < 5 { time.half = .night }
        if time.half == .am, hour > 12 { return nil }
        let isBare = !hasMinutes && time.half == nil
        return isBare && !mayBeBare ? nil : time
    }
}
