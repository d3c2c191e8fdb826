internal import Vocabulary

/// Fire times at a fixed interval (a ``Grid``), restricted to allowed dates in `zone`.
struct FilteredGrid: Equatable, Sendable {
    let grid: Grid
    let allowed: DaySet
    let zone: TimeZoneRules

    func first(after instant: Instant) -> Instant? {
        var start = instant
        while let fire = grid.first(after: start) {
            guard let firstAllowed = firstAllowed(atOrAfter: fire.unixSeconds) else { return nil }
            guard firstAllowed > fire.unixSeconds else { return fire }  // Its date is allowed.
            start = Instant(unixMilliseconds: firstAllowed * 1_000 - 1)
        }
        return nil
    }

    func last(before instant: Instant) -> Instant? {
        var start = instant
        while let fire = grid.last(before: start) {
            guard let lastAllowed = lastAllowed(atOrBefore: fire.unixSeconds) else { return nil }
            guard lastAllowed < fire.unixSeconds else { return fire }  // Its date is allowed.
            start = Instant(unixSeconds: lastAllowed + 1)
        }
        return nil
    }

    func count(in instants: Range<Instant>) -> Int {
        let end = min(instants.upperBound, Instant(unixMilliseconds: Grid.last + 1))
        var count = 0
        var start = max(instants.lowerBound, .epoch)
        while start < end, let firstAllowed = firstAllowed(atOrAfter: start.unixSeconds) {
            start = max(start, Instant(unixSeconds: firstAllowed))
            guard start < end else { break }
            let allowedEnd = min(end, Instant(unixSeconds: allowedEnd(after: start.unixSeconds)))
            count += grid.count(in: start..<allowedEnd)
            start = allowedEnd
        }
        return count
    }

    private func firstAllowed(atOrAfter second: Int64) -> Int64? {
        var second = second
        for segment in zone.segments[zone.segmentIndex(at: second)...] {
            let day = (second + segment.offset).floorDivided(by: 86_400)
            guard let allowedDay = allowed.first(atOrAfter: day) else { return nil }
            let firstAllowed = max(second, allowedDay * 86_400 - segment.offset)
            if firstAllowed < segment.end { return firstAllowed }
            second = segment.end
        }
        return nil
    }

    /// The last second up to `second` whose date is allowed.
    private func lastAllowed(atOrBefore second: Int64) -> Int64? {
        var second = second
        for segment in zone.segments[...zone.segmentIndex(at: second)].reversed() {
            let day = (second + segment.offset).floorDivided(by: 86_400)
            guard let allowedDay = allowed.last(atOrBefore: day) else { return nil }
            let lastAllowed = min(second, (allowedDay + 1) * 86_400 - 1 - segment.offset)
            if lastAllowed >= segment.start { return lastAllowed }
            second = segment.start - 1
        }
        return nil
    }

    /// The first second after `second` at which the date is not allowed or the offset changes.
    private func allowedEnd(after second: Int64) -> Int64 {
        let segment = zone.segments[zone.segmentIndex(at: second)]
        let day = (second + segment.offset).floorDivided(by: 86_400)
        let excludedDay = allowed.firstMissing(atOrAfter: day) ?? DayBounds.last + 1
        return min(segment.end, excludedDay * 86_400 - segment.offset)
    }
}
