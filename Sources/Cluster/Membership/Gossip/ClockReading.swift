// Paired readings of the wall and monotonic clocks, which reveal wall clock jumps.

internal import Gossip
internal import Platform
internal import Synchronization
package import Vocabulary

/// A simultaneous reading of the wall clock and the monotonic clock.
package struct ClockReading: Sendable {
    /// Smaller differences come from slewing, or from the delay between reading the two clocks.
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
    /// How far the clock of each other live member is ahead of ours at `reading`.
    ///
    /// A jump of our clock counts at once, even before gossip next runs. `nil` stands for a member
    /// whose clock has not been measured yet.
    package nonisolated func clockOffsets(at reading: ClockReading) -> [Duration?] {
        let (members, then) = published.withLock(\.self)
        let step = then.step(until: reading)
        return members.filter { $0.state == .alive && $0.name != settings.name }.map { member in
            member.clockOffset.map { $0 - step }
        }
    }
}
