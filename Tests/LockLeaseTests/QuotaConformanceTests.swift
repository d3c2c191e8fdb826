import LockLease
import Testing
import Vocabulary

@Suite struct `A tenant's quota` {
    @Test(arguments: BackEnd.allCases)
    func `counts runs that predate it, and frees room when one ends or is lost`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, job) = (
            try await fixture.session(),
            try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        )
        // Another tenant's quota has no effect.
        try await fixture.other.post([RunQuota(running: 0, starts: 0).write(for: "another")])
        let first = try await fixture.claimRun(session, job)
        try await fixture.other.post([RunQuota(running: 1, starts: nil).write(for: "default")])
        fixture.advance(to: 120)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 60, runs: [120])) == .overQuota
        )
        try await fixture.finish(session, first)
        _ = try await fixture.claimRun(session, job, from: 60, at: 120)
        let start = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        // The open run fills the quota until its session expires and the run is taken over as lost.
        let heir = try await fixture.session("b")
        #expect(try await fixture.claim(heir, fixture.item(job, start)) == .overQuota)
        try await fixture.expire(session)
        _ = try await fixture.store.takeOver(session, by: heir, limit: 10)
        #expect(try await fixture.claim(heir, fixture.item(job, start)).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `of starts applies to a sliding one-hour window`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, job) = (try await fixture.session(), try await fixture.put())
        try await fixture.other.post([RunQuota(running: nil, starts: 1).write(for: "default")])
        try await fixture.finish(session, try await fixture.claimRun(session, job, at: 59))
        // One second less than an hour after the first start.
        fixture.advance(to: 3_658)
        #expect(
            try await fixture.claim(session, fixture.item(job, from: 59, runs: [3_658]))
                == .overQuota
        )
        #expect(try await fixture.store.starts(of: "default", at: fixture.clock.now) == 1)
        // Starts are counted by the minute, until the whole minute is an hour old.
        _ = try await fixture.claimRun(session, job, from: 59, at: 3_660)
    }

    @Test(arguments: BackEnd.allCases)
    func `is filled but not exceeded by concurrent or repeated claims`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (a, b) = (try await fixture.session("a"), try await fixture.session("b"))
        var items: [ClaimItem] = []
        for number in 0..<32 {
            items.append(fixture.item(try await fixture.put("j\(number)"), runs: [60]))
        }
        fixture.advance(to: 60)
        // Each round raises the quota by five, and two nodes claim four jobs each: three are
        // refused.
        for round in 0..<4 {
            try await fixture.other.post([
                RunQuota(running: 5 * (round + 1), starts: nil).write(for: "default")
            ])
            let (ours, theirs) = (
                Array(items[round * 8..<round * 8 + 4]), Array(items[round * 8 + 4..<round * 8 + 8])
            )
            let id = fixture.request()
            async let rival = fixture.other.claim(b, id: fixture.request(), items: theirs)
            let outcomes = try await fixture.store.claim(a, id: id, items: ours)
            #expect(try await (outcomes + rival).count { $0 == .overQuota } == 3)
            // A repeated claim gets the same outcomes and, as the next round shows, uses no quota.
            #expect(try await fixture.store.claim(a, id: id, items: ours) == outcomes)
        }
    }
}
