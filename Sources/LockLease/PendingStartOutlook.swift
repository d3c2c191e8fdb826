// The pending starts that can be claimed now, and when the next one is due.

package import Vocabulary

/// The pending starts, split into due and upcoming by one reading of the store's clock.
package struct PendingStartOutlook: Equatable, Sendable {
    /// The claimable starts, oldest first: due, and not waiting for another run of their job.
    package var due: [PendingStart]
    /// When the earliest upcoming pending start is due; `nil` if there is none.
    package var next: Instant?
    /// The reading of the store's clock.
    package var clock: Instant
    /// The number of pending starts of each job, due or not; shards are not counted.
    package var waiting: [UID: Int]

    /// The jobs that have any pending start; shards are always due.
    package var waitingJobs: Set<UID> { Set(waiting.keys).union(due.map(\.key.job)) }

    package init(due: [PendingStart], next: Instant?, clock: Instant, waiting: [UID: Int] = [:]) {
        self.waiting = waiting
        self.due = due
        self.next = next
        self.clock = clock
    }
}

extension PendingStartOutlook {
    /// ``StoreModel/dueStarts(perJob:at:)`` as a query of the SQL stores; the arguments are SQL.
    ///
    /// `place` is a start's position in its `StartQueue`, and `room` is how many more runs its job
    /// may open (`NULL` for any number). The cause `part` is a shard. `in_cause` numbers the starts
    /// of each cause, so that only the first backfill of a job with a flow is listed.
    package static func dueQuery(_ columns: String, now: String, limit: String) -> String {
        """
        SELECT \(columns) FROM (
            SELECT *, row_number() OVER (
                PARTITION BY uid, CASE cause WHEN 'part' THEN detail END, cause='manual',
                    has_flow AND cause='backfill'
                ORDER BY NOT (has_flow AND cause IN ('retry', 'node-loss')), not_before, id
            ) AS place FROM (
                SELECT pending.*, coalesce(length(flow), 0)>0 AS has_flow, row_number() OVER (
                    PARTITION BY pending.uid, cause ORDER BY not_before, pending.id
                ) AS in_cause,
                CASE WHEN overlap='allow' THEN overlap_limit ELSE 1 END - open AS room
                FROM pending JOIN cursor ON cursor.uid=pending.uid
                WHERE not_before<=\(now) AND (enabled OR cause IN ('manual', 'part'))) AS admitted
            WHERE NOT (has_flow AND cause='backfill' AND in_cause>1)) AS due
        WHERE place<=\(limit) AND (room IS NULL OR place<=room OR cause='part')
        ORDER BY not_before, id
        """
    }
}

/// A group of one job's starts that wait on the same conditions, so the first few represent all.
private struct StartQueue: Hashable {
    enum Kind: Hashable {
        /// Manual starts, which bypass a pause.
        case manual
        /// Shards, which bypass the overlap policy and may be bound to a node.
        case shards(on: NodeName?)
        /// Backfills of a job with a flow (a chain, shards or a pool), which start one at a time.
        case backfillOfFlow
        case other
    }

    let job: UID
    let kind: Kind

    init(_ cause: Cause, of job: JobCursor) {
        self.job = job.uid
        kind =
            switch cause {
            case .manual: .manual
            case .shard(let node): .shards(on: node)
            case .backfill where job.policy.flow != nil: .backfillOfFlow
            default: .other
            }
    }

    /// Returns how many pending starts of this queue could start now.
    func capacity(in job: JobCursor) -> Int {
        switch kind {
        case .shards: .max
        case .backfillOfFlow: min(1, job.capacity - job.open)
        case .manual, .other: job.capacity - job.open
        }
    }
}

func isOlder(_ one: PendingStart, _ other: PendingStart) -> Bool {
    (one.notBefore, one.id) < (other.notBefore, other.id)
}

extension StoreModel {
    /// Returns the due starts that each job has capacity for, `limit` per queue, oldest first.
    ///
    /// There is no limit on the total, so no backlog can hide the starts of another job. In a job
    /// with a flow, retries go first, because the other starts may be waiting for them.
    package func dueStarts(perJob limit: Int, at now: Instant) -> [PendingStart] {
        guard !pending.isEmpty else { return [] }
        var queues: [StartQueue: [PendingStart]] = [:]
        for start in pending.values.lazy.map(\.pendingStart) where start.notBefore <= now {
            guard let job = liveJob(start.key.job), job.admits(start.cause) else { continue }
            queues[StartQueue(start.cause, of: job), default: []].append(start)
        }
        var listed: [PendingStart] = []
        for (queue, pendingStarts) in queues {
            guard let job = jobs[queue.job]?.cursor else { continue }
            var ordered = pendingStarts.sorted(by: isOlder)
            if job.policy.flow != nil {
                let retries = ordered.filter(\.cause.isFurtherAttempt)
                ordered = retries + ordered.filter { !$0.cause.isFurtherAttempt }
            }
            listed += ordered.prefix(max(0, min(limit, queue.capacity(in: job))))
        }
        return listed.sorted(by: isOlder)
    }

    package func startOutlook(perJob limit: Int, at now: Instant) -> PendingStartOutlook {
        var waiting: [UID: Int] = [:]
        for start in pending.values where !start.pendingStart.cause.isShard {
            waiting[start.pendingStart.key.job, default: 0] += 1
        }
        return PendingStartOutlook(
            due: dueStarts(perJob: limit, at: now),
            next: pending.values.map(\.pendingStart.notBefore).filter { $0 > now }.min(),
            clock: now,
            waiting: waiting
        )
    }
}

extension LeaseStore {
    /// The pending starts that may be claimed now, for a caller that does not wait for the next.
    package func dueStarts(perJob limit: Int) async throws(StoreError) -> [PendingStart] {
        try await jobNames.applied(to: startOutlook(perJob: limit).due)
    }
}
