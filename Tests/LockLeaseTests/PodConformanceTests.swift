import LockLease
import Testing
import Vocabulary

/// Guards against a second Pod beside the first, and a Pod that nobody finds or kills.
@Suite struct `The run of a Pod` {
    private static let spec: Value = [
        "schedule": "* * * * *",
        "pod": ["namespace": "shop", "spec": ["containers": [["name": "a"]]]],
    ]

    /// The open runs that no session owns.
    private func unwatched(_ flow: FlowFixture) async throws -> [RunRecord] {
        var filter = RunFilter()
        filter.session = .unowned
        filter.states = [.open]
        return try await flow.fixture.other.runs(filter)
    }

    /// Adopts the first unwatched run, and returns the new run that continues it.
    ///
    /// Two callers try in turn, and only the first may succeed. The former run must end as
    /// `returned`, and the new one must keep its Pod and its claim time.
    /// and returns the run that continues it.
    private func adopt(_ flow: FlowFixture, by session: SessionID) async throws -> Grant {
        let former = try #require(try await unwatched(flow).first)
        let ids = (1...2).map { _ in RunID(flow.fixture.uniqueName("run-")) }
        for (id, store) in zip(ids, [flow.fixture.store, flow.fixture.other]) {
            _ = try await store.applyFlowOrder(
                .adopt(former.key.job, former.id, as: id, by: NodeName("n2"), session),
                posting: []
            )
        }
        let run = try #require(try await flow.fixture.other.run(ids[0]))
        let closed = try await flow.fixture.store.run(former.id)
        #expect(try await flow.fixture.store.run(ids[1]) == nil)
        #expect(closed?.state == .returned && closed?.values.pod?.successor == run.id)
        #expect(run.claimedAt == former.claimedAt && former.values.pod?.unwatchedSince != nil)
        #expect(
            run.values.pod?.name == former.values.pod?.name
                && run.values.pod?.site.namespace == "shop"
        )
        return Grant(run: run.id, key: run.key, cause: run.cause, fence: run.fence, digest: .zero)
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `outlives its session, and keeps its kill`(_ backEnd: BackEnd, isClosed: Bool) async throws
    {
        let flow = try await FlowFixture(backEnd, ["a": Self.spec])
        let store = flow.fixture.store
        let first = try #require(try await flow.claimScheduled("a").first)
        let heir = try await flow.fixture.session("n2")
        _ = try await store.kill(flow.fixture.killOrder(first.run))
        if isClosed {
            try await store.closeSession(flow.session)
        } else {
            try await flow.fixture.expire(flow.session)
        }
        _ = try await store.takeOver(flow.session, by: heir, limit: 100)
        #expect(try await store.sessions().allSatisfy { $0.openRuns == 0 })
        // This report from the former session is stale, and must not close the run.
        try await flow.end([first])
        let next = try await adopt(flow, by: heir)
        #expect(try await store.renew(heir).kills.map(\.run) == [next.run])
    }

    @Test(arguments: BackEnd.allCases)
    func `keeps its slot and its retries while nodes change`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": Self.spec.with(["retries": 1]), "b": ["after": "a"]]
        )
        var run = try #require(try await flow.claimScheduled("a").first)
        // Either end only leaves the run unwatched: it still blocks overlaps, and nothing is due.
        for (minute, state) in [(Int64(2), RunState.returned), (3, .lost)] {
            try await flow.end([run], as: state)
            #expect(try await flow.claimScheduled("a", minute: minute) == [])
            #expect(try await flow.dueJobs() == [])
            run = try await adopt(flow, by: flow.session)
        }
        // The one retry is still available, and has a second Pod.
        try await flow.end([run], as: .failed)
        try await flow.end(flow.claimDue())
        #expect(try await flow.dueJobs() == ["b"])
        #expect(try await Set(flow.runs("a").map(\.values.pod?.name)).count == 2)
    }

    @Test(arguments: BackEnd.allCases, ["paused", "edited", "deleted"])
    func `is taken over whatever happens to its job`(_ backEnd: BackEnd, fate: String) async throws
    {
        var flow = try await FlowFixture(backEnd, ["a": Self.spec])
        let first = try await flow.claimScheduled("a")
        // The job is paused in every case; an empty spec also replaces the Pod with a command.
        try await flow.put(["a": fate == "edited" ? [:] : Self.spec], paused: "a")
        if fate == "deleted" { _ = try await flow.fixture.delete("a") }
        try await flow.end(first, as: .returned)
        let next = try await adopt(flow, by: flow.session)
        try await flow.end([next])
        #expect(try await flow.fixture.store.run(next.run)?.state == .succeeded)
    }

    @Test(arguments: BackEnd.allCases)
    func `remains one shard of its scheduled time`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": Self.spec.with(["shards": 2]), "b": ["after": "a"]]
        )
        try await flow.claimScheduled("a")
        // The claim of the scheduled time has queued both shards. `b` must wait for the second,
        // although the first ends twice: once as `returned`, and once after its adoption.
        let parts = try await flow.claimDue()
        try await flow.end(parts.prefix(1), as: .returned)
        try await flow.end([adopt(flow, by: flow.session)])
        #expect(try await flow.dueJobs() == [])
        try await flow.end(parts.suffix(1))
        #expect(try await flow.dueJobs() == ["b"])
    }

    @Test(arguments: BackEnd.allCases)
    func `is lost once its Pod is gone`(_ backEnd: BackEnd) async throws {
        let flow = try await FlowFixture(backEnd, ["a": Self.spec.with(["node_loss": "retry(1)"])])
        let run = try #require(try await flow.claimScheduled("a").first)
        var end = Completion(
            run: run.run,
            fence: run.fence,
            state: .lost,
            exit: nil,
            ending: .unexplained,
            retryDelay: .zero
        )
        end.hasNoPod = true
        _ = try await flow.fixture.store.finish(flow.session, completions: [end])
        #expect(try await unwatched(flow) == [])
        #expect(try await flow.claimDue().map(\.key.attempt) == [2])
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `can be abandoned, whether or not a node watches it`(
        _ backEnd: BackEnd,
        isLeft: Bool
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": Self.spec])
        let run = try #require(try await flow.claimScheduled("a").first)
        if isLeft { try await flow.end([run], as: .returned) }
        _ = try await flow.fixture.store.applyFlowOrder(.abandon(run.key.job, run.run), posting: [])
        #expect(try await flow.fixture.other.run(run.run)?.state == .lost)
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `is closed by a restore, and still names its Pod`(
        _ backEnd: BackEnd,
        isLeft: Bool
    ) async throws {
        let flow = try await FlowFixture(backEnd, ["a": Self.spec])
        let grant = try #require(try await flow.claimScheduled("a").first)
        if isLeft { try await flow.end([grant], as: .returned) }
        _ = try await flow.fixture.store.acceptHistory()
        let run = try #require(try await flow.fixture.store.run(grant.run))
        #expect(
            run.state == .lost && run.ending.reason == StoreHistory.reason && run.values.pod != nil
        )
        #expect(try await unwatched(flow) == [])
    }
}
