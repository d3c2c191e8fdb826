// What is wrong with the timers of one job.

package import LockLease
internal import Messages
package import Vocabulary

/// One trouble for all timers of a job, until none has failed and none is late; pure.
///
/// A good run does not end it, or it would come and go with every timer.
package struct TimerTrouble: Equatable, Sendable {
    /// So long a due timer may wait.
    package static let lateness = Duration.seconds(60)

    package let reason: Reason
    package let since: Instant

    /// `nil` if all is well with `timers` of `job`; `now` is by the store's clock.
    package init?(_ timers: TimerCensus.Job?, of job: Job, at now: Instant) {
        guard let timers else { return nil }
        let due = timers.oldest[.waiting].map { max($0, job.timersFree(by: now)) }
        let late = due.flatMap {
            !job.isPaused(at: now) && $0.duration(to: now) >= Self.lateness ? $0 : nil
        }
        if let count = timers.counts[.failed] {
            let failed = Reasons.incidents.timersFailed(count)
            let note = late.map { Reasons.incidents.timersLate($0) }
            reason = note.map { Reasons.general.withNote(failed, $0) } ?? failed
            since = timers.oldest[.failed] ?? now
        } else if let late {
            reason = Reasons.incidents.timersLate(late)
            since = late
        } else {
            return nil
        }
    }
}

extension Job {
    /// When its last pause has ended; what came due before is not late by that.
    fileprivate func timersFree(by now: Instant) -> Instant {
        max(pauseEnd(by: now) ?? .epoch, eras.last(where: \.isPaused)?.until ?? .epoch)
    }
}
