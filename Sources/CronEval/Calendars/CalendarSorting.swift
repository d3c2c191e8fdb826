// Which days of an iCalendar file are in a calendar and which are out, in as few words as possible.

package import Vocabulary

/// Sorts the events of one file.
package struct CalendarSorting {
    /// So far ahead days are listed that move from year to year.
    private static let years = 50
    /// With more different descriptions than this they are no kinds.
    private static let kindLimit = 8
    /// What a calendar may have; its days, ranges and periods together.
    private static let entryLimit = 5_000

    private let isWorkCalendar: Bool
    private let texts: [String]
    /// What days off have in their summary or description; none: all are days off.
    private let daysOff: [String]
    private let today: CivilDate
    private var met: Set<String> = []
    private var included: [AllDayEvent] = []
    private var excluded: [AllDayEvent] = []
    /// How many events begin their description with the same line: `Public holiday`.
    private var kinds: [String: Int] = [:]

    /// - Parameters:
    ///   - events: Those of the file.
    ///   - isWorkCalendar: Whether events take days out; otherwise they are the calendar's days.
    ///   - texts: Events with one of these in their summary are in the calendar in any case.
    ///   - daysOff: If there are any, only events with one of these take days out.
    ///   - today: From when on days that move are listed.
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
        for event in events { sort(event) }
    }

    package var isEmpty: Bool { included.isEmpty && excluded.isEmpty }
    /// Texts that no event has, as after a slip of the keyboard.
    package var unmet: [String] { (texts + daysOff).filter { !met.contains($0) } }

    /// The kinds of days that the file tells apart, where it does: `12 of "Public holiday"`.
    package var told: [String] {
        guard (2...Self.kindLimit).contains(kinds.count), daysOff.isEmpty else { return [] }
        return kinds.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { kind, count in
            "\(count) of \(kind.quoted)"
        }
    }

    private mutating func sort(_ event: AllDayEvent) {
        let found = texts.filter(event.summary.contains)
        met.formUnion(found)
        if let kind = event.remark.split(whereSeparator: \.isNewline).first {
            kinds[String(kind), default: 0] += 1
        }
        // Worked although it is a weekend: in among workdays, no day off among those.
        let isWorked = !found.isEmpty || event.mark == .workday && isWorkCalendar
        let isIn = isWorked || (!isWorkCalendar && event.mark != .workday)
        if isIn {
            included.append(event)
        } else if isDayOff(event) {
            excluded.append(event)
        }
    }

    private mutating func isDayOff(_ event: AllDayEvent) -> Bool {
        let found = daysOff.filter { event.summary.contains($0) || event.remark.contains($0) }
        met.formUnion(found)
        return daysOff.isEmpty || !found.isEmpty
    }

    /// The lists of a spec, and the last year of days that move, if they end.
    package struct Days {
        package let members: [String: Value]
        package let lastYear: Int?
    }

    /// In order of date and without repetitions; `count` entries are there already.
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

    private func members(through last: Int?) -> [String: Value] {
        var members: [String: Value] = [:]
        for (name, events) in [("include", included), ("exclude", excluded)] where !events.isEmpty {
            let texts = Set(events.flatMap { entries(of: $0, through: last) }.map(\.description))
            members[name] = .array(texts.sorted().map { .string($0) })
        }
        return members
    }

    private func entries(of event: AllDayEvent, through last: Int?) -> [CalendarDays] {
        switch event.recurrence {
        // Before its first year it would be too early.
        case .yearly(let days, since: let first) where first <= today: return [days]
        case .endless:
            let ranges = event.days.filter { $0.lowerBound.year <= last ?? .max }
            return ranges.map { .once($0) }
        case .yearly, .listed: return event.days.map { .once($0) }
        }
    }
}
