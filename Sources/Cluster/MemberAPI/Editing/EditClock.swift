// The time that edits are stamped with: the cluster's, whatever this master's own clock says.

package import Membership
internal import Platform
internal import Operations
package import Vocabulary

/// This master's clock, put right by what most others say.
///
/// An edit names the moment from which it holds, and nodes compare that with instants: by a clock
/// that is ahead, the old schedule would go on after the edit was acknowledged.
package struct EditClock: EditTime {
    /// How long a master that has just started waits until it has compared its clock with others.
    private static let patience = Duration.seconds(3)

    /// How far each other clock is ahead of ours; `nil` for one that was not asked yet.
    private let others: @Sendable () -> [Duration?]
    private let wall: @Sendable () -> Instant
    private let openedAt = SystemClock.monotonic

    package init(
        others: @escaping @Sendable () -> [Duration?],
        wall: @escaping @Sendable () -> Instant = { SystemClock.wall }
    ) {
        self.others = others
        self.wall = wall
    }

    package init(_ gossip: GossipDriver) {
        self.init(others: { gossip.clockOffsets(at: .now) })
    }

    /// How far most clocks are ahead of this master's.
    package var correction: Duration { ClockWatch.correction(among: others().compactMap(\.self)) }

    /// The time by most clocks.
    package var now: Instant { wall().advanced(by: correction) }

    /// The moment of an edit.
    package func moment() async -> Instant {
        let deadline = openedAt.advanced(by: Self.patience)
        while others().contains(nil), SystemClock.monotonic < deadline {
            await Task.pause(for: .milliseconds(20))
        }
        return now
    }

    /// Refuses where the store would go by this master's own clock, and that is wrong.
    package func demandRight() throws(Problem) {
        let correction = correction
        guard correction.magnitude > ClockWatch.bound else { return }
        throw Refusals.requests.masterClockOff(
            Int(correction.magnitude.milliseconds),
            correction > .zero
        )
    }
}
