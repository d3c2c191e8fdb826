// Errors in a schedule's overall syntax, its macros and its time zone.

internal import Vocabulary

extension ScheduleError {
    static func tooLong(_ count: Int) -> Self {
        let limit = ScheduleReader.maximumLength
        return Self(.tooLong, at: limit..<count, errors.scheduleTooLong(count, limit))
    }

    static func empty(at index: Int) -> Self {
        Self(.empty, at: index..<index, errors.scheduleEmpty())
    }

    /// A control or non-ASCII character anywhere in the text.
    static func unexpectedCharacter(in text: String, at place: Int) -> Self {
        let index = text.utf8.index(text.startIndex, offsetBy: place)
        let scalar = text.unicodeScalars[index]
        let digits = String(scalar.value, radix: 16, uppercase: true)
        let code = "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
        let range = place..<place + scalar.utf8.count
        return Self(.invalidCharacter, at: range, errors.scheduleNotAscii(code))
    }

    static func fieldCount(_ count: Int, at range: Range<Int>) -> Self {
        Self(.fieldCount, at: range, errors.cronFieldCount(count))
    }

    static func unknownTimeZone(_ name: String, at range: Range<Int>?) -> Self {
        Self(.unknownTimeZone, at: range ?? 0..<0, errors.noSuchZone(name))
    }

    static func unknownMacro(_ name: String, at range: Range<Int>) -> Self {
        let lower = name.lowercased()
        let isKnown = ["@every", "@at"].contains(lower) || FieldPattern.isNamed(lower)
        let reason = errors.noSuchMacro(name.quotable, isKnown ? lower : nil)
        return Self(.unknownMacro, at: range, reason)
    }

    static func rebootUnsupported(at range: Range<Int>) -> Self {
        Self(.unsupportedMacro, at: range, errors.noReboot())
    }

    static func textAfterMacro(_ name: String, at range: Range<Int>) -> Self {
        Self(.fieldCount, at: range, errors.macroNotAlone(name))
    }

    static func missingDuration(at index: Int) -> Self {
        Self(.invalidDuration, at: index..<index, errors.intervalMissing())
    }

    static func invalidDuration(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, errors.intervalInvalid(text.quotable))
    }

    static func durationOutOfBounds(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, errors.intervalOutOfBounds(text.quotable))
    }

    static func textAfterDuration(at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, errors.intervalNotLast())
    }

    static func invalidCycle(at range: Range<Int>) -> Self {
        Self(.invalidDuration, at: range, errors.cycleInvalid())
    }

    static func missingTime(at index: Int) -> Self {
        Self(.invalidInstant, at: index..<index, errors.momentMissing(errors.momentForms()))
    }

    static func invalidInstant(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, errors.momentInvalid(text.quotable, errors.momentForms()))
    }

    static func timeOutOfBounds(_ text: String, at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, errors.momentOutOfBounds(text.quotable))
    }

    static func textAfterTime(at range: Range<Int>) -> Self {
        Self(.invalidInstant, at: range, errors.momentNotLast(errors.momentForms()))
    }

    static var jitterSeedRequired: Self {
        Self(.hashSeedRequired, at: 0..<0, errors.jitterWithoutJob())
    }

    static var shiftedGrid: Self { Self(.unsupportedHere, at: 0..<0, errors.intervalShifted()) }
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
