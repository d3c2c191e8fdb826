package import Vocabulary

/// Computes how long a task may outlast a store outage without overlapping a run on another node.
///
/// A node cannot tell whether the store is unavailable to all, or whether it alone is cut off and
/// its runs are being taken over. So it assumes the latter.
package struct OutageRule: Sendable {
    /// The time allowed for KILL to take effect, and for skew between this clock and the store's.
    private static let margin = Duration.seconds(2)

    let trust: SessionTrust
    private let renewal: (wall: Instant, monotonic: MonotonicInstant)

    /// Creates the rule from `trust`, the node's latest session renewal, received at these times.
    package init(_ trust: SessionTrust, at wall: Instant, _ monotonic: MonotonicInstant) {
        self.trust = trust
        renewal = (wall, monotonic)
    }

    /// How long the task may keep running before it must be told to stop, up to `limit`.
    ///
    /// It must be gone before another node could start a retry or the job's next run. The result is
    /// zero if the run was claimed in an earlier store session.
    package func timeLeft(
        for order: RunOrder,
        atMost limit: Duration,
        at wall: Instant,
        _ monotonic: MonotonicInstant
    ) -> Duration {
        guard order.session == trust.session else { return .zero }
        let untilTakeover = monotonic.duration(to: trust.until) + order.spec.flow.outageGrace
        // A clock that is set back during the outage must not give the task more time.
        let now = max(wall, renewal.wall + renewal.monotonic.duration(to: monotonic))
        let endIfNow = now + (trust.grace + Self.margin)  // It is gone by then if stopped now.
        let successor = min(order.successorAt, endIfNow + limit)
        // The task may use the later of two deadlines: the takeover, or its successor's start.
        return min(limit, max(.zero, untilTakeover, endIfNow.duration(to: successor)))
    }
}
