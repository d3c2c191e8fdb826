// Diagnoses a job's waiting work from the store's dry run and from what the nodes know; pure.

package import LockLease
package import Vocabulary
internal import Gossip

/// All that decides whether the work of one job can start at one moment.
package struct JobWaits: Sendable {
    package let name: ObjectKey
    package let uid: UID
    package let job: Job
    package let store: ClaimDryRun.Job
    package var placement: Placement
    package var nodes: NodeFacts
    /// The store's clock.
    package let now: Instant

    package init(
        of name: ObjectKey,
        uid: UID,
        _ job: Job,
        store: ClaimDryRun.Job,
        nodes: NodeFacts,
        at now: Instant
    ) {
        (self.name, self.uid, self.job) = (name, uid, job)
        (self.store, self.nodes, self.now) = (store, nodes, now)
        placement = Placement(of: uid, job.spec, tenant: name.tenant, among: nodes.members)
    }

    /// The diagnoses of the job's first starts and of `others` that are due, longest waiting first.
    package func due(with others: [Diagnosis.Work] = []) -> [Diagnosis] {
        (others + store.starts.map { .start($0.pendingStart) }).map(diagnosis)
            .filter { $0.since < now && $0.obstacle != .refused(.paused) }
            .sorted { $0.since < $1.since }
    }

    package func diagnosis(of work: Diagnosis.Work) -> Diagnosis {
        let obstacle = obstacle(to: work)
        return Diagnosis(
            work: work,
            obstacle: obstacle,
            since: since(of: work),
            isExpected: isExpected(obstacle, for: work.start?.cause)
        )
    }

    /// The diagnosis of the timer that has waited longest; `nil` if none is waiting.
    package func diagnosis(of timers: TimerSummary.Job) -> Diagnosis? {
        guard let since = timers.oldest[.waiting] else { return nil }
        let work = Diagnosis.Work.timers(since: since)
        let general = diagnosis(of: work)
        // A group that has only just got its turn does not explain a longer wait. Groups are the
        // cause only if the first turn is later than both `since` and two seconds ago.
        let firstTurn = timers.nextClaimTime ?? .endOfTime
        guard timers.hasGroups, firstTurn > max(since, now - .seconds(2)),
            !general.lacksNode, general.obstacle != .refused(.paused)
        else { return general }
        return Diagnosis(work: work, obstacle: .earlierInGroup, since: since, isExpected: true)
    }

    /// The first obstacle in the order: pause, time, hold, overlap, placement, store, nodes.
    private func obstacle(to work: Diagnosis.Work) -> Diagnosis.Obstacle {
        let start = work.start
        let waitsInPause = start?.cause.waitsInPause ?? true
        // The store enforces only a pause without an end, and the nodes enforce the others.
        if job.isPaused(at: now), waitsInPause { return .refused(.paused) }
        let first = store.starts.first { $0.pendingStart.queue == start?.queue }
        let isFirst = first?.pendingStart.id == start?.id
        if let start {
            // The store has judged only the first start of the queue.
            let isNotDue = isFirst ? first?.refusal == .notDue : start.notBefore > now
            if isNotDue { return .refused(.notDue) }
        }
        if let reason = nodes.holdReason { return .hold(reason) }
        if start?.cause.isBackfill == true, !isFirst { return .earlierBackfill }
        if start != nil, first?.refusal == .overlap { return .refused(.overlap) }
        guard !placement.eligible.isEmpty else { return placement.obstacle(to: job.spec) }
        let refusal: ClaimRefusal?
        switch work {
        case .ping: return .missingPing
        case .scheduledTime: refusal = store.schedule
        case .start: refusal = first?.refusal
        case .timers: refusal = store.timers
        }
        if let refusal { return .refused(refusal) }
        guard let owner = start?.owner else { return obstacle(to: work, on: placement.eligible) }
        return placement.eligible.contains(owner)
            ? obstacle(to: work, on: [owner])
            : .ineligibleOwner(owner, placement.ineligibility(of: owner))
    }

    /// Why none of the `eligible` nodes has claimed `work`, although the store would allow it.
    private func obstacle(to work: Diagnosis.Work, on eligible: [NodeName]) -> Diagnosis.Obstacle {
        let need = WorkerRequirement(of: job.spec.task, in: name.tenant)
        var isTimer = false
        if case .timers(_, let build) = work {
            isTimer = true
            let tags = nodes.members.filter(\.isPresent).map(\.tags)
            if let app = need?.app, build > app.newestBuild(in: tags) {
                return .noBuild(app: app.name, build)
            }
        }
        // A run in a worker takes no slot of its node.
        let free = eligible.filter {
            need != nil || nodes.hasSlot(on: $0, for: name, isTimer: isTimer)
        }
        guard let first = free.first else {
            return .busySlots(nodes.slots(of: eligible[0], for: name.tenant, isTimer: isTimer))
        }
        for node in free {
            guard let error = nodes.lastError(of: node, for: name.tenant) else { continue }
            return .unclaimed(node, error: error)
        }
        // A node claims under a rate limit in bursts, between which the store would allow a start.
        if case .poolRate(let pool, let rate, let end)? = store.pacing, end > now {
            return .refused(.poolRate(pool, rate, until: end))
        }
        // Only a node knows its workers' free slots, and it claims as soon as there is one.
        guard let need else { return .unclaimed(first, error: nil) }
        let holders = nodes.holders(ofWorkersOf: need.app)
        return .busyWorkers(app: need.app.name, handler: need.handler, holders: holders)
    }

    private func since(of work: Diagnosis.Work) -> Instant {
        switch work {
        case .scheduledTime(let time), .timers(let time, _), .ping(let time): return time
        case .start(let start):
            if case .manual = start.cause { return start.notBefore }
            return max(start.notBefore, store.cooldownEnd, job.pauseEnd(by: now) ?? .epoch)
        }
    }

    /// Whether it is normal to wait for `obstacle`; `cause` is `nil` unless the work is a start.
    private func isExpected(_ obstacle: Diagnosis.Obstacle, for cause: Cause?) -> Bool {
        switch obstacle {
        case .refused, .hold, .earlierBackfill, .earlierInGroup, .noNode, .noWorker, .missingPing:
            return true
        case .noBuild: return false
        case .busySlots where cause?.isBackfill == true: return true
        case .busySlots, .busyWorkers, .ineligibleOwner, .unclaimed:
            // Starts that come in great numbers may wait as long as some of them run, except for
            // a shard that any node may take, but that a node with a free slot has not claimed.
            guard let cause, store.isRunning else { return false }
            if case .unclaimed = obstacle, cause == .shard(on: nil) { return false }
            return cause.isExpectedToQueue || cause == .catchUp || job.spec.flow.shards != nil
        }
    }
}

extension Placement {
    /// Why no node is eligible for a job with `spec`.
    fileprivate func obstacle(to spec: JobSpec) -> Diagnosis.Obstacle {
        let lacksWorker = entries.contains {
            $0.ineligibility?.code == Reasons.ineligibility.nodeHasNoWorker.code
        }
        if lacksWorker, let app = spec.task.app { return .noWorker(app: app) }
        return .noNode(ineligibleSummary ?? Reasons.why.noNodeKnown())
    }
}
