// What is wrong with the timers of one job.

package import LockLease
internal import Messages
package import Vocabulary

/// One trouble for all timers of a job, until none has failed or expired or is late, and there is
/// room for more; pure.
///
/// A good run does not end it, or it would come and go with every timer.
package struct TimerTrouble: Equatable, Sendable {
    /// So long a due timer may wait.
    package static let lateness = Duration.seconds(60)

    package let reason: Reason
    package let since: Instant

    /// `nil` if all is well with `timers` of `job`; `now` is by the store's clock.
    ///
    /// `full`: The tenant's quota, if it is used up and this job is the one to say so.
    package init?(_ timers: TimerCensus.Job?, of job: Job, full: Int?, at now: Instant) {
        guard let timers else { return nil }
        // Nobody could retry or cancel them in a job that takes none.
        let expired = job.spec.timers == nil ? nil : timers.counts[.expired]
        let due = timers.oldest[.waiting].map { max($0, job.timersFree(by: now)) }
        let late = due.flatMap {
            !job.isPaused(at: now) && $0.duration(to: now) >= Self.lateness ? $0 : nil
        }
        let words = Reasons.incidents
        let found: [(reason: Reason?, since: Instant?)] = [
            (timers.counts[.failed].map { words.timersFailed($0) }, timers.oldest[.failed]),
            (expired.map { words.timersExpired($0) }, timers.oldest[.expired]),
            (late.map { words.timersLate($0) }, late),
            (full.map { words.timersFull($0, timers.total) }, nil),
        ]
        let reasons = found.compactMap(\.reason)
        guard let first = reasons.first else { return nil }
        reason = reasons.dropFirst().reduce(first) { Reasons.general.withNote($0, $1) }
        since = found.first { $0.reason != nil }?.since ?? now
    }
}

extension Job {
    /// When its last pause has ended; what came due before is not late by that.
    fileprivate func timersFree(by now: Instant) -> Instant {
        max(pauseEnd(by: now) ?? .epoch, eras.last(where: \.isPaused)?.until ?? .epoch)
    }
}
