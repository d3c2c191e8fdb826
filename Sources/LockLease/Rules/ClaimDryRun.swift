// Asks the rules of a claim why work would not start, without changing anything.

package import Vocabulary

/// What a ``ClaimDryRun`` is to cover.
package struct ClaimQuery: Equatable, Sendable {
    /// How many starts of each job and cause a dry run considers, so that no backlog slows it.
    package static let startLimit = 50

    package var jobs: Set<UID>
    /// The jobs among `jobs` for which a claim of timers is tried too.
    package var timers: Set<UID>
    package var pools: [ObjectKey]

    package init(jobs: Set<UID> = [], timers: Set<UID> = [], pools: [ObjectKey] = []) {
        (self.jobs, self.timers, self.pools) = (jobs, timers, pools)
    }

    /// SQL that narrows `condition` on the table of pending starts to those of a dry run.
    ///
    /// Shards (cause `part`) are limited separately for each node (`detail`) and scheduled time.
    package static func firstStarts(where condition: String) -> String {
        """
        id IN (SELECT id FROM (
            SELECT id, row_number() OVER (
                PARTITION BY uid, cause, CASE cause WHEN 'part' THEN detail END,
                    CASE cause WHEN 'part' THEN instant END
                ORDER BY not_before, id
            ) AS place FROM pending WHERE \(condition)) AS ranked
        WHERE place<=\(startLimit))
        """
    }
}

/// What the store would answer if a suitable node made a claim now.
package struct ClaimDryRun: Equatable, Sendable {
    /// The first pending start of one cause; the others of that cause wait behind it.
    package struct Start: Equatable, Sendable {
        package let pendingStart: PendingStart
        /// `nil` if the claim would succeed.
        package let refusal: ClaimRefusal?

        package init(_ pendingStart: PendingStart, refusal: ClaimRefusal?) {
            (self.pendingStart, self.refusal) = (pendingStart, refusal)
        }
    }

    package struct Job: Equatable, Sendable {
        /// The time up to which every scheduled time has been run or skipped.
        package let cursor: Instant
        package let isRunning: Bool
        /// The first start of each cause, oldest first.
        package var starts: [Start] = []
        /// The refusal of a scheduled time that is due now.
        package var schedule: ClaimRefusal?
        /// The refusal of a due timer, if the query asks for that.
        package var timers: ClaimRefusal?
        /// When the cooldown after the job's last run ends or ended.
        package var cooldownEnd = Instant.epoch
        /// The rate limit of the job's pool, with the time until which it delays or delayed starts.
        package var pacing: ClaimRefusal?

        package init(cursor: Instant, isRunning: Bool) {
            (self.cursor, self.isRunning) = (cursor, isRunning)
        }
    }

    package struct Pool: Equatable, Sendable {
        package let limit: Int
        package let used: Int
        /// The jobs whose runs hold slots, including deleted ones but not those of timers.
        package let holders: Set<UID>
    }

    /// The jobs of the query that exist.
    package fileprivate(set) var jobs: [UID: Job] = [:]
    package fileprivate(set) var pools: [ObjectKey: Pool] = [:]
    package let clock: Instant
}

extension PendingStart {
    /// Starts that wait for the same things, and therefore in order.
    package struct Queue: Hashable, Sendable {
        fileprivate let job: UID
        fileprivate let cause: String
        fileprivate let node: NodeName?
    }

    package var queue: Queue { Queue(job: key.job, cause: cause.word, node: owner) }

    /// The only node that may run this start, if it is a shard for one node.
    package var owner: NodeName? { if case .shard(let node) = cause { node } else { nil } }
}

extension StoreModel {
    /// Answers `query`; a slice must have the query's jobs, their first starts and their quotas.
    package mutating func dryRunClaims(_ query: ClaimQuery, at now: Instant) -> ClaimDryRun {
        var trial = self
        trial.now = now
        // A placeholder node is used, since the store does not decide which nodes may run a job.
        trial.claimContext = modified(ClaimContext()) { $0.nodes = [NodeName("")] }
        let firsts = Dictionary(grouping: trial.dropLaterStarts(), by: \.key.job)
        var result = ClaimDryRun(clock: now)
        for uid in query.jobs {
            guard let job = trial.job(uid) else { continue }
            result.jobs[uid] = trial.dryRun(job, firsts[uid] ?? [], query.timers.contains(uid))
        }
        for pool in query.pools { result.pools[pool] = trial.use(of: PoolName(pool)) }
        facts = trial.facts  // Only the record of the data that the trial needed is kept.
        return result
    }

    private mutating func dryRun(
        _ job: JobCursor,
        _ starts: [PendingStart],
        _ hasTimers: Bool
    ) -> ClaimDryRun.Job {
        var result = ClaimDryRun.Job(cursor: job.at, isRunning: job.open > 0)
        for start in starts {
            let refusal = refusal { model throws(ClaimRefusal) in
                _ = try model.admit(start, of: job, by: start.owner ?? NodeName(""))
            }
            result.starts.append(ClaimDryRun.Start(start, refusal: refusal))
        }
        // A job that defers its start only queues its scheduled times, which is never refused.
        if !job.flow.defersStart {
            let due = PlannedRun(scheduledTime: now, run: RunID(""), cause: .schedule)
            result.schedule = refusal { model throws(ClaimRefusal) in
                _ = try model.admit([due], of: job, queueLimit: 1)
            }
        }
        if hasTimers {
            result.timers = refusal { model throws(ClaimRefusal) in
                guard !job.hasFollowers else {
                    if model.roomForChains(of: job) > 0 { return }
                    throw .overlap
                }
                var call = TimerCall(acceptance: .init(nil), outcome: TimerOutcome(at: model.now))
                if let refusal = model.admit(timers: 1, of: job, &call).refusal { throw refusal }
            }
        }
        if let length = job.flow.cooldown {
            result.cooldownEnd = cooldown(of: job).end(of: length, at: now)
        }
        if let pool = job.pool, let limiter = rateLimiter(of: pool) {
            result.pacing = .poolRate(pool.name, limiter.rate, until: limiter.fullAt)
        }
        return result
    }

    /// Tries `rule` on a copy, keeping only which data it asked for and which pools were full.
    private mutating func refusal(
        _ rule: (inout Self) throws(ClaimRefusal) -> Void
    ) -> ClaimRefusal? {
        // The facts are moved, since each change would copy them if they were shared.
        let moved = facts.take()
        var copy = self
        copy.facts = consume moved
        defer { (facts, fullPools) = (copy.facts, copy.fullPools) }
        do { try rule(&copy) } catch { return error }
        return nil
    }

    /// Drops the starts that ``ClaimQuery/firstStarts(where:)`` leaves out, and returns the first
    /// of each queue, oldest first.
    private mutating func dropLaterStarts() -> [PendingStart] {
        var counts: [PendingStart.Queue: [Instant?: Int]] = [:]
        var (firsts, kept) = ([PendingStart](), [PendingStartID: StoredStart]())
        for start in pending.values.lazy.map(\.pendingStart).sorted(by: isOlder) {
            let (queue, time) = (start.queue, start.cause.isShard ? start.key.scheduledTime : nil)
            if counts[queue] == nil { firsts.append(start) }
            let count = counts[queue]?[time] ?? 0
            guard count < ClaimQuery.startLimit else { continue }
            counts[queue, default: [:]][time] = count + 1
            kept[start.id] = pending[start.id]
        }
        pending = kept
        return firsts
    }
}
