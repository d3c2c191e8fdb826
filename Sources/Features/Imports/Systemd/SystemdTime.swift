internal import Vocabulary

/// Parses systemd's calendar events (`OnCalendar`), and writes the equivalent cron expressions.
///
/// - SeeAlso: systemd.time(7).
enum SystemdTime {
    private static let shorthands = [
        "minutely": "*:*", "hourly": "*:0", "daily": "0:0", "weekly": "Mon", "monthly": "*-*-1",
        "quarterly": "*-1,4,7,10-1", "semiannually": "*-1,7-1", "yearly": "*-1-1",
        "annually": "*-1-1", "anually": "*-1-1", "semi-annually": "*-1,7-1",
        "biannually": "*-1,7-1", "bi-annually": "*-1,7-1", "utc": "UTC",
    ]
    private static let weekdays = [
        "sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday",
    ]

    /// An event such as `Mon..Fri *-*-* 09:00 Europe/Berlin` as cron text and a zone.
    static func schedule(_ event: String) throws(Untranslatable) -> (cron: String, zone: String?) {
        let malformed = Untranslatable(.string(event), write: "[Mon..Fri] [Y-M-D] [H:M[:S]] [ZONE]")
        var words = event.split(separator: " ").map { shorthands[$0.lowercased()] ?? String($0) }
        if let seconds = words.first?.dropFirst(), event.first == "@", UInt64(seconds) != nil {
            return ("@at \(seconds)", nil)
        }
        var days = "*"
        if let list = words.first.flatMap(weekdayList) {
            days = list
            words.removeFirst()
        }
        let zone = words.last?.first?.isLetter == true ? words.popLast() : nil
        let clock = words.last?.contains(":") == true ? words.removeLast() : "0:0"
        var time = clock.split(separator: ":")
        let written = words.popLast() ?? "*-*-*"
        var date = written.split { $0 == "-" || $0 == "~" }
        if time.count == 2 { time.append("0") }
        if date.count == 2 { date.insert("*", at: 0) }
        // A zone alone is not an event, and `~` counts days from the end of the month.
        guard words.isEmpty, time.count == 3, date.count == 3, zone != event,
            let day = written.contains("~") ? lastDays(date[2]) : field(date[2])
        else { throw malformed }
        if let point = time[2].firstIndex(of: "."), Int(time[2][point...].dropFirst()) == 0 {
            time[2] = time[2][..<point]
        }
        let fields = [time[2], time[1], time[0], date[1], wholeYears(date[0])].compactMap(field)
        guard fields.count == 5 else { throw malformed }
        let requireBoth = day != "*" && days != "*" ? "+" : ""  // Both kinds of day must match.
        let (second, year) = (fields[0], fields[4])
        var all = [fields[1], fields[2], day, fields[3], requireBoth + days]
        if second != "0" || year != "*" { all.insert(second, at: 0) }
        if year != "*" { all.append(year) }
        return (all.joined(separator: " "), zone)
    }

    private static func weekdayList(_ text: String) -> String? {
        var entries: [String] = []
        for entry in text.lowercased().replacing("..", with: "-").split(separator: ",") {
            let ends = entry.split(separator: "-")
            let numbers = ends.compactMap { end in
                weekdays.firstIndex { $0 == end || $0.prefix(3) == end }
            }
            guard numbers.count == ends.count else { return nil }
            entries.append(numbers.map(String.init).joined(separator: "-"))
        }
        return entries.joined(separator: ",")
    }

    /// Expands two-digit years: `27` is 2027, and `99` is 1999.
    private static func wholeYears(_ text: Substring) -> Substring {
        text.split(separator: ",").map { entry -> String in
            let range = entry.prefix { $0 != "/" }
            let ends = range.split(separator: "..").map { end -> String in
                guard let year = UInt8(end) else { return String(end) }
                return String(Int(year) + (year < 70 ? 2_000 : 1_900))
            }
            return ends.joined(separator: "..") + String(entry[range.endIndex...])
        }.joined(separator: ",")[...]
    }

    /// Converts one date or time component to a cron field, or returns `nil` if it is invalid.
    private static func field(_ text: Substring) -> String? {
        let cron = text.replacing("..", with: "-")
        guard cron.allSatisfy({ "0123456789*,-/".contains($0) }) else { return nil }
        return Int(cron).map(String.init) ?? String(cron)
    }

    /// `~3` is the third last day, and `~7/1` every day from the seventh last on.
    private static func lastDays(_ text: Substring) -> String? {
        var offsets: [Int] = []
        for entry in text.split(separator: ",") {
            let parts = entry.split(separator: "/")
            let ends = (parts.first ?? "").split(separator: "..").compactMap { Int($0) }
            guard let last = ends.max(), ends.allSatisfy((1...28).contains),
                let step = parts.count == 2 ? Int(parts[1]) : 1, step > 0
            else { return nil }
            // Days count back from 1, the last; a single number with a step runs down to 1.
            let first = parts.count == 2 && ends.count == 1 ? 1 : ends.min() ?? last
            // The steps of a range are counted from its smaller number.
            let start = ends.count == 1 ? last : last - (last - first) % step
            offsets += stride(from: start - 1, through: first - 1, by: -step)
        }
        return offsets.map { $0 == 0 ? "L" : "L-\($0)" }.joined(separator: ",")
    }
}
