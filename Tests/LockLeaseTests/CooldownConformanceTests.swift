import LockLease
import Testing
import Vocabulary

/// Guards against a start that comes too soon after an end, or that never comes.
///
/// Times are in seconds. A label such as `a 120` is a run's job and its scheduled time.
@Suite struct `A job with a cooldown` {
    private static let spec: Value = ["schedule": "* * * * *", "cooldown": "100s"]

    /// A job whose first run has ended at 70 s, so that its cooldown lasts until 170 s.
    private func fixture(
        _ backEnd: BackEnd,
        _ more: [String: Value] = [:],
        ending state: RunState = .succeeded
    ) async throws -> FlowFixture {
        let flow = try await FlowFixture(backEnd, ["a": Self.spec.with(more)])
        try await flow.claimScheduled("a")
        let first = try await flow.claimDue()
        flow.fixture.advance(to: 70)
        try await flow.end(first, as: state)
        return flow
    }

    /// The runs that start at `seconds`.
    ///
    /// It claims twice, since the first claim may only postpone a start or divide it into shards.
    private func starts(at seconds: Int64, _ flow: FlowFixture) async throws -> [Grant] {
        flow.fixture.advance(to: seconds)
        return try await flow.claimDue() + flow.claimDue()
    }

    @Test(arguments: BackEnd.allCases, [1, 2])
    func `starts an instant when the cooldown ends`(_ backEnd: BackEnd, parts: Int) async throws {
        let flow = try await fixture(backEnd, parts == 1 ? [:] : ["shards": .of(parts)])
        #expect(try await flow.claimScheduled("a", minute: 2) == [])
        #expect(try await starts(at: 169, flow) == [])
        let labels = try await starts(at: 170, flow).map(flow.label)
        #expect(labels == Array(repeating: "a 120", count: parts))
    }

    @Test(arguments: BackEnd.allCases, [RunState.failed, .lost])
    func `also delays retries, but no scheduled time behind them`(
        _ backEnd: BackEnd,
        state: RunState
    ) async throws {
        let flow = try await fixture(
            backEnd,
            ["retries": 1, "node_loss": "retry(1)"],
            ending: state
        )
        #expect(try await starts(at: 71, flow) == [])
        // The retry has been postponed to 170 s. While it waits, 120 s is skipped as an overlap.
        #expect(try await flow.dueJobs() == [], "nodes would ask for it all the time")
        try await flow.claimScheduled("a", minute: 2)
        #expect(try await flow.skips("a") == [.overlap])
        let second = try await starts(at: 170, flow)
        #expect(second.map(\.key.attempt) == [2])
        try await flow.end(second, as: state)
        // The only retry is used up, so nothing starts after the second cooldown.
        #expect(try await starts(at: 300, flow) == [], "the count of attempts was lost")
    }

    @Test(arguments: BackEnd.allCases)
    func `does not count a run that never began`(_ backEnd: BackEnd) async throws {
        let flow = try await fixture(backEnd, ending: .returned)
        #expect(try await starts(at: 71, flow).count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `allows a manual start, and counts from its end`(_ backEnd: BackEnd) async throws {
        let flow = try await fixture(backEnd)
        try await flow.claimScheduled("a", minute: 2)
        _ = try await flow.fixture.store.addManualStart(
            StoreFixture.key("a"),
            id: flow.fixture.request(),
            author: "li"
        )
        // The manual run starts and ends at 130 s, which extends the cooldown to 230 s.
        try await flow.end(starts(at: 130, flow))
        #expect(try await starts(at: 229, flow) == [])
        #expect(try await starts(at: 230, flow).map(flow.label) == ["a 120"])
    }

    @Test(arguments: BackEnd.allCases)
    func `spaces a backfill out, in its order`(_ backEnd: BackEnd) async throws {
        let flow = try await fixture(backEnd)
        try await flow.backfill("a", [-120, -60])
        for (time, label) in [(Int64(170), "a -120"), (270, "a -60")] {
            #expect(try await starts(at: time - 1, flow) == [])
            let grants = try await starts(at: time, flow)
            #expect(grants.map(flow.label) == [label])
            try await flow.end(grants)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `alternates a backfill with its schedule`(_ backEnd: BackEnd) async throws {
        let flow = try await fixture(backEnd)
        try await flow.backfill("a", [-120, -60])
        try await flow.claimScheduled("a", minute: 2)
        var labels: [String] = []
        for time in [Int64(170), 270, 370] {
            let grants = try await starts(at: time, flow)
            labels += grants.map(flow.label)
            try await flow.end(grants)
        }
        // After a backfill run, a waiting scheduled time goes next, although it is newer.
        #expect(labels == ["a -120", "a 120", "a -60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `meets a precondition with the run that caused the skip`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": Self.spec, "pay": ["schedule": "* * * * *", "after": "a"]]
        )
        // `pay` at 120 s waits for `a` at 120 s, which is skipped because `long` is still running.
        flow.claimContext.lastDue[StoreFixture.at(120)] = [UID("uid-a"): StoreFixture.at(120)]
        try await flow.claimScheduled("a")
        let long = try await flow.claimDue()
        try await flow.claimScheduled("a", minute: 2)
        _ = try await flow.claim([
            flow.fixture.item(#require(flow.jobs["pay"]), from: 0, runs: [120])
        ]
        )
        #expect(try await flow.claimDue() == [])
        try await flow.end(long)
        #expect(try await flow.claimDue().map(flow.label) == ["pay 120"])
    }

    @Test(arguments: BackEnd.allCases, [spec, ["schedule": "* * * * *", "serial": true]])
    func `releases a retry once the cooldown is shortened or removed`(
        _ backEnd: BackEnd,
        edited: Value
    ) async throws {
        var flow = try await fixture(backEnd, ["cooldown": "30d", "retries": 1], ending: .failed)
        #expect(try await starts(at: 71, flow) == [])
        try await flow.put(["a": edited])
        // Claiming a scheduled time moves the waiting retry of 60 s up to the new cooldown's end.
        try await flow.claimScheduled("a", minute: 2)
        #expect(try await starts(at: 170, flow).map(flow.label) == ["a 60"])
    }

    @Test(arguments: BackEnd.allCases)
    func `applies a shorter cooldown from its next scheduled time`(_ backEnd: BackEnd) async throws
    {
        var flow = try await fixture(backEnd, ["cooldown": "1d"])
        try await flow.claimScheduled("a", minute: 2)
        try await flow.put(["a": Self.spec])
        try await flow.claimScheduled("a", minute: 3)
        // It is now 180 s, so the shortened cooldown is over.
        #expect(try await flow.claimDue().map(flow.label) == ["a 120"])
    }
}
