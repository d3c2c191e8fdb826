// Webhook deliveries that start a chain, on every store.

import LockLease
import Postgres
import TestSupport
import Testing
import Vocabulary

@Suite struct `A delivery to a job that others follow` {
    private let chain: [String: Value] = [
        "a": ["hook": ["verify": "token", "secret": "s"]], "b": ["after": ["a"]],
    ]

    /// Returns the chain with the deliveries "first" and "second", which came a second apart.
    private func twoDeliveries(to flow: FlowFixture) async throws -> TimerFixture {
        let timers = TimerFixture(flow)
        try await timers.set("first", at: 0)
        try await timers.set("second", at: 1)
        timers.fixture.advance(to: 1)
        return timers
    }

    @Test(arguments: BackEnd.allCases)
    func `starts the chain once, and waits for the one before it`(_ backEnd: BackEnd) async throws {
        let timers = TimerFixture(try await FlowFixture(backEnd, chain))
        var flow = timers.flow
        flow.claimContext.needsInputs = true
        let bodies = ["first", String(repeating: "x", count: TimerData.hookByteLimit), "third"]
        // Each delivery is a timer that is due at once, with the keys k0, k1 and k2.
        for (second, body) in bodies.enumerated() {
            timers.fixture.advance(to: Int64(second))
            try await timers.change(.set(timers.setting(0, body)), "k\(second)")
        }
        #expect(try await timers.claimDue().isEmpty)
        // The first timer has become a pending start of the job `a`, not a run, so the claim above
        // granted nothing. It can no longer be set again or cancelled.
        #expect(try await timers.set("k0") == .kept)
        #expect(try await timers.change(.cancel, "k0") == .started)
        for (number, body) in bodies.enumerated() {
            #expect(try await timers.claimDue().isEmpty)
            #expect(try await flow.dueJobs() == ["a"])
            let grants = try await flow.claimDue("a")
            #expect(grants.map(\.cause) == [.webhook(TimerKey("k\(number)"))])
            #expect(grants.first?.inputs[InputName.payload]?.count == body.count)
            try await flow.end(grants)
            try await flow.end(flow.claimDue("b"))
        }
        #expect(try await flow.dueJobs().isEmpty)
        #expect(try await flow.runs("b").count == 3)
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps its turn at a node that knows only a later one`(_ backEnd: BackEnd) async throws {
        let timers = try await twoDeliveries(to: FlowFixture(backEnd, chain))
        _ = try await timers.claim { claim in
            claim.earliest = StoreFixture.at(1)
            claim = claim.under(nil, leadsChain: true)
        }
        #expect(try await timers.flow.claimDue("a").map(\.cause) == [.webhook(TimerKey("first"))])
    }

    /// A repetition of the delivery locks its row, and so does another node's claim.
    @Test(.tags(.integration))
    func `keeps its turn while its row is locked in PostgreSQL`() async throws {
        let server = try PostgresFixture()
        let fixture = try StoreFixture { _ in StorePair(store: server.store, other: server.other) }
        let timers = try await twoDeliveries(to: FlowFixture(on: fixture, chain))
        server.clock.advance(by: .seconds(1))
        let holder = try server.connection()
        try holder.execute(
            "BEGIN; SELECT FROM timer WHERE key='first' FOR UPDATE",
            until: PostgresFixture.soon
        )
        #expect(try await !timers.claim().hasStartedChains)
        try holder.execute("ROLLBACK", until: PostgresFixture.soon)
        #expect(try await timers.claim().hasStartedChains)
        #expect(try await timers.flow.claimDue("a").map(\.cause) == [.webhook(TimerKey("first"))])
    }

    @Test func `gives a late retry its body, for as long as its timer is kept`() async throws {
        let timers = TimerFixture(try await FlowFixture(.model, chain))
        var flow = timers.flow
        flow.claimContext.needsInputs = true
        var times: [Instant] = []
        // Only 100 steps (a job's state at one scheduled time) are kept, so the first are pruned.
        for second in 0..<110 as Range<Int64> {
            timers.fixture.advance(to: second)
            try await timers.change(.set(timers.setting(0, "body")), "k\(second)")
            try await timers.claimDue()
            let grants = try await flow.claimDue("a")
            times += grants.map(\.key.scheduledTime)
            try await flow.end(grants, as: .failed)
        }
        // Only the first timer is removed, so only its retry lacks the body.
        _ = try await timers.order(.purge(.done, through: StoreFixture.start, limit: 1))
        for (time, body) in [(times[0], nil), (times[1], "body")] {
            let retry = FlowOrder.retry(timers.uid, time, by: "ann")
            _ = try await timers.fixture.store.applyFlowOrder(retry, posting: [])
            let grant = try #require(try await flow.claimDue("a").first)
            #expect(grant.inputs[InputName.payload] == body)
            // The payload is reported as withheld exactly if it is missing.
            #expect((grant.withheld[InputName.payload] == nil) == (body != nil))
            try await flow.end([grant])
        }
    }
}
