// The full parser for schedules: an optional time zone prefix, then a macro or cron fields.

internal import Vocabulary

/// A cursor over a schedule's text.
struct ScheduleReader {
    static let maximumLength = 1_024

    let bytes: [UInt8]
    /// The text that `H` hashes, usually the job's uid.
    let seed: String?
    /// The instant from which `@every` counts its intervals.
    let anchor: Instant
    var position = 0
    /// The index after the last non-blank byte.
    let end: Int
    private(set) var warnings: WarningSet = []
    private var hashTerms: [HashTerms.Term] = []

    var reasons: ScheduleErrorReasons { Reasons.scheduleErrors }

    /// - Throws: If the text is too long or contains a byte that is never valid in a schedule.
    init(text: String, seed: String?, anchor: Instant) throws(ScheduleError) {
        guard text.utf8.count <= Self.maximumLength else { throw .tooLong(text.utf8.count) }
        bytes = Array(text.utf8)
        self.seed = seed
        self.anchor = anchor
        if let index = bytes.firstIndex(where: { $0 != 0x09 && !(0x20...0x7E).contains($0) }) {
            throw .unexpectedCharacter(in: text, at: index)
        }
        end = (bytes.lastIndex { !$0.isBlank } ?? -1) + 1
        skipBlanks()
    }

    /// Reads `CRON_TZ=name` or `TZ=name`, if the text begins with it.
    mutating func readZonePrefix() -> (name: String, range: Range<Int>)? {
        for prefix in ["CRON_TZ=", "TZ="] where bytes[position...].starts(with: prefix.utf8) {
            position += prefix.utf8.count
            let range = readWord()
            return (string(range), range)
        }
        return nil
    }

    /// Reads what follows the prefix.
    mutating func readBody(in zone: TimeZoneRules) throws(ScheduleError) -> Timing {
        guard position < end else { throw .empty(at: position) }
        guard bytes[position] == UInt8(ascii: "@") else { return try .fields(readFields()) }
        let word = readWord()
        let name = string(word)
        switch name {
        case IntervalKeyword.elapsed.rawValue: return try .every(readGrid())
        case "@at": return try .at(readInstant(in: zone))
        case "@reboot": throw ScheduleError(.unsupportedMacro, at: word, reasons.noReboot())
        default:
            guard let pattern = FieldPattern.macros[name] else {
                throw .unknownMacro(name, at: word)
            }
            guard position == end else {
                throw ScheduleError(.fieldCount, at: position..<end, reasons.macroNotAlone(name))
            }
            return .fields(pattern)
        }
    }

    private mutating func readFields() throws(ScheduleError) -> FieldPattern {
        var words: [Range<Int>] = []
        words.reserveCapacity(7)
        let start = position
        let cycleKeyword = IntervalKeyword.cycle.rawValue.utf8
        // After five fields, the keyword `every` begins a suffix such as `every 2 weeks`.
        while position < end, words.count < 5 || !bytes[nextWord()].elementsEqual(cycleKeyword) {
            words.append(readWord())
        }
        let count = words.count
        guard (5...7).contains(count) else {
            throw ScheduleError(.fieldCount, at: start..<end, reasons.cronFieldCount(count))
        }
        var builder = PatternBuilder()
        // Five fields begin with the minute, and six or seven with the second.
        let skipped = count == 5 ? 1 : 0
        for (index, word) in words.enumerated() {
            let field = ScheduleField.allCases[index + skipped]
            var reader = FieldReader(bytes: bytes, word: word, field: field, seed: seed)
            let selection = try reader.read()
            hashTerms += selection.moduli.map { HashTerms.Term(field: field, modulus: $0) }
            builder.add(selection, to: field)
        }
        let pattern = builder.pattern
        warnings = builder.warnings(of: pattern)
        // A cycle counts from day 0, in 1970, until `Timing.anchored(at:in:)` gives it a start.
        return position < end ? pattern.repeating(try readCycle(), from: 0) : pattern
    }

    /// Reads a suffix such as `every 2 weeks`, up to the end.
    private mutating func readCycle() throws(ScheduleError) -> DayCycle {
        let range = position..<end
        let words = string(range).split(whereSeparator: \.isWhitespace)
        guard words.count == 3, let count = Int64(words[1]), DayCycle.counts.contains(count),
            let unit = DayCycle.Unit(rawValue: String(words[2]))
        else { throw .invalidDuration(at: range, reasons.cycleInvalid()) }
        position = end
        return DayCycle(count: count, unit: unit)
    }

    /// Parses the text after the prefix only to collect its `H`s.
    mutating func readHashTerms() throws(ScheduleError) -> [HashTerms.Term] {
        guard position < end else { throw .empty(at: position) }
        guard bytes[position] != UInt8(ascii: "@") else { return [] }
        _ = try readFields()
        return hashTerms
    }

    mutating func skipBlanks() {
        while position < end, bytes[position].isBlank { position += 1 }
    }

    /// Moves past the next word and the blanks after it, and returns the word.
    mutating func readWord() -> Range<Int> {
        let word = nextWord()
        position = word.upperBound
        skipBlanks()
        return word
    }

    /// The bytes up to the next blank; empty at the end.
    func nextWord() -> Range<Int> {
        var close = position
        while close < end, !bytes[close].isBlank { close += 1 }
        return position..<close
    }

    func string(_ range: Range<Int>) -> String {
        String(decoding: bytes[range], as: UTF8.self)
    }
}

extension UInt8 {
    var isBlank: Bool { self == 0x20 || self == 0x09 }
    var isDigit: Bool { (0x30...0x39).contains(self) }
    var isLetter: Bool { (0x41...0x5A).contains(self & 0xDF) }
}

extension ArraySlice<UInt8> {
    /// The value of at most 18 decimal digits; `nil` if there is any other byte.
    var decimal: Int? { allSatisfy(\.isDigit) ? reduce(0) { $0 * 10 + Int($1 - 0x30) } : nil }

    /// Removes the first byte if it is `character`.
    mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard first == UInt8(ascii: character) else { return false }
        removeFirst()
        return true
    }
}

extension FieldPattern {
    static let macros = [
        "@yearly": macro(days: 2, months: 2), "@annually": macro(days: 2, months: 2),
        "@monthly": macro(days: 2),
        "@weekly": macro(weekdays: 1),
        "@daily": macro(), "@midnight": macro(),
        "@hourly": macro(hours: TimePattern.allHours),
    ]

    /// A pattern that fires on the hour; the arguments are bit masks, so `days: 2` means the 1st.
    private static func macro(
        hours: UInt32 = 1,
        days: UInt32 = DayPattern.allDays,
        months: UInt32 = DatePattern.allMonths,
        weekdays: UInt8 = DayPattern.allWeekdays
    ) -> Self {
        Self(
            times: TimePattern(seconds: 1, minutes: 1, hours: hours),
            dates: DatePattern(
                months: months,
                days: DayPattern(days: days, weekdays: weekdays, needsBoth: true)
            ),
            isInterval: hours != 1
        )
    }
}
