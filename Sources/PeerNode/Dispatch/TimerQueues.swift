// When a node asks the store for the timers of each job.

internal import LockLease
internal import Scheduler
internal import Vocabulary

/// Tracks when to claim the timers of each job that has some due soon.
///
/// Its size does not depend on the number of timers. All times are on the store's clock.
struct TimerQueues: Sendable {
    /// The tenant quota and the pool that a job's timers count against.
    struct Places: Equatable {
        let tenant: String
        let pool: String?
    }

    private struct Queue {
        /// The next time at which a claim could win a timer.
        var next: Instant?
        var floor: Instant?
        /// The obstacle that limited the last claim, and the time until which to hold off.
        var hold: (obstacle: TimerOutcome.Blocker?, until: Instant)?
        /// The claim size, reduced under a pool or quota, where most of a full claim would be read
        /// in vain.
        var limit = batchLimit
        var sent: (claim: TimerClaim, at: MonotonicInstant)?
        /// The turn in which this job last won a timer.
        var served = 0
        var places: Places?

        var wake: Instant? {
            guard sent == nil, let next else { return nil }
            return max(next, hold?.until ?? next)
        }
    }

    static let summaryInterval = Duration.seconds(2)
    private static let batchLimit = 250
    /// How overdue a timer must be for a node to claim it outside its lanes, or if it has no lanes
    /// at all.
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

    /// Estimates the store's clock from its last reading.
    ///
    /// The estimate errs ahead, since the response to an early claim corrects it.
    func clock(at now: Moment) -> Instant {
        reading.map { $0.clock.advanced(by: $0.at.duration(to: now.monotonic)) } ?? now.wall
    }

    mutating func read(_ clock: Instant, askedAt time: MonotonicInstant) { reading = (clock, time) }

    /// Records when the oldest timer of `job` may start, as of `clock`.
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

    /// Wakes all jobs that wait for the pool or quota in which this node has freed capacity of
    /// `job`.
    mutating func release(_ job: UID) {
        guard let freed = queues[job]?.places else { return }
        for (other, queue) in queues where queue.places?.tenant == freed.tenant {
            let obstacle = queue.hold?.obstacle
            guard obstacle == .quota || obstacle == .pool && queue.places == freed else { continue }
            queues[other]?.hold = nil
            queues[other]?.next = .epoch
        }
    }

    /// Returns the jobs whose timers should be claimed now, the least recently served first.
    func due(at clock: Instant) -> [UID] {
        queues.filter { $1.wake.map { $0 <= clock } == true }
            .sorted { ($0.value.served, $0.key) < ($1.value.served, $1.key) }.map(\.key)
    }

    /// Returns the earliest time after `clock` at which a job becomes due.
    func wake(after clock: Instant) -> Instant? {
        queues.values.compactMap(\.wake).filter { $0 > clock }.min()
    }

    /// Completes `draft` from the state of the job's queue, and records it as in flight.
    mutating func send(_ draft: TimerClaim, of job: UID, at now: Moment) -> TimerClaim {
        var queue = queues[job] ?? Queue()
        var claim = draft
        claim.limit = min(claim.limit, queue.limit)
        claim.takeoverDelay = claim.lanes.isEmpty ? Self.longPatience : Self.patience
        claim.earliest = queue.floor ?? clock(at: now).advanced(by: .zero - Self.summaryInterval * 2)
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
        if outcome.blocker == .stale { next = outcome.clock.advanced(by: Self.pauseAfterFailure) }
        if outcome.blocker != nil, let next {
            queue.hold = (outcome.blocker, next)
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

    /// Drops the queue of `job`; the next summary restores it if needed.
    mutating func forget(_ job: UID) { queues[job] = nil }

    private mutating func expect(_ job: UID, at time: Instant) {
        let known = queues[job]?.next
        queues[job, default: Queue()].next = min(time, known ?? time)
    }
}
