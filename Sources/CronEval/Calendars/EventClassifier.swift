package import Vocabulary

/// Converts the events of an iCalendar file to compact lists of included and excluded days.
package struct EventClassifier {
    /// How many years ahead to list events whose date varies from year to year.
    private static let years = 50
    /// The maximum number of distinct descriptions that are still treated as categories.
    private static let categoryLimit = 8
    /// The limit on a calendar's days, ranges and periods combined.
    private static let entryLimit = 5_000

    private let isWorkCalendar: Bool
    /// Strings that make an event count as included if its summary contains one.
    private let texts: [String]
    /// Strings that mark a day off in a summary or description; if empty, every event is a day off.
    private let daysOff: [String]
    private let today: CivilDate
    private var matched: Set<String> = []
    private var included: [AllDayEvent] = []
    private var excluded: [AllDayEvent] = []
    /// Event counts by the first line of the description, such as `Public holiday`.
    private var categories: [String: Int] = [:]

    /// - Parameters:
    ///   - events: The file's events.
    ///   - isWorkCalendar: Whether events exclude days; otherwise they are the calendar's days.
    ///   - texts: Events with one of these in their summary are always included.
    ///   - daysOff: If not empty, only events that contain one of these exclude days.
    ///   - today: The date from which movable dates are listed.
    package init(
        _ events: [AllDayEvent],
        isWorkCalendar: Bool,
        including texts: [String] = [],
        daysOff: [String] = [],
        today: CivilDate
    ) {
        self.isWorkCalendar = isWorkCalendar
        self.texts = texts
        self.daysOff = daysOff
        self.today = today
        for event in events { classify(event) }
    }

    package var isEmpty: Bool { included.isEmpty && excluded.isEmpty }
    /// The search strings that matched no event, possibly because of a typo.
    package var unmatched: [String] { (texts + daysOff).filter { !matched.contains($0) } }

    /// The file's categories, most frequent first, as in `12 of "Public holiday"`; may be empty.
    package var categoryCounts: [String] {
        guard (2...Self.categoryLimit).contains(categories.count), daysOff.isEmpty else {
            return []
        }
        return categories.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { kind, count in
            "\(count) of \(kind.quoted)"
        }
    }

    private mutating func classify(_ event: AllDayEvent) {
        let found = texts.filter(event.summary.contains)
        matched.formUnion(found)
        if let kind = event.details.split(whereSeparator: \.isNewline).first {
            categories[String(kind), default: 0] += 1
        }
        // A work calendar includes make-up workdays and excludes the other events. Any other
        // calendar does the opposite, so there it is a make-up workday that may be excluded.
        let isMakeUpWorkday = event.marker == .workday
        let isIncludedByKind = isWorkCalendar ? isMakeUpWorkday : !isMakeUpWorkday
        if !found.isEmpty || isIncludedByKind {
            included.append(event)
        } else if passesDaysOffFilter(event) {
            excluded.append(event)
        }
    }

    /// Whether `daysOff` is empty or `event` contains one of its strings, which are then recorded.
    private mutating func passesDaysOffFilter(_ event: AllDayEvent) -> Bool {
        let found = daysOff.filter { event.summary.contains($0) || event.details.contains($0) }
        matched.formUnion(found)
        return daysOff.isEmpty || !found.isEmpty
    }

    /// The day lists for a spec, and the last year listed if movable dates were cut off.
    package struct Days {
        /// The calendar spec's `include` and `exclude` fields.
        package let members: [String: Value]
        package let lastYear: Int?
    }

    /// The sorted, deduplicated day lists for a calendar that already has `count` other entries.
    ///
    /// Events that recur forever on varying dates are listed 50 years ahead, or for fewer years if
    /// the calendar would otherwise have too many entries.
    package func days(besides count: Int) -> Days {
        let hasEndless = (included + excluded).contains { $0.recurrence == .endless }
        guard hasEndless else { return Days(members: members(through: nil), lastYear: nil) }
        var last = today.year + Self.years
        var members = members(through: last)
        while last > today.year, count + Self.count(members) > Self.entryLimit {
            last -= 1
            members = self.members(through: last)
        }
        return Days(members: members, lastYear: last)
    }

    private static func count(_ members: [String: Value]) -> Int {
        members.values.reduce(0) { $0 + ($1.array?.count ?? 0) }
    }

    /// The `include` and `exclude` lists, with endless events listed through the year `last`.
    private func members(through last: Int?) -> [String: Value] {
        var members: [String: Value] = [:]
        for (name, events) in [("include", included), ("exclude", excluded)] where !events.isEmpty {
            let texts = Set(events.flatMap { entries(of: $0, through: last) }.map(\.description))
            members[name] = .of(texts.sorted())
        }
        return members
    }

    private func entries(of event: AllDayEvent, through last: Int?) -> [CalendarDays] {
        switch event.recurrence {
        // Use a yearly entry only once the event has begun, or it would apply too early.
        case .yearly(let days, since: let first) where first <= today: return [days]
        case .endless:
            let ranges = event.days.filter { $0.lowerBound.year <= (last ?? .max) }
            return ranges.map { .once($0) }
        case .yearly, .listed: return event.days.map { .once($0) }
        }
    }
}
