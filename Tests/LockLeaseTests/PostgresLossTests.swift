import LockLease
import Postgres
import PostgresStore
import TestSupport
import Testing
import Vocabulary

/// Connections that break, most of all between a COMMIT and its answer.
///
/// The proxy recognises the answer to a commit by the text `UPDATE 1`.
///
/// Mutations that these tests were seen to catch: an unknown outcome treated as a failure, or
/// resolved by a read or under a new request id; a connection reused before the server was
/// identified; a transaction that continues on another connection than it began on.
@Suite struct `A response lost in transit` {
    @Test(.tags(.integration))
    func `to a claim is recovered by resending the claim`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        for round in 0..<10 {
            let items = [try await fixture.nextItem(job)]
            let id = RequestID("claim-\(round)")
            fixture.proxy.loseAnswers(with: "UPDATE 1")
            await expectFailure(\.isUnknown) {
                try await fixture.store.claim(session, id: id, items: items)
            }
            #expect(fixture.proxy.lossesLeft == 0)
            // Nothing is sent before the server has been identified again.
            await expectFailure(\.isUnavailable) {
                try await fixture.store.claim(session, id: id, items: items)
            }
            _ = try await fixture.store.identify()
            let before = try await fixture.other.identify().writes
            let outcomes = try await fixture.store.claim(session, id: id, items: items)
            #expect(outcomes[0].grants.map(\.fence) == [FencingToken(Int64(round + 1))])
            // The repetition counts as no write. It only raises `touched`, so that there is a
            // commit which a standby has to confirm.
            #expect(try await fixture.other.identify().writes == before)
        }
        #expect(try await fixture.other.runs(RunFilter()).count == 10)
        let touched = try fixture.connection().run(
            [Step("SELECT touched FROM meta")],
            until: .now + .seconds(9)
        )
        #expect(touched[0].first?.integer(0) == 10)
    }

    @Test(.tags(.integration))
    func `is handled the same if the request was lost instead`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        // After these claims, the next takes one round trip, so the lost request has the COMMIT.
        for round in 0..<2 {
            let item = try await fixture.nextItem(job)
            _ = try await fixture.store.claim(session, id: RequestID("\(round)"), items: [item])
        }
        let items = [try await fixture.nextItem(job)]
        fixture.proxy.loseNextQuestion()
        await expectFailure(\.isUnknown) {
            try await fixture.store.claim(session, id: RequestID("lost"), items: items)
        }
        #expect(try await fixture.other.runs(RunFilter()).count == 2)
        _ = try await fixture.store.identify()
        let outcomes = try await fixture.store.claim(session, id: RequestID("lost"), items: items)
        #expect(outcomes[0].grants.count == 1)
        #expect(try await fixture.other.runs(RunFilter()).count == 3)
    }

    @Test(.tags(.integration))
    func `before any commit leaves no unknown outcome`() async throws {
        let fixture = try PostgresFixture()
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let items = [try await fixture.nextItem(job)]
        // A job's first claim takes several round trips, so the lost request has no COMMIT.
        fixture.proxy.loseNextQuestion()
        await expectFailure(\.isUnavailable) {
            try await fixture.store.claim(session, id: RequestID("lost"), items: items)
        }
        // The interrupted transaction must not continue on the new connection.
        _ = try await fixture.store.identify()
        #expect(try await fixture.other.runs(RunFilter()).isEmpty)
    }

    @Test(.tags(.integration))
    func `to a finish, a pending start, a kill or an edit is also recovered by resending`()
        async throws
    {
        let fixture = try PostgresFixture()
        let job = try await fixture.put(policy: StoreFixture.policy(.allow(limit: nil), retries: 1))
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let item = try await fixture.nextItem(job)
        let won = try await fixture.store.claim(session, id: RequestID("1"), items: [item])
        let grant = try won[0].grant()
        let completion = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        let finished = try await fixture.resendingAfterLostAnswer {
            try await $0.finish(session, completions: [completion])
        }
        #expect(finished == [.recorded(retry: PendingStartID(1))])
        #expect(try await fixture.other.pendingStarts(of: job.uid).count == 1)
        let start = try await fixture.resendingAfterLostAnswer {
            try await $0.addManualStart(job.key, id: RequestID("2"), author: "ann")
        }
        #expect(start.id == PendingStartID(2))
        #expect(try await fixture.other.pendingStarts(of: job.uid).count == 2)
        let order = KillOrder(
            run: grant.run,
            author: "ann",
            grace: nil,
            requestedAt: fixture.clock.now
        )
        _ = try await fixture.resendingAfterLostAnswer { try await $0.kill(order) }
        // The kill has cancelled the run's retry, which leaves only the manual start.
        #expect(try await fixture.other.pendingStarts(of: job.uid).map(\.id) == [start.id])
        let edit = ObjectEdit(
            key: StoreFixture.key("other"),
            expecting: .absent,
            uid: UID("u"),
            change: .put(body: [1], policy: StoreFixture.policy())
        )
        let batch = try await fixture.resendingAfterLostAnswer {
            try await $0.commit([edit], id: RequestID("3"), author: "ann")
        }
        #expect(try await fixture.other.pulse().head == batch.position)
        #expect(batch.records[0].version == Version(1))
    }

    @Test(.tags(.integration))
    func `to a renewal costs only that heartbeat`() async throws {
        let fixture = try PostgresFixture()
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        #expect(try await fixture.store.renew(session).beat == Beat(1))
        fixture.proxy.loseAnswers(with: "UPDATE 1")
        await expectFailure(\.isUnknown) { try await fixture.store.renew(session) }
        // The store's other threads also know that the server must be identified first.
        await expectFailure(\.isUnavailable) { try await fixture.store.sessions() }
        await expectFailure(\.isUnavailable) { try await fixture.store.pulse() }
        _ = try await fixture.store.identify()
        // The renewal whose answer was lost was the second heartbeat.
        #expect(try await fixture.store.renew(session).beat == Beat(3))
    }

    @Test(.tags(.integration))
    func `never causes a duplicate, whatever is lost and how often`() async throws {
        let fixture = try PostgresFixture()
        let jobs = [try await fixture.put("a"), try await fixture.put("b")]
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        var random = SeededGenerator(seed: .random(in: 0...UInt64.max))
        var won = 0
        for round in 0..<60 {
            let items = [try await fixture.nextItem(jobs[0]), try await fixture.nextItem(jobs[1])]
            let id = RequestID("claim-\(round)")
            switch Int.random(in: 0..<4, using: &random) {
            case 0: fixture.proxy.loseAnswers(with: "UPDATE 1")
            case 1: fixture.proxy.loseNextQuestion()
            default: break
            }
            var outcomes: [ClaimOutcome]?
            while outcomes == nil {
                do {
                    outcomes = try await fixture.store.claim(session, id: id, items: items)
                } catch {
                    guard error.isUnknown || error.isUnavailable else { throw error }
                    _ = try? await fixture.store.identify()
                }
            }
            won += outcomes?.flatMap(\.grants).count ?? 0
        }
        // Each of the 60 rounds wins one run of each of the two jobs.
        #expect(won == 120)
        var filter = RunFilter()
        filter.limit = 1_000
        let runs = try await fixture.other.runs(filter)
        #expect(runs.count == 120)
        #expect(Set(runs.map(\.key)).count == 120)
        for job in jobs {
            let fences = runs.filter { $0.key.job == job.uid }.map(\.fence.rawValue)
            #expect(fences.sorted() == (1...60).map { Int64($0) })
        }
    }
}

extension PostgresFixture {
    /// Makes a call whose answer is lost, and then the same call again.
    fileprivate func resendingAfterLostAnswer<Answer>(
        _ call: (PostgresLeaseStore) async throws -> Answer
    ) async throws -> Answer {
        proxy.loseAnswers(with: "UPDATE 1")
        await expectFailure(\.isUnknown) { try await call(store) }
        #expect(proxy.lossesLeft == 0)
        _ = try await store.identify()
        return try await call(store)
    }
}
