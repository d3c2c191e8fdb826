internal import Vocabulary

/// Rewrites the parts of a schedule that Go's robfig/cron and Rota interpret differently.
///
/// Kubernetes and Dkron use that library.
///
/// - SeeAlso: robfig/cron 3.0, `parser.go` and `spec.go`.
enum GoSchedule {
    /// Translates a schedule into a Rota schedule that fires at the same times.
    static func text(_ written: String) throws(Untranslatable) -> String {
        let words = written.split(whereSeparator: \.isWhitespace).map(String.init)
        let zone = words.prefix { $0.contains("TZ=") }
        var fields = Array(words[zone.endIndex...])
        if fields.count == 2, fields[0] == "@every" {
            // robfig/cron drops fractions of a second.
            let span = try Quantity.duration(.string(fields[1]))
            let length = span.string.flatMap(DurationText.parse)
            fields[1] = DurationText.format(.seconds(max(1, length?.components.seconds ?? 0)))
        } else if fields.count == 2, fields[0] == "@at", fields[1].contains("."),
            let instant = Instant(rfc3339: fields[1])
        {
            fields[1] = Instant(unixSeconds: (instant.unixMilliseconds + 999) / 1_000).description
        } else if (5...6).contains(fields.count) {
            let day = fields.count - 3
            let weekday = fields.count - 1
            let isEither = !isAny(fields[day]) && !isAny(fields[weekday])
            fields[day] = days(fields[day], in: 1...31, isEither: isEither)
            fields[weekday] = days(fields[weekday], in: 0...6, isEither: isEither)
        }
        return (zone + fields).joined(separator: " ")
    }

    private static func isAny(_ field: String) -> Bool {
        field.split(separator: ",").contains { ["*", "?", "*/1", "?/1"].contains($0) }
    }

    /// Translates a day-of-month or weekday field.
    ///
    /// `isEither` means that both fields are restricted, so a day needs to match only one. Only
    /// robfig/cron counts `*/n` as a restriction, so it then becomes a range for Rota. `a/n` gets
    /// an explicit end, since robfig/cron ends a weekday step on Saturday.
    private static func days(_ field: String, in range: ClosedRange<Int>, isEither: Bool) -> String
    {
        guard !isAny(field) else { return "*" }
        return field.split(separator: ",", omittingEmptySubsequences: false).map { entry in
            let parts = entry.split(separator: "/")
            guard parts.count == 2, !parts[0].contains("-"), parts[0] != "H" else {
                return String(entry)
            }
            guard ["*", "?"].contains(parts[0]) else {
                return "\(parts[0])-\(range.upperBound)/\(parts[1])"
            }
            return (isEither ? "\(range.lowerBound)-\(range.upperBound)/" : "*/") + parts[1]
        }.joined(separator: ",")
    }
}
