package import Membership
internal import Platform
internal import Operations
package import Vocabulary

/// This master's clock, corrected to agree with most other members.
///
/// An edit records when it takes effect, and nodes compare that with scheduled times. With a fast
/// clock, the old schedule would keep firing after the edit was acknowledged.
package struct EditClock: EditTime {
    /// The longest that a newly started master waits for clock comparisons with other members.
    private static let startupTimeout = Duration.seconds(3)

    /// How far each other clock is ahead of ours; `nil` for one not measured yet.
    private let peerOffsets: @Sendable () -> [Duration?]
    private let wall: @Sendable () -> Instant
    private let openedAt = SystemClock.monotonic

    package init(
        peerOffsets: @escaping @Sendable () -> [Duration?],
        wall: @escaping @Sendable () -> Instant = { SystemClock.wall }
    ) {
        self.peerOffsets = peerOffsets
        self.wall = wall
    }

    package init(_ gossip: GossipDriver) {
        self.init(peerOffsets: { gossip.clockOffsets(at: .now) })
    }

    /// How far most clocks are ahead of this master's.
    package var correction: Duration {
        ClockWatch.correction(among: peerOffsets().compactMap(\.self))
    }

    /// The current time according to the majority of clocks.
    package var now: Instant { wall() + correction }

    /// Returns the timestamp for an edit, waiting briefly after startup for clock comparisons.
    package func timestamp() async -> Instant {
        let deadline = openedAt + Self.startupTimeout
        while peerOffsets().contains(nil), SystemClock.monotonic < deadline {
            await Task.pause(for: .milliseconds(20))
        }
        return now
    }

    /// Throws if this master's clock differs too much from those of most members.
    ///
    /// Call it before a store operation that would use the local clock without ``correction``.
    package func requireAccurateClock() throws {
        let correction = correction
        guard correction.magnitude > ClockWatch.bound else { return }
        throw Problems.requests.masterClockOff(
            Int(correction.magnitude.milliseconds),
            correction > .zero
        )
    }
}
