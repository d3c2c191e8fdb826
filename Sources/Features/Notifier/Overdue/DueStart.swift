// Decides whether a run that has not started on time is waiting by design, or is stuck.

package import Gossip
package import Verdicts
package import Vocabulary
internal import Messages

/// A past-due scheduled time or waiting start, with all that could justify its delay; no I/O.
package struct DueStart {
    private let name: ObjectKey
    private let key: RunKey
    private let spec: JobSpec
    /// The cause of the start, or `nil` for an unclaimed scheduled time.
    private let cause: Cause?

    package var blocker: Blocker?
    /// The time until which the rate limit of the job's pool justifies a wait.
    package var rateLimitedUntil = Instant.epoch
    package var isJobRunning = false
    package var hasWaitingShards = false
    /// The oldest scheduled time still in progress in this job or its downstream jobs.
    package var timeInChain: Instant?

    package init(_ key: RunKey, _ cause: Cause?, of name: ObjectKey, _ spec: JobSpec) {
        self.name = name
        self.key = key
        self.spec = spec
        self.cause = cause
    }

    /// Describes this start as overdue work, with `isExcused` set if it should raise no incident.
    ///
    /// That is so if it waits by design, as for a pool or its turn, or has no eligible node. A
    /// pool's rate limit excuses it only if it lasts beyond `cutoff`.
    package func obligation(among members: [Member], by cutoff: Instant) -> Obligation {
        let eligible = Set(
            Placement(of: key.job, spec, tenant: name.tenant, among: members).eligible
        )
        let isInWorker = if case .worker = spec.task { true } else { false }
        let hasFreeSlot =
            isInWorker
            || members.contains {
                eligible.contains($0.name)
                    && ($0.load.running < $0.load.slots || $0.load.slots == 0)
            }
        var found = Obligation(
            cause == nil ? .scheduledTime(key) : .start(key),
            of: name,
            uid: key.job,
            spec,
            cause: hasFreeSlot ? nil : Reasons.overdue.slotsBusy()
        )
        // The lack of a node or a worker has an incident of its own.
        found.isExcused =
            eligible.isEmpty || isLimited(at: cutoff) || awaitsTurn(hasFreeSlot: hasFreeSlot)
        return found
    }

    /// Whether a pool, quota, cooldown or busy chain of jobs justifies the wait.
    private func isLimited(at cutoff: Instant) -> Bool {
        switch blocker {
        case nil, .noNode, .noWorker: false
        case .fullPool, .quotaExhausted, .cooldown: true
        case .busyChain(let other): other != key.scheduledTime
        case .rateLimitedPool: rateLimitedUntil > cutoff
        }
    }

    /// Whether the start is queued behind other scheduled times or shards of its job or chain.
    private func awaitsTurn(hasFreeSlot: Bool) -> Bool {
        guard let cause else { return false }
        if case .shard(let owner) = cause {
            // Its own node or its workers may be busy, while other nodes have free slots.
            return isJobRunning && (!hasFreeSlot || owner != nil || spec.task.app != nil)
        }
        if isJobRunning, cause.isExpectedToQueue || cause == .catchUp || spec.flow.shards != nil {
            return true
        }
        if hasWaitingShards || cause.isExpectedToQueue && !hasFreeSlot { return true }
        // A backfill's scheduled times pass through a chain one by one, even without `serial`.
        return (cause.isExpectedToQueue || cause == .after || key.attempt > 1)
            && timeInChain ?? key.scheduledTime != key.scheduledTime
    }
}
