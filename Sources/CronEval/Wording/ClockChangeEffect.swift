// Describes how a clock change affects a schedule.

internal import Vocabulary

/// A clock change that skips or repeats some of a schedule's wall times.
struct ClockChangeEffect {
    enum Outcome: Equatable {
        /// The skipped time fires in the first minute after the gap.
        case caughtUp
        case skipped
        case repeated(ClockChangePolicy.Overlap)
    }

    let zoneName: String
    /// The wall times immediately before and after the change.
    let wallBefore: Int64
    let wallAfter: Int64
    /// The first of the schedule's wall times that is skipped or repeated, and how many are.
    let first: Int64
    let count: Int
    let outcome: Outcome

    private var caughtUpAt: Int64 {
        wallAfter + TimeZoneRules.residue(of: first, since: wallAfter)
    }

    func sentence(in phrases: Phrases) -> String {
        let isForward = wallAfter > wallBefore
        let change = Phrases.fill(
            isForward ? phrases.forward : phrases.back,
            WallText.date(wallBefore),
            zoneName,
            WallText.time(wallBefore),
            WallText.time(wallAfter)
        )
        let time = WallText.time(first)
        let times = count == 1 ? time : Phrases.fill(phrases.andMore, time, "\(count - 1)")
        return switch outcome {
        case .caughtUp:
            Phrases.fill(phrases.skippedAndCaughtUp, change, times, WallText.time(caughtUpAt))
        case .skipped: Phrases.fill(phrases.skipped, change, times)
        case .repeated(.first): Phrases.fill(phrases.repeatedFirst, change, times)
        case .repeated(.last): Phrases.fill(phrases.repeatedLast, change, times)
        case .repeated(.both): Phrases.fill(phrases.repeatedBoth, change, times)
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
        if pattern.times.hours == 0xFF_FFFF, clock.followsChanges { return [] }
        let seconds = instants.lowerBound.unixSeconds..<instants.upperBound.unixSeconds
        let segments = clock.zone.segments
        return segments.indices.dropFirst().filter { seconds.contains(segments[$0].start) }
            .compactMap { index in
                effect(of: segments[index], after: segments[index - 1], on: pattern)
            }
    }

    private func effect(
        of segment: TimeZoneRules.Segment,
        after previous: TimeZoneRules.Segment,
        on pattern: FieldPattern
    ) -> ClockChangeEffect? {
        let wallBefore = segment.start + previous.offset
        let wallAfter = segment.start + segment.offset
        let outcome: ClockChangeEffect.Outcome
        let walls: Range<Int64>
        if segment.beginsWithGap {
            walls = wallBefore..<wallAfter
            outcome = clock.catchesUp(segment) ? .caughtUp : .skipped
        } else if segment.newSince > segment.start {
            walls = wallAfter..<wallBefore
            outcome = .repeated(clock.overlap)
        } else {
            return nil
        }
        let allowed = restriction?.value.calendar?.wallTimes(of: pattern)
        let first =
            if let allowed { allowed.first(atOrAfter: walls.lowerBound) } else {
                pattern.wallTimes.first(atOrAfter: walls.lowerBound)
            }
        guard let first, first < walls.upperBound else { return nil }
        return ClockChangeEffect(
            zoneName: zoneName,
            wallBefore: wallBefore,
            wallAfter: wallAfter,
            first: first,
            count: allowed?.count(in: walls) ?? pattern.wallTimes.count(in: walls),
            outcome: outcome
        )
    }
}
