// Finds the events of an iCalendar file among its components.

/// An event's raw properties, before validation.
struct ICalendarEntry {
    /// The properties that determine the event's days and may each appear only once.
    enum Single: String, CaseIterable {
        case start = "DTSTART"
        case end = "DTEND"
        case duration = "DURATION"
        case recurrenceID = "RECURRENCE-ID"
    }

    let line: Int
    var uid: [UInt8]?
    var summary = ""
    var details = ""
    var categories: [String] = []
    var marker: AllDayEvent.Mark?
    var isCancelled = false
    /// Whether Outlook has marked the event's midnight times as meaning whole days.
    var isMarkedAllDay = false
    var rules: [ICalendarProperty] = []
    var extraDates: [ICalendarProperty] = []
    var exceptDates: [ICalendarProperty] = []
    /// `EXRULE`, which RFC 5545 has dropped.
    var exceptRule: ICalendarProperty?
    fileprivate var singles: [Single: ICalendarProperty] = [:]

    subscript(single: Single) -> ICalendarProperty? { singles[single] }

    mutating func set(_ single: Single, _ property: ICalendarProperty) throws(ICalendarError) {
        if let first = singles[single] {
            let problem = "this event already has a \(property.name), on line \(first.line)"
            throw property.error(.duplicateProperty, problem, fix: "Keep one of them")
        }
        singles[single] = property
    }
}

/// Scans the lines and collects the events.
struct ICalendarReader {
    private typealias Line = ICalendarLines.Line

    private var lines: ICalendarLines
    /// The components that are open, outermost first.
    private var open: [(name: String, line: Int)] = []
    private var hasCalendar = false
    private var hasSummary = false
    private var entry: ICalendarEntry?

    private(set) var entries: [ICalendarEntry] = []
    private(set) var notes = ICalendarNotes()
    private(set) var name: String?

    private static let calendar = "VCALENDAR"
    private static let event = "VEVENT"
    /// Components that do not affect days, and are ignored without a note.
    private static let silent: Set = ["VTIMEZONE", "VALARM"]

    init(bytes: [UInt8]) {
        lines = ICalendarLines(bytes: bytes)
    }

    mutating func read() throws(ICalendarError) {
        while let line = try lines.next() {
            guard !line.bytes.trimmed.isEmpty else { continue }
            guard let property = ICalendarProperty(line) else {
                try ignore(line)
                continue
            }
            switch property.name {
            case "BEGIN": try begin(property.value().trimmed.uppercased, in: line)
            case "END" where hasCalendar: try end(property)
            case _ where open.isEmpty: try ignore(line)
            case _ where isDirectlyInCalendar: try readCalendarProperty(property)
            case _ where isDirectlyInEvent: try readEventProperty(property)
            default: break  // The properties of other components, such as alarms, are ignored.
            }
        }
        if let (name, line) = open.last { throw .unclosed(name, line: line) }
        guard hasCalendar else { throw .notICalendar([], line: 1) }
    }

    /// Skips `line` with a note, or rejects the whole file if no calendar has begun yet.
    private mutating func ignore(_ line: Line) throws(ICalendarError) {
        guard hasCalendar else { throw .notICalendar(line.bytes, line: line.number) }
        let reason = open.isEmpty ? "is outside of any calendar" : "is not a NAME:VALUE line"
        notes.add(.ignoredLine, line: line.number, "\(line.bytes.quoted) \(reason): ignored")
    }

    // MARK: - Components

    private var isDirectlyInCalendar: Bool { open.count == 1 && open[0].name == Self.calendar }
    private var isDirectlyInEvent: Bool { open.count == 2 && entry != nil }

