// The scheduler's inputs to timer claims; the timers themselves are in the store.

package import Vocabulary

/// This node's share of the work on one job's timers.
package struct TimerAssignment: Equatable, Sendable {
    package let revision: Revision
    /// The buckets of the job's timers that this node tries to claim before other nodes.
    package let buckets: TimerBuckets
}

extension SchedulerMachine {
    package var hasTimers: Bool { plans.timerCount > 0 }

    /// The free slots that no claim in flight has reserved.
    package var spareSlots: Int { max(0, pendingClaims.available) }

    /// This node's assignment for the timers of `job`.
    ///
    /// `nil` if the job is unknown, paused or without timers, or if this node may not run it.
    package mutating func assignment(forTimersOf job: UID, at now: Instant) -> TimerAssignment? {
        guard let slot = jobs.slot(of: job), let index = jobs.plan(of: slot),
            plans[index].hasTimers,
            !plans.isPaused(index, at: now)
        else { return nil }
        let group = plans.rankingGroup(of: index)
        let context = RouteContext(route: ranking.route(of: group))
        var buckets = TimerBuckets()
        for bucket in 0..<TimerBuckets.count {
            // Each bucket borrows the node ranking of a different job group, to spread the load.
            let number =
                jobs[record: slot].shard.number + bucket * VirtualShard.count / TimerBuckets.count
            let shard = VirtualShard(number: number % VirtualShard.count)
            guard let rank = ranking.rank(group, shard, context) else { return nil }
            if rank == 0 { buckets.insert(TimerBuckets(bucket: bucket)) }  // Rank 0 claims first.
        }
        return TimerAssignment(revision: jobs.revision(of: slot), buckets: buckets)
    }

    /// Counts timer runs against their workers' free slots, until those are next reported.
    package mutating func count(timerRuns runs: Int, of job: UID) {
        guard let worker = workerRequirement(of: job) else { return }
        workerWaits.count(won: runs, of: worker)
    }
}
