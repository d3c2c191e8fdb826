internal import LockLease
internal import Scheduler
internal import Vocabulary

/// Tracks when to claim the timers of each job that has some due soon.
///
/// Its size does not depend on the number of timers. All times are on the store's clock. A job's
/// timers are hashed into buckets; a node claims its own buckets at once, and the others after a
/// delay.
struct TimerQueues: Sendable {
    /// The tenant quota and the pool that a job's timers count against.
    struct CapacityScope: Hashable {
        let tenant: String
        let pool: String?
    }

    private struct Queue {
        /// The next time at which a claim could win a timer.
        var next: Instant?
        /// A time before which no timer is waiting, so that the store need not scan there.
        var lowerBound: Instant?
        /// The time up to which all waiting timers need a build above `build`.
        ///
        /// Claims for such old workers begin after it, so that these timers hold up no others.
        var skipped: (through: Instant, build: Int)?
        /// What limited the last claim, such as a full pool, and until when not to claim again.
        var hold: (obstacle: TimerOutcome.Obstacle?, until: Instant)?
        /// The claim size, reduced under a pool or quota, which would refuse most of a full claim.
        var limit = batchLimit
        var sent: (claim: TimerClaim, at: MonotonicInstant)?
        /// The pools and quotas in which runs have ended since the claim was sent.
        var freedMeanwhile: Set<CapacityScope> = []
        /// The workers whose slots the claim reserves; `nil` if it reserves the node's.
        var worker: WorkerRequirement?
        /// The sequence number of the last claim in which this job won a timer.
        var lastServedTurn = 0
        var scope: CapacityScope?
        /// Until when the next claim may wait for more slots, since the last one left a backlog.
        var batchDeadline: Instant?
        var lastGrantCount = 0
        /// Whether the last summary showed timers that wait in groups.
        var hasGroups = false
        /// About how many timers the next claim could win, going by the last summary and claims.
        var expected = 0

        var wake: Instant? {
            guard sent == nil, let next else { return nil }
            return max(next, hold?.until ?? next)
        }

        var isBlocked: Bool { sent == nil && (hold?.obstacle == .quota || hold?.obstacle == .pool) }

        /// Whether the queue is held back by the quota or the pool of `freed`.
        func isWaiting(for freed: CapacityScope) -> Bool {
            (hold?.obstacle == .quota && scope?.tenant == freed.tenant)
                || (hold?.obstacle == .pool && scope == freed)
        }

        mutating func claimAtOnce() { (hold, next) = (nil, .epoch) }
    }

    /// How often the node reads the store's summary of all jobs' timers.
    static let summaryInterval = Duration.seconds(2)
    private static let batchLimit = 250
    private static let burstLimit = 16
    private static let burstDelay = Duration.milliseconds(20)
    /// How overdue a timer must be before this node claims it outside its own buckets.
    private static let stealDelay = Duration.milliseconds(250)
    /// How overdue a timer must be before a node with none of the job's buckets claims it.
    private static let bucketlessStealDelay = Duration.seconds(1)
    private static let pauseAfterFailure = Duration.milliseconds(200)

    /// Changes that affect the three indexes below go through the subscript, which updates them.
    private var queues: [UID: Queue] = [:]
    private(set) var dueJobs = DueTimerJobs()
    /// The slots that each claim in flight reserves.
    private(set) var claims: [UID: (limit: Int, worker: WorkerRequirement?)] = [:]
    /// The jobs that are waiting for room in a pool or a quota.
    private var blocked: Set<UID> = []
    /// The scope of each job with runs whose ends are not yet recorded, and their number.
    private var unrecorded: [UID: (scope: CapacityScope, runs: Int)] = [:]
    private var clockSample: (clock: Instant, at: MonotonicInstant)?
    private var turn = 0
    private var lastSent: Instant?

    private subscript(job: UID) -> Queue? {
        get { queues[job] }
        set {
            queues[job] = newValue
            dueJobs.set(job, dueAt: newValue?.wake, turn: newValue?.lastServedTurn ?? 0)
            claims[job] = newValue?.sent.map { ($0.claim.limit, newValue?.worker) }
            if newValue?.isBlocked == true { blocked.insert(job) } else { blocked.remove(job) }
        }
    }

