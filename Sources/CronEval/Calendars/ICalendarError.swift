// Errors in iCalendar files, with advice on how to fix them.

internal import Vocabulary

package struct ICalendarError: Error, Equatable, Sendable {
    /// The kind of error; the raw value is its code in the API.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        case tooLarge
        case lineTooLong
        case tooManyEvents
        case tooManyDays
        case tooManyMonths
        case tooDeep
        case notICalendar
        case unsupportedVersion
        case mismatchedEnd
        case unclosed
        case malformedProperty
        case duplicateProperty
        case contradiction
        case invalidDate
        case invalidDuration
        case endBeforeStart
        case invalidRule
    }

    package let code: Code
    /// The 1-based line number; for a folded line, that of its first physical line.
    package let line: Int
    /// The problem, the offending value and a suggested fix, without the line number.
    package let message: String

    init(_ code: Code, line: Int, _ message: String) {
        self.code = code
        self.line = line
        self.message = message
    }
}

extension ICalendarError: CustomStringConvertible {
    package var description: String { "line \(line): \(message)" }
}

// MARK: - Limits

extension ICalendarError {
    static func tooLarge(_ count: Int) -> Self {
        Self(
            .tooLarge,
            line: 1,
            """
            the file is \(count) bytes, over the limit of \(ICalendar.Limits.bytes). Remove \
            attachments and past years, or split it
            """
        )
    }

    static func lineTooLong(line: Int) -> Self {
        Self(
            .lineTooLong,
            line: line,
            """
            the line exceeds \(ICalendar.Limits.lineBytes) bytes, including continuation lines. \
            Remove the attachment or long text from it
            """
        )
    }

    static func tooManyEvents(line: Int) -> Self {
        Self(
            .tooManyEvents,
            line: line,
            "the file has more than \(ICalendar.Limits.events) events. Split it by years"
        )
    }

    static func tooManyDays(line: Int) -> Self {
        Self(
            .tooManyDays,
            line: line,
            """
            with this event, the file exceeds \(ICalendar.Limits.days) days. Give its rules an \
            UNTIL or a COUNT; without one they repeat until the end of 2199
            """
        )
    }

    static func tooManyMonths(line: Int) -> Self {
        Self(
            .tooManyMonths,
            line: line,
            """
            with this event, the recurrence rules span more than \(ICalendar.Limits.months) \
            months. Give them an UNTIL, and remove rules that rarely match
            """
        )
    }

    static func tooDeep(line: Int) -> Self {
        Self(
            .tooDeep,
            line: line,
            """
            components are nested more than \(ICalendar.Limits.depth) deep. Write an END for each \
            BEGIN
            """
        )
    }
}

// MARK: - Structure

extension ICalendarError {
    static func notICalendar(_ found: [UInt8], line: Int) -> Self {
        let problem =
            found.isEmpty
            ? "the file is empty"
            : "expected BEGIN:VCALENDAR, but found \(found.quoted)"
        return Self(.notICalendar, line: line, "\(problem). Give an iCalendar file (.ics) in UTF-8")
    }

    static func unclosed(_ name: String, line: Int) -> Self {
        Self(
            .unclosed,
            line: line,
            """
            the \(name.utf8.quoted) that begins here has no END: the file is cut off. Fetch it \
            again, or write the END
            """
        )
    }
}

extension Collection<UInt8> {
    /// The text quoted for a message: truncated if long, with invisible characters as code points.
    var quoted: String {
        // 300 bytes hold at least 75 characters, enough to detect that truncation is needed.
        let scalars = String(decoding: prefix(300), as: UTF8.self).unicodeScalars
        let dots = scalars.count > String.quotedLength ? "..." : ""
        let start = String.UnicodeScalarView(scalars.prefix(String.quotedLength - dots.count))
        return "\"\(String(start).escapingInvisibles)\(dots)\""
    }
}
