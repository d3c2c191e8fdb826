// Converts a calendar's spec to a set of days, and renders a year of them.

internal import API
internal import CommandTable
internal import CronEval
internal import Fields
internal import Manifests
internal import Vocabulary

extension SpecTree<CalendarSpec> {
    /// Returns one of the spec's lists as written, including entries from newer releases.
    func entries(_ path: PartialKeyPath<DayCalendar>) -> [String] {
        value.texts(DayCalendar.name(of: path))
    }

    /// Returns the days that the calendar includes; re-encoding the spec reveals unparsed entries.
    ///
    /// - Throws: If a newer master returned an entry that this release cannot parse.
    func days() throws(Failure) -> DaySet {
        let spec = read()
        let understood = Self(spec.encoded)
        for path: PartialKeyPath<DayCalendar> in [\.weekdays, \.included, \.excluded] {
            let known = Set(understood.entries(path))
            guard let text = entries(path).first(where: { !known.contains($0) }) else { continue }
            throw Failure(
                "The calendar contains \(text.quoted), which this version of rota cannot read",
                why: "The master runs a newer release."
            )
        }
        return spec.calendar.days
    }
}

/// Renders twelve months, three per row, with dots for days outside the calendar.
struct YearPage {
    private static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September",
        "October", "November", "December",
    ]
    private static let monthWidth = 20

    let year: Int
    let days: DaySet
    let styler: Styler

    /// The dates of the year that the calendar includes.
    var dates: [CivilDate] {
        (1...12).flatMap(allDates).filter { days.contains($0) }
    }

    var text: String {
        var text = ""
        for row in stride(from: 1, through: 12, by: 3) {
            let blocks = (row..<row + 3).map { lines(ofMonth: $0) }
            for line in 0..<(blocks.map(\.count).max() ?? 0) {
                let parts = blocks.map { line < $0.count ? $0[line] : Self.padding(after: 0) }
                text += parts.joined(separator: "   ").withoutTrailingSpaces + "\n"
            }
            if row < 10 { text += "\n" }
        }
        return text
    }

    private func allDates(ofMonth month: Int) -> [CivilDate] {
        (1...31).compactMap { CivilDate(year: year, month: month, day: $0) }
    }

    /// Returns the lines of one month, all of the same display width.
    private func lines(ofMonth month: Int) -> [String] {
        let name = Self.months[month - 1]
        let title = styler.apply(.bold, name) + Self.padding(after: name.count)
        let dates = allDates(ofMonth: month)
        let daysAfterMonday = dates.first.map { ($0.weekday + 6) % 7 } ?? 0
        var cells = Array(repeating: "  ", count: daysAfterMonday)
        for date in dates {
            let number = (date.day < 10 ? " " : "") + "\(date.day)"
            cells.append(days.contains(date) ? number : styler.apply(.dim, " ·"))
        }
        while !cells.count.isMultiple(of: 7) { cells.append("  ") }
        let weeks = stride(from: 0, to: cells.count, by: 7).map {
            cells[$0..<$0 + 7].joined(separator: " ")
        }
        return [title, styler.apply(.dim, "Mo Tu We Th Fr Sa Su")] + weeks
    }

    private static func padding(after width: Int) -> String {
        "".rightPadded(to: monthWidth - width)
    }
}
