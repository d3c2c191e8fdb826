// Both of this machine's clocks at one moment, by which a jump of the wall clock shows.

internal import Gossip
internal import Platform
package import Vocabulary

/// What the wall clock and the monotonic clock said together.
package struct ClockReading: Sendable {
    /// Less is slewing, or the time between the two readings.
    private static let tolerance = Duration.milliseconds(20)

    package var wall: Instant
    package let monotonic: MonotonicInstant

    package static var now: Self { Self(wall: SystemClock.wall, monotonic: SystemClock.monotonic) }

    /// How far the wall clock has jumped from this reading to `later`, ahead if positive.
    func step(until later: Self) -> Duration {
        let step = wall.duration(to: later.wall) - monotonic.duration(to: later.monotonic)
        return step.magnitude > Self.tolerance ? step : .zero
    }
}

extension GossipDriver {
    /// How far the clock of each other living member is ahead of ours at `reading`.
    ///
    /// A jump of our clock counts at once, also before gossip has had its next turn. `nil` stands
    /// for a member that was not asked yet.
    package nonisolated func clockOffsets(at reading: ClockReading) -> [Duration?] {
        let (members, then) = sharedState.currentMembers
        let step = then.step(until: reading)
        return members.filter { $0.state == .alive && $0.name != settings.name }.map { member in
            member.clockOffset.map { $0 - step }
        }
    }
}
