internal import Vocabulary

/// An absolute time, or a wall-clock time that depends on the time zone.
enum Moment: Hashable, Sendable {
    /// Seconds since 1970 in UTC.
    case absolute(Int64)
    /// Seconds since 1970 in wall-clock time.
    case wall(Int64)

    /// Reads `1893456000` or `2030-01-01T09:00[:00][Z|+08:00]`; `nil` for anything else.
    init?(_ bytes: some Sequence<UInt8>) {
        var scanner = MomentScanner(rest: ArraySlice(bytes))
        guard let moment = scanner.scan() else { return nil }
        self = moment
    }

    /// Whether the moment depends on the time zone.
    var isWallClock: Bool { if case .wall = self { true } else { false } }

    /// The moment in UTC seconds, using the first occurrence of a wall-clock time in `zone`.
    func seconds(in zone: TimeZoneRules) -> Int64 {
        switch self {
        case .absolute(let seconds): seconds
        case .wall(let wall): zone.second(ofWall: wall)
        }
    }
}

/// Reads a moment's text, a part at a time.
private struct MomentScanner {
    var rest: ArraySlice<UInt8>

    mutating func scan() -> Moment? {
        if rest.allSatisfy(\.isDigit) {
            guard (1...12).contains(rest.count) else { return nil }
            return rest.decimal.map { .absolute(Int64($0)) }
        }
        guard let year = number(digits: 4), rest.accept("-"), let month = number(digits: 2),
            rest.accept("-"), let day = number(digits: 2), rest.accept("T"),
            let date = CivilDate(year: year, month: month, day: day), let time = hourAndMinute()
        else { return nil }
        var wall = date.daysSinceEpoch * 86_400 + Int64(time)
        if rest.accept(":") {
            guard let second = number(digits: 2), second < 60 else { return nil }
            wall += Int64(second)
        }
        if rest.isEmpty { return .wall(wall) }
        guard let offset = offset(), rest.isEmpty else { return nil }
        return .absolute(wall - Int64(offset))
    }

    private mutating func offset() -> Int? {
        if rest.accept("Z") { return 0 }
        let isWest = rest.accept("-")
        guard isWest || rest.accept("+"), let seconds = hourAndMinute() else { return nil }
        return isWest ? -seconds : seconds
    }

    /// Reads `09:30`, in seconds.
    private mutating func hourAndMinute() -> Int? {
        guard let hour = number(digits: 2), hour < 24, rest.accept(":"),
            let minute = number(digits: 2), minute < 60
        else { return nil }
        return hour * 3_600 + minute * 60
    }

    private mutating func number(digits: Int) -> Int? {
        guard rest.count >= digits, let number = rest.prefix(digits).decimal else { return nil }
        rest.removeFirst(digits)
        return number
    }
}
