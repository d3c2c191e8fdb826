internal import Vocabulary

/// The clock that plans runs and skips: this node's, corrected for a while if it is found ahead.
///
/// The store refuses a whole claim that reaches past its own clock, and returns its time. A node
/// whose clock is ahead could then never claim a due run, since its claims would always include one
/// that is not due yet. So for a while, the store's time decides which runs are due or missed.
///
/// A clock that jumped forward may also be wrong. Until it has been compared with the other nodes'
/// clocks, it causes no run to count as missed.
struct PlanClock: Sendable {
    /// How long a reading of the store's clock is used.
    ///
    /// After that, this node's clock may have been corrected, and the two clocks may have drifted.
    private static let readingLifetime = Duration.seconds(10)
    /// The longest time a node needs to measure its clock's offset from the other nodes.
    private static let offsetMeasuringTime = Duration.seconds(3)

    /// The trusted time, when it was read, and until when it is used.
    private var reading: (clock: Instant, at: MonotonicInstant, until: MonotonicInstant)?

    /// Records the store's time from a response that has just arrived.
    mutating func recordStoreTime(at clock: Instant, _ now: MonotonicInstant) {
        reading = (clock, at: now, until: now + Self.readingLifetime)
    }

    /// Records that this node's clock jumped forward from `clock`.
    mutating func recordJump(from clock: Instant, _ now: MonotonicInstant) {
        reading = (clock, at: now, until: now + Self.offsetMeasuringTime)
    }

    /// The time to plan by, which is never later than this node's clock.
    func time(at now: Moment) -> Instant {
        guard let reading, now.monotonic < reading.until else { return now.wall }
        return min(now.wall, reading.clock + reading.at.duration(to: now.monotonic))
    }
}
