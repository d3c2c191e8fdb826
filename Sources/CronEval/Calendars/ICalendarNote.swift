// Notes on the ignored parts of an iCalendar file, so that nothing is dropped silently.

/// A note about acceptable content that does not contribute to the file's all-day events.
package struct ICalendarNote: Equatable, Sendable {
    package enum Kind: String, CaseIterable, Hashable, Sendable {
        case timedEvent
        case cancelledEvent
        case eventWithoutStart
        /// An event whose days are all excluded, moved, or outside 1970 to 2199.
        case eventWithoutDays
        /// An event with a recurrence that this parser does not support.
        case unsupportedRecurrence
        /// A change of an occurrence and all later ones.
        case unsupportedOverride
        /// A part of a rule that means nothing for whole days.
        case ignoredPart
        /// A time where a date is meant.
        case ignoredTime
        /// A component other than an event.
        case ignoredComponent
        /// A line that is not a property, or is outside any calendar.
        case ignoredLine
        /// Text that is not UTF-8.
        case damagedText
    }

    package let kind: Kind
    /// The line of the file, from 1.
    package let line: Int
    package let message: String
}

extension ICalendarNote: CustomStringConvertible {
    package var description: String { "line \(line): \(message)" }
}

struct ICalendarNotes {
    private var kept: [ICalendarNote] = []
    /// The number of notes dropped because the limit on notes was reached.
    private(set) var furtherCount = 0

    /// The notes sorted by line, and within a line by insertion order.
    var sorted: [ICalendarNote] { kept.sorted { $0.line < $1.line } }

    mutating func add(_ kind: ICalendarNote.Kind, line: Int, _ message: @autoclosure () -> String) {
        guard kept.count < ICalendar.Limits.notes else {
            furtherCount += 1
            return
        }
        kept.append(ICalendarNote(kind: kind, line: line, message: message()))
    }
}
