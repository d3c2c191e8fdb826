// The one answer to why a piece of work has not started.

package import LockLease
package import Vocabulary
internal import Manifests

/// Why one piece of a job's work has not started; ``JobWaits`` makes it.
///
/// `rota why`, the lists of waiting starts, the status and the alerts all word this value.
package struct Diagnosis: Equatable, Sendable {
    package enum Work: Equatable, Sendable {
        /// A time of the job's schedule that was neither run nor skipped.
        case scheduledTime(Instant)
        case start(PendingStart)
        /// The timers that are due since this time, and need a worker with `build` or later.
        case timers(since: Instant, build: Int = 0)
        /// The ping that a job outside Rota should have sent at this time.
        case ping(Instant)

        var start: PendingStart? { if case .start(let start) = self { start } else { nil } }
    }

    package enum Obstacle: Equatable, Sendable {
        /// The store would refuse a claim.
        case refused(ClaimRefusal)
        /// The whole cluster is on hold, for this reason.
        case hold(String)
        /// No node is eligible; the value gives each node's reason.
        case noNode(Reason)
        case noWorker(app: String)
        case noBuild(app: String, Int)
        /// The one node that may run this shard is not eligible.
        case ineligibleOwner(NodeName, Reason?)
        case busySlots(SlotUse)
        case busyWorkers(app: String, handler: String, holders: [Reason])
        /// Earlier times of the same backfill have yet to start.
        case earlierBackfill
        /// The timers that have waited longest are behind others of their groups.
        case earlierInGroup
        case missingPing
        /// Nothing holds the work back, so this node should claim it; `error` is its last one.
        case unclaimed(NodeName, error: Reason?)
    }

    package let work: Work
    package let obstacle: Obstacle
    /// Since when the work has been due, and not held back by a pause or a cooldown.
    package let since: Instant
    /// Whether somebody has asked for this wait, or another kind of incident reports it.
    package let isExpected: Bool

    package var scheduledTime: Instant {
        switch work {
        case .scheduledTime(let time), .timers(let time, _), .ping(let time): time
        case .start(let start): start.key.scheduledTime
        }
    }

    package var start: PendingStart? { work.start }

    package var lacksNode: Bool {
        switch obstacle {
        case .noNode, .noWorker: true
        default: false
        }
    }

    /// Whether the work is simply about to be claimed.
    package var isImminent: Bool { if case .unclaimed(_, nil) = obstacle { true } else { false } }

    /// The obstacle in words that follow "waiting".
    package var reason: Reason {
        let waits = Reasons.waits
        switch obstacle {
        case .refused(let refusal): return refusal.reason(for: start)
        case .hold(let reason): return waits.awaitsRelease(reason)
        case .noNode(let nodes): return waits.awaitsEligibleNode(nodes)
        case .noWorker(let app): return waits.awaitsWorker(app)
        case .noBuild(let app, let build): return waits.awaitsBuild(app, build)
        case .busySlots(let use): return use.reason
        case .busyWorkers(let app, let handler, let holders):
            return waits.awaitsFreeWorker(app, handler, holders)
        case .earlierBackfill: return ClaimRefusal.othersFirst.reason(for: start)
        case .earlierInGroup: return waits.awaitsGroup()
        case .missingPing: return waits.awaitsPing()
        case .ineligibleOwner(let node, let why), .unclaimed(let node, let why):
            let shard = start.flatMap { $0.cause.isShard ? $0.key.shard.description : nil }
            let wait = shard.map { waits.awaitsShard(node, $0) } ?? waits.awaitsNode(node)
            return why.map { waits.awaitsTroubledNode(wait, node, $0) } ?? wait
        }
    }
}

extension ClaimRefusal {
    /// The refusal of `start`, or of other work for `nil`, in words that follow "waiting".
    package func reason(for start: PendingStart?) -> Reason {
        let waits = Reasons.waits
        return switch self {
        case .paused: waits.awaitsResume()
        case .notDue: start?.timeReason ?? waits.awaitsNode(nil)
        case .overlap, .othersFirst, .otherNode: start?.turnReason ?? waits.awaitsRun(nil)
        case .noNodes: waits.awaitsEligibleNode(nil)
        case .cooldown(let end): waits.awaitsCooldown(end)
        case .busyChain(let time): waits.awaitsChain(time)
        case .fullPool(let name, let limit): waits.awaitsPool(name, limit)
        case .reservedPool(let name, let limit): waits.awaitsPoolTurn(name, limit)
        case .poolRate(let name, let rate, _): waits.awaitsRate(name, rate.description)
        case .runningQuota(let limit): waits.awaitsQuota(Quota.running.rawValue, limit)
        case .startsQuota(let limit): waits.awaitsQuota(Quota.starts.rawValue, limit)
        case .timerShare(let share, let limit): waits.awaitsTimerShare(share, limit)
        }
    }
}

extension PendingStart {
    /// What this start was queued to wait for, for a start that the store no longer has.
    package func formerWait(at now: Instant) -> Reason { notBefore > now ? timeReason : turnReason }

    fileprivate var timeReason: Reason {
        switch cause {
        case .schedule, .catchUp, .queued, .replacement: Reasons.waits.awaitsCooldown(notBefore)
        case .after: Reasons.waits.awaitsPrecondition(notBefore)
        case .retry, .nodeLoss: Reasons.waits.awaitsRetry(notBefore, key.attempt)
        case .manual, .backfill, .shard, .timer, .webhook: Reasons.waits.awaitsTime(notBefore)
        }
    }

    fileprivate var turnReason: Reason {
        switch cause {
        case .queued, .replacement, .catchUp: Reasons.waits.awaitsRun(cause.word)
        case .retry, .nodeLoss: Reasons.waits.awaitsRetryTurn(key.attempt)
        case .backfill(let author): Reasons.waits.awaitsBackfillTurn(author)
        case .shard(let node): Reasons.waits.awaitsShard(node, key.shard.description)
        case .schedule, .manual, .after, .timer, .webhook: Reasons.waits.awaitsRun(nil)
        }
    }
}

extension Cause {
    /// Whether many starts of this cause are queued at once, so that most of them wait.
    package var isExpectedToQueue: Bool {
        if case .webhook = self { true } else { isBackfill || isShard }
    }
}
