package import Vocabulary

/// Keeps one effective timer for a scheduler, on an event loop whose timers cannot be cancelled.
///
/// The scheduler answers every event with its next deadline. If a timer that has been replaced
/// still woke it, that timer would get a successor too, and their number would only grow.
package struct WakeUpTimer: Sendable {
    /// Deadlines are in wall time, so the scheduler checks this often whether the clock was set.
    private static let longestDelay = Duration.seconds(1)

    private var pending: MonotonicInstant?

    package init() {}

    /// Asks for a wake-up after `delay` at the latest.
    ///
    /// - Returns: The time for which to set a timer, or `nil` if the pending one is early enough.
    package mutating func request(
        after delay: Duration,
        from now: MonotonicInstant
    ) -> MonotonicInstant? {
        let due = now + min(max(delay, .zero), Self.longestDelay)
        if let pending, pending <= due { return nil }
        pending = due
        return due
    }

    /// Records that the timer which was set for `due` has fired.
    ///
    /// - Returns: Whether to wake the scheduler; `false` if an earlier timer has replaced this one.
    package mutating func fire(_ due: MonotonicInstant) -> Bool {
        guard pending == due else { return false }
        pending = nil
        return true
    }
}
