import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

/// Races between a decision and its write: the request is held back until others have committed.
///
/// A session's `Beat` starts at 0, and rises with each claim and renewal. `expire` succeeds only
/// if it is given the current one.
///
/// Each test covers one condition of a transaction, and was seen to fail without it:
/// - A claim requires an unchanged cursor, policy, calendar and session.
/// - A finish requires an unchanged cursor.
/// - A takeover requires the taker's session.
/// - An expiry requires the session's version.
/// - A commit requires an unchanged head.
/// - Runs are cached no longer than their job.
@Suite(.tags(.integration)) struct `A write in flight` {
    let clock = ManualClock(at: StoreFixture.start)
    let proxy: CuttingProxy
    /// Behind the proxy.
    let slow: EtcdLeaseStore
    let fast: EtcdLeaseStore

    init() throws {
        let server = try EtcdServer.share()
        proxy = try CuttingProxy(to: server.endpoint)
        var settings = server.settings()
        let clock = clock
        settings.clock = { clock.now }
        fast = EtcdLeaseStore(settings)
        settings.endpoints = [proxy.endpoint]
        settings.callTimeout = .seconds(20)
        slow = EtcdLeaseStore(settings)
    }

    /// Creates or edits the object `it`; `id` is both the request id and the body.
    private func put(
        _ id: String,
        policy: ClaimPolicy = StoreFixture.policy(),
        kind: ObjectKind = .job
    ) async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: ObjectKey(tenant: "default", kind: kind, name: "it"),
            expecting: .any,
            uid: UID("uid-\(kind)"),
            change: .put(body: Array(id.utf8), policy: kind == .job ? policy : nil)
        )
        return try await fast.commit([edit], id: RequestID(id), author: "ann").records[0]
    }

    /// A claim of the one `run` that is due 60 seconds after the cursor `from`.
    private func item(
        _ job: ObjectRecord,
        _ run: String,
        from: Int64 = 0,
        by calendars: [ObjectRecord] = []
    ) -> ClaimItem {
        let planned = PlannedRun(
            scheduledTime: StoreFixture.at(from + 60),
            run: RunID(run),
            cause: .schedule
        )
        return ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .scheduledTimes(
                from: StoreFixture.at(from),
                to: StoreFixture.at(from + 60),
                runs: [planned],
                skips: []
            ),
            calendars: calendars.map { CalendarVersion(name: $0.key.name, digest: $0.digest) }
        )
    }

    /// Makes `call` through the proxy, and `others` while its write is held back.
    private func race<Answer: Sendable>(
        _ call: @escaping @Sendable (EtcdLeaseStore) async throws -> Answer,
        against others: () async throws -> Void
    ) async throws -> Answer {
        // Initialize the store first, so that the write that is held back belongs to `call`.
        _ = try await slow.identify()
        proxy.cut("request_put", to: .hold)
        async let answer = call(slow)
        try await requireEventually { proxy.cutCount == 1 }
        try await others()
        proxy.release()
        return try await answer
    }

    @Test func `claims nothing under a revision that has become stale`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await put("1")
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        var edited: ObjectRecord?
        let outcomes = try await race({
            try await $0.claim(session, id: RequestID("claim"), items: items)
        }) { edited = try await put("2") }
        #expect(outcomes == [.stale(current: try #require(edited).revision)])
        #expect(try await fast.run(RunID("run")) == nil)
    }

    @Test func `claims nothing under a calendar that has become stale`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await put("1")
        let calendar = try await put("2", kind: .calendar)
        clock.advance(by: .seconds(60))
        let items = [item(job, "run", by: [calendar])]
        var edited: ObjectRecord?
        let outcomes = try await race({
            try await $0.claim(session, id: RequestID("claim"), items: items)
        }) { edited = try await put("3", kind: .calendar) }
        #expect(outcomes == [.stale(current: try #require(edited).revision)])
    }

    @Test func `claims nothing for a session that has ended meanwhile`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await put("1")
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        await #expect(throws: StoreError.sessionLost) {
            try await race({
                try await $0.claim(session, id: RequestID("claim"), items: items)
            }) {
                let isExpired = try await fast.expire(session, observed: Beat(0))
                #expect(isExpired)
            }
        }
        #expect(try await fast.cursors(of: [job.uid]) == [job.uid: StoreFixture.start])
    }

    @Test
    func `skips a time that was claimed meanwhile, but claims its other items`()
        async throws
    {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let rival = try await fast.openSession(StoreFixture.node("b"), term: .seconds(10))
        let job = try await put("1")
        let edit = ObjectEdit(
            key: StoreFixture.key("other"),
            expecting: .any,
            uid: UID("uid-other"),
            change: .put(body: [], policy: StoreFixture.policy(retries: 1))
        )
        let other = try await fast.commit([edit], id: RequestID("2"), author: "ann").records[0]
        clock.advance(by: .seconds(60))
        let items = [item(job, "run-1"), item(other, "run-2")]
        let outcomes = try await race({
            try await $0.claim(session, id: RequestID("claim"), items: items)
        }) {
            let rivals = [item(job, "run-3")]
            let won = try await fast.claim(rival, id: RequestID("rival"), items: rivals)
            #expect(won.map(\.grants.count) == [1])
        }
        #expect(outcomes[0] == .taken(cursor: StoreFixture.at(60)))
        #expect(outcomes[1].grants.map(\.run) == [RunID("run-2")])
        #expect(try await fast.runs(RunFilter()).map(\.id) == [RunID("run-3"), RunID("run-2")])
        // Asked once more, it has won what it had won.
        let again = try await slow.claim(session, id: RequestID("claim"), items: items)
        #expect(again == outcomes)
        // Each session has made one claim; the repeated request does not count.
        let views = try await fast.sessions()
        #expect(views.map(\.beat) == [Beat(1), Beat(1)])
    }

    @Test func `becomes a late report if the run was taken over meanwhile`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let taker = try await fast.openSession(StoreFixture.node("b"), term: .seconds(10))
        let job = try await put("1", policy: StoreFixture.policy(nodeLoss: .retry(limit: 1)))
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        let claimed = try await slow.claim(session, id: RequestID("claim"), items: items)
        let completion = Completion(
            run: RunID("run"),
            fence: try claimed[0].grant().fence,
            state: .succeeded,
            exit: .code(0),
            ending: .unexplained,
            retryDelay: .zero
        )
        let outcomes = try await race({
            try await $0.finish(session, completions: [completion])
        }) {
            let isExpired = try await fast.expire(session, observed: Beat(1))
            let lost = try await fast.takeOver(session, by: taker, limit: 10)
            #expect(isExpired && lost.count == 1)
        }
        #expect(outcomes == [.recorded(retry: nil)])
        // The late success replaces the loss, and withdraws the retry that the takeover queued.
        #expect(try await fast.run(RunID("run"))?.ending.replacesLoss == true)
        #expect(try await fast.pendingStarts(of: job.uid).isEmpty)
    }

    @Test func `takes nothing over for a session that has ended meanwhile`() async throws {
        let taker = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let dead = try await fast.openSession(StoreFixture.node("b"), term: .seconds(10))
        let job = try await put("1")
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        _ = try await fast.claim(dead, id: RequestID("claim"), items: items)
        _ = try await fast.expire(dead, observed: Beat(1))
        await #expect(throws: StoreError.sessionLost) {
            try await race({
                try await $0.takeOver(dead, by: taker, limit: 10)
            }) { _ = try await fast.expire(taker, observed: Beat(0)) }
        }
        #expect(try await fast.run(RunID("run"))?.state == .open)
    }

    @Test func `overwrites no kill order`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await put("1", policy: StoreFixture.policy(retries: 5))
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        let claimed = try await slow.claim(session, id: RequestID("claim"), items: items)
        let completion = Completion(
            run: RunID("run"),
            fence: try claimed[0].grant().fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        let order = KillOrder(run: RunID("run"), author: "ann", grace: nil, requestedAt: clock.now)
        let outcomes = try await race({
            try await $0.finish(session, completions: [completion])
        }) {
            let killed = try await fast.kill(order)
            #expect(killed?.kill == order)
        }
        // With the order there is no next attempt.
        #expect(outcomes == [.recorded(retry: nil)])
        #expect(try await fast.run(RunID("run"))?.kill == order)
        #expect(try await slow.renew(session).kills.isEmpty)
    }

    @Test func `ignores a cached run whose job has been reloaded`() async throws {
        let session = try await slow.openSession(StoreFixture.node("a"), term: .seconds(10))
        let job = try await put("1", policy: StoreFixture.policy(retries: 5))
        clock.advance(by: .seconds(60))
        let items = [item(job, "run")]
        let claimed = try await slow.claim(session, id: RequestID("claim"), items: items)
        let order = KillOrder(run: RunID("run"), author: "ann", grace: nil, requestedAt: clock.now)
        _ = try await fast.kill(order)
        // This reloads the job, while `slow` has last seen the run without the kill order.
        _ = try await slow.cursors(of: [job.uid])
        let completion = Completion(
            run: RunID("run"),
            fence: try claimed[0].grant().fence,
            state: .succeeded,
            exit: .code(0),
            ending: .unexplained,
            retryDelay: .zero
        )
        let outcomes = try await slow.finish(session, completions: [completion])
        #expect(outcomes == [.recorded(retry: nil)])
        #expect(try await fast.run(RunID("run"))?.kill == order)
        #expect(try await slow.renew(session).kills.isEmpty)
    }

    @Test func `never gives two pending starts the same number`() async throws {
        let job = try await put("1", policy: StoreFixture.policy(.allow(limit: nil)))
        let edit = ObjectEdit(
            key: StoreFixture.key("other"),
            expecting: .any,
            uid: UID("uid-other"),
            change: .put(body: [], policy: StoreFixture.policy())
        )
        _ = try await fast.commit([edit], id: RequestID("2"), author: "ann")
        // Reserving ids is a write too; do it now, so that the start's own write is held back.
        try await slow.reserveStartIDs(for: 1)
        var first: PendingStart?
        let second = try await race({
            try await $0.addManualStart(job.key, id: RequestID("slow"), author: "ann")
        }) {
            first = try await fast.addManualStart(edit.key, id: RequestID("fast"), author: "ann")
        }
        let ids = [try #require(first).id, second.id]
        #expect(ids[0] != ids[1])
        #expect(try await fast.pulse().pendingStarts >= 2)
        #expect(try await fast.dueStarts(perJob: 10).map(\.id) == ids.sorted())
    }

    @Test func `expires no session that was renewed meanwhile`() async throws {
        let session = try await fast.openSession(StoreFixture.node("a"), term: .seconds(10))
        let isExpired = try await race({
            try await $0.expire(session, observed: Beat(0))
        }) { _ = try await fast.renew(session) }
        #expect(!isExpired)
        #expect(try await fast.renew(session).beat == Beat(2))
    }

    @Test func `commits nothing over an edit that came first`() async throws {
        let job = try await put("1")
        let edit = ObjectEdit(
            key: job.key,
            expecting: .version(job.version),
            uid: UID("u"),
            change: .delete
        )
        var edited: ObjectRecord?
        do {
            _ = try await race({
                try await $0.commit([edit], id: RequestID("slow"), author: "bob")
            }) { edited = try await put("2") }
            Issue.record("an edit of another version went through")
        } catch StoreError.conflict(let conflict) {
            #expect(conflict.current == edited)
        }
        #expect(try await fast.changes(after: .zero, limit: 10).count == 2)  // Only the two puts.
    }

    @Test func `opens no second session of one name`() async throws {
        let slowly = StoreFixture.node("a")
        await #expect(throws: StoreError.self) {
            try await race({
                try await $0.openSession(slowly, term: .seconds(10))
            }) { _ = try await fast.openSession(slowly, term: .seconds(10)) }
        }
        #expect(try await fast.sessions().count == 1)
    }

    @Test func `discards the cached backlog when the caches are reset`() async throws {
        _ = try await fast.startOutlook(perJob: 1)
        #expect(await fast.backlogs.revision > 0)
        await fast.resetCaches()
        #expect(await fast.backlogs.revision == 0)
    }
}
