// Decides which runs may start or continue, from how long the node's store session is valid.
//
// The trust is the time until which the latest renewal rules out a takeover of the node's runs.

internal import LockLease
internal import Platform
internal import Vocabulary

extension RunManager {
    /// How often runs are rechecked during an outage, since the wall clock may jump.
    private static let outageCheckInterval = Duration.milliseconds(250)

    var trust: SessionTrust? { outageRule?.trust }

    /// Lets the runs of a session start and go on, and ends all others as `lost`.
    ///
    /// `trust` names the session and its deadline, after which ``OutageRule`` decides about each
    /// run; `nil` ends all runs.
    package func rely(on trust: SessionTrust?) {
        let grace = trust?.grace ?? self.trust?.grace
        outageRule = trust.map { OutageRule($0, at: SystemClock.wall, SystemClock.monotonic) }
        // A timer lets the loop first read later renewals, and the exits of tasks that have ended.
        schedule(at: SystemClock.monotonic) { $0.endOverdueRuns(grace: grace) }
        if let trust { checkOutage(of: trust, at: trust.until) }
    }

    /// Whether the store session that claimed `order` is still known to be valid, so it may start.
    func isTrusted(_ order: RunOrder) -> Bool {
        trust.map { $0.session == order.session && SystemClock.monotonic < $0.until } ?? false
    }

    /// How long the task of `order` may go on without another renewal, up to `limit`.
    func timeLeft(for order: RunOrder, atMost limit: Duration = .seconds(1)) -> Duration {
        outageRule?.timeLeft(for: order, atMost: limit, at: SystemClock.wall, SystemClock.monotonic)
            ?? .zero
    }

    /// Ends overdue runs repeatedly from `time` on, until `watched` is replaced or no run is left.
    private func checkOutage(of watched: SessionTrust, at time: MonotonicInstant) {
        schedule(at: time) { manager in
            guard manager.trust == watched, !manager.runs.isEmpty else { return }
            manager.endOverdueRuns(grace: watched.grace)
            let next = SystemClock.monotonic + Self.outageCheckInterval
            manager.checkOutage(of: watched, at: next)
        }
    }

    /// Ends the runs that have no time left; `grace` caps the delay between TERM and KILL.
    private func endOverdueRuns(grace: Duration?) {
        // Both clocks are taken as of the last poll, since later renewals may still be unread.
        let time = loop.polledAt
        let wall = SystemClock.wall - time.duration(to: SystemClock.monotonic)
        let overdue = runs.values.filter {
            let left = outageRule?.timeLeft(for: $0.order, atMost: .seconds(1), at: wall, time)
            return !$0.isOverdue && (left ?? .zero) == .zero
        }
        guard !overdue.isEmpty else { return }
        log.warning("runs.untrusted", ["count": "\(overdue.count)"])
        for entry in overdue {
            entry.isOverdue = true
            handle(.sessionLost(grace: grace), for: entry.order.grant.run)
        }
    }
}
