// Tracks which background loops and database calls of a daemon keep failing or hang.

package import Vocabulary

/// A recurring operation of a node or master.
package enum Activity: Hashable, Comparable, Sendable {
    /// A background loop, by its name.
    case loop(String)
    /// A call to the store, named after its method in `LeaseStore`.
    case storeCall(String)
}

/// A pure tracker that distinguishes persistent failures from transient ones.
package struct ActivityHealth: Sendable {
    package enum Failure: Equatable, Sendable {
        case failing(error: String)
        case hanging
    }

    /// Consecutive failures of one activity, with the latest error.
    private struct Streak {
        let first: MonotonicInstant
        let last: MonotonicInstant
        let error: String
        /// The jobs for which the activity has failed, and not succeeded since.
        var jobs: Set<UID>
    }

    /// How long a failed store call still counts as failing if it is not retried.
    private static let failureExpiry = Duration.seconds(15)

    /// The total number of failures of each activity, which a success does not reset.
    package private(set) var failureCounts: [Activity: Int] = [:]
    private let threshold: Duration
    private var streaks: [Activity: Streak] = [:]
    private var running: [Int: (activity: Activity, deadline: MonotonicInstant)] = [:]
    private var tickets = 0

    /// Reports an activity that keeps failing for `threshold`, or takes twice as long to finish.
    package init(threshold: Duration) { self.threshold = threshold }

    /// Records the start of `activity`, and returns the ticket to pass to `end`.
    ///
    /// `isSlow` marks work that grows with the data, which gets 30 times as long to finish.
    package mutating func begin(_ activity: Activity, isSlow: Bool, at now: MonotonicInstant) -> Int
    {
        tickets += 1
        running[tickets] = (activity, now + threshold * (isSlow ? 60 : 2))
        return tickets
    }

    /// Records the end of an activity, which was done for `jobs` if it concerns particular ones.
    ///
    /// A success for other jobs does not end a series of failures.
    package mutating func end(
        _ ticket: Int,
        error: String?,
        jobs: () -> [UID] = { [] },
        at now: MonotonicInstant
    ) {
        guard let activity = running.removeValue(forKey: ticket)?.activity else { return }
        let former = streaks.isEmpty ? nil : streak(of: activity, at: now)
        guard let error else {
            guard !streaks.isEmpty else { return }  // This success has no failures to clear.
            let rest = former.map { streak in modified(streak) { $0.jobs.subtract(jobs()) } }
            let hasFailingJobs = rest?.jobs.isEmpty == false
            streaks[activity] = hasFailingJobs ? rest : nil
            return
        }
        failureCounts[activity, default: 0] += 1
        let failed = former?.jobs.union(jobs()) ?? Set(jobs())
        streaks[activity] = Streak(
            first: former?.first ?? now,
            last: now,
            error: error,
            jobs: failed
        )
    }

    /// The newest error of a call to the store that has not succeeded since.
    package func lastStoreError(at now: MonotonicInstant) -> String? {
        let calls = streaks.keys.filter { if case .storeCall = $0 { true } else { false } }
        return calls.compactMap { streak(of: $0, at: now) }.max { $0.last < $1.last }?.error
    }

    /// The activities that have kept failing for at least the threshold, or are overdue to finish.
    package func failures(at now: MonotonicInstant) -> [Activity: Failure] {
        var failures: [Activity: Failure] = [:]
        for activity in streaks.keys {
            guard let streak = streak(of: activity, at: now),
                streak.first.duration(to: streak.last) >= threshold
            else { continue }
            failures[activity] = .failing(error: streak.error)
        }
        for (activity, deadline) in running.values where deadline <= now {
            failures[activity] = .hanging
        }
        return failures
    }

    private func streak(of activity: Activity, at now: MonotonicInstant) -> Streak? {
        guard let streak = streaks[activity] else { return nil }
        if case .storeCall = activity, streak.last.duration(to: now) > Self.failureExpiry {
            return nil
        }
        return streak
    }
}
