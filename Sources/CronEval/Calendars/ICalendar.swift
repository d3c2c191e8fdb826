// Extracts days from iCalendar files, such as lists of public holidays.

package import Vocabulary

/// An event that lasts whole days, with all the days on which it recurs.
package struct AllDayEvent: Equatable, Sendable {
    /// A machine-readable marker of the kind of day.
    package enum Mark: String, Hashable, Sendable {
        /// A day off (`X-APPLE-SPECIAL-DAY:WORK-HOLIDAY`).
        case holiday
        /// A make-up workday on a weekend (`X-APPLE-SPECIAL-DAY:ALTERNATE-WORKDAY`).
        case workday
    }

    /// Whether the event's days can be expressed more compactly than as a list.
    package enum Recurrence: Equatable, Sendable {
        /// The days form a finite list.
        case listed
        /// The event recurs forever, on days that vary by year or with exceptions.
        case endless
        /// The event falls on the same days every year from its first occurrence.
        case yearly(CalendarDays, since: CivilDate)
    }

    /// The 1-based line on which the event begins.
    package let line: Int
    /// The unescaped title, or empty if there is none.
    package let summary: String
    /// The unescaped description, which in some files is the only marker of holidays.
    package var details = ""
    package var categories: [String] = []
    package var marker: Mark?
    /// The event's days from 1970 to 2199, sorted, with adjacent or overlapping ranges merged.
    package let days: [ClosedRange<CivilDate>]
    package var recurrence = Recurrence.listed
}

/// The all-day events of an iCalendar file, with notes on what was ignored.
///
/// `docs/reference/icalendar.md` documents the choices made where the standard is silent or real
/// files deviate from it.
///
/// - SeeAlso: RFC 5545.
package struct ICalendar: Equatable, Sendable {
    package enum Limits {
        /// Bytes of a file.
        package static let bytes = 4 << 20
        /// Bytes of a line after unfolding.
        package static let lineBytes = 64 << 10
        package static let events = 20_000
        /// The total days of all events, counting duplicates.
        package static let days = 100_000
        /// The total months that recurrence rules may scan, apart from those that BYMONTH excludes.
        package static let months = 500_000
        /// The nesting depth of components.
        package static let depth = 16
        /// Notes that are kept; further ones are only counted.
        package static let notes = 1_000
    }

    package let name: String?
    /// The all-day events that have days, in the order of the file.
    package let events: [AllDayEvent]
    /// The number of events ignored because they have a time of day.
    package let timedEventCount: Int
    /// Notes on ignored content, in line order.
    package let notes: [ICalendarNote]
    /// How many notes there were beyond the first thousand.
    package let furtherNoteCount: Int

    /// Parses a file of one or more calendars.
    ///
    /// Valid but irrelevant content produces a note. Invalid content that could change an event's
    /// days is an error, so that a partly parsed calendar is never used.
    ///
    /// - Parameter bytes: The whole file, which may hold anything. UTF-16 is detected by its BOM.
    /// - Throws: The first error, with structural errors before errors in dates and rules.
    /// - Complexity: O(bytes + days), plus at most half a million months for rules that match
    ///   nothing. This is under a second for any input.
    package init(parsing bytes: [UInt8]) throws(ICalendarError) {
        guard bytes.count <= Limits.bytes else { throw .tooLarge(bytes.count) }
        let text: [UInt8]
        do throws(TextFileError) {
            text = try TextFileDecoder.utf8(bytes)
        } catch {
            throw ICalendarError(.notICalendar, line: 1, "\(error)")
        }
        // In a file without any LF, CR ends the lines.
        let lines = text.contains(0x0A) ? text : text.map { $0 == 0x0D ? 0x0A : $0 }
        var reader = ICalendarReader(bytes: lines)
        try reader.read()
        var expansion = ICalendarExpansion(notes: reader.notes)
        events = try expansion.events(of: reader.entries)
        timedEventCount = expansion.timedEventCount
        name = reader.name
        notes = expansion.notes.sorted
        furtherNoteCount = expansion.notes.furtherCount
    }
}

/// Tracks usage of the limits that all events share.
final class ICalendarBudget {
    /// The line of the event that is being expanded, for errors.
    var line = 1
    private var days = 0
    private var months = 0

    func spend(days count: Int64) throws(ICalendarError) {
        days += Int(count)
        guard days <= ICalendar.Limits.days else { throw .tooManyDays(line: line) }
    }

    func spendMonth() throws(ICalendarError) {
        months += 1
        guard months <= ICalendar.Limits.months else { throw .tooManyMonths(line: line) }
    }
}
