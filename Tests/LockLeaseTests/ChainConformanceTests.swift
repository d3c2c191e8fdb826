import LockLease
import Testing
import Vocabulary

@Suite struct `A chain` {
    /// `b` and `c` follow `a`, and `d` follows both.
    ///
    /// `alarm` runs if `c` fails, and `tidy` runs however `d` ends, even if it is skipped.
    private let diamond: [String: Value] = [
        "a": [:], "b": ["after": "a", "retries": 1], "c": ["after": "a"],
        "d": [
            "after": ["b", "c"],
            "shell": ["command": "true", "environment": ["N": "{{after.b.rows}}"]],
        ],
        "alarm": ["after": ["c": "failed"]], "tidy": ["after": ["d": "ended"]],
    ]
    /// `pay` has its own schedule, and waits up to 30 seconds for a success of `a`.
    private let pay: [String: Value] = [
        "a": [:], "pay": ["after": "a", "schedule": "@hourly", "within": "30s"],
    ]

    @Test(arguments: BackEnd.allCases)
    func `starts a job with two parents once, after their last attempts, with the named results`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, diamond)
        flow.claimContext.needsInputs = true
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimDue("b"), as: .failed, ["rows": "1"])
        try await flow.end(flow.claimDue("c"))
        // `b` has a retry left, so `d` still waits. It gets only the result that it names.
        #expect(try await flow.dueJobs() == ["b"])
        try await flow.end(flow.claimDue(), ["rows": "2", "other": "x"])
        let joined = try await flow.claimDue()
        #expect(joined.map(\.inputs) == [["after.b.rows": "2"]])
        #expect(joined.first?.key.scheduledTime == StoreFixture.at(60))
        #expect(try await flow.skips("alarm") == [.after])
    }

    @Test(arguments: BackEnd.allCases)
    func `joins once when two ends race`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a"], "c": ["after": "a"], "d": ["after": ["b", "c"]]]
        )
        for minute: Int64 in 1...5 {
            try await flow.end(flow.claimScheduled("a", minute: minute))
            let ends = try await flow.claimDue().map {
                Completion(
                    run: $0.run,
                    fence: $0.fence,
                    state: .succeeded,
                    exit: nil,
                    ending: .unexplained,
                    retryDelay: .zero
                )
            }
            async let one = flow.fixture.store.finish(flow.session, completions: [ends[0]])
            async let other = flow.fixture.other.finish(flow.session, completions: [ends[1]])
            _ = try await (one, other)
            #expect(try await flow.dueJobs() == ["d"])
            try await flow.end(flow.claimDue())
        }
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `stops after a skip only the jobs that require a success`(_ backEnd: BackEnd) async throws
    {
        let flow = try await FlowFixture(backEnd, diamond)
        try await flow.end(flow.claimScheduled("a"), as: .skipped)
        // The skip spreads to `b`, `c` and `d`. Nothing has failed, so there is nothing to retry.
        #expect(try await flow.dueJobs() == ["tidy"])
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `treats a lost run as a failure`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, diamond)
        try await flow.end(flow.claimScheduled("a"))
        try await flow.claimDue()
        try await flow.fixture.expire(flow.session)
        _ = try await flow.fixture.other.takeOver(
            flow.session,
            by: flow.fixture.session("heir"),
            limit: 10
        )
        // `b` and `c` are lost with their session, so `alarm` is due, and `d` is skipped.
        #expect(try await flow.dueJobs() == ["alarm", "tidy"])
    }

    @Test(arguments: BackEnd.allCases)
    func `retries only what failed and what follows`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, diamond)
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimDue("c"), as: .failed)
        // Two rounds finish the jobs that can still run.
        for _ in 1...2 { try await flow.end(flow.claimDue()) }
        // The first order restarts `c`, the second finds no failure, and `d` and `tidy` follow.
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == ["c"])
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == [])
        for name in ["c", "d", "tidy"] {
            #expect(try await flow.dueJobs() == [name])
            try await flow.end(flow.claimDue())
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `that is killed starts nothing more, until it is retried`(_ backEnd: BackEnd) async throws
    {
        let flow = try await FlowFixture(backEnd, diamond)
        try await flow.end(flow.claimScheduled("a"))
        // At the kill, `b` is running and `c` is waiting to start.
        let open = try await flow.claimDue("b")
        #expect(try await flow.jobsChanged(by: FlowOrder.kill) == ["b", "c"])
        #expect(
            try await flow.fixture.store.renew(flow.session).kills.map(\.run) == open.map(\.run)
        )
        try await flow.end(open, as: .killed)
        #expect(try await flow.dueJobs() == [])
        _ = try await flow.jobsChanged(by: FlowOrder.retry)
        try await flow.end(flow.claimDue())
        #expect(try await flow.dueJobs() == ["d"])
    }

    @Test(arguments: BackEnd.allCases)
    func `skips a paused job, and is backfilled as a whole`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(backEnd, [:])
        try await flow.put(diamond, paused: "c")
        try await flow.end(flow.claimScheduled("a"))
        #expect(try await flow.skips("c") == [.paused])
        // Two rounds finish the jobs that can still run.
        for _ in 1...2 { try await flow.end(flow.claimDue()) }
        try await flow.put(diamond)
        let order = BackfillOrder(
            job: StoreFixture.key("a"),
            scheduledTimes: [StoreFixture.at(60)],
            isRerun: true
        )
        _ = try await flow.fixture.store.backfill(order, id: flow.fixture.request(), author: "ann")
        try await flow.end(flow.claimDue())
        // `b` runs for the second time, and `c`, which was paused before, for the first.
        #expect(try await flow.claimDue().map(\.key.attempt) == [2, 1])
    }

    @Test(arguments: BackEnd.allCases)
    func `holds a scheduled job for the newest scheduled time until within expires`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, pay)
        // Each scheduled time of `pay` waits for the run of `a` at the same time.
        for due in [StoreFixture.at(60), StoreFixture.at(120)] {
            flow.claimContext.lastDue[due] = [UID("uid-a"): due]
        }
        try await flow.claimScheduled("pay")
        #expect(try await flow.dueJobs() == [])
        try await flow.end(flow.claimScheduled("a"))
        try await flow.end(flow.claimDue("pay"))
        try await flow.claimScheduled("pay", minute: 2)
        // `a` has no run at 120 s, and the 30 s of `within` are now over.
        flow.fixture.advance(to: 150)
        #expect(try await flow.claimDue() == [])
        #expect(try await flow.skips("pay") == [.after])
    }

    @Test(arguments: BackEnd.allCases)
    func `counts a run from before the jobs were linked`(_ backEnd: BackEnd) async throws {
        var flow = try await FlowFixture(backEnd, ["a": [:], "pay": [:]])
        try await flow.end(flow.claimScheduled("a"))
        try await flow.put(pay)
        flow.claimContext.lastDue[StoreFixture.at(60)] = [UID("uid-a"): StoreFixture.at(60)]
        try await flow.claimScheduled("pay")
        #expect(try await flow.claimDue().count == 1)
    }

    @Test func `keeps a bounded number of steps, and numbers attempts beyond them`() async throws {
        let flow = try await FlowFixture(.sqlite, ["a": [:], "b": ["after": "a"]])
        for minute: Int64 in 1...103 {
            try await flow.end(flow.claimScheduled("a", minute: minute))
            try await flow.end(flow.claimDue(), as: .failed)
        }
        // Each of the two jobs keeps its newest 100 steps, and one index of them.
        #expect(try await flow.fixture.store.ledger(under: "local/flow/").count == 202)
        // The retry is for the first minute, whose steps are no longer kept.
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == ["b"])
        #expect(try await flow.claimDue().map(\.key.attempt) == [2])
    }
}
