import Platform
import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

/// Responses that are lost between etcd and the client: each operation takes effect once.
///
/// Mutations that these tests were seen to catch: a claim's request not remembered; a retry decided
/// afresh; a lost response reported as `unavailable`; an expiry without its nonce; further calls
/// sent before the store was verified.
@Suite(.tags(.integration)) struct `A lost response from etcd` {
    let clock = ManualClock(at: StoreFixture.start)
    let proxy: CuttingProxy
    /// A store that connects through the proxy, and has no timeout.
    let store: EtcdLeaseStore
    /// A store that connects directly, to see what etcd really holds.
    let direct: EtcdLeaseStore
    /// The settings of ``store``.
    let settings: EtcdSettings

    init() throws {
        let server = try EtcdServer.share()
        proxy = try CuttingProxy(to: server.endpoint)
        var settings = server.settings()
        let clock = clock
        settings.clock = { clock.now }
        settings.callTimeout = .forever
        direct = EtcdLeaseStore(settings)
        settings.endpoints = [proxy.endpoint]
        store = EtcdLeaseStore(settings)
        self.settings = settings
    }

    private func job(_ name: String = "job", retries: Int = 0) async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: StoreFixture.key(name),
            expecting: .any,
            uid: UID("uid-\(name)"),
            change: .put(body: [], policy: StoreFixture.policy(retries: retries))
        )
        return try await direct.commit([edit], id: RequestID(name), author: "ann").records[0]
    }

    private func item(_ job: ObjectRecord, from: Int64 = 0, at seconds: Int64) -> ClaimItem {
        let run = PlannedRun(
            scheduledTime: StoreFixture.at(seconds),
            run: RunID("run-\(job.uid)-\(seconds)"),
            cause: .schedule
        )
        return ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: StoreFixture.at(from),
                to: StoreFixture.at(seconds),
                runs: [run],
                skips: []
            )
        )
    }

    /// Makes `call` with its answer lost, and verifies the store again.
    ///
    /// Two answers are dropped, since curl sends a request once more when a kept connection breaks.
    /// A cut selects requests by a word in their JSON: `request_put` is a write, `request_range` a
    /// read in a transaction, and `request_txn` a nested transaction.
    private func loseAnswer(_ call: () async throws -> some Sendable) async throws {
        // Without ids in reserve, the lost answer would be that of the request for ids.
        try await store.reserveStartIDs(for: 1)
        proxy.cut("request_put", times: 2)
        do {
            _ = try await call()
            Issue.record("the answer was not lost")
        } catch StoreError.unknown {
            #expect(proxy.cutCount == 2)
        }
        // Nothing is sent until the store has been verified.
        await #expect(throws: StoreError.self) { try await store.pulse() }
        await #expect(throws: StoreError.self) { try await store.renew(SessionID(1)) }
        _ = try await store.identify()
        _ = try await store.pulse()
    }

    @Test func `that reports no space is not trusted, since the claim was committed`() async throws
    {
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let items = [item(try await job("one"), at: 60)]
        clock.advance(by: .seconds(60))
        let id = RequestID("full")
        proxy.cut("request_put", to: .noRoom)
        do {
            _ = try await store.claim(session, id: id, items: items)
            Issue.record("the claim was told as made")
        } catch StoreError.unknown {
            #expect(proxy.cutCount == 1)
        }
        _ = try await store.identify()
        let outcomes = try await store.claim(session, id: id, items: items)
        _ = try #require(outcomes.first).grant()
        #expect(try await direct.runs(RunFilter()).count == 1)
    }

    @Test func `between two writes of many timers is not reported as if none was set`() async throws
    {
        let job = try await job()
        let changes = (0..<90).map {
            TimerChange(
                .set(TimerSetting(.after(.seconds(60)), requestToken: 1)),
                TimerKey("k\($0)")
            )
        }
        let order = TimerOrder(
            .change(changes, revision: job.revision, capacity: .max),
            of: job.uid
        )
        _ = try await store.identify()
        proxy.cut("request_txn", to: .hold)
        let call = Task { try await store.timers(order, posting: []) }
        try await requireEventually { proxy.cutCount == 1 }
        // The held write succeeds, and the read before the second write fails. A failed read alone
        // would mean that nothing has changed.
        proxy.cut("request_range", times: .max)
        proxy.release()
        do {
            _ = try await call.value
            Issue.record("no answer was lost")
        } catch StoreError.unknown {
            // The 90 timers take two writes, of which only the first was made.
            #expect(try await direct.timerSummary().jobs[job.uid]?.total == 45)
        }
        let again = try await direct.timers(order, posting: [])
        // Repeating the order creates only the 45 timers of the second write.
        #expect(again.responses.count { $0.result == .created } == 45)
    }

    @Test func `to a claim is recovered by its request id, and the run is claimed once`()
        async throws
    {
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let jobs = [try await job("one"), try await job("two")]
        clock.advance(by: .seconds(60))
        let items = jobs.map { item($0, at: 60) }
        let id = RequestID("claim")
        try await loseAnswer { try await store.claim(session, id: id, items: items) }
        let first = try await store.claim(session, id: id, items: items)
        #expect(first.map(\.grants.count) == [1, 1])
        #expect(first.flatMap(\.grants).map(\.fence) == [FencingToken(1), FencingToken(1)])
        #expect(try await store.claim(session, id: id, items: items) == first)
        #expect(try await direct.runs(RunFilter()).count == 2)
        // A claim with another request id finds both times taken.
        let other = try await direct.claim(session, id: RequestID("other"), items: items)
        #expect(
            other == [.taken(cursor: StoreFixture.at(60)), .taken(cursor: StoreFixture.at(60))]
        )
    }

    @Test func `to a finish, an edit or a pending start is the same on a retry`()
        async throws
    {
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await job(retries: 1)
        clock.advance(by: .seconds(60))
        let claimed = try await store.claim(
            session,
            id: RequestID("claim"),
            items: [item(job, at: 60)]
        )
        let grant = try claimed[0].grant()
        let completion = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        try await loseAnswer { try await store.finish(session, completions: [completion]) }
        let finished = try await store.finish(session, completions: [completion])
        let waiting = try await direct.pendingStarts(of: job.uid)
        #expect(waiting.count == 1)
        #expect(finished == waiting.map { .recorded(retry: $0.id) })

        let edit = ObjectEdit(
            key: job.key,
            expecting: .version(job.version),
            uid: UID("other"),
            change: .put(body: [1], policy: StoreFixture.policy())
        )
        let id = RequestID("edit")
        try await loseAnswer { try await store.commit([edit], id: id, author: "ann") }
        let batch = try await store.commit([edit], id: id, author: "ann")
        #expect(batch.records[0].version == Version(2))
        #expect(try await direct.pulse().head == batch.position)

        let asked = RequestID("trigger")
        try await loseAnswer { try await store.addManualStart(job.key, id: asked, author: "ann") }
        let start = try await store.addManualStart(job.key, id: asked, author: "ann")
        #expect(try await direct.pendingStarts(of: job.uid).map(\.id).contains(start.id))
        // The retry from above, and one manual start.
        #expect(try await direct.pendingStarts(of: job.uid).count == 2)
    }

    @Test func `that curl retries automatically changes no outcome`() async throws {
        let dead = try await direct.openSession(StoreFixture.node("dead"), term: .seconds(10))
        _ = try await store.identify()
        // Each cut drops one answer. curl resends the request, which finds its work already done.
        proxy.cut("request_put")
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        #expect(proxy.cutCount == 1)
        #expect(try await direct.sessions().map(\.id) == [dead, session])
        proxy.cut("request_put")
        #expect(try await store.expire(dead, observed: Beat(0)) == true)
        #expect(proxy.cutCount == 1)
        let job = try await job()
        clock.advance(by: .seconds(60))
        proxy.cut("request_put")
        let claimed = try await store.claim(
            session,
            id: RequestID("claim"),
            items: [item(job, at: 60)]
        )
        #expect(try claimed[0].grant().fence == FencingToken(1))
        #expect(proxy.cutCount == 1)
    }

    @Test func `that never arrives blocks no renewal`() async throws {
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        _ = try await store.renew(session)
        let items = [item(try await job(), at: 60)]
        clock.advance(by: .seconds(60))
        proxy.cut("mod_revision", to: .silence)
        let claim = Task { try await store.claim(session, id: RequestID("claim"), items: items) }
        defer { claim.cancel() }
        try await requireEventually { proxy.cutCount == 1 }
        // The claim (whose conditions contain `mod_revision`) is now stuck. A renewal that had to
        // wait for it would hang.
        var beats: Set<Beat> = []
        for _ in 0..<20 { beats.insert(try await store.renew(session).beat) }
        #expect(beats.count == 20)
    }

    @Test func `that never arrives ends at the call's timeout`() async throws {
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await job()
        clock.advance(by: .seconds(60))
        let items = [item(job, at: 60)]
        let id = RequestID("claim")
        proxy.cut("mod_revision", to: .silence)
        let impatient: EtcdLeaseStore = try await withGrowingTimeout(from: .seconds(2)) { timeout in
            var settings = settings
            settings.callTimeout = timeout
            let impatient = EtcdLeaseStore(settings)
            let error = await #expect(throws: StoreError.self) {
                try await impatient.claim(session, id: id, items: items)
            }
            // Try again with a longer timeout if this one expired before the claim was sent.
            guard proxy.cutCount == 1 else { return nil }
            #expect(error?.isUnknown == true)
            return impatient
        }
        await eventually("the same store recovers, and finds its claim") {
            _ = try? await impatient.identify()
            let again = try? await impatient.claim(session, id: id, items: items)
            return again?.map(\.grants.count) == [1]
        }
    }
}
