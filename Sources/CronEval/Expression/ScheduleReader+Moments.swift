// Parses the arguments of `@every` and `@at`.

internal import Vocabulary

extension ScheduleReader {
    /// The maximum interval: 366 days, in milliseconds.
    private static let longestPeriod: Int64 = 366 * 86_400_000
    private static let shortestPeriod: Int64 = 100
    private static let units: [(name: String, milliseconds: Int64)] = [
        ("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1),
    ]

    /// Reads the interval of `@every`, such as `1h30m`, which must end the text.
    mutating func readGrid() throws(ScheduleError) -> Grid {
        let word = nextWord()
        guard !word.isEmpty else { throw .invalidDuration(at: word, reasons.intervalMissing()) }
        var total: Int64 = 0
        var previousUnit = -1
        while position < word.upperBound {
            let digits = bytes[position..<word.upperBound].prefix { $0.isDigit }
            let letters = bytes[digits.endIndex..<word.upperBound].prefix { $0.isLetter }
            guard (1...10).contains(digits.count), let count = digits.decimal,
                let unit = Self.units.firstIndex(where: { letters.elementsEqual($0.name.utf8) }),
                unit > previousUnit
            else {
                let reason = reasons.intervalInvalid(string(word).quotable)
                throw .invalidDuration(at: position..<word.upperBound, reason)
            }
            position = letters.endIndex
            previousUnit = unit
            // Ten digits of days are less than 2^60 milliseconds.
            total += Int64(count) * Self.units[unit].milliseconds
        }
        guard (Self.shortestPeriod...Self.longestPeriod).contains(total) else {
            throw .invalidDuration(at: word, reasons.intervalOutOfBounds(string(word).quotable))
        }
        skipBlanks()
        guard position == end else {
            throw .invalidDuration(at: position..<end, reasons.intervalNotLast())
        }
        return Grid(periodInMilliseconds: total, anchor: anchor)
    }

    /// Reads seconds since 1970, or a date and time with or without an offset, up to the end.
    mutating func readInstant(in zone: TimeZoneRules) throws(ScheduleError) -> Instant {
        let word = readWord()
        guard !word.isEmpty else {
            throw .invalidTime(at: word, reasons.momentMissing(reasons.momentForms()))
        }
        guard let moment = Moment(bytes[word]) else {
            let reason = reasons.momentInvalid(string(word).quotable, reasons.momentForms())
            throw .invalidTime(at: word, reason)
        }
        let seconds = moment.seconds(in: zone)
        // Accept 1970 through 2199, in UTC.
        let limit = CivilMonth(year: 2200, month: 1).firstDay * 86_400
        guard (0..<limit).contains(seconds) else {
            throw .invalidTime(at: word, reasons.momentOutOfBounds(string(word).quotable))
        }
        guard position == end else {
            throw .invalidTime(at: position..<end, reasons.momentNotLast(reasons.momentForms()))
        }
        return Instant(unixSeconds: seconds)
    }
}
