import LockLease
import Testing
import Vocabulary

/// Guards against a repair that works on another instant, or runs what it should not.
///
/// By default `rerun` refuses a time that has succeeded. `.always` allows that, and
/// `.withoutDownstream` allows it only if no other job has followed the success.
/// `rerun` and `mark` always apply to the first scheduled time, at second 60.
@Suite struct `A repair` {
    /// The chain a → b → c, in which c uses the result `rows` of b.
    private let line: [String: Value] = [
        "a": [:], "b": ["after": "a"],
        "c": [
            "after": "b", "shell": ["command": "true", "environment": ["N": "{{after.b.rows}}"]],
        ],
    ]

    @Test(arguments: BackEnd.allCases)
    func `of a job without a chain is the next attempt of its instant`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": [:]])
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        try await flow.end(flow.claimScheduled("a", minute: 2))
        #expect(try await flow.rerun("a").attempt == 2)
        #expect(try await flow.rerun("a").refusal == .inProgress("a"))
        let again = try await flow.claimDue()
        #expect(
            again.map(\.key) == [
                RunKey(job: UID("uid-a"), scheduledTime: StoreFixture.at(60), attempt: 2)
            ]
        )
        try await flow.end(again)
        #expect(try await flow.rerun("a").refusal == .alreadySucceeded)
    }

    @Test(arguments: BackEnd.allCases)
    func `that is repeated runs the later jobs, not the earlier ones`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, line)
        flow.claimContext.needsInputs = true
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimDue(), ["rows": "1"])
        let last = try await flow.claimDue()
        #expect(try await flow.rerun("b", .always).refusal == .inProgress("c"))
        try await flow.end(last)
        #expect(try await flow.rerun("b", .withoutDownstream).refusal == .alreadySucceeded)
        #expect(try await flow.rerun("b", .always).jobs == ["b"])
        #expect(try await flow.dueJobs() == ["b"])
        try await flow.end(flow.claimDue(), ["rows": "2"])
        let again = try await flow.claimDue()
        #expect(again.map(\.inputs) == [["after.b.rows": "2"]])
        #expect(again.map(\.key.scheduledTime) == [StoreFixture.at(60)])
    }

    @Test(arguments: BackEnd.allCases)
    func `in a dry run changes nothing`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        let order = FlowOrder.rerun(.init(UID("uid-a"), StoreFixture.at(60), .failure, by: "ann"))
        let plan = try await flow.fixture.other.applyFlowOrder(.dryRun(order), posting: [])
        #expect(try await flow.dueJobs() == [])
        #expect(try await flow.fixture.other.applyFlowOrder(order, posting: []) == plan)
        #expect(try await flow.dueJobs() == ["a"])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts no step whose parent has failed`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        #expect(try await flow.rerun("b", .always).refusal == .upstreamNotMet)
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `by hand is recorded once, and passes on only the results that the user gave`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, line)
        flow.claimContext.needsInputs = true
        try await flow.end(flow.claimScheduled("a"))
        let open = try await flow.claimDue()
        #expect(try await flow.mark("b").refusal == .inProgress("b"))
        try await flow.end(open, as: .failed, ["rows": "1", "half": "done"])
        #expect(try await flow.mark("b", ["rows": "7"]).attempt == 2)
        #expect(try await flow.mark("b").refusal == .alreadySucceeded)
        #expect(try await flow.claimDue().map(\.inputs) == [["after.b.rows": "7"]])
        let record = try #require(try await flow.runs("b").first { $0.values.isMarkedOutcome })
        #expect(record.state == .succeeded && record.cause == .manual(by: "ann"))
        #expect(record.values.results == ["rows": "7"] && record.fence > open[0].fence)
    }

    @Test(arguments: BackEnd.allCases)
    func `that skips a step starts only what waits for any end`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a"], "tidy": ["after": ["a": "ended"]]]
        )
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        try await flow.end(flow.claimDue())
        // `tidy` has run after the failure, and is due again after the new outcome.
        _ = try await flow.mark("a", as: .skipped)
        #expect(try await flow.dueJobs() == ["tidy"])
    }

    @Test(arguments: BackEnd.allCases)
    func `runs the failed shards, and all shards if it is repeated`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["shards": 3]])
        try await flow.claimScheduled("a")
        let parts = try await flow.claimDue()
        try await flow.end(parts.prefix(1), as: .failed)
        try await flow.end(parts.dropFirst())
        #expect(try await flow.rerun("a").shards == 1)
        try await flow.end(flow.claimDue())
        // `shards` is set only if some of the shards are rerun. Here the whole job starts again,
        // and claiming that start makes its three shards due.
        #expect(try await flow.rerun("a", .always).shards == nil)
        try await flow.claimDue()
        #expect(try await flow.claimDue().map(\.key.shard.description) == ["1/3", "2/3", "3/3"])
    }

    @Test func `of a time whose steps were pruned uses the results in its run records`()
        async throws
    {
        var flow = try await FlowFixture(.sqlite, line)
        flow.claimContext.needsInputs = true
        // So many scheduled times that the steps of the first are pruned; 100 are kept.
        for minute: Int64 in 1...103 {
            try await flow.end(flow.claimScheduled("a", minute: minute))
            try await flow.end(flow.claimDue(), ["rows": "\(minute)"])
            try await flow.end(flow.claimDue(), as: .failed)
        }
        _ = try await flow.rerun("c")
        #expect(try await flow.claimDue().map(\.inputs) == [["after.b.rows": "1"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `continues through a job that was added later`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(backEnd, ["a": [:], "c": ["after": "a"]])
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimDue())
        try await flow.put(["a": [:], "b": ["after": "a"], "c": ["after": "b"]])
        _ = try await flow.rerun("a", .always)
        // This runs a, and then the new job b.
        for _ in 1...2 { try await flow.end(flow.claimDue()) }
        #expect(try await flow.dueJobs() == ["c"])
    }

    @Test(arguments: BackEnd.allCases)
    func `by a backfill leaves out an instant whose followers still run`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(backEnd, line)
        try await flow.end(flow.claimScheduled("a"))
        try await flow.claimDue()
        for isDryRun in [true, false] {
            let order = BackfillOrder(
                job: StoreFixture.key("a"),
                scheduledTimes: [StoreFixture.at(60)],
                isRerun: true,
                isDryRun: isDryRun
            )
            let verdicts = try await flow.fixture.other.backfill(
                order,
                id: flow.fixture.request(),
                author: "ann"
            )
            #expect(verdicts == [.isInProgress])
        }
    }

    @Test func `of a time whose steps were pruned runs only its failed shard`() async throws {
        let flow = try await FlowFixture(.sqlite, ["a": ["shards": 2, "keep": ["runs": 1_000]]])
        // So many scheduled times that the steps of the first are pruned; 100 are kept.
        for minute: Int64 in 1...102 {
            try await flow.claimScheduled("a", minute: minute)
            let parts = try await flow.claimDue()
            try await flow.end(parts.prefix(1), as: .failed)
            try await flow.end(parts.suffix(1))
        }
        let key = RunKey(job: UID("uid-a"), scheduledTime: StoreFixture.at(60))
        #expect(try await flow.fixture.store.steps(of: [key]) == [nil])
        #expect(try await flow.fixture.store.shardedStep(of: key)?.shards.failed == [1])
        _ = try await flow.rerun("a")
        #expect(try await flow.claimDue().map(\.key.shard.description) == ["1/2"])
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `is followed by the job that was cleaning up after the failure`(
        _ backEnd: BackEnd,
        hasBegun: Bool
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": [:], "tidy": ["after": ["a": "ended"]]])
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        // Whether `tidy` was running or only waiting, it runs once more after the rerun of `a`.
        let tidying = hasBegun ? try await flow.claimDue() : []
        _ = try await flow.rerun("a")
        #expect(try await flow.dueJobs() == ["a"])
        try await flow.end(flow.claimDue())
        if hasBegun { try await flow.end(tidying) }
        try await flow.end(flow.claimDue("tidy"))
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `that is killed restarts no follower`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": [:], "tidy": ["after": ["a": "ended"]]])
        try await flow.end(flow.claimScheduled("a"), as: .failed)
        let tidying = try await flow.claimDue()
        _ = try await flow.rerun("a")
        _ = try await flow.jobsChanged(by: FlowOrder.kill)
        try await flow.end(tidying, as: .killed)
        #expect(try await flow.dueJobs() == [])
    }
}
