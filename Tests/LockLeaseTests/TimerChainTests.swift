// Webhook deliveries that start a chain, on every store.

import LockLease
import Testing
import Vocabulary

@Suite struct `A delivery to a job that others follow` {
    @Test(arguments: BackEnd.allCases)
    func `starts the chain once, and waits for the one before it`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(
            backEnd,
            ["hook": ["verify": "token", "secret": "s"]],
            besides: ["b": ["after": ["a"]]]
        )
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

    @Test func `gives a late retry its body, for as long as its timer is kept`() async throws {
        let timers = try await TimerFixture(
            .model,
            ["hook": ["verify": "token", "secret": "s"]],
            besides: ["b": ["after": ["a"]]]
        )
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
