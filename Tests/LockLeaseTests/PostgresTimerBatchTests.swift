// Claims and ends of several jobs' timers that share a transaction on PostgreSQL.

import LockLease
import Postgres
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PostgresStore

@Suite(.tags(.integration))
struct PostgresTimerBatchTests {
    private typealias Outcome = Result<TimerOutcome, StoreError>

    private let server: PostgresFixture
    private let flow: FlowFixture
    private let names = ["a", "b", "c"]

    init() async throws {
        let server = try PostgresFixture { $0.lockTimeout = .milliseconds(200) }
        let fixture = try StoreFixture { _ in StorePair(store: server.store, other: server.other) }
        self.server = server
        let pooled: Value = ["pool": "db"]
        flow = try await FlowFixture(
            on: fixture,
            ["a": [:], "b": [:], "c": [:], "p": pooled, "q": pooled]
        )
    }

    /// Sets a timer of the job `name` for each of `seconds`, counted from now.
    private func set(_ seconds: [Int64], of name: String, payload: String = "") async throws {
        try await set(seconds, of: #require(flow.jobs[name]), payload: payload)
    }

    private func set(_ seconds: [Int64], of job: ObjectRecord, payload: String = "") async throws {
        let changes = seconds.enumerated().map { index, second in
            var setting = TimerSetting(.at(StoreFixture.at(second)), requestToken: 1)
            setting.data.payload = payload
            return TimerChange(.set(setting), TimerKey("\(index)"))
        }
        let action = TimerOrder.Action.change(changes, revision: job.revision, capacity: .max)
        _ = try await server.other.timers(TimerOrder(action, of: job.uid), posting: [])
    }

    private func claim(_ name: String, by session: SessionID? = nil) throws -> TimerOrder {
        claim(try #require(flow.jobs[name]), by: session)
    }

    private func claim(_ job: ObjectRecord, by session: SessionID? = nil) -> TimerOrder {
        let nonce = ClaimNonce(.random(in: 0 ... .max))
        let claim = TimerClaim(
            by: session ?? flow.session,
            revision: job.revision,
            nonce: nonce,
            limit: 9
        )
        return TimerOrder(.claim(claim), of: job.uid)
    }

    private func ends(of outcome: Outcome) throws -> TimerOrder {
        let grants = try outcome.get().grants
        let ends = try grants.map { grant in
            TimerEnd(
                Completion(
                    run: grant.run,
                    fence: grant.fence,
                    state: .succeeded,
                    ending: .unexplained
                ),
                of: try #require(grant.cause.timer)
            )
        }
        return TimerOrder(.finish(ends), of: try #require(grants.first).key.job)
    }

    /// Executes `orders` as if all had arrived while their thread was busy.
    private func execute(_ orders: [TimerOrder]) async -> [Outcome] {
        guard !orders.isEmpty else { return [] }
        // An order that could not share the transaction has no outcome yet, and is sent again.
        let first = await server.store.execute(sharing: orders)
        var later = await execute(zip(orders, first).filter { $1 == nil }.map(\.0))
        return first.map { $0 ?? later.removeFirst() }
    }

    /// How many different transactions last wrote the timers that are in `state`.
    private func commits(of state: TimerState) throws -> Int64? {
        let sql = "SELECT count(DISTINCT xmin::text) FROM timer WHERE state=\(state.code)"
        return try server.connection().run([.once(sql)], until: PostgresFixture.soon)[0].first?
            .integer(0)
    }

    /// How many timers of the jobs `a`, `b` and `c` are in `state`.
    private func counts(_ state: TimerState) async throws -> [Int] {
        let summary = try await server.other.timerSummary()
        return names.map { summary.jobs[UID("uid-\($0)")]?.counts[state] ?? 0 }
    }

    @Test func `each job gets its own timers, counts and next time from one commit`() async throws {
        try await set([0, 0, 0, 7], of: "a")
        try await set([0], of: "b")
        try await set([0, 0, 3], of: "c")
        let claimed = await execute(try ["c", "a", "b"].map { try claim($0) })
        let outcomes = try claimed.map { try $0.get() }
        #expect(outcomes.map { $0.grants.map(\.key.job.text) }.joined().count == 6)
        #expect(
            outcomes.map { Set($0.grants.map(\.key.job.text)) } == [
                ["uid-c"], ["uid-a"], ["uid-b"],
            ]
        )
        #expect(outcomes.map(\.next) == [StoreFixture.at(3), StoreFixture.at(7), nil])
        #expect(try await counts(.running) == [3, 1, 2])
        #expect(try commits(of: .running) == 1)

        let ended = await execute(try claimed.map(ends))
        #expect(try ended.map { try $0.get().ends.count } == [2, 3, 1])
        #expect(try await counts(.done) == [3, 1, 2])
        #expect(try await counts(.waiting) == [1, 0, 1])
        #expect(try commits(of: .done) == 1)
    }

    @Test func `two claims of one job, or of two sessions, are not combined`() async throws {
        for name in names { try await set([0], of: name) }
        let orders = [
            try claim("a"), try claim("a"), try claim("b", by: SessionID(99)), try claim("c"),
        ]
        let outcomes = await execute(orders).map { $0.map(\.grants.count) }
        #expect(outcomes == [.success(1), .success(0), .failure(.sessionLost), .success(1)])
    }

    @Test func `jobs get the slots of their pool in request order`() async throws {
        let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")
        try await server.other.post([PoolLimit.write(3, for: pool)])
        for name in ["p", "q"] { try await set([0, 0, 0, 0], of: name) }
        // Only in the second round does the store know beforehand that the jobs are in a pool.
        var running = await execute([try claim("q"), try claim("p")])
        #expect(try running.map { try $0.get().grants.count } == [3, 0])
        _ = await execute([try ends(of: running[0])])
        running = await execute([try claim("q"), try claim("p")])
        // "q" takes its last timer, and "p" the other two of the three slots.
        #expect(try running.map { try $0.get().grants.count } == [1, 2])
        #expect(try commits(of: .running) == 1)
        _ = await execute(try running.map(ends))
        #expect(try await server.other.ledger(TimerUsage.key(pool: pool)) == nil)
    }

    @Test(arguments: [RunQuota(running: 8, starts: nil), RunQuota(running: nil, starts: 6)])
    func `jobs use up their tenant's quota exactly`(quota: RunQuota) async throws {
        try await server.other.post([quota.write(for: "default")])
        for name in names { try await set([0, 0, 0, 0], of: name) }
        let claimed = await execute(try names.map { try claim($0) })
        // Both quotas allow six timers, since timers leave a quarter of `running` to other runs.
        #expect(try claimed.map { try $0.get().grants.count } == [4, 2, 0])
    }

    /// Only `p` needs its tenant's lock, so the claim of the other tenant's job commits separately.
    @Test func `a pool's job does not make a batch lock another tenant`() async throws {
        let policy = StoreFixture.policy(.allow(limit: nil))
        let edit = ObjectEdit(
            key: ObjectKey(tenant: "bank", kind: .job, name: "x"),
            expecting: .any,
            uid: UID("uid-x"),
            change: .put(body: [], policy: policy)
        )
        let job = try await server.other.commit([edit], id: RequestID("x"), author: "ann").records[
            0
        ]
        try await set([0], of: job)
        try await set([0], of: "p")
        let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")
        try await server.other.post([PoolLimit.write(3, for: pool)])
        _ = await execute([try claim("p"), claim(job)])
        #expect(try commits(of: .running) == 2)
    }

    @Test func `a claim that is truncated by its byte limit is repeated at once`() async throws {
        try await set([0, 0, 0, 0, 0, 0], of: "a", payload: String(repeating: "x", count: 60_000))
        try await set([0], of: "b")
        let outcomes = try await execute(names.map { try claim($0) }).map { try $0.get() }
        // The three claims share 512 KiB equally, and the third timer of "a" exhausts its share.
        #expect(outcomes.map(\.grants.count) == [3, 1, 0])
        #expect(outcomes.map(\.next) == [StoreFixture.start, nil, nil])
    }

    /// A timer is large above 64 KiB, so "a" has one commit, and "b" and "c" share the other.
    @Test func `a job with large timers gets separate commits`() async throws {
        try await set([0], of: "a", payload: String(repeating: "x", count: 100_000))
        for name in ["b", "c"] { try await set([0], of: name) }
        let claimed = await execute(try names.map { try claim($0) })
        #expect(try commits(of: .running) == 2)
        _ = await execute(try claimed.map(ends))
        #expect(try commits(of: .done) == 2)
    }

    @Test func `a locked timer fails the ends of its own job only`() async throws {
        for name in names { try await set([0], of: name) }
        let claimed = await execute(try names.map { try claim($0) })
        let holder = try server.connection()
        try holder.execute(
            "BEGIN; SELECT FROM timer WHERE job='uid-b' FOR UPDATE",
            until: PostgresFixture.soon
        )
        let ended = await execute(try claimed.map(ends))
        #expect(ended.map { (try? $0.get()) != nil } == [true, false, true])
        #expect(try await counts(.done) == [1, 0, 1])
        try holder.execute("ROLLBACK", until: PostgresFixture.soon)
    }

    @Test func `a lost reply to the commit leaves every claim unknown, and repeats none`()
        async throws
    {
        for name in names { try await set([0], of: name) }
        server.proxy.loseAnswers(with: "UPDATE 1")
        for outcome in await execute(try names.map { try claim($0) }) {
            await expectFailure(\.isUnknown) { try outcome.get() }
        }
        #expect(server.proxy.lossesLeft == 0)
    }
}
