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

    /// `nil` if all is well with the timers of `job`, whose uid is `uid`.
    ///
    /// `quota`: How many its tenant may have. A full one is told of the job with the most.
    package init?(of job: Job, _ uid: UID, in census: TimerCensus, quota: Int?) {
        guard let timers = census.jobs[uid] else { return nil }
        let now = census.clock
        let full = quota.flatMap {
            census.largestJob(beside: timers, filling: $0) == uid ? $0 : nil
        }
        let due = timers.oldest[.waiting].map { max($0, job.timersFree(by: now)) }
        let late = due.flatMap {
            !job.isPaused(at: now) && $0.duration(to: now) >= Self.lateness ? $0 : nil
        }
        let words = Reasons.incidents
        let found: [(reason: Reason?, since: Instant?)] = [
            (timers.counts[.failed].map { words.timersFailed($0) }, timers.oldest[.failed]),
            (timers.counts[.expired].map { words.timersExpired($0) }, timers.oldest[.expired]),
            (late.map { words.timersLate($0) }, late),
            (full.map { words.timersFull($0, timers.total) }, nil),
        ]
        let reasons = found.compactMap(\.reason)
        guard let first = reasons.first else { return nil }
        reason = reasons.dropFirst().reduce(first) { Reasons.general.withNote($0, $1) }
        since = found.compactMap(\.since).first ?? now
    }
}

extension Job {
    /// When its last pause has ended; what came due before is not late by that.
    fileprivate func timersFree(by now: Instant) -> Instant {
        max(pauseEnd(by: now) ?? .epoch, eras.last(where: \.isPaused)?.until ?? .epoch)
    }
}

extension TimerCensus {
    /// The job with the most timers in the tenant of `job`, if that has used up `quota`.
    fileprivate func largestJob(beside job: Job, filling quota: Int) -> UID? {
        let totals = jobs.filter { $1.name?.tenant == job.name?.tenant }.map { ($1.total, $0) }
        return totals.reduce(0) { $0 + $1.0 } < quota ? nil : totals.max(by: <)?.1
    }
}
