// systemd's calendar events and time spans.

internal import Vocabulary

/// - SeeAlso: systemd.time(7).
enum SystemdTime {
    private static let shorthands = [
        "minutely": "*:*", "hourly": "*:0", "daily": "0:0", "weekly": "Mon", "monthly": "*-*-1",
        "quarterly": "*-1,4,7,10-1", "semiannually": "*-1,7-1", "yearly": "*-1-1",
        "annually": "*-1-1",
    ]
    private static let weekdays = [
        "sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday",
    ]
    private static let units: [(names: [String], milliseconds: Int)] = [
        (["ms", "msec"], 1), (["", "s", "sec", "second", "seconds"], 1_000),
        (["m", "min", "minute", "minutes"], 60_000), (["h", "hr", "hour", "hours"], 3_600_000),
        (["d", "day", "days"], 86_400_000), (["w", "week", "weeks"], 604_800_000),
    ]

    /// A span such as `1h 30min` in Rota's notation; null for zero and `infinity`.
    static func span(_ value: Value) throws(Untranslatable) -> Value {
        var (rest, total) = ((value.scalar ?? "").filter { $0 != " " }[...], 0)
        while !rest.isEmpty, rest != "infinity" {
            let digits = rest.prefix(while: \.isNumber)
            let name = rest.dropFirst(digits.count).prefix(while: \.isLetter)
            guard let count = Int32(digits), total < 1 << 50,
                let unit = units.first(where: { $0.names.contains(String(name)) })
            else { throw Untranslatable(value, write: "whole numbers with ms, s, min, h, d or w") }
            total += Int(count) * unit.milliseconds
            rest = rest.dropFirst(digits.count + name.count)
        }
        return total == 0 ? .null : .string(DurationText.format(.milliseconds(total)))
    }

    /// An event such as `Mon..Fri *-*-* 09:00 Europe/Berlin` as cron text and a zone.
    static func schedule(_ event: String) throws(Untranslatable) -> (cron: String, zone: String?) {
        let wrong = Untranslatable(.string(event), write: "[Mon..Fri] [Y-M-D] [H:M[:S]] [ZONE]")
        var words = event.split(separator: " ").map { shorthands[$0.lowercased()] ?? String($0) }
        var days = "*"
        if let list = words.first.flatMap(weekdayList) {
            (days, words) = (list, Array(words[1...]))
        }
        let zone = words.last?.first?.isLetter == true ? words.popLast() : nil
        var time = (words.last?.contains(":") == true ? words.removeLast() : "0:0").split(
            separator: ":"
        )
        let written = words.popLast() ?? "*-*-*"
        var date = written.split { $0 == "-" || $0 == "~" }
        if time.count == 2 { time.append("0") }
        if date.count == 2 { date.insert("*", at: 0) }
        guard words.isEmpty, time.count == 3, date.count == 3, zone != event,
            let day = written.contains("~") ? lastDays(date[2]) : field(date[2])
        else { throw wrong }
        let fields = [time[2], time[1], time[0], date[1], date[0]].compactMap(field)
        guard fields.count == 5 else { throw wrong }
        let both = day != "*" && days != "*" ? "+" : ""
        let five = [fields[1], fields[2], day, fields[3], both + days]
        let all =
            fields[4] != "*"
            ? [fields[0]] + five + [fields[4]] : fields[0] != "0" ? [fields[0]] + five : five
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
            let first = parts.count == 2 && ends.count == 1 ? 1 : ends.min() ?? last
            offsets += stride(from: last - 1, through: first - 1, by: -step)
        }
        return offsets.map { $0 == 0 ? "L" : "L-\($0)" }.joined(separator: ",")
    }
}
