// Blackout periods in calendars.

/// A time range, either in each job's local time or absolute with a UTC offset.
package struct CalendarPeriod: Hashable, Sendable, CustomStringConvertible {
    /// The original text.
    package let description: String
    private let from: Moment
    private let until: Moment

    /// Parses `2026-12-20T18:00..2027-01-03T06:00`; both times may have an offset, as in `@at`.
    ///
    /// - Throws: An error that quotes `text` if it is malformed or does not end after it begins.
    package init(parsing text: String) throws(CalendarError) {
        let ends = text.split(separator: "..", omittingEmptySubsequences: false)
        // With one local and one absolute time, their order would depend on the zone.
        guard ends.count == 2, let from = Moment(ends[0].utf8), let until = Moment(ends[1].utf8),
            from.isWallClock == until.isWallClock
        else { throw .invalidPeriod(text) }
        guard from.seconds(in: .utc) < until.seconds(in: .utc) else { throw .backwardPeriod(text) }
        description = text
        self.from = from
        self.until = until
    }

    /// The period in UTC seconds, as interpreted in `zone`; empty if a clock change skips it.
    func seconds(in zone: TimeZoneRules) -> Range<Int64> {
        let start = from.seconds(in: zone)
        return start..<max(start, until.seconds(in: zone))
    }
}

/// Periods in which nothing fires, in UTC seconds.
struct ExcludedPeriods: Equatable, Sendable {
    /// Sorted, disjoint ranges.
    private var ranges: [Range<Int64>] = []

    init() {}

    init(_ periods: [CalendarPeriod], in zone: TimeZoneRules) {
        add(periods.map { $0.seconds(in: zone) })
    }

    /// Adds ranges of UTC seconds, merging overlaps.
    mutating func add(_ more: [Range<Int64>]) {
        ranges = Array(RangeSet((ranges + more).filter { !$0.isEmpty }).ranges)
    }

    /// The period that holds the UTC second `time`.
    func period(at time: Int64) -> Range<Int64>? {
        var (low, high) = (0, ranges.count)
        while low < high {
            let middle = (low + high) / 2
            if ranges[middle].upperBound <= time { low = middle + 1 } else { high = middle }
        }
        guard low < ranges.count, ranges[low].contains(time) else { return nil }
        return ranges[low]
    }

    /// The parts of the periods that lie in `seconds`.
    func overlaps(in seconds: Range<Int64>) -> [Range<Int64>] {
        ranges.map { $0.clamped(to: seconds) }.filter { !$0.isEmpty }
    }
}
