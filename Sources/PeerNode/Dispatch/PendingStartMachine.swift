package import LockLease
package import Vocabulary

/// Ensures that every pending start is fetched once it may be claimed; it has no side effects.
///
/// Only one query is in flight at a time, so responses stay in order. A change during a query
/// causes another one afterwards. Wake-ups use monotonic time, not this node's wall clock. The
/// caller must answer every `fetch` with `fetched` or `failed`.
package struct PendingStartMachine: Sendable {
    package enum Event: Sendable {
        /// The store's pending starts may have changed.
        case changed
        case fetched(PendingStartOutlook)
        case failed
        case deadlineReached
    }

    package enum Action: Equatable, Sendable {
        /// Ask the store which pending starts are due, and when the next one will be.
        case fetch
        /// Pass the scheduler the claimable starts, and each job's number of waiting starts.
        case publish([PendingStart], waiting: [UID: Int] = [:])
        case wake(at: MonotonicInstant)
    }

    private enum Phase {
        case idle(alarm: MonotonicInstant?)
        case fetching(since: MonotonicInstant, isOutdated: Bool)
    }

    /// How many pending starts of each job are asked for at once.
    package static let limit = 250
    private static let pauseAfterFailure = Duration.milliseconds(200)
    /// The poll interval after a truncated response; the rest appears as starts are handled.
    private static let pauseAfterTruncation = Duration.seconds(1)
    /// The longest poll interval while starts wait, as nothing reports a jump of the store's clock.
    private static let longestPause = Duration.seconds(10)

    private var phase = Phase.idle(alarm: nil)

    package init() {}

    /// Handles `event` at `now`, and returns the actions for the caller to perform in order.
    package mutating func handle(_ event: Event, at now: MonotonicInstant) -> [Action] {
        switch (phase, event) {
        case (.idle, .changed), (.fetching(_, isOutdated: true), .failed):
            return fetch(at: now)
        case (.idle(let alarm?), .deadlineReached):
            return now < alarm ? [] : fetch(at: now)
        case (.fetching(let since, _), .changed):
            phase = .fetching(since: since, isOutdated: true)
            return []
        case (.fetching(_, isOutdated: true), .fetched(let outlook)):
            return [.publish(outlook.due, waiting: outlook.waiting)] + fetch(at: now)
        case (.fetching(let since, isOutdated: false), .fetched(let outlook)):
            // Measure from the request, since the response may have been delayed.
            let alarm = pause(after: outlook).map {
                max(since + $0, now + .milliseconds(1))
            }
            return [.publish(outlook.due, waiting: outlook.waiting)] + becomeIdle(until: alarm)
        case (.fetching(_, isOutdated: false), .failed):
            return becomeIdle(until: now + Self.pauseAfterFailure)
        case (.idle(nil), .deadlineReached), (.fetching, .deadlineReached), (.idle, .fetched),
            (.idle, .failed):
            return []
        }
    }

    private mutating func fetch(at now: MonotonicInstant) -> [Action] {
        phase = .fetching(since: now, isOutdated: false)
        return [.fetch]
    }

    private mutating func becomeIdle(until alarm: MonotonicInstant?) -> [Action] {
        phase = .idle(alarm: alarm)
        return alarm.map { [.wake(at: $0)] } ?? []
    }

    /// How long `outlook` stays valid unless the store reports a change; `nil` means indefinitely.
    private func pause(after outlook: PendingStartOutlook) -> Duration? {
        guard !outlook.due.isEmpty || outlook.next != nil else { return nil }
        let counts = Dictionary(outlook.due.lazy.map { ($0.key.job, 1) }, uniquingKeysWith: +)
        let isComplete = counts.values.allSatisfy { $0 < Self.limit }
        let most = isComplete ? Self.longestPause : Self.pauseAfterTruncation
        return outlook.next.map { min(most, outlook.clock.duration(to: $0)) } ?? most
    }
}
