package import Vocabulary

/// The rule that keeps a scheduled time, a pending start or a timer from starting now.
///
/// A claim and its dry run (``ClaimDryRun``) get it from the same code.
package enum ClaimRefusal: Error, Equatable, Sendable {
    /// The job is paused without an end.
    case paused
    /// The start's time has not come.
    case notDue
    /// The job has as many runs or scheduled times in progress as `overlap` allows.
    case overlap
    /// The job runs on every node, and the claim names none.
    case noNodes
    /// The shard is meant for another node.
    case otherNode
    case cooldown(until: Instant)
    /// A backfill has had its turn after a cooldown, so the job's other starts go next.
    case othersFirst
    /// The job's chain handles scheduled times one by one, and is busy with this one.
    case busyChain(Instant)
    case fullPool(String, limit: Int)
    /// The pool's free slots are kept for starts that are ahead in its queue.
    case reservedPool(String, limit: Int)
    case poolRate(String, StartRate, until: Instant)
    case runningQuota(limit: Int)
    case startsQuota(limit: Int)
    /// Timers fill their share of the tenant's quota of concurrent runs.
    case timerShare(Int, limit: Int)
}

extension ClaimRefusal {
    /// The response to a node whose claim of `job` was refused; `due` is the time of the start.
    func outcome(of job: JobCursor, due: Instant, at now: Instant) -> ClaimOutcome {
        switch self {
        case .paused: .disabled
        case .notDue, .otherNode, .reservedPool: .early(clock: now)
        case .overlap, .noNodes, .othersFirst, .busyChain, .fullPool: .taken(cursor: job.at)
        // The node retries after `due - clock`, so this makes it wait until `end`.
        case .cooldown(let end), .poolRate(_, _, let end):
            .early(clock: due + end.duration(to: now))
        case .runningQuota, .startsQuota, .timerShare: .overQuota
        }
    }
}
