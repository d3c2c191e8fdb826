// Dates and durations as iCalendar files write them.

internal import Vocabulary

/// A value of DTSTART or a similar property: RFC 5545, sections 3.3.4 and 3.3.5.
struct ICalendarDate {
    /// Days since 1970-01-01, or `nil` if there is no such date.
    let day: Int64?
    let hasTime: Bool
    /// Whether the time is midnight, in local time or UTC.
    let isMidnight: Bool
    /// Whether the time is midnight in local time, as opposed to UTC.
    let isLocalMidnight: Bool

    /// Reads `20260217`, `20260217T090000` or `20260217T090000Z`; anything else is `nil`.
    init?(_ text: some Collection<UInt8>) {
        let bytes = Array(text)  // Below, `| 0x20` makes a letter lowercase.
        guard bytes.count >= 8, let year = bytes[0..<4].decimal,
            let month = bytes[4..<6].decimal, let day = bytes[6..<8].decimal
        else { return nil }
        let isUTC = bytes.count == 16 && bytes[15] | 0x20 == UInt8(ascii: "z")
        if bytes.count == 8 {
            (hasTime, isMidnight, isLocalMidnight) = (false, false, false)
        } else if bytes.count == 15 || isUTC, bytes[8] | 0x20 == UInt8(ascii: "t"),
            let time = bytes[9..<15].decimal
        {
            (hasTime, isMidnight, isLocalMidnight) = (true, time == 0, time == 0 && !isUTC)
        } else {
            return nil
        }
        self.day = CivilDate(year: year, month: month, day: day)?.daysSinceEpoch
    }
}

/// A value of DURATION: RFC 5545, section 3.3.6.
enum ICalendarDuration {
    /// Reads `P2D`, `P1W`, `P1DT24H`; `nil` if it is anything else or not whole days.
    static func days(_ text: [UInt8]) -> Int64? {
        var rest = text[...]
        _ = rest.accept("+")
        guard rest.popFirst().map({ $0 & 0xDF }) == UInt8(ascii: "P"), !rest.isEmpty else {
            return nil
        }
        // The units that may still follow, with their seconds; `& 0xDF` makes a letter a capital.
        var units = Array(zip("WD".utf8, [7 * 86_400, 86_400]))
        var seconds: Int64 = 0
        var isTime = false
        while let first = rest.first {
            if first & 0xDF == UInt8(ascii: "T"), !isTime, rest.count > 1 {
                isTime = true
                units = Array(zip("HMS".utf8, [3_600, 60, 1]))
                rest.removeFirst()
                continue
            }
            let digits = rest.prefix { $0.isDigit }
            rest = rest[digits.endIndex...]
            guard (1...9).contains(digits.count), let number = digits.decimal,
                let letter = rest.popFirst(),
                let unit = units.firstIndex(where: { name, _ in name == letter & 0xDF })
            else { return nil }
            seconds += Int64(number * units[unit].1)
            units.removeFirst(unit + 1)
        }
        return seconds % 86_400 == 0 ? seconds / 86_400 : nil
    }
}
