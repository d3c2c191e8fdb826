// Times and durations as Java and other ISO 8601 libraries write them.

extension Instant {
    /// Reads RFC 3339, and also a time without seconds or with a zone's name in brackets after it.
    ///
    /// The offset is required, and the name is ignored: `2027-01-01T10:00+08:00[Asia/Shanghai]`.
    package init?(iso8601 text: String) {
        if let instant = Self(rfc3339: text) {
            self = instant
            return
        }
        let time = text.hasSuffix("]") ? text.prefix { $0 != "[" } : text[...]
        let minutes = time.prefix("2027-01-01T10:00".count)
        var rest = time[minutes.endIndex...]
        let offsetLacksColon = rest.dropLast(4).last.map("+-".contains) == true
        if offsetLacksColon {
            rest = rest.dropLast(2) + ":" + rest.suffix(2)
        }
        let lacksSeconds = rest.first.map("Zz+-".contains) == true
        self.init(rfc3339: "\(minutes)\(lacksSeconds ? ":00" : "")\(rest)")
    }
}

extension DurationText {
    /// Reads the time until something is due, which is zero for a negative ISO 8601 duration.
    ///
    /// Java puts the sign before each number, as in `PT-1M-30S`; others write `-PT1M30S`.
    package static func parseDelay(_ text: String) -> Duration? {
        guard text.wholeMatch(of: /-P[^-]+|P(?:T?-[\d.]+[DHMS])+/) != nil else {
            return parseAllowingISO8601(text)
        }
        return parseAllowingISO8601(text.filter { $0 != "-" }).map { _ in .zero }
    }

    /// Reads Rota's notation, or an ISO 8601 duration such as `PT30M` or `P1DT0.5S`.
    ///
    /// Months and years have no fixed length and are refused. A negative duration is refused too.
    package static func parseAllowingISO8601(_ text: String) -> Duration? {
        guard text.hasPrefix("P") else { return parse(text) }
        let pattern = /P(\d+D)?(?:T(?=\d)(\d+H)?(\d+M)?(?:(\d+)(?:\.(\d+))?S)?)?/
        guard
            let (_, days, hours, minutes, seconds, fraction) = text.wholeMatch(of: pattern)?.output
        else { return nil }
        let milliseconds = fraction.map { ($0 + "00").prefix(3) + "ms" }
        let parts = [days, hours, minutes, seconds.map { $0 + "s" }, milliseconds]
        return parse(parts.compactMap(\.self).joined().lowercased())
    }
}
