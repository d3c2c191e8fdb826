/// A zone file's rule after its last transition: a TZ string such as `EST5EDT,M3.2.0,M11.1.0`.
///
/// - SeeAlso: POSIX.1-2024, base definitions 8.3; RFC 9636, section 3.3.1, for hours to ±167.
struct PosixZoneRule: Sendable {
    private struct Transition {
        enum Day {
            /// 1 to 365; 29 February is never counted.
            case julian(Int)
            /// 0 to 365; 29 February is counted.
            case ordinal(Int)
            /// The `week`-th `weekday` of `month`; week 5 is the last.
            case weekday(month: Int, week: Int, weekday: Int)
        }

        var day: Day
        /// Seconds since midnight, in the local time before the change.
        var time: Int64

        /// The wall time of the change, in seconds since 1970.
        func wall(in year: Int) -> Int64 {
            days(in: year) * 86_400 + time
        }

        private func days(in year: Int) -> Int64 {
            let january = CivilMonth(year: year, month: 1).firstDay
            switch day {
            case .ordinal(let days):
                return january + Int64(days)
            case .julian(let number):
                let isAfterLeapDay = CivilMonth(year: year, month: 2).length == 29 && number > 59
                return january + Int64(number - 1 + (isAfterLeapDay ? 1 : 0))
            case .weekday(let month, let week, let weekday):
                let month = CivilMonth(year: year, month: month)
                var day = (weekday - month.firstWeekday + 7) % 7 + 7 * (week - 1)
                if day >= month.length { day -= 7 }
                return month.firstDay + Int64(day)
            }
        }
    }

    /// Seconds east of Greenwich.
    let standardOffset: Int64
    private let summerOffset: Int64
    private let transitions: (toSummer: Transition, toStandard: Transition)?

    /// Reads `text`, or returns `nil` if it is anything else, a bare `EST5EDT` included.
    init?(_ text: ArraySlice<UInt8>) {
        var scanner = Scanner(rest: text)
        guard scanner.skipName(), let west = scanner.time(hours: 24) else { return nil }
        standardOffset = -west
        if scanner.rest.isEmpty {
            (summerOffset, transitions) = (standardOffset, nil)
            return
        }
        guard scanner.skipName() else { return nil }
        if scanner.rest.first == UInt8(ascii: ",") {
            summerOffset = standardOffset + 3_600
        } else {
            guard let west = scanner.time(hours: 24) else { return nil }
            summerOffset = -west
        }
        guard let toSummer = scanner.transition(), let toStandard = scanner.transition(),
            scanner.rest.isEmpty
        else { return nil }
        transitions = (toSummer, toStandard)
    }

    /// The changes after the UTC second `time`, from 1970 at the earliest, to the end of 2200.
    func changes(after time: Int64) -> [(time: Int64, offset: Int64)] {
        // Without daylight saving time, the offset never changes again.
        guard let (toSummer, toStandard) = transitions else { return [] }
        var changes: [(time: Int64, offset: Int64)] = []
        for year in 1970...2200 {
            let summer = (time: toSummer.wall(in: year) - standardOffset, offset: summerOffset)
            let winter = (time: toStandard.wall(in: year) - summerOffset, offset: standardOffset)
            let ordered = summer.time < winter.time ? [summer, winter] : [winter, summer]
            for change in ordered where change.time > time {
                if let last = changes.last, change.time <= last.time {
                    // Year-round summer time ends and restarts in the same second; drop the end.
                    changes.removeLast()
                    guard change.time > (changes.last?.time ?? time) else { continue }
                }
                changes.append(change)
            }
        }
        return changes
    }

    private struct Scanner {
        var rest: ArraySlice<UInt8>

        /// Skips `EST` or `<-03>`.
        mutating func skipName() -> Bool {
            if rest.accept("<") {
                guard let close = rest.firstIndex(of: UInt8(ascii: ">")) else { return false }
                rest = rest[(close + 1)...]
                return true
            }
            let letters = rest.prefix { $0.isLetter }
            rest = rest[letters.endIndex...]
            return letters.count >= 3
        }

        mutating func number(in range: ClosedRange<Int>) -> Int? {
            let digits = rest.prefix { $0.isDigit }
            guard (1...3).contains(digits.count) else { return nil }
            rest = rest[digits.endIndex...]
            return digits.decimal.flatMap { range.contains($0) ? $0 : nil }
        }

        /// `[+-]hh[:mm[:ss]]` in seconds.
        mutating func time(hours: Int) -> Int64? {
            let isNegative = rest.accept("-")
            if !isNegative { _ = rest.accept("+") }
            guard let hour = number(in: 0...hours) else { return nil }
            var seconds = hour * 3_600
            for unit in [60, 1] where rest.accept(":") {
                guard let part = number(in: 0...59) else { return nil }
                seconds += part * unit
            }
            return Int64(isNegative ? -seconds : seconds)
        }

        /// `,date[/time]`.
        mutating func transition() -> Transition? {
            guard rest.accept(","), let day = day() else { return nil }
            // Without a time, clocks change at 02:00.
            guard rest.accept("/") else { return Transition(day: day, time: 2 * 3_600) }
            return time(hours: 167).map { Transition(day: day, time: $0) }
        }

        private mutating func day() -> Transition.Day? {
            if rest.accept("J") { return number(in: 1...365).map { .julian($0) } }
            guard rest.accept("M") else { return number(in: 0...365).map { .ordinal($0) } }
            guard let month = number(in: 1...12), rest.accept("."), let week = number(in: 1...5),
                rest.accept("."), let weekday = number(in: 0...6)
            else { return nil }
            return .weekday(month: month, week: week, weekday: weekday)
        }
    }
}
