import LockLease
import Testing
import Vocabulary

/// What accepting a restored store does, the same in every back end.
@Suite struct `An accepted history` {
    @Test(arguments: BackEnd.allCases)
    func `begins an epoch that replicas have to reload`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let old = try await fixture.put()
        let before = try await fixture.store.identify()
        let after = try await fixture.store.acceptHistory()
        #expect(after.id == before.id)
        #expect(after.head.revision == Revision(epoch: 2, sequence: old.revision.sequence))
        #expect(after.head.digest == before.head.digest)
        #expect(after.writes > before.writes)
        await #expect(throws: StoreError.compacted(oldest: after.head.revision)) {
            try await fixture.store.changes(after: old.revision, limit: 10)
        }
        let next = try await fixture.put(body: "[]")
        #expect(next.revision == Revision(epoch: 2, sequence: old.revision.sequence + 1))
        let changes = try await fixture.store.changes(after: after.head.revision, limit: 10)
        #expect(changes.map(\.previous) == [after.head])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts nothing that may have run already`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let busy = try await fixture.put(
            "busy",
            policy: StoreFixture.policy(.queue, retries: 3, nodeLoss: .retry(limit: 3))
        )
        let idle = try await fixture.put("idle")
        let run = try await fixture.claimRun(session, busy)
        // At 60 s this claim is early and changes nothing. At 180 s it queues behind the open run.
        let early = fixture.item(busy, from: 60, runs: [60 + 60], to: 120)
        #expect(try await fixture.claim(session, early) == .early(clock: StoreFixture.at(60)))
        #expect(try await fixture.store.pendingStarts(of: busy.uid).isEmpty)
        fixture.advance(to: 180)
        _ = try await fixture.claim(session, fixture.item(busy, from: 60, runs: [120]))
        #expect(try await fixture.store.pendingStarts(of: busy.uid).count == 1)
        _ = try await fixture.store.acceptHistory()
        #expect(try await fixture.store.run(run.run)?.state == .lost)
        #expect(try await fixture.store.pendingStarts(of: busy.uid).isEmpty)
        #expect(try await fixture.store.sessions().map(\.isLive) == [false])
        let now = StoreFixture.at(180)
        #expect(
            try await fixture.store.cursors(of: [busy.uid, idle.uid])
                == [busy.uid: now, idle.uid: now]
        )
        let unknown = SkipRange(from: StoreFixture.start, through: now, count: 0, reason: .history)
        #expect(try await fixture.skips(idle) == [unknown])
        // One skip is for the queued start at 120 s, and one for the times from then until now.
        #expect(try await fixture.skips(busy).map(\.reason) == [.history, .history])
        #expect(try await fixture.skips(busy).first?.through == StoreFixture.at(120))
        // And from here on all is as before.
        let again = try await fixture.session()
        #expect(try await fixture.claimRun(again, busy, from: 180, at: 240).fence > run.fence)
    }

    @Test(arguments: BackEnd.allCases)
    func `reuses no number that the lost history may have issued`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil)))
        let grant = try await fixture.claimRun(session, job)
        let start = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        _ = try await fixture.store.acceptHistory()
        let next = try await fixture.session()
        let fresh = try await fixture.claimRun(next, job, from: 60, at: 120)
        let new = try await fixture.put("new")
        let other = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        // Whatever was lost, it was less than a million of each.
        #expect(next.rawValue > session.rawValue + 1_000_000)
        #expect(fresh.fence.rawValue > grant.fence.rawValue + 1_000_000)
        #expect(other.id.rawValue > start.id.rawValue + 1_000_000)
        #expect(
            try await fixture.claimRun(next, new, from: 120, at: 180).fence.rawValue > 1_000_000
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `refuses claims and results from the old session`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let grant = try await fixture.claimRun(session, job)
        _ = try await fixture.store.acceptHistory()
        fixture.advance(to: 120)
        await #expect(throws: StoreError.sessionLost) {
            try await fixture.claim(session, fixture.item(job, from: 60, runs: [120]))
        }
        #expect(try await fixture.finish(session, grant) == .stale(.lost))
    }
}
