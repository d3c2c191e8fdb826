import LockLease
import Testing
import Vocabulary

@Suite struct `A dry run of claims` {
    private static let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")

    /// What blocks a job's start.
    enum Obstacle: CaseIterable {
        case none, overlap, pause, backoff, cooldown, deletedJobInPool, olderStartInPool, rate
        case runningQuota, startsQuota
    }

    private struct BlockedStart {
        let fixture: StoreFixture
        let session: SessionID

        func put(_ name: String, _ change: (inout Job) -> Void) async throws -> ObjectRecord {
            var job = Job(spec: JobSpec(task: .shell(ShellTask(command: "true"))))
            job.spec.overlap = .allow(limit: nil)
            change(&job)
            return try await fixture.put(name, policy: ClaimPolicy(job))
        }

        @discardableResult
        func queue(_ job: ObjectRecord) async throws -> PendingStart {
            try await fixture.store.addManualStart(job.key, id: fixture.request(), author: "ann")
        }

        @discardableResult
        func run(_ job: ObjectRecord) async throws -> Grant {
            try await fixture.claim(session, fixture.item(job, queue(job))).grant()
        }

        /// Makes a job with a waiting start, and returns it with the expected refusal.
        func arrange(_ obstacle: Obstacle) async throws -> (ObjectRecord, ClaimRefusal?) {
            let isPooled = [.deletedJobInPool, .olderStartInPool, .rate].contains(obstacle)
            func configure(_ job: inout Job) {
                job.spec.flow.pool = isPooled ? "db" : nil
                job.spec.retries.limit = 1
                if obstacle == .overlap { job.spec.overlap = .queue }
                if obstacle == .cooldown { job.spec.flow.cooldown = .seconds(90) }
            }
            var job = try await put("job", configure)
            let other = try await put("other", configure)
            let rate = try #require(StartRate("1/h"))
            let quota = RunQuota(
                running: obstacle == .runningQuota ? 1 : nil,
                starts: obstacle == .startsQuota ? 1 : nil
            )
            // The pool has one slot, except when its rate of one start an hour is to be the limit.
            try await fixture.store.post([
                PoolLimit.write(obstacle == .rate ? 9 : 1, for: pool), quota.write(for: "default"),
                PoolLimit.write(rate: obstacle == .rate ? rate : nil, for: pool),
            ])
            switch obstacle {
            case .none: break
            case .overlap: try await run(job)
            case .olderStartInPool: try await queue(other)
            case .deletedJobInPool, .rate, .runningQuota, .startsQuota: try await run(other)
            // Here the waiting start is the retry of a failed run.
            case .pause, .backoff, .cooldown:
                let delay: Duration = obstacle == .backoff ? .seconds(60) : .zero
                try await fixture.finish(session, run(job), as: .failed, retryDelay: delay)
                if obstacle == .pause {
                    job = try await put("job") { $0.pause = Pause(reason: "", since: .epoch) }
                    return (job, .paused)
                }
                return (job, obstacle == .backoff ? .notDue : .cooldown(until: StoreFixture.at(90)))
            }
            if obstacle == .deletedJobInPool { try await fixture.delete("other") }
            try await queue(job)
            let refusals: [Obstacle: ClaimRefusal] = [
                .overlap: .overlap, .deletedJobInPool: .fullPool("db", limit: 1),
                .olderStartInPool: .reservedPool("db", limit: 1),
                .rate: .poolRate("db", rate, until: StoreFixture.at(3_600)),
                .runningQuota: .runningQuota(limit: 1), .startsQuota: .startsQuota(limit: 1),
            ]
            return (job, refusals[obstacle])
        }
    }

    @Test(arguments: BackEnd.allCases, Obstacle.allCases)
    func `names the rule by which the claim is refused`(
        _ backEnd: BackEnd,
        _ obstacle: Obstacle
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let blockedStart = BlockedStart(fixture: fixture, session: try await fixture.session())
        // A long backlog of another job must not hide the start.
        let backlog = try await blockedStart.put("backlog") { $0.spec.overlap = .forbid }
        let times = (1...2 * ClaimQuery.startLimit).map { StoreFixture.at(Int64($0) - 1_000) }
        let order = BackfillOrder(job: backlog.key, scheduledTimes: times)
        _ = try await fixture.store.backfill(order, id: fixture.request(), author: "ann")
        let (job, expected) = try await blockedStart.arrange(obstacle)

        let writes = try await fixture.store.identify().writes
        let query = ClaimQuery(jobs: [job.uid, backlog.uid, UID("none")], pools: [Self.pool])
        let dryRun = try await fixture.store.dryRunClaims(query)
        // A dry run writes nothing, omits the unknown job, and shows only a backlog's first start.
        #expect(try await fixture.store.identify().writes == writes)
        #expect(
            dryRun.jobs.count == 2
                && dryRun.jobs[backlog.uid]?.starts.map(\.pendingStart.key.scheduledTime) == [
                    times[0]
                ]
        )
        let start = try #require(dryRun.jobs[job.uid]?.starts.first)
        #expect(start.refusal == expected)
        // Only in these two cases does a run of "other" hold a slot of the pool.
        let used = [.deletedJobInPool, .rate].contains(obstacle) ? 1 : 0
        #expect(dryRun.pools[Self.pool]?.used == used)
        #expect(try await fixture.store.runs(inPool: Self.pool).count == used)
        // Only a retry counts as a repetition; manual starts and the backfill do not.
        let repetitions = try await fixture.store.waitingRepetitions(of: [job.uid, backlog.uid])
        #expect(repetitions == (start.pendingStart.key.attempt > 1 ? [start.pendingStart] : []))
        // A real claim must agree with the dry run.
        let outcome = try await fixture.claim(
            blockedStart.session,
            fixture.item(job, start.pendingStart)
        )
        #expect(outcome.grants.isEmpty == (expected != nil))
    }

    @Test(arguments: BackEnd.allCases)
    func `covers scheduled times and timers`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let blockedStart = BlockedStart(fixture: fixture, session: try await fixture.session())
        let (plain, _) = try await blockedStart.arrange(.runningQuota)
        let query = ClaimQuery(jobs: [plain.uid], timers: [plain.uid])
        let found = try await fixture.store.dryRunClaims(query).jobs[plain.uid]
        #expect(
            found?.schedule == .runningQuota(limit: 1) && found?.timers == .runningQuota(limit: 1)
        )
    }
}
