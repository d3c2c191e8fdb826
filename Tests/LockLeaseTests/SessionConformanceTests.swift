import LockLease
import Testing
import Vocabulary

@Suite struct `Sessions` {
    @Test(arguments: BackEnd.allCases)
    func `of one node name live one at a time`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let first = try await fixture.session()
        do {
            _ = try await fixture.session()
            Issue.record("a second session was opened")
        } catch StoreError.nodeNameInUse(let view) {
            #expect(view.id == first)
            // By default, `session()` opens a session of the node "a" with a term of 10 seconds.
            #expect(view.node == StoreFixture.node("a"))
            #expect(view.term == .seconds(10))
            #expect(view.isLive && !view.isGone)
        }
        try await fixture.expire(first)
        #expect(try await fixture.session() > first)
    }

    /// Only a store on the same host can detect that a process is gone.
    @Test(arguments: [BackEnd.model, .sqlite])
    func `are replaced at once when their process is gone`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let dead = try await fixture.other.openSession(StoreFixture.node("a"), term: .seconds(10))
        #expect(try await fixture.store.sessions().map(\.isGone) == [false])
        await fixture.killOtherProcess(dead)
        #expect(try await fixture.store.sessions().map(\.isGone) == [true])
        let next = try await fixture.session()
        #expect(try await fixture.store.sessions().map(\.isLive) == [false, true])
        #expect(next > dead)
    }

    @Test(arguments: BackEnd.allCases)
    func `are renewed by heartbeats, but not after they end`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        #expect(try await fixture.store.renew(session).beat == Beat(1))
        let renewal = try await fixture.store.renew(session)
        #expect(renewal.beat == Beat(2))
        #expect(renewal.head.revision == job.revision)
        try await fixture.store.closeSession(session)
        await #expect(throws: StoreError.sessionLost) { try await fixture.store.renew(session) }
        await #expect(throws: StoreError.sessionLost) {
            try await fixture.store.renew(SessionID(99))
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `expire only if the heartbeat is still the observed one`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        _ = try await fixture.store.renew(session)
        #expect(try await fixture.store.expire(session, observed: Beat(0)) == false)
        #expect(try await fixture.store.expire(session, observed: Beat(1)) == true)
        #expect(try await fixture.store.expire(session, observed: Beat(1)) == false)
        await #expect(throws: StoreError.sessionLost) { try await fixture.store.renew(session) }
    }

    @Test(arguments: BackEnd.allCases)
    func `count a claim as a heartbeat`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        _ = try await fixture.claimRun(session, fixture.put())
        #expect(try await fixture.store.expire(session, observed: Beat(0)) == false)
        let view = try await fixture.store.sessions()[0]
        #expect(view.beat == Beat(1))
        #expect(view.openRuns == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `that are dead claim nothing`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        fixture.advance(to: 60)
        try await fixture.expire(session)
        await #expect(throws: StoreError.sessionLost) {
            try await fixture.claim(session, fixture.item(job, runs: [60]))
        }
        #expect(try await fixture.store.cursors(of: [job.uid]) == [job.uid: StoreFixture.start])
        await #expect(throws: StoreError.sessionLost) {
            try await fixture.store.takeOver(session, by: session, limit: 10)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `lose their open runs when they close`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put(policy: StoreFixture.policy(nodeLoss: .retry(limit: 1)))
        let grant = try await fixture.claimRun(session, job)
        try await fixture.store.closeSession(session)
        try await fixture.store.closeSession(session)  // Closing it again changes nothing.
        let run = try #require(await fixture.store.run(grant.run))
        #expect(run.state == .lost)
        // `claimRun` has moved the clock to second 60.
        #expect(run.finishedAt == StoreFixture.at(60))
        let retry = try #require(await fixture.dueStarts().first)
        #expect(retry.cause == .nodeLoss(of: grant.run))
        #expect(retry.key.attempt == 2)
    }

    @Test(arguments: BackEnd.allCases)
    func `that are dead are taken over run by run`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let dead = try await fixture.session("dead")
        let taker = try await fixture.session("taker")
        let stays = try await fixture.put("stays")
        let again = try await fixture.put(
            "again",
            policy: StoreFixture.policy(nodeLoss: .retry(limit: 1))
        )
        let first = try await fixture.claimRun(dead, stays)
        let second = try await fixture.claimRun(dead, again)
        #expect(try await fixture.store.takeOver(dead, by: taker, limit: 10).isEmpty)
        try await fixture.expire(dead)
        // Runs can be taken only now that the session has expired. The first is not retried.
        let taken = try await fixture.store.takeOver(dead, by: taker, limit: 1)
        #expect(taken.map(\.id) == [first.run])
        #expect(taken.map(\.state) == [.lost])
        #expect(try await fixture.dueStarts().isEmpty)
        let rest = try await fixture.store.takeOver(dead, by: taker, limit: 10)
        #expect(rest.map(\.id) == [second.run])
        #expect(try await fixture.dueStarts().map(\.cause) == [.nodeLoss(of: second.run)])
        #expect(try await fixture.store.takeOver(dead, by: taker, limit: 10).isEmpty)
        // The old owner's report still counts, since the next attempt has not begun.
        #expect(try await fixture.finish(dead, second) == .recorded(retry: nil))
        #expect(try await fixture.dueStarts().isEmpty)
    }

    @Test(arguments: BackEnd.allCases)
    func `keep runs that a takeover excludes, with their grace`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let dead = try await fixture.session("dead")
        let taker = try await fixture.session("taker")
        var spec = JobSpec(task: .shell(ShellTask(command: "true")))
        spec.flow.outageGrace = .seconds(300)
        let patient = try await fixture.put("patient", policy: ClaimPolicy(Job(spec: spec)))
        let plain = try await fixture.put("plain")
        let spared = try await fixture.claimRun(dead, patient)
        let other = try await fixture.claimRun(dead, plain)
        try await fixture.expire(dead)
        let taken = try await fixture.store.takeOver(
            dead,
            by: taker,
            limit: 1,
            sparing: [spared.run]
        )
        #expect(taken.map(\.id) == [other.run])
        #expect(try await fixture.store.run(spared.run)?.values.outageGrace == .seconds(300))
        #expect(try await fixture.finish(dead, spared) == .recorded(retry: nil))
    }

    @Test(arguments: BackEnd.allCases)
    func `that are lost retry a run only as often as its job allows`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let taker = try await fixture.session("taker")
        let job = try await fixture.put(
            policy: StoreFixture.policy(retries: 1, nodeLoss: .retry(limit: 1))
        )
        let dead = try await fixture.session("dead")
        let first = try await fixture.claimRun(dead, job)
        try await fixture.expire(dead)
        _ = try await fixture.store.takeOver(dead, by: taker, limit: 10)
        // The second attempt fails and is retried, since failures and node losses count separately.
        let again = try await fixture.session("dead")
        let second = try await fixture.claim(again, fixture.item(job, fixture.dueStarts()[0]))
            .grant()
        #expect(second.fence > first.fence)
        try await fixture.finish(again, second, as: .failed)
        let third = try await fixture.claim(again, fixture.item(job, fixture.dueStarts()[0]))
            .grant()
        #expect(third.key.attempt == 3)
        #expect(third.cause == .retry(of: second.run))
        // The node dies a second time, but the policy allows only one retry after a node loss.
        try await fixture.expire(again)
        _ = try await fixture.store.takeOver(again, by: taker, limit: 10)
        #expect(try await fixture.dueStarts().isEmpty)
        #expect(try await fixture.store.run(third.run)?.state == .lost)
    }

    @Test(arguments: BackEnd.allCases)
    func `are pruned an hour after their end, and their numbers are never reused`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        try await fixture.store.closeSession(session)
        #expect(try await fixture.store.prune(StoreRetention()) == 0)
        fixture.clock.advance(by: .seconds(3_601))
        #expect(try await fixture.store.prune(StoreRetention()) == 1)
        #expect(try await fixture.store.sessions().isEmpty)
        #expect(try await fixture.session() > session)
    }

    @Test(arguments: BackEnd.allCases)
    func `that expired may still report until they are taken over`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session("a")
        let grant = try await fixture.claimRun(session, fixture.put())
        try await fixture.expire(session)
        let next = try await fixture.session("a")
        // Another session reports for it in vain, even if it is the same node's.
        #expect(try await fixture.finish(next, grant) == .stale(.open))
        #expect(try await fixture.finish(session, grant) == .recorded(retry: nil))
        #expect(try await fixture.store.takeOver(session, by: next, limit: 10).isEmpty)
    }
}
