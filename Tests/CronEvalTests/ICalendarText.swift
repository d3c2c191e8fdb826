// What the tests of iCalendar files share: files from a few lines, and days as text.

import CronEval
import Testing
import Vocabulary

/// Builds iCalendar files from a few lines, and describes as text what is parsed from them.
enum ICalendarText {
    static func bytes(_ lines: String, end: String = "\r\n") -> [UInt8] {
        let all = "BEGIN:VCALENDAR\nVERSION:2.0\n\(lines)\nEND:VCALENDAR\n"
        return Array(all.replacing("\n", with: end).utf8)
    }

    /// A file with one event, whose `BEGIN:VEVENT` is line 3 and is followed by `lines`.
    static func event(_ lines: String) -> [UInt8] {
        bytes("BEGIN:VEVENT\n\(lines)\nEND:VEVENT")
    }

    static func calendar(_ lines: String) throws(ICalendarError) -> ICalendar {
        try ICalendar(parsing: bytes(lines))
    }

    /// The days of the only event, as ``text(_:)``.
    static func days(_ lines: String) throws -> String {
        let calendar = try ICalendar(parsing: event(lines))
        let event = try #require(calendar.events.first, "\(calendar.notes)")
        #expect(calendar.events.count == 1)
        return text(event.days)
    }

    static func all(_ ranges: [ClosedRange<CivilDate>]) -> [CivilDate] {
        ranges.flatMap { range in
            (range.lowerBound.daysSinceEpoch...range.upperBound.daysSinceEpoch)
                .map { CivilDate(daysSinceEpoch: $0) }
        }
    }

    /// The days by month, with consecutive days as a range: `1997-09 2 9 16-18; 1997-10 1`.
    static func text(_ ranges: [ClosedRange<CivilDate>]) -> String {
        var months: [String] = []
        var days: [Int] = []
        var last: CivilDate?
        func finishMonth() {
            guard let month = last else { return }
            var runs: [ClosedRange<Int>] = []
            for day in days {
                if let run = runs.last, run.upperBound == day - 1 {
                    runs[runs.count - 1] = run.lowerBound...day
                } else {
                    runs.append(day...day)
                }
            }
            let words = runs.map {
                $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)"
            }
            months.append("\("\(month)".prefix(7)) \(words.joined(separator: " "))")
            days = []
        }
        for date in all(ranges) {
            if let last, (last.year, last.month) != (date.year, date.month) { finishMonth() }
            days.append(date.day)
            last = date
        }
        finishMonth()
        return months.joined(separator: "; ")
    }

    /// The summaries with the days of each, one line each.
    static func lines(_ calendar: ICalendar) -> String {
        calendar.events.map { "\($0.summary): \(text($0.days))" }.joined(separator: "\n")
    }

    static func notes(_ calendar: ICalendar) -> [String] {
        calendar.notes.map { "\($0.line) \($0.kind)" }
    }
}