    /// Opens a component; an unknown one gets a note unless it is nested in another ignored one.
    private mutating func begin(_ name: String, in line: Line) throws(ICalendarError) {
        if open.isEmpty, name == Self.calendar {
            hasCalendar = true
        } else if open.isEmpty, !hasCalendar {
            throw .notICalendar(line.bytes, line: line.number)
        } else if isDirectlyInCalendar, name == Self.event {
            guard entries.count < ICalendar.Limits.events else {
                throw .tooManyEvents(line: line.number)
            }
            entry = ICalendarEntry(line: line.number)
            hasSummary = false
        } else if open.count <= 1 || isDirectlyInEvent, !Self.silent.contains(name) {
            notes.add(
                .ignoredComponent,
                line: line.number,
                "\(name.utf8.quoted) is not a calendar event: ignored"
            )
        }
        guard open.count < ICalendar.Limits.depth else { throw .tooDeep(line: line.number) }
        open.append((name, line.number))
    }

    private mutating func end(_ property: ICalendarProperty) throws(ICalendarError) {
        let value = try property.value().trimmed
        guard let last = open.popLast()?.name else {
            let problem = "END of \(value.quoted) has no matching BEGIN"
            throw property.error(.mismatchedEnd, problem, fix: "Remove it")
        }
        guard value.uppercased == last else {
            let problem = "found END of \(value.quoted) while \(last.utf8.quoted) is still open"
            throw property.error(.mismatchedEnd, problem, fix: "Add the missing END first")
        }
        if open.count == 1, let entry = entry.take() { entries.append(entry) }
    }

    // MARK: - Properties

    private mutating func readCalendarProperty(_ property: ICalendarProperty) throws(ICalendarError)
    {
        switch property.name {
        case "VERSION":
            let value = try property.plainValue()
            guard value.first != UInt8(ascii: "1") else {
                let problem = "version \(value.quoted) is not supported; expected 2.0"
                let fix = "Export the calendar as iCalendar (.ics)"
                throw property.error(.unsupportedVersion, problem, fix: fix)
            }
        case "NAME", "X-WR-CALNAME":
            if name == nil { name = notes.decode(try property.text(), of: property) }
        default: break
        }
    }

    private mutating func readEventProperty(_ property: ICalendarProperty) throws(ICalendarError) {
        if let single = ICalendarEntry.Single(rawValue: property.name) {
            try entry?.set(single, property)
            return
        }
        switch property.name {
        case "RRULE": entry?.rules.append(property)
        case "EXRULE": entry?.exceptRule = property
        case "RDATE": entry?.extraDates.append(property)
        case "EXDATE": entry?.exceptDates.append(property)
        case "UID": entry?.uid = try property.value().trimmed
        // Later summaries are translations of the first.
        case "SUMMARY" where !hasSummary:
            entry?.summary = notes.decode(try property.text(), of: property)
            hasSummary = true
        case "DESCRIPTION": entry?.details = notes.decode(try property.text(), of: property)
        case "CATEGORIES":
            for bytes in try property.textList() {
                entry?.categories.append(notes.decode(bytes, of: property))
            }
        case "STATUS": entry?.isCancelled = try property.plainValue().uppercased == "CANCELLED"
        case "X-APPLE-SPECIAL-DAY":
            switch try property.plainValue().uppercased {
            case "WORK-HOLIDAY": entry?.marker = .holiday
            case "ALTERNATE-WORKDAY": entry?.marker = .workday
            default: break
            }
        case "X-MICROSOFT-CDO-ALLDAYEVENT", "X-MICROSOFT-MSNCALENDAR-ALLDAYEVENT":
            if try property.plainValue().uppercased == "TRUE" { entry?.isMarkedAllDay = true }
        default: break
        }
    }
}

extension ICalendarNotes {
    /// Decodes UTF-8, and adds a note if it is damaged.
    fileprivate mutating func decode(_ bytes: [UInt8], of property: ICalendarProperty) -> String {
        if let text = String(validating: bytes, as: UTF8.self) { return text }
        let problem = "\(property.name) value \(bytes.quoted) is not UTF-8"
        add(.damagedText, line: property.line, "\(problem): some characters are lost")
        return String(decoding: bytes, as: UTF8.self)
    }
}
