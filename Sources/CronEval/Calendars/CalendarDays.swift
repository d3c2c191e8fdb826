// The days of a calendar as people write them: a date, a range, or either of them every year.

package import Vocabulary

/// One entry of a calendar's list of days.
package enum CalendarDays: Hashable, Sendable {
    /// `2026-02-17` or `2026-02-15..2026-02-23`.
    case once(ClosedRange<CivilDate>)
    /// `12-25` or `12-24..01-02`, in every year; 29 February in leap years only.
    case yearly(from: MonthDay, through: MonthDay)

    /// Parses one of the four forms.
    ///
    /// - Throws: An error that quotes `text` if it is malformed, is not a valid date, or runs
    ///   backward.
    package init(parsing text: String) throws(CalendarError) {
        let parts = text.split(separator: "..", omittingEmptySubsequences: false)
        guard let first = parts.first, parts.count <= 2 else { throw .invalidDays(text) }
        let last = parts[parts.count - 1]
        if let from = CivilDate(text: first), let through = CivilDate(text: last) {
            guard from <= through else { throw .backwardDays(text) }
            guard from.year >= 1970, through.year <= YearSet.last else { throw .invalidDays(text) }
            self = .once(from...through)
        } else if let from = MonthDay(text: first), let through = MonthDay(text: last) {
            self = .yearly(from: from, through: through)
        } else {
            throw .invalidDays(text)
        }
    }

    /// Calls `body` with the entry's dates: once, or for a yearly entry once per supported year.
    func forEachRange(_ body: (ClosedRange<CivilDate>) -> Void) {
        switch self {
        case .once(let dates):
            body(dates)
        case .yearly(let from, let through):
            // Start a year early, for ranges that span New Year's Eve.
            for year in 1969...YearSet.last {
                guard let first = from.first(in: year),
                    let last = through.last(in: through < from ? year + 1 : year), first <= last
                else { continue }
                body(first...last)
            }
        }
    }
}

extension CalendarDays: CustomStringConvertible {
    /// The entry in the syntax that the parser accepts.
    package var description: String {
        switch self {
        case .once(let dates):
            dates.lowerBound == dates.upperBound
                ? "\(dates.lowerBound)" : "\(dates.lowerBound)..\(dates.upperBound)"
        case .yearly(let from, let through): from == through ? "\(from)" : "\(from)..\(through)"
        }
    }
}

/// A month and day without a year.
package struct MonthDay: Hashable, Comparable, Sendable {
    package let month: Int
    package let day: Int

    init(_ date: CivilDate) {
        month = date.month
        day = date.day
    }

    /// Parses `12-25`; the date must exist in a leap year.
    fileprivate init?(text: Substring) {
        guard let date = CivilDate(text: "2000-" + text) else { return nil }
        self.init(date)
    }

    /// The date in `year`, with a nonexistent 29 February moved to 1 March.
    fileprivate func first(in year: Int) -> CivilDate? {
        CivilDate(year: year, month: month, day: day)
            ?? CivilDate(year: year, month: month + 1, day: 1)
    }

    /// The date in `year`, with a nonexistent 29 February moved to 28 February.
    fileprivate func last(in year: Int) -> CivilDate? {
        CivilDate(year: year, month: month, day: day)
            ?? CivilDate(year: year, month: month, day: day - 1)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.month, lhs.day) < (rhs.month, rhs.day)
    }
}

extension MonthDay: CustomStringConvertible {
    package var description: String { "\(month.padded(to: 2))-\(day.padded(to: 2))" }
}

extension CivilDate {
    /// Parses exactly the format `2026-02-17`.
    fileprivate init?(text: some StringProtocol) {
        let bytes = Array(text.utf8)
        guard bytes.count == 10, bytes[4] == UInt8(ascii: "-"), bytes[7] == UInt8(ascii: "-"),
            let year = bytes[0..<4].decimal, let month = bytes[5..<7].decimal,
            let day = bytes[8..<10].decimal
        else { return nil }
        self.init(year: year, month: month, day: day)
    }
}
