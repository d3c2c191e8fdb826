/// A calendar's day or period that could not be parsed.
package struct CalendarError: Error, Hashable, Sendable {
    /// The error message, which quotes the input and suggests a correction.
    package let message: String

    private init(_ text: String, _ problem: String) {
        message = "\"\(text.quotable)\" \(problem)"
    }

    static func invalidDays(_ text: String) -> Self {
        let forms = "2026-02-17, 2026-02-15..2026-02-23, or for every year 12-25 or 12-24..01-02"
        return Self(text, "is not a date or date range between 1970 and 2199. Write \(forms)")
    }

    static func backwardDays(_ text: String) -> Self {
        Self(text, "runs backward. Write the earlier date first")
    }

    static func invalidPeriod(_ text: String) -> Self {
        let local = "2026-12-20T18:00..2027-01-03T06:00 for each job's local time"
        let absolute = "end both times with Z or an offset such as +08:00"
        return Self(text, "is not a period. Write \(local), or \(absolute)")
    }

    static func backwardPeriod(_ text: String) -> Self {
        Self(text, "ends before it begins. Write the earlier time first")
    }
}

extension CalendarError: CustomStringConvertible {
    package var description: String { message }
}
