// A time zone's offsets from UTC, and its transitions.

package import Vocabulary

/// The offsets from UTC of one time zone, from its first record to the end of 2200.
///
/// Later instants keep the last offset of 2200.
package struct TimeZoneRules: Sendable {
    /// A period with one offset.
    struct Segment: Equatable, Sendable {
        /// The first second, in UTC.
        let start: Int64
        /// The second after the last one.
        let end: Int64
        /// Seconds east of Greenwich.
        let offset: Int64
        /// How far clocks were put forward at `start`; negative for back, 0 at the beginning.
        let shift: Int64
        /// How far clocks are put forward at `end`.
        let nextShift: Int64

        /// Whether clocks went forward at `start` by at most three hours, as for daylight saving.
        ///
        /// - SeeAlso: `cron(8)`: changes of more than three hours are corrections of the clock.
        var beginsWithGap: Bool { shift > 0 && shift <= Self.threshold }

        /// The UTC second from which wall times no longer repeat those of the previous segment.
        var overlapEnd: Int64 { shift < 0 && shift >= -Self.threshold ? start - shift : start }

        /// The UTC second from which wall times will be repeated by the next segment.
        var nextOverlapStart: Int64 {
            nextShift < 0 && nextShift >= -Self.threshold ? end + nextShift : end
        }

        /// The largest clock change, in seconds, that counts as daylight saving.
        private static let threshold: Int64 = 3 * 3_600
    }

    /// Held by reference so that ten thousand schedules of a zone share it.
    private final class Table: Sendable {
        let segments: [Segment]
        /// For each bucket of 2^24 seconds since 1970, the segment that contains its start.
        let index: [UInt16]

        init(segments: [Segment]) {
            self.segments = segments
            var position = 0
            index = (0...TimeZoneRules.lastBucket).map { bucket in
                while segments[position].end <= bucket << 24 { position += 1 }
                return UInt16(position)
            }
        }
    }

    /// Sentinels outside the range of all relevant instants.
    static let farPast: Int64 = -1 << 60
    static let farFuture: Int64 = 1 << 60
    /// The last index bucket, which reaches the year 2242.
    private static let lastBucket: Int64 = 511

    /// The transition table, or `nil` for UTC, whose schedules thereby avoid reference counting.
    private let table: Table?

    /// Universal time, for which no file is needed.
    package static var utc: Self { Self(table: nil) }

    private init(table: Table?) {
        self.table = table
    }

    /// - Parameters:
    ///   - changes: When offsets take effect, in strictly ascending order, fewer than 65,000.
    ///   - initialOffset: The offset before the first change.
    init(changes: [(time: Int64, offset: Int64)], initialOffset: Int64) {
        guard !changes.isEmpty || initialOffset != 0 else {
            table = nil
            return
        }
        var segments: [Segment] = []
        var (start, offset, shift) = (Self.farPast, initialOffset, Int64(0))
        func endSegment(at end: Int64, shifting next: Int64) {
            segments.append(
                Segment(start: start, end: end, offset: offset, shift: shift, nextShift: next)
            )
            (start, offset, shift) = (end, offset + next, next)
        }
        for change in changes where change.offset != offset {
            endSegment(at: change.time, shifting: change.offset - offset)
        }
        endSegment(at: Self.farFuture, shifting: 0)
        table = Table(segments: segments)
    }

    /// Seconds east of Greenwich that clocks show at `instant`.
    package func offsetInSeconds(at instant: Instant) -> Int {
        guard let table else { return 0 }
        return Int(table.segments[segmentIndex(at: instant.unixSeconds)].offset)
    }

    /// The local time at `instant`, in seconds since 1970.
    func wall(at instant: Instant) -> Int64 {
        instant.unixSeconds + Int64(offsetInSeconds(at: instant))
    }

    /// The next change of the offset after `instant`, or `nil` if none is known.
    package func firstChange(after instant: Instant) -> ZoneChange? {
        let index = segmentIndex(at: instant.unixSeconds) + 1
        guard let table, index < table.segments.count else { return nil }
        let (before, after) = (table.segments[index - 1], table.segments[index])
        return ZoneChange(
            instant: Instant(unixSeconds: after.start),
            offsetBefore: Int(before.offset),
            offsetAfter: Int(after.offset)
        )
    }

    /// Whether wall time is UTC, always.
    var isUTC: Bool { table == nil }

    var segments: [Segment] { table?.segments ?? Self.universal }

    private static let universal = [
        Segment(start: farPast, end: farFuture, offset: 0, shift: 0, nextShift: 0)
    ]

    /// The segment that holds the UTC second `time`.
    func segmentIndex(at time: Int64) -> Int {
        guard let table else { return 0 }
        let segments = table.segments
        guard time >= 0 else {
            return segments.firstIndex { time < $0.end } ?? segments.count - 1
        }
        var position = Int(table.index[Int(min(time >> 24, Self.lastBucket))])
        while position < segments.count - 1, segments[position].end <= time { position += 1 }
        return position
    }

    /// The UTC second at which the local time `wall` first occurs.
    ///
    /// A skipped time is moved forward by the fewest whole minutes that reach an existing time.
    func second(ofWall wall: Int64) -> Int64 {
        guard let table else { return wall }
        let segments = table.segments
        // Two days exceed any offset, so the search starts at or before the right segment.
        var position = segmentIndex(at: wall - 2 * 86_400)
        while position < segments.count - 1 {
            let (segment, next) = (segments[position], segments[position + 1])
            if wall - segment.offset < segment.end { return wall - segment.offset }
            let resumed = next.start + next.offset
            if wall < resumed { return next.start + Self.catchUpSecond(of: wall, since: resumed) }
            position += 1
        }
        return wall - segments[position].offset
    }

    /// The seconds (0 to 59) after `resumed`, a gap's end, at which the skipped time `wall` fires.
    static func catchUpSecond(of wall: Int64, since resumed: Int64) -> Int64 {
        (wall - resumed).floorRemainder(dividingBy: 60)
    }
}

extension TimeZoneRules: Equatable {
    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.table === rhs.table || lhs.segments == rhs.segments
    }
}

package struct ZoneChange: Equatable, Sendable {
    package let instant: Instant
    /// Seconds east of Greenwich before and from ``instant``.
    package let offsetBefore: Int
    package let offsetAfter: Int
}
