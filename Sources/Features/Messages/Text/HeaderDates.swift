// The date formats of mail and HTTP headers.

package import Vocabulary

extension Duration {
    /// Reads a `Retry-After` header, which has seconds, or a date that is compared with `now`.
    ///
    /// - SeeAlso: RFC 9110, section 10.2.3.
    package init?(retryAfter text: String, at now: Instant) {
        let seconds =
            Int64(text) ?? Instant(httpDate: text).map { $0.unixSeconds - now.unixSeconds }
        guard let seconds else { return nil }
        self = .seconds(Int32(clamping: seconds))
    }
}

extension Instant {
    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    /// Parses `Sun, 06 Nov 1994 08:49:37 GMT`, and the two older forms that clients must accept.
    ///
    /// A two-digit year is taken to be in this century.
    ///
    /// - SeeAlso: RFC 9110, section 5.6.7.
    init?(httpDate text: String) {
        let words = text.split { " ,-".contains($0) }.map(String.init)
        // The forms place the month and time differently, but the day always precedes the year.
        let numbers = words.filter { $0.allSatisfy(\.isNumber) }
        guard numbers.count == 2, let day = Int(numbers[0]),
            let year = Int((numbers[1].count == 2 ? "20" : "") + numbers[1]), year <= 9_999,
            let month = Self.months.firstIndex(where: words.contains),
            let date = CivilDate(year: year, month: month + 1, day: day),
            let time = words.first(where: { $0.contains(":") })
        else { return nil }
        self.init(rfc3339: "\(date)T\(time)Z")
    }

    /// The date formatted like `14 Nov 2023 22:13:20 +0000`.
    ///
    /// - SeeAlso: RFC 5322, section 3.3.
    var mailDate: String {
        let date = CivilDate(daysSinceEpoch: unixSeconds / 86_400)
        let time = description.dropFirst(11).prefix(8)  // The `HH:MM:SS` after `YYYY-MM-DDT`.
        return "\(date.day) \(Self.months[date.month - 1]) \(date.year) \(time) +0000"
    }
}
