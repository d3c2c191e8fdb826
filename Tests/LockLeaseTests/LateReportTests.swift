import Testing
import Vocabulary

@testable import LockLease

/// Closing or taking over a session records its open runs as lost; their reports then come late.
///
/// In these tests, a report of `.returned` says that the task never began.
@Suite struct `The report of a run that was taken over` {
    @Test(arguments: BackEnd.allCases)
    func `is only shown once another attempt has begun`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let (silent, heir) = try await (fixture.session("a"), fixture.session("b"))
        let job = try await fixture.put(policy: StoreFixture.policy(nodeLoss: .retry(limit: 1)))
        let grant = try await fixture.claimRun(silent, job)
        try await fixture.expire(silent)
        let lost = try await fixture.store.takeOver(silent, by: heir, limit: 10)
        #expect(lost.map(\.ending.unconfirmedEnd) == [.nodeSilent])
        let waiting = try #require(try await fixture.dueStarts().first)
        let repetition = try await fixture.claim(heir, fixture.item(job, waiting)).grant()

        // Twice, as after an answer that was lost.
        for _ in 1...2 { #expect(try await fixture.finish(silent, grant) == .stale(.lost)) }
        let run = try #require(try await fixture.other.run(grant.run))
        #expect(run.state == .lost && run.ending.details != nil && run.ending.unconfirmedEnd == nil)
        #expect(run.ending.lateState == .succeeded)
        #expect(run.reason == "node a was lost; its node later reported: succeeded")
        #expect(try await fixture.finish(heir, repetition) == .recorded(retry: nil))
    }

    @Test(arguments: BackEnd.allCases, ["lost", "retry(1)"])
    func `lets the chain continue with its results`(
        _ backEnd: BackEnd,
        nodeLoss: String
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": ["node_loss": .string(nodeLoss)], "b": ["after": "a"]]
        )
        let grants = try await flow.claimScheduled("a")
        try await flow.fixture.store.closeSession(flow.session)
        #expect(try await flow.dueJobs() == (nodeLoss == "lost" ? [] : ["a"]))
        try await flow.end(grants, ["rows": "7"])
        #expect(try await flow.dueJobs() == ["b"])
        #expect(try await flow.runs("a").map(\.state) == [.succeeded])
        #expect(try await flow.runs("a").map(\.values.results) == [["rows": "7"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `gives a run that never began its next attempt`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let grant = try await fixture.claimRun(session, fixture.put())
        try await fixture.store.closeSession(session)
        // The report is sent twice, but adds only one attempt.
        for _ in 1...2 { try await fixture.finish(session, grant, as: .returned) }
        #expect(try await fixture.dueStarts().map(\.key.attempt) == [2])
    }

    @Test(arguments: BackEnd.allCases)
    func `completes a timer that waits for its repetition`(_ backEnd: BackEnd) async throws {
        let timers = try await TimerFixture(backEnd, ["node_loss": "retry(1)"])
        try await timers.set()
        _ = try await timers.claim()
        let attempt = try #require(try await timers.timer().run)
        let loss = Completion(losing: attempt, because: Reasons.endings.nodeLost(attempt.node))
        let success = Completion(
            run: attempt.run,
            fence: attempt.fence,
            state: .succeeded,
            exit: nil,
            ending: .unexplained,
            retryDelay: .zero
        )
        // The loss queues a repetition, and a duplicate of it changes nothing. The late success
        // then completes the timer.
        for (end, state) in [(loss, TimerState.waiting), (loss, .waiting), (success, .done)] {
            _ = try await timers.order(.finish([TimerEnd(end, of: TimerKey("k"))]))
            #expect(try await timers.timer().state == state)
        }
    }

    @Test(arguments: BackEnd.allCases, [1, 3])
    func `lets a step or shard that never began run, and its chain go on`(
        _ backEnd: BackEnd,
        shards: Int64
    ) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": shards > 1 ? ["shards": .integer(shards)] : [:], "b": ["after": "a"]]
        )
        let grants = try await flow.claimScheduled("a") + flow.claimDue("a")
        // Of three shards, the first succeeds. `suffix(2)` is the other two, or the only run.
        if shards > 1 { try await flow.end(grants.prefix(1)) }
        try await flow.fixture.store.closeSession(flow.session)
        #expect(try await flow.skips("b") == [.after])
        for _ in 1...2 { try await flow.end(grants.suffix(2), as: .returned) }
        flow.session = try await flow.fixture.session("heir")
        let again = try await flow.claimDue()
        #expect(again.map(\.key.shard) == grants.suffix(2).map(\.key.shard))
        try await flow.end(again)
        #expect(try await flow.dueJobs() == ["b"])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts nothing once another job follows the loss`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": [:], "b": ["after": ["a": "failed"]]])
        let grants = try await flow.claimScheduled("a")
        try await flow.fixture.store.closeSession(flow.session)
        try await flow.end(grants, as: .returned)
        #expect(try await flow.dueJobs() == ["b"])
        #expect(try await flow.runs("a").map(\.state) == [.lost])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts nothing in a chain that was killed`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a"], "c": ["after": "a"]]
        )
        try await flow.end(flow.claimScheduled("a"))
        let grants = try await flow.claimDue("b")
        try await flow.fixture.store.closeSession(flow.session)
        // The kill affects only `c`, which still waits; the run of `b` is already lost.
        #expect(try await flow.jobsChanged(by: FlowOrder.kill) == ["c"])
        try await flow.end(grants, as: .returned)
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases)
    func `starts no shard beside those of a later time`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": ["shards": 2]])
        let grants = try await flow.claimScheduled("a") + flow.claimDue()
        try await flow.fixture.store.closeSession(flow.session)
        var heir = flow
        heir.session = try await flow.fixture.session("heir")
        // Both shards of the next scheduled time start before the late report arrives.
        #expect(try await (heir.claimScheduled("a", minute: 2) + heir.claimDue()).count == 2)
        try await flow.end(grants, as: .returned)
        #expect(try await flow.dueJobs() == [])
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `leaves the next attempt of a manual start to be withdrawn by a kill`(
        _ backEnd: BackEnd,
        isLate: Bool
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let (session, job) = try await (fixture.session(), fixture.put())
        let start = try await fixture.store.addManualStart(
            job.key,
            id: fixture.request(),
            author: "ann"
        )
        let grant = try await fixture.claim(session, fixture.item(job, start)).grant()
        if isLate { try await fixture.store.closeSession(session) }
        try await fixture.finish(session, grant, as: .returned)
        #expect(try await fixture.dueStarts().map(\.cause) == [.manual(by: "ann")])
        _ = try await fixture.store.kill(fixture.killOrder(grant.run))
        #expect(try await fixture.dueStarts().isEmpty)
    }
}
