internal import CronEval
package import Vocabulary

/// The parser for all time arguments of commands; pure.
package struct TimeReader: Sendable {
    /// Which way a time of day or a duration is counted.
    package enum Direction: Sendable { case back, forward }

    /// Examples of valid times, for error messages.
    package static let examples = "a time such as 9am, 17:30, monday, 2h or 2026-11-21T03:00:00Z"
    /// The relative day names, with their offsets from today.
    static let days: KeyValuePairs<String, Int64> = ["yesterday": -1, "today": 0, "tomorrow": 1]
    static let nowKeyword = "now"

    /// The weekday names, starting with the weekday of 1970-01-01.
    private static let weekdays = [
        "thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday",
    ]
    private static let day = Duration.seconds(86_400)

    let now: Instant
    /// The zone of times that are typed without an offset.
    let zone: String
    let zones: ZoneCatalog

    /// Parses `text` as a point in time, returning `nil` if it is invalid.
    ///
    /// A date alone means the start of that day. A time of day or a weekday means the nearest one
    /// in `direction`, or the first after `start` if that is given. A time that a clock change
    /// skips means the end of the gap; a repeated time on a given date means its first occurrence.
    package func parse(
        _ text: String,
        looking direction: Direction,
        from start: Instant? = nil
    ) -> Instant? {
        if let instant = Instant(iso8601: text) { return instant }
        let words = Self.words(in: text)
        guard let first = words.first else { return nil }
        if words == [Self.nowKeyword] { return now }
        if let instant = parseRelative(words, looking: direction) { return instant }
        let weekday = Self.weekdays.firstIndex { $0 == first || String($0.prefix(3)) == first }
        let clock = words.dropFirst(weekday == nil ? 0 : 1)
        if clock.count <= 1, let time = Self.timeOfDay(clock.first ?? "0:00") {
            guard let start else { return nearest(time, on: weekday, to: now, looking: direction) }
            return nearest(time, on: weekday, to: start, looking: .forward)
        }
        return parseDated(words)
    }

    /// Whether the meaning of `text` depends on the time zone.
    package static func dependsOnZone(_ text: String) -> Bool {
        let words = words(in: text)
        let hasOffset = words.dropFirst().joined().contains(/:[0-9.]+[z+-]/)
        let isDistance = words.contains { DurationText.parseArgument($0) != nil }
        return !hasOffset && !isDistance && words != [nowKeyword]
    }

    package func date(at instant: Instant) -> CivilDate {
        let offset = Int64(zones.offset(at: instant, in: zone) ?? 0)
        return CivilDate(daysSinceEpoch: (instant.unixSeconds + offset).floorDivided(by: 86_400))
    }

    /// Splits `text` into lowercase words, treating `at` and the `T` after a date as separators.
    private static func words(in text: String) -> [String] {
        let words = inTwentyFourHours(text.lowercased()).split(whereSeparator: \.isWhitespace)
            .filter { $0 != "at" }
        let isDayLast = words.count == 2 && timeOfDay(String(words[0])) != nil
        let dayFirst: [Substring] = isDayLast ? Array(words.reversed()) : words
        return dayFirst.flatMap { word -> [String] in
            guard let first = word.first, first.isNumber else { return [String(word)] }
            return word.split(separator: "t", omittingEmptySubsequences: false).map { String($0) }
        }
    }

    /// Rewrites times such as `9pm` and `noon` in 24-hour notation.
    private static func inTwentyFourHours(_ text: String) -> String {
        text.replacing("noon", with: "12:00").replacing(/^midnight$/, with: "0:00")
            .replacing(/(^| )(0?[1-9]|1[0-2])(:[0-9]{2})? ?([ap])m/) { match in
                let (_, _, hourText, minutes, halfOfDay) = match.output
                let hour = (Int(hourText) ?? 0) % 12 + (halfOfDay == "p" ? 12 : 0)
                return " \(hour)\(minutes ?? ":00")"
            }
    }

    /// Parses `2h`, `in 2h` or `2h ago`; the result is never before 1970.
    private func parseRelative(_ words: [String], looking direction: Direction) -> Instant? {
        var words = words[...]
        var direction = direction
        if words.first == "in" {
            words.removeFirst()
            direction = .forward
        } else if words.last == "ago" {
            words.removeLast()
            direction = .back
        }
        guard words.count == 1, let distance = words.first.flatMap(DurationText.parseArgument)
        else {
            return nil
        }
        return max(.epoch, direction == .forward ? now + distance : now - distance)
    }

    /// Parses a day with an optional time of day and UTC offset, as `rota` prints them.
    private func parseDated(_ words: [String]) -> Instant? {
        guard let midnight = words.first.flatMap(midnight) else { return nil }
        let rest = words.dropFirst().joined(separator: " ")
        let clock = rest.prefix { $0.isNumber || $0 == ":" }
        guard let time = words.count == 1 ? .zero : Self.timeOfDay(String(clock)) else {
            return nil
        }
        let civil = midnight + time
        let offset = rest[clock.endIndex...].trimmed
        guard !offset.isEmpty else { return zones.firstInstant(showing: civil, in: zone) }
        // The typed offset replaces the `Z` at the end of the description.
        return Instant(rfc3339: "\(civil.description.dropLast())\(offset)")
    }

    /// Returns midnight UTC of the date that `word` names.
    private func midnight(of word: String) -> Instant? {
        guard let distance = Self.days.first(where: { $0.key == word })?.value else {
            return Instant(rfc3339: word + "T00:00:00Z")
        }
        return Instant(unixSeconds: (date(at: now).daysSinceEpoch + distance) * 86_400)
    }

    /// Parses `6:00`, `06:00` or `06:00:30` as a duration since midnight.
    private static func timeOfDay(_ word: String) -> Duration? {
        let hasShortHour = word.dropFirst().hasPrefix(":")
        let clock = (hasShortHour ? "0" : "") + word
        let whole = clock.utf8.count == 5 ? clock + ":00" : clock
        return Instant(rfc3339: "1970-01-01T\(whole)Z").map(Instant.epoch.duration)
    }

    /// The first occurrence of the local `time` after `origin`, or the last one at or before it.
    private func nearest(
        _ time: Duration,
        on weekday: Int?,
        to origin: Instant,
        looking way: Direction
    ) -> Instant? {
        let today = date(at: origin).daysSinceEpoch  // Modulo 7, a day is an index of `weekdays`.
        let instants = (today - 8...today + 8).filter { weekday == nil || weekday == Int($0 % 7) }
            .flatMap { day in
                self.instants(showing: Instant(unixSeconds: day * 86_400) + time)
            }
        return switch way {
        case .forward: instants.filter { $0 > origin }.min()
        case .back: instants.filter { $0 <= origin }.max()
        }
    }

    /// Returns the instants with the local time `civil`: two if a clock change repeats it.
    private func instants(showing civil: Instant) -> [Instant] {
        let first = zones.firstInstant(showing: civil, in: zone)
        // If clocks go back within a day, the later offset may give a second such instant.
        let laterOffset = zones.offset(at: first + Self.day, in: zone) ?? 0
        let second = civil + .seconds(-laterOffset)
        let isRepeated = second > first && zones.offset(at: second, in: zone) == laterOffset
        return isRepeated ? [first, second] : [first]
    }
}
