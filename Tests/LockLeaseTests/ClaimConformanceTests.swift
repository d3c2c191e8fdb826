import LockLease
import Testing
import Vocabulary

/// Times are seconds after the fixture's start, and a cursor is how far a job's times are decided.
///
/// `item(job, from: a, runs: [b])` expects the cursor at `a`, by default 0, and moves it to `b`.
/// `claimRun` advances the clock to 60 and claims that time. `.won([])` is a win without runs.
@Suite struct `A claim` {
    @Test(arguments: BackEnd.allCases)
    func `moves the cursor and grants the run`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(body: "{\"task\":1}")
        let grant = try await fixture.claimRun(session, job)
        #expect(grant.key == RunKey(job: job.uid, scheduledTime: StoreFixture.at(60)))
        #expect(grant.fence == FencingToken(1))
        #expect(grant.digest == job.digest)
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.at(60)])
        let run = try #require(await fixture.store.run(grant.run))
        #expect(run.state == .open && run.session == session && run.node == NodeName("a"))
        #expect(run.name == job.key && run.revision == job.revision)
        #expect(run.claimedAt == StoreFixture.at(60))
    }

    @Test(arguments: BackEnd.allCases)
    func `is lost if the cursor does not match, and then changes nothing`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (first, second) = (try await fixture.session("a"), try await fixture.session("b"))
        let job = try await fixture.put()
        _ = try await fixture.claimRun(first, job)
        let writes = try await fixture.store.identify().writes
        let late = try await fixture.claim(second, fixture.item(job, runs: [60]))
        #expect(late == .taken(cursor: StoreFixture.at(60)))
        let behind = try await fixture.claim(second, fixture.item(job, from: -30, runs: [30]))
        #expect(behind == .taken(cursor: StoreFixture.at(60)))
        #expect(try await fixture.store.identify().writes == writes)
    }

    @Test(arguments: BackEnd.allCases)
    func `under an older revision is stale`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let old = try await fixture.put()
        let new = try await fixture.put(body: "[]")
        fixture.advance(to: 60)
        #expect(
            try await fixture.claim(session, fixture.item(old, runs: [60]))
                == .stale(current: new.revision)
        )
        #expect(try await fixture.claim(session, fixture.item(new, runs: [60])).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `ahead of the store's clock is refused as early`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        // The store accepts a claim up to 500 ms before its time.
        fixture.clock.advance(by: .milliseconds(59_499))
        let early = try await fixture.claim(session, fixture.item(job, runs: [60]))
        #expect(early == .early(clock: fixture.clock.now))
        fixture.clock.advance(by: .milliseconds(1))
        #expect(try await fixture.claim(session, fixture.item(job, runs: [60])).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `that skips by a clock ahead of the store's is refused as early`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        fixture.advance(to: 60)
        let range = SkipRange(
            from: StoreFixture.at(0),
            through: StoreFixture.at(60),
            count: 1,
            reason: .window
        )
        var skip = fixture.item(job, runs: [], to: 60, skips: [range])
        // The node decided that the time was missed by a clock that is one hour ahead.
        skip.judgedAt = StoreFixture.at(3_660)
        #expect(try await fixture.claim(session, skip) == .early(clock: StoreFixture.at(60)))
        fixture.advance(to: 3_660)
        #expect(try await fixture.claim(session, skip) == .won([]))
    }

    @Test(arguments: BackEnd.allCases)
    func `of a paused job starts nothing but may record skips`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(isEnabled: false))
        fixture.advance(to: 60)
        #expect(try await fixture.claim(session, fixture.item(job, runs: [60])) == .disabled)
        let range = SkipRange(
            from: StoreFixture.at(0),
            through: StoreFixture.at(60),
            count: 60,
            reason: .paused
        )
        let skip = fixture.item(job, runs: [], to: 60, skips: [range])
        #expect(try await fixture.claim(session, skip) == .won([]))
        #expect(try await fixture.skips(job) == [range])
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.at(60)])
    }

    @Test(arguments: BackEnd.allCases)
    func `of an unknown or deleted job reports it as gone`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        try await fixture.delete()
        fixture.advance(to: 60)
        #expect(try await fixture.claim(session, fixture.item(job, runs: [60])) == .gone)
    }

    @Test(arguments: BackEnd.allCases)
    func `decides each item independently`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let (good, gone) = (try await fixture.put("good"), try await fixture.put("gone"))
        let moved = try await fixture.put("moved")
        try await fixture.delete("gone")
        fixture.advance(to: 60)
        let items = [
            fixture.item(gone, runs: [60]),
            // The cursor is at 0, not at 10.
            fixture.item(moved, from: 10, runs: [60]),
            fixture.item(good, runs: [60]),
        ]
        let outcomes = try await fixture.store.claim(session, id: fixture.request(), items: items)
        #expect(outcomes[0] == .gone)
        #expect(outcomes[1] == .taken(cursor: StoreFixture.start))
        #expect(outcomes[2].grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `that is resent returns its first response`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        let stale = try await fixture.put("stale")
        _ = try await fixture.put("stale", body: "[]")
        let manual = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        fixture.advance(to: 180)
        let items = [
            fixture.item(stale, runs: [60]),
            fixture.item(job, runs: [60, 120]),
            fixture.item(job, manual),
        ]
        let id = fixture.request()
        let first = try await fixture.store.claim(session, id: id, items: items)
        #expect(first[1].grants.map(\.fence) == [FencingToken(1), FencingToken(2)])
        #expect(first[2].grants.map(\.cause) == [.manual(by: "ann")])
        // Neither an edit nor a later claim changes the first answer.
        let edited = try await fixture.put(
            body: "{}  ",
            policy: StoreFixture.policy(.allow(limit: nil))
        )
        _ = try await fixture.claim(session, fixture.item(edited, from: 120, runs: [180]))
        #expect(try await fixture.store.claim(session, id: id, items: items) == first)
        // The first claim made three runs, and the later claim one.
        #expect(try await fixture.store.runs(RunFilter()).count == 4)
    }

    @Test(arguments: BackEnd.allCases)
    func `that won all its items is also remembered`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let jobs = [try await fixture.put("a"), try await fixture.put("b")]
        let manual = try await fixture.store.addManualStart(
            jobs[1].key,
            id: fixture.request(),
            author: "ann"
        )
        fixture.advance(to: 60)
        let items = [fixture.item(jobs[0], runs: [60]), fixture.item(jobs[1], manual)]
        let id = fixture.request()
        let first = try await fixture.store.claim(session, id: id, items: items)
        #expect(first.map(\.grants.count) == [1, 1])
        // The spaces change the job's digest, but the response must keep the original one.
        _ = try await fixture.put("a", body: "{}  ")
        #expect(try await fixture.store.claim(session, id: id, items: items) == first)
        #expect(try await fixture.store.runs(RunFilter()).count == 2)
    }

    @Test(arguments: BackEnd.allCases)
    func `raises the fencing token with every run, whatever its cause`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 1))
        fixture.advance(to: 600)
        let item = fixture.item(job, runs: [60, 120], cause: .catchUp)
        let both = try await fixture.claim(session, item).grants
        try await fixture.finish(session, both[0], as: .failed)
        let retry = try await fixture.claim(session, fixture.item(job, fixture.dueStarts()[0]))
            .grant()
        _ = try await fixture.store.addManualStart(job.key, id: fixture.request(), author: "ann")
        let manual = try await fixture.claim(session, fixture.item(job, fixture.dueStarts()[0]))
            .grant()
        let next = try await fixture.claim(session, fixture.item(job, from: 120, runs: [180]))
            .grant()
        let fences = both.map(\.fence) + [retry.fence, manual.fence, next.fence]
        #expect(fences == (1...5).map { FencingToken($0) })
    }

    @Test(arguments: BackEnd.allCases)
    func `is visible to all processes at once`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let grant = try await fixture.claimRun(session, job)
        #expect(try await fixture.other.cursors(of: [job.uid]) == [job.uid: StoreFixture.at(60)])
        #expect(try await fixture.other.run(grant.run)?.state == .open)
    }
}
