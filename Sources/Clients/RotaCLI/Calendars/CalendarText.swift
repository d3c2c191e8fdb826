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

    /// Returns the days that the calendar includes.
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
        guard let first = CivilDate(year: year, month: 1, day: 1) else { return [] }
        let length = CivilDate.isLeap(year) ? 366 : 365
        return (0..<Int64(length)).map { CivilDate(daysSinceEpoch: first.daysSinceEpoch + $0) }
            .filter { days.contains($0) }
    }

    var text: String {
        var text = ""
        for row in stride(from: 1, through: 12, by: 3) {
            let blocks = (row..<row + 3).map { lines(ofMonth: $0) }
            for line in 0..<(blocks.map(\.count).max() ?? 0) {
                let parts = blocks.map { block in
                    let cell = line < block.count ? block[line] : ("", 0)
                    let gap = String(repeating: " ", count: Self.monthWidth - cell.1)
                    return cell.0 + gap
                }
                text += parts.joined(separator: "   ").withoutTrailingSpaces + "\n"
            }
            if row < 10 { text += "\n" }
        }
        return text
    }

    /// Returns the lines of one month, each with its display width.
    private func lines(ofMonth month: Int) -> [(String, Int)] {
        let title = Self.months[month - 1]
        let heading = "Mo Tu We Th Fr Sa Su"
        var lines = [
            (styler.apply(.bold, title), title.count), (styler.apply(.dim, heading), heading.count),
        ]
        guard let first = CivilDate(year: year, month: month, day: 1) else { return lines }
        var column = (first.weekday + 6) % 7
        var line = String(repeating: "   ", count: column)
        for day in 1...31 {
            guard let date = CivilDate(year: year, month: month, day: day) else { break }
            line +=
                days.contains(date) ? (day < 10 ? " " : "") + "\(day)" : styler.apply(.dim, " ·")
            column += 1
            if column == 7 {
                lines.append((line, Self.monthWidth))
                (line, column) = ("", 0)
            } else {
                line += " "
            }
        }
        if column > 0 { lines.append((line, column * 3)) }
        return lines
    }
}
