// The end of a run, and when its next attempt is due.

package import LockLease
package import Runner
package import Vocabulary

/// A run that has ended on this node and must be reported to the store.
package struct EndedRun: Sendable {
    package let session: SessionID
    package let report: RunReport
    package let retries: RetryPolicy
    /// The queue in which the completion waits to be sent to the store.
    var lane = CommitLane.plain
    /// The timer that started the run, if any.
    package var timer: TimerKey?
    var isSkippedIfUnstarted = false
    /// The earlier attempts that used no retry, and so do not lengthen the backoff after a failure.
    var freeAttempts = 0

    /// Builds the completion; `chance` is a random number in `[0, 1)` for the retry jitter.
    package func completion(chance: Double) -> Completion {
        var completion = Completion(
            run: report.run,
            fence: report.fence,
            state: report.state,
            exit: report.exit,
            ending: report.ending,
            retryDelay: advisedDelay(chance: chance)
        )
        completion.results = report.results
        completion.dropped = report.dropped
        completion.hasNoPod = report.hasNoPod
        completion.lane = lane
        completion.isSkippedIfUnstarted = isSkippedIfUnstarted
        completion.isFinal = report.retry == .never
        return completion
    }

    /// The delay before a retry, honouring any that the task asked for, as by `Retry-After`.
    private func advisedDelay(chance: Double) -> Duration {
        switch report.retry {
        case .after(let chosen): return chosen
        case .notBefore(let asked):
            // A server must not suspend the job for longer than its owner would accept.
            let wait = min(asked, max(.seconds(3_600), retries.backoffLimit))
            // The jitter keeps the runs that were refused together from returning together.
            return max(wait + wait / 5 * chance, delay(chance: chance))
        case .never, nil: return delay(chance: chance)
        }
    }

    /// The delay under the job's retry policy, or a short one for a run given back to be reclaimed.
    private func delay(chance: Double) -> Duration {
        let attempt = report.key.attempt
        guard report.state == .returned else {
            let counted = report.state == .lost ? attempt : attempt - freeAttempts
            return retries.delay(beforeAttempt: counted + 1, chance: chance)
        }
        // A node that gives the same run back again and again must not flood the store.
        return .seconds(min(attempt - 1, 10))
    }
}

extension RetryPolicy {
    /// Returns the delay before `attempt`: ``backoff``, doubled for each earlier retry up to a
    /// limit, and then randomly shortened by up to half.
    ///
    /// If `backoff` equals `backoffLimit`, it is returned as it is, without jitter.
    /// `attempt` is the upcoming attempt, from 2. `chance` is a random number in `[0, 1)`.
    ///
    /// - SeeAlso: Brooker, "Exponential Backoff and Jitter", 2015.
    func delay(beforeAttempt attempt: Int, chance: Double) -> Duration {
        guard backoff != backoffLimit else { return backoff }
        let doublings = min(max(0, attempt - 2), 30)
        let ceiling = min(backoffLimit, backoff * (1 << doublings))
        // Half of the delay is fixed, so that a failing task is never retried immediately.
        return ceiling / 2 + ceiling / 2 * chance
    }
}

extension Completions.Item {
    /// `chance` is a random number in `[0, 1)` for the retry jitter.
    init(_ run: EndedRun, chance: Double) {
        let timer = run.timer.map { (job: run.report.key.job, key: $0) }
        self.init(session: run.session, completion: run.completion(chance: chance), timer: timer)
        job = run.report.key.job
    }
}
