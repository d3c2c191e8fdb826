import LockLease
import Testing
import Vocabulary

@Suite struct `A run` {
    @Test func `appears in the recent runs after every commit, by any process`() async throws {
        let fixture = try StoreFixture(.sqlite)
        let (session, job) = (try await fixture.session(), try await fixture.put())
        let states = {
            try await fixture.store.recentRuns(of: [job.uid], count: 1).runs[job.uid]?.map(\.state)
        }
        #expect(try await states() == nil)
        _ = try await fixture.claimRun(session, job)
        #expect(try await states() == [.open])
        try await fixture.other.closeSession(session)
        #expect(try await states() == [.lost])
    }

    @Test(arguments: BackEnd.allCases)
    func `is finished once, and a repeated report is idempotent`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let grant = try await fixture.claimRun(
            session,
            fixture.put(policy: StoreFixture.policy(retries: 1))
        )
        fixture.clock.advance(by: .seconds(2))
        let first = try await fixture.finish(session, grant, as: .failed)
        guard case .recorded(retry: .some) = first else { throw Missing(what: "a retry") }
        #expect(try await fixture.finish(session, grant, as: .failed) == first)
        #expect(try await fixture.finish(session, grant, as: .succeeded) == .stale(.failed))
        // The run was claimed at 60 s and finished 2 s later.
        let run = try #require(await fixture.store.run(grant.run))
        #expect(
            run.state == .failed && run.exit == .code(1) && run.finishedAt == StoreFixture.at(62)
        )
        #expect(try await fixture.dueStarts().count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `is finished under its own fence only`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let grant = try await fixture.claimRun(session, fixture.put())
        #expect(try await fixture.finish(session, grant, fence: FencingToken(7)) == .stale(.open))
        let stranger = Grant(
            run: RunID("run-nobody"),
            key: grant.key,
            cause: .schedule,
            fence: FencingToken(1),
            digest: .zero
        )
        #expect(try await fixture.finish(session, stranger) == .noSuchRun)
        #expect(try await fixture.store.run(grant.run)?.state == .open)
    }

    @Test(arguments: BackEnd.allCases)
    func `that failed is retried after its delay, up to its retry limit`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(retries: 2))
        var grant = try await fixture.claimRun(session, job)
        for state in [RunState.failed, .timedOut] {
            try await fixture.finish(session, grant, as: state, retryDelay: .seconds(7))
            #expect(try await fixture.dueStarts().isEmpty)
            let next = try #require(await fixture.store.startOutlook(perJob: 1).next)
            #expect(next == fixture.clock.now.advanced(by: .seconds(7)))
            fixture.clock.advance(by: .seconds(7))
            let retry = try #require(await fixture.dueStarts().first)
            #expect(retry.cause == .retry(of: grant.run))
            #expect(retry.key.attempt == grant.key.attempt + 1)
            #expect(retry.key.scheduledTime == StoreFixture.at(60))
            grant = try await fixture.claim(session, fixture.item(job, retry)).grant()
        }
        #expect(try await fixture.finish(session, grant, as: .failed) == .recorded(retry: nil))
        #expect(try await fixture.store.startOutlook(perJob: 1).next == nil)
    }

    @Test(arguments: BackEnd.allCases)
    func `that succeeded or was killed is not retried`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 5))
        let good = try await fixture.claimRun(session, job)
        #expect(try await fixture.finish(session, good) == .recorded(retry: nil))
        let killed = try await fixture.claimRun(session, job, from: 60, at: 120)
        #expect(try await fixture.finish(session, killed, as: .killed) == .recorded(retry: nil))
    }

    @Test(arguments: BackEnd.allCases)
    func `of a deleted job is not retried`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let grant = try await fixture.claimRun(
            session,
            fixture.put(policy: StoreFixture.policy(retries: 5))
        )
        try await fixture.delete()
        #expect(try await fixture.finish(session, grant, as: .failed) == .recorded(retry: nil))
    }

    @Test(arguments: BackEnd.allCases)
    func `has its kill order repeated in every renewal until it has ended`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, stranger) = (try await fixture.session("a"), try await fixture.session("b"))
        let grant = try await fixture.claimRun(session, fixture.put())
        let order = fixture.killOrder(grant.run)
        let pulse = try await fixture.store.pulse().kills
        #expect(try await fixture.store.kill(order)?.kill == order)
        #expect(try await fixture.store.pulse().kills == pulse + 1)
        // A second order changes nothing.
        fixture.clock.advance(by: .seconds(1))
        #expect(try await fixture.store.kill(fixture.killOrder(grant.run))?.kill == order)
        #expect(try await fixture.store.pulse().kills == pulse + 1)
        #expect(try await fixture.store.renew(session).kills == [order])
        #expect(try await fixture.store.renew(session).kills == [order])
        #expect(try await fixture.store.renew(stranger).kills.isEmpty)
        try await fixture.finish(session, grant, as: .killed)
        #expect(try await fixture.store.renew(session).kills.isEmpty)
        #expect(try await fixture.store.kill(fixture.killOrder(RunID("run-nobody"))) == nil)
    }

    @Test(arguments: BackEnd.allCases)
    func `that waits for its retry is ended by removing the retry`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 5))
        let grant = try await fixture.claimRun(session, job)
        try await fixture.finish(session, grant, as: .failed)
        let other = try await fixture.claimRun(session, job, from: 60, at: 120)
        try await fixture.finish(session, other, as: .failed)
        #expect(try await fixture.dueStarts().count == 2)
        let record = try #require(await fixture.store.kill(fixture.killOrder(grant.run)))
        // The run has already ended, so it gets no kill order and only loses its retry.
        #expect(record.state == .failed && record.kill == nil)
        #expect(try await fixture.dueStarts().map(\.cause) == [.retry(of: other.run)])
    }

    @Test(arguments: BackEnd.allCases)
    func `with a kill order is not started again after its node is lost`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (dead, taker) = (try await fixture.session("a"), try await fixture.session("b"))
        let job = try await fixture.put(policy: StoreFixture.policy(nodeLoss: .retry(limit: 5)))
        let grant = try await fixture.claimRun(dead, job)
        _ = try await fixture.store.kill(fixture.killOrder(grant.run))
        try await fixture.expire(dead)
        #expect(try await fixture.store.takeOver(dead, by: taker, limit: 10).count == 1)
        #expect(try await fixture.dueStarts().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `is listed newest first, by page and by filter`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        var grants: [Grant] = []
        for minute: Int64 in 1...5 {
            grants.append(
                try await fixture.claimRun(session, job, from: minute * 60 - 60, at: minute * 60)
            )
        }
        try await fixture.finish(session, grants[1], as: .failed)
        var filter = RunFilter()
        filter.limit = 2
        let first = try await fixture.store.runs(filter)
        #expect(first.map(\.id) == [grants[4].run, grants[3].run])
        filter.before = first.last?.id
        #expect(try await fixture.store.runs(filter).map(\.id) == [grants[2].run, grants[1].run])
        filter = RunFilter()
        filter.states = [.failed, .lost]
        #expect(try await fixture.store.runs(filter).map(\.id) == [grants[1].run])
        filter = RunFilter()
        filter.from = StoreFixture.at(120)
        filter.through = StoreFixture.at(180)
        filter.job = job.uid
        filter.tenant = "default"
        filter.node = NodeName("a")
        filter.session = session
        #expect(try await fixture.store.runs(filter).map(\.id) == [grants[2].run, grants[1].run])
        filter.tenant = "other"
        #expect(try await fixture.store.runs(filter).isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `is kept as long as its job says, and an open one always`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), keep: 2))
        var grants: [Grant] = []
        for minute: Int64 in 1...5 {
            grants.append(
                try await fixture.claimRun(session, job, from: minute * 60 - 60, at: minute * 60)
            )
        }
        // The first run stays open. Of the four that end, the job keeps the newest two.
        for grant in grants.dropFirst() { try await fixture.finish(session, grant) }
        #expect(try await fixture.store.prune(StoreRetention()) == 2)
        let kept = try await fixture.store.runs(RunFilter()).map(\.id)
        #expect(kept == [grants[4].run, grants[3].run, grants[0].run])
        // By default, runs are kept for 30 days.
        fixture.clock.advance(by: .seconds(31 * 86_400))
        _ = try await fixture.store.prune(StoreRetention())
        #expect(try await fixture.store.runs(RunFilter()).map(\.id) == [grants[0].run])
        // The time of a pruned run cannot be claimed again, since the job's cursor is past it.
        let again = try await fixture.claim(session, fixture.item(job, from: 60, runs: [120]))
        #expect(again == .taken(cursor: StoreFixture.at(300)))
    }

    @Test(arguments: BackEnd.allCases)
    func `that failed is kept even when later successes exceed the retention`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), keep: 2))
        var ids: [RunID] = []
        for minute: Int64 in 1...6 {
            let grant = try await fixture.claimRun(
                session,
                job,
                from: minute * 60 - 60,
                at: minute * 60
            )
            ids.append(grant.run)
            try await fixture.finish(session, grant, as: minute <= 3 ? .failed : .succeeded)
        }
        #expect(try await fixture.store.prune(StoreRetention()) == 2)
        // The newest two, and the last two that failed.
        let kept = try await fixture.store.runs(RunFilter()).map(\.id)
        #expect(kept == [ids[5], ids[4], ids[2], ids[1]])
    }

    @Test(arguments: BackEnd.allCases)
    func `of a recreated job gets a higher fencing token`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let old = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        fixture.advance(to: 180)
        let grants = try await fixture.claim(session, fixture.item(old, runs: [60, 120, 180]))
            .grants
        for grant in grants { try await fixture.finish(session, grant) }
        try await fixture.delete()
        // The deleted job's tombstone is kept for 7 days.
        fixture.clock.advance(by: .seconds(8 * 86_400))
        _ = try await fixture.store.prune(StoreRetention())
        #expect(try await fixture.store.object(old.key) == nil)
        let new = try await fixture.put()
        let day: Int64 = 86_400
        let from = 180 + 8 * day
        let next = try await fixture.claimRun(session, new, from: from, at: from + 60)
        #expect(next.fence > grants[2].fence)
    }
}
