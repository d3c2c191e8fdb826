// Several jobs whose timers wait for the same slots.

import LockLease
import Testing
import Vocabulary

@testable import PeerNode
@testable import Scheduler

@Suite struct `Jobs with a backlog of timers` {
    private var queues = TimerQueues()
    private let now = Moment(wall: TimerNode.start, monotonic: MonotonicInstant(sinceBoot: .zero))
    private let later = TimerNode.start.advanced(by: .seconds(1))

    /// Sends a claim, which `obstacle` holds back until `later`, perhaps after one start.
    ///
    /// A run of the job `released` is recorded as ended before the response arrives.
    private mutating func claim(
        _ job: UID,
        wins: Bool = false,
        heldBy obstacle: TimerOutcome.Obstacle?,
        in places: TimerQueues.CapacityScope = .init(tenant: "shop", pool: "db"),
        meanwhile released: UID? = nil
    ) {
        let draft = TimerClaim(
            by: SessionID(1),
            revision: Position.start.revision,
            nonce: ClaimNonce(1),
            limit: 9
        )
        _ = queues.send(draft, of: job, at: now)
        if let released { queues.release(released, runs: 1) }
        let key = RunKey(job: job, scheduledTime: now.wall)
        let grant = Grant(
            run: RunID("R"),
            key: key,
            cause: .after,
            fence: FencingToken(1),
            digest: .zero
        )
        var outcome = TimerOutcome(obstacle, at: now.wall)
        outcome.next = obstacle == nil ? nil : later
        outcome.grants = wins ? [grant] : []
        queues.recordOutcome(job, outcome, in: places)
    }

    private mutating func due(at clock: Instant) -> [UID] {
        queues.advance(to: clock) { _ in nil }
        return queues.dueJobs.jobs(in: nil)
    }

    @Test mutating func `take turns at claiming first for the only start that a rate allows`() {
        for name in ["a", "b", "c"] { claim(UID(name), heldBy: .rate) }
        var winners = ""
        for _ in 1...6 {
            let order = due(at: later)
            for job in order { claim(job, wins: job == order[0], heldBy: .rate) }
            winners += order[0].text
        }
        #expect(winners == "abcabc")
    }

    @Test mutating func `claim a shared slot before the job that freed it`() {
        claim(UID("a"), wins: true, heldBy: .pool)
        claim(UID("same-pool"), heldBy: .pool)
        claim(UID("same-quota"), heldBy: .quota, in: .init(tenant: "shop", pool: nil))
        claim(UID("other-pool"), heldBy: .pool, in: .init(tenant: "shop", pool: "mail"))
        claim(UID("other-tenant"), heldBy: .quota, in: .init(tenant: "bank", pool: "db"))
        claim(UID("by-rate"), heldBy: .rate)
        queues.release(UID("a"), runs: 1)
        let woken = due(at: now.wall)
        // The end frees the pool `db` and the quota of `shop`. `a` won last, so its turn is last.
        #expect(woken.map(\.text) == ["same-pool", "same-quota", "a"])
    }

    @Test mutating func `are woken by the end of another job's last timer`() {
        claim(UID("last"), wins: true, heldBy: nil)
        claim(UID("waiting"), heldBy: .pool)
        queues.release(UID("last"), runs: 1)
        let woken = due(at: now.wall)
        #expect(woken == [UID("waiting")])
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>)
    func `are indexed in the same order as a full scan would give`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var index = DueTimerJobs()
        var all: [UID: (time: Instant, turn: Int)] = [:]
        let app = AppName("shop", in: "shop")
        func group(of job: UID) -> AppName? { job.text.hasSuffix("0") ? app : nil }
        for step in 0..<500 {
            let clock = now.wall + .seconds(step)
            let job = UID("job-\(Int.random(in: 0..<40, using: &random))")
            let time = clock + .seconds(Int.random(in: -20...40, using: &random))
            let turn = Int.random(in: 0..<5, using: &random)
            // Due jobs are ordered by turn. Here turn 0, one step in five, removes the job instead.
            all[job] = turn == 0 ? nil : (time, turn)
            index.set(job, dueAt: all[job]?.time, turn: turn)
            index.advance(to: clock, group: group)
            let due = all.filter { $1.time <= clock }.map { ($1.turn, $0) }.sorted(by: <).map(\.1)
            #expect(Set(index.groups) == Set(due.map(group)))
            for app in index.groups {
                #expect(index.jobs(in: app) == due.filter { group(of: $0) == app })
            }
            #expect(index.nextTime == all.values.map(\.time).filter { $0 > clock }.min())
        }
    }

    @Test mutating func `claim again at once if room became free while they were claiming`() {
        let (ended, claiming) = (UID("a"), UID("b"))
        // The ended run was in the pool `db` of `shop`. It frees that pool and that quota only.
        let cases: [(TimerOutcome.Obstacle, tenant: String, pool: String, isWoken: Bool)] = [
            (.pool, "shop", "db", true), (.quota, "shop", "mail", true),
            (.pool, "shop", "mail", false), (.quota, "bank", "db", false),
            (.rate, "shop", "db", false),
        ]
        for (obstacle, tenant, pool, isWoken) in cases {
            let scope = TimerQueues.CapacityScope(tenant: tenant, pool: pool)
            queues = TimerQueues()
            // This claim only tells the queues the pool and tenant of the job that will end.
            claim(ended, heldBy: .rate)
            claim(claiming, heldBy: obstacle, in: scope, meanwhile: ended)
            let woken = due(at: now.wall)
            #expect(woken.contains(claiming) == isWoken, "\(obstacle) \(scope)")
            // One end causes only one more claim.
            claim(claiming, heldBy: obstacle, in: scope)
            let again = due(at: now.wall)
            #expect(again.isEmpty)
        }
    }

    @Test mutating func `ask for several timers among many jobs, until a claim finds fewer`() {
        var summary = TimerSummary(at: now.wall)
        for (job, count) in [("one", 1), ("many", 500)] {
            summary.add(count, .waiting, since: now.wall, of: UID(job), named: nil)
        }
        let assignment = TimerAssignment(revision: .zero, buckets: .all)
        for (job, found) in summary.jobs {
            queues.recordOldest(job, oldest: now.wall, of: found, at: now.wall, assignment)
        }
        let before = ["one", "many"].map { queues.burst(of: UID($0)) }
        claim(UID("many"), wins: true, heldBy: .rate)
        // A burst is the expected number of timers plus one, and at most 16. After a claim that
        // wins fewer than its limit (1 of 9), no more timers are expected.
        #expect(before == [2, 16] && queues.burst(of: UID("many")) == 1)
    }

    @Test mutating func `skip timers of a newer build until such a worker connects`() {
        let job = UID("a")
        claim(job, heldBy: .build(through: now.wall))
        var draft = TimerClaim(by: SessionID(1), revision: .zero, nonce: ClaimNonce(2), limit: 1)
        // The newest build is 1, so only a worker of build 0 cannot take the held timers.
        for build in [0, 1] {
            let slots = WorkerSlots(
                app: AppName("shop", in: "shop"),
                build: build,
                handlers: [],
                free: 1
            )
            draft.builds = AvailableBuilds([slots], newest: 1)
            // A claim skips the held timers by beginning after their due time.
            let isSkipping = queues.send(draft, of: job, at: now).earliest > now.wall
            #expect(isSkipping == (build == 0))
        }
    }
}

extension DueTimerJobs {
    fileprivate func jobs(in group: AppName?) -> [UID] {
        (0..<count(in: group)).compactMap { job(at: $0, in: group) }
    }
}