    var isClaiming: Bool { !claims.isEmpty }

    /// The node's slots that claims under way may need.
    var reserved: Int { claims.values.reduce(0) { $0 + ($1.worker == nil ? $1.limit : 0) } }

    /// The workers' slots that claims under way may need.
    var reservedInWorkers: [WorkerRequirement: Int] {
        claims.values.reduce(into: [:]) { counts, claim in
            if let worker = claim.worker { counts[worker, default: 0] += claim.limit }
        }
    }

    /// Returns the claim for `job` that is in flight, if any.
    func claim(of job: UID) -> TimerClaim? { queues[job]?.sent?.claim }

    /// Estimates the store's clock from its last reading.
    ///
    /// The estimate may be ahead, which is harmless: the response to an early claim corrects it.
    func clock(at now: Moment) -> Instant {
        clockSample.map { $0.clock + $0.at.duration(to: now.monotonic) } ?? now.wall
    }

    mutating func recordClock(_ clock: Instant, requestedAt time: MonotonicInstant) {
        clockSample = (clock, time)
    }

    /// Plans a claim for the earliest waiting timer of `job`, due at `oldest`, if that is soon.
    ///
    /// A node that has none of the job's buckets plans one only if the timer is already overdue.
    mutating func recordOldest(
        _ job: UID,
        oldest: Instant,
        of timers: TimerSummary.Job = .init(),
        at clock: Instant,
        _ assignment: TimerAssignment
    ) {
        let hasBuckets = !assignment.buckets.isEmpty
        let limit = hasBuckets ? clock + TimerClaim.horizon : clock - Self.bucketlessStealDelay
        guard oldest <= limit else { return }
        planClaim(job, at: oldest)
        queues[job]?.hasGroups = timers.hasGroups
        let buckets = assignment.buckets.rawValue.nonzeroBitCount
        queues[job]?.expected = (timers.counts[.waiting] ?? 0) * buckets / TimerBuckets.count
        // A timer is never due before it is set, but its commit may come a little later.
        self[job]?.lowerBound = min(oldest, clock - Self.summaryInterval)
        // Skipped timers may have stopped waiting for their build, so they are scanned again,
        // unless the last claim was still skipping more of them.
        if case .build? = queues[job]?.hold?.obstacle { return }
        self[job]?.skipped = nil
    }

    /// Plans a claim for timers that another member has announced, slightly later if they are
    /// outside this node's buckets.
    mutating func recordHint(_ hint: TimerHint, _ assignment: TimerAssignment) {
        guard !assignment.buckets.isEmpty else { return }
        let isOutsideOwnBuckets = assignment.buckets.isDisjoint(with: hint.buckets)
        planClaim(hint.job, at: isOutsideOwnBuckets ? hint.at + Self.stealDelay : hint.at)
    }

    /// Wakes the jobs that wait for the pool or quota in which `runs` of `job` have just ended.
    mutating func release(_ job: UID, runs: Int) {
        let known = unrecorded.removeValue(forKey: job)
        if let known, known.runs > runs { unrecorded[job] = (known.scope, known.runs - runs) }
        guard let freed = known?.scope ?? queues[job]?.scope else { return }
        for other in claims.keys { queues[other]?.freedMeanwhile.insert(freed) }
        for other in blocked where queues[other]?.isWaiting(for: freed) == true {
            self[other]?.claimAtOnce()
        }
    }

    /// Brings ``dueJobs`` up to `clock`; `app` returns the app in whose workers a job runs.
    mutating func advance(to clock: Instant, app: (UID) -> AppName?) {
        dueJobs.advance(to: clock, group: app)
    }

    /// Returns until when a claim for only `free` timers may be put off to make it larger.
    ///
    /// One as large as the last never waits, so that a job's slow runs do not delay its quick ones.
    func batchDeadline(of job: UID, free: Int, at now: Moment) -> Instant? {
        guard let queue = queues[job], let deadline = queue.batchDeadline else { return nil }
        return free < queue.lastGrantCount && clock(at: now) < deadline ? deadline : nil
    }

    /// How many timers `job` may claim if more jobs are due than slots are free.
    ///
    /// An even share would be one timer, and a claim costs nearly as much for one as for many.
    func burst(of job: UID) -> Int { min(Self.burstLimit, (queues[job]?.expected ?? 0) + 1) }

