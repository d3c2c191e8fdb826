/// Searches for fire times in UTC seconds; `low`, `high` and `match` below are in wall time.
///
/// Wall time is linear within a segment of constant offset, so one wall-time search is valid to the
/// segment's end, and for later segments whose wall time continues from there. It must be repeated
/// only where clocks went back to before the search's start.
///
/// An *echo* is the replacement for a wall time that a clock change skips. It fires in the first
/// minute after the gap: if clocks jump from 02:00 to 03:00, the echo of 02:30:15 is 03:00:15.
extension WallTimes {
    /// Stands for "no match": later than any real time, yet safe to add an offset to.
    private static var none: Int64 { .max / 4 }

    /// The first fire at or after the second `time`, which must be between 0 and the year 2200.
    ///
    /// - Returns: `nil` if there is none until the end of 2199.
    func firstFire(atOrAfter time: Int64, by clock: WallClock) -> Int64? {
        if clock.zone.isUTC { return first(atOrAfter: time) }
        let segments = clock.zone.segments
        var index = clock.zone.segmentIndex(at: time)
        var segment = segments[index]
        var echo: Int64?
        if clock.catchesUp(segment), time - segment.start < 60 {
            echo = firstEcho(atOrAfter: time, in: segment)
        }
        var low = max(time, clock.start(of: segment)) + segment.offset
        var match = first(atOrAfter: low) ?? Self.none
        while true {
            let direct = match - segment.offset
            if direct < clock.end(of: segment) { return min(direct, echo ?? direct) }
            if let echo { return echo }
            index += 1
            guard index < segments.count else { return nil }
            segment = segments[index]
            // `match` is the next matching wall time; there is an echo only if the gap skips it.
            if clock.catchesUp(segment), match < segment.start + segment.offset {
                echo = firstEcho(atOrAfter: segment.start, in: segment)
            }
            let resumed = clock.start(of: segment) + segment.offset
            // Search again if wall time resumes before the last search's start or past its match.
            if resumed < low || resumed > match {
                low = resumed
                match = first(atOrAfter: low) ?? Self.none
            }
        }
    }

    /// The last fire up to the second `time`, which is at least -1.
    ///
    /// - Returns: `nil` if there is none since 1970.
    func lastFire(atOrBefore time: Int64, by clock: WallClock) -> Int64? {
        if clock.zone.isUTC { return last(atOrBefore: time).flatMap { $0 >= 0 ? $0 : nil } }
        let segments = clock.zone.segments
        var index = clock.zone.segmentIndex(at: time)
        var high = min(time, clock.end(of: segments[index]) - 1) + segments[index].offset
        var match = last(atOrBefore: high) ?? -Self.none
        while true {
            let segment = segments[index]
            let direct = match - segment.offset
            let isDirect = direct >= clock.start(of: segment)
            // Return the match unless an echo could be later; echoes lie in the first minute.
            if isDirect, direct - segment.start >= 60 || !clock.catchesUp(segment) {
                return direct >= 0 ? direct : nil
            }
            guard segment.end > 0, index > 0 else { return nil }  // Nothing fires before 1970.
            let previous = segments[index - 1]
            // Look for an echo unless the last match lies before the gap.
            if clock.catchesUp(segment), isDirect || match >= segment.start + previous.offset {
                if let echo = lastEcho(atOrBefore: time, in: segment) {
                    let latest = isDirect ? max(echo, direct) : echo
                    return latest >= 0 ? latest : nil
                }
            }
            if isDirect { return direct >= 0 ? direct : nil }
            index -= 1
            let ended = clock.end(of: previous) - 1 + previous.offset
            if ended > high || ended < match {
                high = ended
                match = last(atOrBefore: high) ?? -Self.none
            }
        }
    }

    /// The number of fire times in `seconds`, which must not begin before 0.
    ///
    /// - Complexity: O(offset changes and months in the range), regardless of the number of fires.
    func fireCount(in seconds: Range<Int64>, by clock: WallClock) -> Int {
        guard !seconds.isEmpty else { return 0 }
        if clock.zone.isUTC { return count(in: seconds) }
        let segments = clock.zone.segments
        var count = 0
        for index in clock.zone.segmentIndex(at: seconds.lowerBound)..<segments.count {
            let segment = segments[index]
            guard segment.start < seconds.upperBound else { break }
            let low = max(seconds.lowerBound, clock.start(of: segment))
            let high = min(seconds.upperBound, clock.end(of: segment))
            if low < high {
                count += self.count(in: low + segment.offset..<high + segment.offset)
            }
            if clock.catchesUp(segment) { count += echoCount(in: seconds, of: segment) }
        }
        return count
    }

    private func firstEcho(atOrAfter time: Int64, in segment: TimeZoneRules.Segment) -> Int64? {
        let echoes = echoes(of: segment) & (.max << UInt64(time - segment.start))
        guard echoes != 0 else { return nil }
        return segment.start + Int64(echoes.trailingZeroBitCount)
    }

    private func lastEcho(atOrBefore time: Int64, in segment: TimeZoneRules.Segment) -> Int64? {
        let span = UInt64(min(time - segment.start, 59))
        let echoes = echoes(of: segment) & (.max >> (63 - span))
        guard echoes != 0 else { return nil }
        return segment.start + Int64(63 - echoes.leadingZeroBitCount)
    }

    /// The number of echoes in `seconds` that do not coincide with a regular match.
    private func echoCount(in seconds: Range<Int64>, of segment: TimeZoneRules.Segment) -> Int {
        var echoes = echoes(of: segment)
        var count = 0
        while echoes != 0 {
            let time = segment.start + Int64(echoes.trailingZeroBitCount)
            let wall = time + segment.offset
            if seconds.contains(time), first(atOrAfter: wall) != wall { count += 1 }
            echoes &= echoes - 1  // This clears the lowest set bit.
        }
        return count
    }

    /// A bit mask of the seconds after the gap at the segment's start in which skipped times fire.
    private func echoes(of segment: TimeZoneRules.Segment) -> UInt64 {
        let resumed = segment.start + segment.offset
        var wall = resumed - segment.shift
        var echoes: UInt64 = 0
        // One full minute inside the gap already yields every possible echo.
        while let match = first(atOrAfter: wall), match < resumed,
            echoes.nonzeroBitCount < times.seconds.nonzeroBitCount
        {
            echoes |= 1 << UInt64(TimeZoneRules.catchUpSecond(of: match, since: resumed))
            wall = match + 1
        }
        return echoes
    }
}
