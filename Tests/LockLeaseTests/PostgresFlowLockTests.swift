// Which calls a commit of flows blocks in PostgreSQL.

import Postgres
import TestSupport
import Testing
import Vocabulary

@testable import LockLease
@testable import PostgresStore

@Suite(.tags(.integration))
struct PostgresFlowLockTests {
    private let postgres: PostgresFixture
    private let flows: FlowFixture
    /// Stands for a member that is in the middle of a commit.
    private let member: Connection

    init() async throws {
        let postgres = try PostgresFixture {
            $0.lockTimeout = .seconds(60)
            $0.callTimeout = .seconds(60)
        }
        var settings = await postgres.other.settings
        let fixture = try StoreFixture { clock in
            settings.clock = { clock.now }
            let store = try PostgresLeaseStore(url: postgres.url, settings: settings)
            return StorePair(store: store, other: store)
        }
        self.postgres = postgres
        flows = try await FlowFixture(
            on: fixture,
            ["a": ["schedule": "* * * * *"], "b": ["after": "a"]]
        )
        member = try postgres.connection()
    }

    /// Has the member begin a transaction with `steps`, and leave it open.
    private func hold(_ steps: [Step]) throws {
        _ = try member.run([Step("BEGIN")] + steps, until: PostgresFixture.soon)
    }

    /// The statements that lock the flows of `tenant`; `identify` loads the key space of the locks.
    private func locks(of tenant: String) async throws -> [Step] {
        _ = try await postgres.other.identify()
        return await postgres.other.flowLocks(of: [tenant])
    }

    /// Waits until one other connection is blocked by the member.
    private func requireWaiter() async throws {
        let waiters = Step(
            """
            SELECT count(*) FROM pg_locks
            WHERE NOT granted AND pg_backend_pid()=ANY(pg_blocking_pids(pid))
            """
        )
        try await requireEventually {
            try member.run([waiters], until: PostgresFixture.soon)[0].first?.integer(0) == 1
        }
    }

    /// Ends `grants` of `a`, and checks that this waits for the member and then makes `b` due.
    ///
    /// `meanwhile` runs during the wait, and must not be blocked.
    private func endWaiting(
        _ grants: [Grant],
        in lane: CommitLane,
        meanwhile: () async throws -> Void = {}
    ) async throws {
        let flows = flows
        async let ended: Void = flows.end(grants, by: flows.fixture.store, in: lane)
        try await requireWaiter()
        try await meanwhile()
        _ = try member.run([Step("COMMIT")], until: PostgresFixture.soon)
        try await ended
        #expect(try await flows.dueJobs() == ["b"])
    }

    /// `visible` counts the later claim's events that can be read while `statement` is uncommitted.
    @Test(arguments: [
        // The first statement only takes a transaction id; the second writes an event.
        ("SELECT pg_current_xact_id()", 1), ("INSERT INTO event(at, body) VALUES(0, '')", 0),
    ])
    func `only a writer of events blocks the event feed`(
        statement: String,
        visible: Int
    ) async throws {
        let store = flows.fixture.store
        let head = try await store.eventHead()
        try hold([Step(statement)])
        _ = try await flows.claimScheduled("a")
        #expect(try await store.events(after: head, limit: 10)?.count == visible)
        _ = try member.run([Step("ROLLBACK")], until: PostgresFixture.soon)
        #expect(try await store.events(after: head, limit: 10)?.count == 1)
    }

    @Test func `another tenant's commit blocks no chain`() async throws {
        try hold(await locks(of: "shop"))
        try await flows.end(
            flows.claimScheduled("a"),
            by: flows.fixture.store,
            in: .flows(tenant: "default")
        )
        #expect(try await flows.dueJobs() == ["b"])
    }

    @Test func `a chain that waits for its tenant blocks no plain job of its process`()
        async throws
    {
        let grants = try await flows.claimScheduled("a")
        try hold(await locks(of: "default"))
        try await endWaiting(grants, in: .flows(tenant: "default")) {
            let plain = try await flows.fixture.put("plain")
            flows.fixture.advance(to: 120)
            let item = flows.fixture.item(plain, from: 60, runs: [120])
            let run = try await flows.fixture.claim(flows.session, item).grant()
            #expect(try await flows.fixture.finish(flows.session, run) == .recorded(retry: nil))
        }
    }

    @Test(arguments: [CommitLane.plain, .flows(tenant: "shop")])
    func `a completion in the wrong lane still takes its own tenant's lock`(
        _ lane: CommitLane
    ) async throws {
        let grants = try await flows.claimScheduled("a")
        try hold(await locks(of: "default"))
        try await endWaiting(grants, in: lane)
    }

    @Test func `a commit of a member of 0.2.0 blocks every chain`() async throws {
        let grants = try await flows.claimScheduled("a")
        _ = try await postgres.other.identify()
        try hold([
            // That release takes this one lock for the flows of all tenants.
            Step("SELECT pg_advisory_xact_lock($1::int4, -3)", [await postgres.other.lockSpace])
        ])
        try await endWaiting(grants, in: .flows(tenant: "default"))
    }

    @Test func `a delivery waits for the same request under its other key`() async throws {
        let job = try #require(flows.jobs["a"])
        // Each order has the other's key as its alias. The shared alias token selects the lock.
        let orders = [("body", "id"), ("id", "body")].map { key, alias -> TimerOrder in
            var setting = TimerSetting(.after(.zero), requestToken: 1)
            setting.alias = TimerSetting.Alias(TimerKey(alias), requestToken: 77)
            let changes = [TimerChange(.set(setting), TimerKey(key))]
            return TimerOrder(.change(changes, revision: job.revision, capacity: 9), of: job.uid)
        }
        _ = try await postgres.other.identify()
        // The member holds the lock of the first order, so the second has to wait.
        let locks = await postgres.other.aliasLocks(for: orders[0])
        try hold([try #require(locks)])
        let store = flows.fixture.store
        async let outcome = store.timers(orders[1], posting: [])
        try await requireWaiter()
        _ = try member.run([Step("COMMIT")], until: PostgresFixture.soon)
        let added = try await outcome.added
        #expect(added == 1)
        // The first order finds the second's timer under its alias, and adds none.
        #expect(try await store.timers(orders[0], posting: []).added == 0)
    }
}

@Suite struct ThreadPoolTests {
    @Test func `calls are spread over no more threads than their width`() {
        let threads = ThreadPool<Int>(limit: 4)
        // The closure would create a thread; `place` is the index of the thread that is chosen.
        let places = (0..<4).map { _ in threads.enter(for: "a", width: 2) { 0 }.place }
        #expect(places == [0, 1, 0, 1])
    }

    @Test func `a tenant keeps its thread, and others share one only beyond the limit`() {
        let threads = ThreadPool<Int>(limit: 2)
        var created = 0
        func enter(_ tenant: String) -> Int {
            threads.enter(for: tenant) {
                created += 1
                return created
            }.place
        }
        // Both threads are taken when "c" comes, so it shares the less busy one.
        #expect(["a", "a", "b", "c"].map(enter) == [0, 0, 1, 1])
        // Both calls of "a" end, which frees its thread for "d".
        for _ in 0..<2 { threads.leave(0, for: "a") }
        #expect(enter("d") == 0)
        #expect(created == 2)
    }
}