    /// Until when such a claim may wait for the slots that it lacks; `nil` if it may not.
    func burstDeadline(at now: Moment) -> Instant? {
        guard let lastSent else { return nil }
        let deadline = lastSent + Self.burstDelay
        return clock(at: now) < deadline ? deadline : nil
    }

    /// Completes `draft` from the state of the job's queue, and records it as in flight.
    mutating func send(
        _ draft: TimerClaim,
        of job: UID,
        for worker: WorkerRequirement? = nil,
        at now: Moment
    ) -> TimerClaim {
        var queue = queues[job] ?? Queue()
        var claim = draft
        claim.limit = min(claim.limit, queue.limit)
        // Claim grouped timers without a limit, unless the job's own `groupLimit` replaces this.
        if queue.hasGroups { claim.groupLimit = .max }
        claim.takeoverDelay = claim.buckets.isEmpty ? Self.bucketlessStealDelay : Self.stealDelay
        claim.earliest = queue.lowerBound ?? clock(at: now) - Self.summaryInterval * 2
        if let skipped = queue.skipped, (claim.builds?.newestHere ?? .max) <= skipped.build {
            claim.earliest = max(claim.earliest, skipped.through + .milliseconds(1))
        } else {
            queue.skipped = nil
        }
        lastSent = clock(at: now)
        queue.next = nil
        queue.worker = worker
        queue.sent = (claim, now.monotonic)
        queue.freedMeanwhile = []
        self[job] = queue
        return claim
    }

    /// Ends the claim in flight, and plans the next from the store's response; drops the queue if
    /// no further claim is needed.
    mutating func recordOutcome(_ job: UID, _ outcome: TimerOutcome, in scope: CapacityScope) {
        guard var queue = queues[job], let sent = queue.sent else { return }
        recordClock(outcome.clock, requestedAt: sent.at)
        turn += 1
        let won = outcome.grants.count
        if won > 0 {
            queue.lastServedTurn = turn
            unrecorded[job] = (scope, (unrecorded[job]?.runs ?? 0) + won)
        }
        queue.scope = scope
        queue.sent = nil
        queue.hold = nil
        queue.limit = Self.batchLimit
        let hasBacklog = queue.worker == nil && won == sent.claim.limit
        queue.batchDeadline = hasBacklog ? outcome.clock + CompletionBatch.maxDelay : nil
        queue.lastGrantCount = won
        // Winning fewer than the limit leaves none; winning none may only mean it was too early.
        if won > 0 {
            queue.expected = won < sent.claim.limit ? 0 : max(won, queue.expected - won)
        }
        var next = outcome.next
        if outcome.obstacle == .stale { next = outcome.clock + Self.pauseAfterFailure }
        if case .build(let through)? = outcome.obstacle {
            queue.skipped = (through, sent.claim.builds?.newestHere ?? 0)
            queue.hold = (outcome.obstacle, outcome.clock)
        } else if outcome.obstacle != nil, let next {
            queue.hold = (outcome.obstacle, next)
            // The next claim asks for well over what this one won, so that its size can recover.
            queue.limit = min(Self.batchLimit, 4 * won + 16)
        }
        // A worker of a newer build may arrive at any time.
        let revisit = queue.skipped.map { _ in outcome.clock + Self.stealDelay }
        queue.next = [queue.next, next, revisit].compactMap(\.self).min()
        if queue.freedMeanwhile.contains(where: queue.isWaiting) { queue.claimAtOnce() }
        self[job] = queue.next == nil ? nil : queue
    }

    mutating func recordFailure(_ job: UID, at now: Moment) {
        let again = clock(at: now) + Self.pauseAfterFailure
        self[job]?.sent = nil
        self[job]?.hold = (nil, again)
        self[job]?.next = again
    }

    /// Drops the queue of `job`; the next summary restores it if needed.
    mutating func forget(_ job: UID) { self[job] = nil }

    private mutating func planClaim(_ job: UID, at time: Instant) {
        self[job] = modified(queues[job] ?? Queue()) { $0.next = min(time, $0.next ?? time) }
    }
}
