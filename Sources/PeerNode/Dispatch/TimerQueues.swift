// When a node asks the store for the timers of each job.

internal import LockLease
internal import Scheduler
internal import Vocabulary

/// What a node knows of waiting timers: for each job that has some due soon, when to ask.
///
/// Nothing here grows with the timers. Times are those of the store's clock.
struct TimerQueues: Sendable {
    /// Whose places a job's timers take: those of a tenant's quota, and of one of its pools.
    struct Places: Equatable {
        let tenant: String
        let pool: String?
    }

    private struct Queue {
        /// When a claim may win something.
        var next: Instant?
        var floor: Instant?
        /// What has kept the last claim from more, and until when.
        var hold: (obstacle: TimerOutcome.Obstacle?, until: Instant)?
        /// Under a pool or a quota, most of a full claim would be read in vain.
        var limit = batchLimit
        var sent: (claim: TimerClaim, at: MonotonicInstant)?
        /// The turn in which it has last won anything.
        var served = 0
        var places: Places?

        var wake: Instant? {
            guard sent == nil, let next else { return nil }
            return max(next, hold?.until ?? next)
        }
    }

    static let summaryInterval = Duration.seconds(2)
    private static let batchLimit = 250
    /// How late a timer is when a node takes it that is not its first; and one without any lane.
    private static let patience = Duration.milliseconds(250)
    private static let longPatience = Duration.seconds(1)
    private static let pauseAfterFailure = Duration.milliseconds(200)

    private var queues: [UID: Queue] = [:]
    private var reading: (clock: Instant, at: MonotonicInstant)?
    private var turn = 0

    /// The slots that claims under way may need.
    var reserved: Int { queues.values.reduce(0) { $0 + ($1.sent?.claim.limit ?? 0) } }
    var isEmpty: Bool { queues.isEmpty }

    func claim(of job: UID) -> TimerClaim? { queues[job]?.sent?.claim }

    /// The store's clock, by its last reading.
    ///
    /// Rather ahead than behind: a claim tells the truth.
    func clock(at now: Moment) -> Instant {
        reading.map { $0.clock.advanced(by: $0.at.duration(to: now.monotonic)) } ?? now.wall
    }

    mutating func read(_ clock: Instant, askedAt time: MonotonicInstant) { reading = (clock, time) }

    /// Takes in when the oldest timer of `job` may start, as of `clock`.
    mutating func count(_ job: UID, oldest: Instant, at clock: Instant, _ standing: TimerAssignment)
    {
        let isFirst = !standing.lanes.isEmpty
        let limit = clock.advanced(by: isFirst ? TimerClaim.horizon : .zero - Self.longPatience)
        guard oldest <= limit else { return }
        expect(job, at: oldest)
        // A timer is never due before it is set, but its commit may come a little later.
        queues[job]?.floor = min(oldest, clock.advanced(by: .zero - Self.summaryInterval))
    }

    mutating func hear(_ hint: TimerHint, _ standing: TimerAssignment) {
        guard !standing.lanes.isEmpty else { return }
        let isOthers = standing.lanes.isDisjoint(with: hint.lanes)
        expect(hint.job, at: isOthers ? hint.at.advanced(by: Self.patience) : hint.at)
    }

    /// This node has freed places of the job's pool or quota, for all jobs that wait for those.
    mutating func release(_ job: UID) {
        guard let freed = queues[job]?.places else { return }
        for (other, queue) in queues where queue.places?.tenant == freed.tenant {
            let obstacle = queue.hold?.obstacle
            guard obstacle == .quota || obstacle == .pool && queue.places == freed else { continue }
            queues[other]?.hold = nil
            queues[other]?.next = .epoch
        }
    }

    /// The jobs to ask for now; those that have waited longest come first.
    func due(at clock: Instant) -> [UID] {
        queues.filter { $1.wake.map { $0 <= clock } == true }
            .sorted { ($0.value.served, $0.key) < ($1.value.served, $1.key) }.map(\.key)
    }

    /// When the next job will be due that is not yet.
    func wake(after clock: Instant) -> Instant? {
        queues.values.compactMap(\.wake).filter { $0 > clock }.min()
    }

    /// Completes `draft` by what is known of `job`, and notes that it is under way.
    mutating func send(_ draft: TimerClaim, of job: UID, at now: Moment) -> TimerClaim {
        var queue = queues[job] ?? Queue()
        var claim = draft
        claim.limit = min(claim.limit, queue.limit)
        claim.patience = claim.lanes.isEmpty ? Self.longPatience : Self.patience
        claim.floor = queue.floor ?? clock(at: now).advanced(by: .zero - Self.summaryInterval * 2)
        queue.next = nil
        queue.sent = (claim, now.monotonic)
        queues[job] = queue
        return claim
    }

    mutating func conclude(_ job: UID, _ outcome: TimerOutcome, in places: Places) {
        guard var queue = queues[job], let sent = queue.sent else { return }
        read(outcome.clock, askedAt: sent.at)
        turn += 1
        if !outcome.grants.isEmpty { queue.served = turn }
        queue.places = places
        queue.sent = nil
        queue.hold = nil
        queue.limit = Self.batchLimit
        var next = outcome.next
        if outcome.obstacle == .stale { next = outcome.clock.advanced(by: Self.pauseAfterFailure) }
        if outcome.obstacle != nil, let next {
            queue.hold = (outcome.obstacle, next)
            queue.limit = min(Self.batchLimit, 4 * outcome.grants.count + 16)
        }
        queue.next = [queue.next, next].compactMap(\.self).min()
        queues[job] = queue.next == nil ? nil : queue
    }

    mutating func fail(_ job: UID, at now: Moment) {
        let again = clock(at: now).advanced(by: Self.pauseAfterFailure)
        queues[job]?.sent = nil
        queues[job]?.hold = (nil, again)
        queues[job]?.next = again
    }

    /// The next summary brings it back, if there is reason to.
    mutating func forget(_ job: UID) { queues[job] = nil }

    private mutating func expect(_ job: UID, at time: Instant) {
        let known = queues[job]?.next
        queues[job, default: Queue()].next = min(time, known ?? time)
    }
}
