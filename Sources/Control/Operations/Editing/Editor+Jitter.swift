// Limits edits of a job's jitter: delayed runs need the old values, and few are kept.

internal import CronEval
internal import LockLease
internal import Vocabulary

extension Editor {
    /// The most jitter edits that may still affect a job's delayed runs.
    ///
    /// Each takes an entry in the job's schedule history, which has a fixed size; two entries are
    /// left free for pauses.
    private static let pendingJitterLimit = JobSpec.eraLimit - 2

    /// Refuses a jitter edit while a pending run's delay depends on too many earlier jitter edits.
    func checkJitter(_ steps: [Replacement]) throws {
        let now = clock.now
        for (edit, former) in steps {
            guard let former, let job = edit.job,
                case let pending = job.jitterChanges.filter({ $0.isPending(at: now) }),
                pending.count > Self.pendingJitterLimit,
                former.jobSpec?.rules.jitter != job.spec.rules.jitter
            else { continue }
            let longest = pending.map { max($0.former.rules.jitter, $0.newJitter) }.max() ?? .zero
            let spec = job.spec
            let times = zones.schedule(spec.schedule, zone: spec.timeZone, seed: former.uid.text)?
                .anchored(by: spec.rules.bounds)
            // Allow the edit if no scheduled time is near enough for its run to be delayed.
            guard let time = times?.next(after: now - longest),
                time <= now + JitterChange.activationDelay
            else { continue }
            throw Problems.edits.jitterEditedTooOften(edit.key.name, pending[0].through + longest)
        }
    }
}
