// Describes how a clock change affects a schedule.

internal import Vocabulary

/// A clock change that skips or repeats some of a schedule's wall times.
struct ClockChangeEffect {
    let zoneName: String
    let clock: WallClock
    /// The period of constant offset that the change begins.
    let segment: TimeZoneRules.Segment
    /// The first of the schedule's wall times that the change skips or repeats.
    let first: Int64
    /// How many of the schedule's wall times it skips or repeats.
    let count: Int

    func sentence(in phrases: Phrases) -> String {
        let wallAfter = segment.start + segment.offset
        let wallBefore = wallAfter - segment.shift
        let (from, to) = (WallText.time(wallBefore), WallText.time(wallAfter))
        let direction = segment.beginsWithGap ? phrases.forward : phrases.back
        let change = direction.filled(WallText.date(wallBefore), zoneName, from, to)
        let time = WallText.time(first)
        let times = count == 1 ? time : phrases.andMore.filled(time, "\(count - 1)")
        if clock.catchesUp(segment) {
            let caughtUp = wallAfter + TimeZoneRules.catchUpSecond(of: first, since: wallAfter)
            return phrases.skippedAndCaughtUp.filled(change, times, WallText.time(caughtUp))
        }
        if segment.beginsWithGap { return phrases.skipped.filled(change, times) }
        return switch clock.overlap {
        case .first: phrases.repeatedFirst.filled(change, times)
        case .last: phrases.repeatedLast.filled(change, times)
        case .both: phrases.repeatedBoth.filled(change, times)
        }
    }
}

extension Schedule {
    /// The clock changes in `instants` that affect this schedule.
    ///
    /// A schedule that fires in every hour and follows the real clock is unaffected. Changes of
    /// more than three hours count as calendar corrections and are ignored.
    func clockChanges(in instants: Range<Instant>) -> [ClockChangeEffect] {
        guard alternatives.isEmpty else {
            return alternatives.flatMap { $0.clockChanges(in: instants) }
        }
        guard case .fields(let pattern) = timing else { return [] }
        if pattern.times.hours == TimePattern.allHours, clock.followsChanges { return [] }
        let seconds = instants.lowerBound.unixSeconds..<instants.upperBound.unixSeconds
        return clock.zone.segments.filter { seconds.contains($0.start) }.compactMap { segment in
            guard segment.beginsWithGap || segment.overlapEnd > segment.start else { return nil }
            let wallAfter = segment.start + segment.offset
            let wallBefore = wallAfter - segment.shift
            let walls = min(wallBefore, wallAfter)..<max(wallBefore, wallAfter)
            let allowed = restriction?.value.calendar?.wallTimes(of: pattern)
            let first =
                if let allowed { allowed.first(atOrAfter: walls.lowerBound) } else {
                    pattern.wallTimes.first(atOrAfter: walls.lowerBound)
                }
            guard let first, first < walls.upperBound else { return nil }
            return ClockChangeEffect(
                zoneName: zoneName,
                clock: clock,
                segment: segment,
                first: first,
                count: allowed?.count(in: walls) ?? pattern.wallTimes.count(in: walls)
            )
        }
    }
}
