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
        let code = "U+" + scalar.value.padded(to: 4, radix: 16)
        let range = place..<place + scalar.utf8.count
        return Self(.invalidCharacter, at: range, errors.scheduleNotAscii(code))
    }

    static func unknownTimeZone(_ name: String, at range: Range<Int>?) -> Self {
        Self(.unknownTimeZone, at: range ?? 0..<0, errors.noSuchZone(name))
    }

    static func unknownMacro(_ name: String, at range: Range<Int>) -> Self {
        let lower = name.lowercased()
        let isKnown = ["@every", "@at"].contains(lower) || FieldPattern.macros[lower] != nil
        let reason = errors.noSuchMacro(name.quotable, isKnown ? lower : nil)
        return Self(.unknownMacro, at: range, reason)
    }

    static func invalidDuration(at range: Range<Int>, _ reason: Reason) -> Self {
        Self(.invalidDuration, at: range, reason)
    }

    static func invalidTime(at range: Range<Int>, _ reason: Reason) -> Self {
        Self(.invalidInstant, at: range, reason)
    }

    static var jitterSeedRequired: Self {
        Self(.hashSeedRequired, at: 0..<0, errors.jitterWithoutJob())
    }

    /// An `@every` schedule with a calendar that would move its runs to other days.
    static var shiftedGrid: Self { Self(.unsupportedHere, at: 0..<0, errors.intervalShifted()) }
}

extension String {
    /// The string, truncated for use in an error message.
    var quotable: String {
        utf8.count <= Self.quotedLength ? self : prefix(Self.quotedLength - "...".count) + "..."
    }
}
