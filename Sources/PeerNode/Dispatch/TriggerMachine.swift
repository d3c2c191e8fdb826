// When a node asks the store for triggers.

package import LockLease
package import Vocabulary

/// Sees to it that every trigger is heard of once it may be claimed; does nothing itself.
///
/// One question is under way at a time, so no older answer overtakes a newer one. What changes
/// during a question is asked for after it. The alarm goes by elapsed time, so this node's wall
/// clock has no part in it. The shell must answer every `ask` with `answered` or `failed`.
package struct TriggerMachine: Sendable {
    package enum Event: Sendable {
        /// The store's triggers may be others now.
        case changed
        case answered(TriggerOutlook)
        case failed
        case deadlineReached
    }

    package enum Action: Equatable, Sendable {
        /// Ask the store for its outlook, with ``TriggerMachine/limit``.
        case ask
        /// Hand the scheduler all that may be claimed, and how many starts of each job wait.
        case list([Trigger], waiting: [UID: Int] = [:])
        case wake(at: MonotonicInstant)
    }

    private enum Phase {
        case idle(alarm: MonotonicInstant?)
        case asking(since: MonotonicInstant, isOutdated: Bool)
    }

    /// How many triggers of each job are asked for at once.
    package static let limit = 250
    private static let pauseAfterFailure = Duration.milliseconds(200)
    /// After an answer that could not hold all: the rest comes up as these are done with.
    private static let pauseAfterFullAnswer = Duration.seconds(1)
    /// While any trigger waits, since nothing tells of a step of the store's clock.
    private static let longestPause = Duration.seconds(10)

    private var phase = Phase.idle(alarm: nil)

    package init() {}

    /// Takes in what happened at `now`, and says what the shell is to do, in this order.
    package mutating func handle(_ event: Event, at now: MonotonicInstant) -> [Action] {
        switch (phase, event) {
        case (.idle, .changed), (.asking(_, isOutdated: true), .failed):
            return ask(at: now)
        case (.idle(let alarm?), .deadlineReached):
            return now < alarm ? [] : ask(at: now)
        case (.asking(let since, _), .changed):
            phase = .asking(since: since, isOutdated: true)
            return []
        case (.asking(_, isOutdated: true), .answered(let outlook)):
            return [.list(outlook.due, waiting: outlook.waiting)] + ask(at: now)
        case (.asking(let since, isOutdated: false), .answered(let outlook)):
            // From the question: the answer may have been long on its way.
            let alarm = pause(after: outlook).map {
                max(since.advanced(by: $0), now.advanced(by: .milliseconds(1)))
            }
            return [.list(outlook.due, waiting: outlook.waiting)] + rest(until: alarm)
        case (.asking(_, isOutdated: false), .failed):
            return rest(until: now.advanced(by: Self.pauseAfterFailure))
        case (.idle(nil), .deadlineReached), (.asking, .deadlineReached), (.idle, .answered),
            (.idle, .failed):
            return []
        }
    }

    private mutating func ask(at now: MonotonicInstant) -> [Action] {
        phase = .asking(since: now, isOutdated: false)
        return [.ask]
    }

    private mutating func rest(until alarm: MonotonicInstant?) -> [Action] {
        phase = .idle(alarm: alarm)
        return alarm.map { [.wake(at: $0)] } ?? []
    }

    /// How long `outlook` holds if the store tells of no change; `nil`: for ever.
    private func pause(after outlook: TriggerOutlook) -> Duration? {
        guard !outlook.due.isEmpty || outlook.next != nil else { return nil }
        let counts = Dictionary(outlook.due.lazy.map { ($0.key.job, 1) }, uniquingKeysWith: +)
        let isWhole = counts.values.allSatisfy { $0 < Self.limit }
        let most = isWhole ? Self.longestPause : Self.pauseAfterFullAnswer
        return outlook.next.map { min(most, outlook.clock.duration(to: $0)) } ?? most
    }
}
