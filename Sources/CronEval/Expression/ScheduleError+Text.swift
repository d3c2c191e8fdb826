// Errors in a schedule's overall syntax, its macros and its time zone.

internal import Vocabulary

extension ScheduleError {
    static func tooLong(_ count: Int) -> Self {
        let limit = ScheduleReader.maximumLength
        return Self(.tooLong, at: limit..<count, faults.scheduleTooLong(count, limit))
    }

    static func empty(at place: Int) -> Self {
        Self(.empty, at: place..<place, faults.scheduleEmpty())
    }

    /// A control or non-ASCII character anywhere in the text.
    static func strangeCharacter(in text: String, at place: Int) -> Self {
        let index = text.utf8.index(text.startIndex, offsetBy: place)
        let scalar = text.unicodeScalars[index]
        let digits = String(scalar.value, radix: 16, uppercase: true)
        let code = "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        let range = place..<place + scalar.utf8.count
        return Self(.invalidCharacter, at: range, faults.scheduleNotAscii(code))
    }

    static func fieldCount(_ count: Int, at range: Range<Int>) -> Self {
        Self(.fieldCount, at: range, faults.cronFieldCount(count))
    }

    static func unknownTimeZone(_ name: String, at range: Range<Int>?) -> Self {
        Self(.unknownTimeZone, at: range ?? 0..<0, faults.noSuchZone(name))
    }

    static func unknownMacro(_ name: String, at range: Range<Int>) -> Self {
        let lower = name.lowercased()
        let isKnown = ["@every", "@at"].contains(lower) || FieldPattern.isNamed(lower)
        let fault = faults.noSuchMacro(name.quotable, isKnown ? lower : nil)
        return Self(.unknownMacro, at: range, fault)
    }

    static func noBoot(at range: Range<Int>) -> Self {
        Self(.unsupportedMacro, at: range, faults.noReboot())
    }

    static func behindMacro(_ name: String, at range: Range<Int>) -> Self {
        Self(.fieldCount, at: range, faults.macroNotAlone(name))
    }

    static func missingDuration(at place: Int) -> Self {
        Self(.invalidDuration, at: place..<place, faults.intervalMissing())
    }

    static func invalidDuration(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, faults.intervalInvalid(text.quotable))
    }

    static func durationOutOfBounds(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, faults.intervalOutOfBounds(text.quotable))
    }

    static func behindDuration(at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, faults.intervalNotLast())
    }

    static func invalidCycle(at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, faults.cycleInvalid())
    }

    static func missingInstant(at place: Int) -> Self {
        Self(.invalidInstant, at: place..<place, faults.momentMissing(faults.momentForms()))
    }

    static func invalidInstant(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, faults.momentInvalid(text.quotable, faults.momentForms()))
    }

    static func instantOutOfBounds(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, faults.momentOutOfBounds(text.quotable))
    }

    static func behindInstant(at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, faults.momentNotLast(faults.momentForms()))
    }

    static var jitterSeedRequired: Self {
        Self(.hashSeedRequired, at: 0..<0, faults.jitterWithoutJob())
    }

    static var shiftedGrid: Self { Self(.unsupportedHere, at: 0..<0, faults.intervalShifted()) }
}

extension FieldPattern {
    static func isNamed(_ name: String) -> Bool {
        let pattern = ifValid { try named(name, at: 0..<0) }
        return pattern != nil
    }
}

extension String {
    /// The string, truncated for use in an error message.
    var quotable: String {
        utf8.count <= 40 ? self : prefix(37) + "..."
    }
}
