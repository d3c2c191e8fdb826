import LockLease
import Testing
import Vocabulary

@Suite struct `Shards and pools` {
    @Test func `cancelled shards make no room for further ones`() async throws {
        let flow = try await FlowFixture(.sqlite, ["a": ["shards": 300]])
        try await flow.claimScheduled("a")
        let part = try await flow.fixture.dueStarts()[0]
        _ = try await flow.fixture.store.cancel(part.id, of: part.key.job, by: "ann")
        // At most 256 shards wait or run at a time, and one of those was cancelled.
        #expect(try await flow.claimDue().count == 255)
    }

    @Test(arguments: BackEnd.allCases)
    func `a job ends after all its shards, and a failed shard is retried alone`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a", "shards": "{{after.a.n}}"], "c": ["after": "b"]]
        )
        // The first claim divides the start into shards, of which 256 wait or run at a time.
        try await flow.end(flow.claimScheduled("a"), ["n": "260"])
        try await flow.claimDue()
        let window = try await flow.claimDue()
        #expect(window.count == 256)
        // All but the first succeed, then the remaining four; the first fails last.
        try await flow.end(window.dropFirst())
        try await flow.end(flow.claimDue())
        try await flow.end(window.prefix(1), as: .failed)
        #expect(try await flow.dueJobs() == [])
        #expect(try await flow.jobsChanged(by: FlowOrder.retry) == ["b"])
        let again = try await flow.claimDue()
        #expect(again.map(\.key.shard.description) == ["1/260"])
        try await flow.end(again)
        #expect(try await flow.dueJobs() == ["c"])
    }

    @Test(arguments: BackEnd.allCases)
    func `the end of the last shard gives the outcome of the scheduled time`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a", "shards": 3, "retries": 1]]
        )
        try await flow.end(flow.claimScheduled("a"))
        try await flow.claimDue()  // This only divides the start into shards.
        let parts = try await flow.claimDue()
        let start = try await flow.fixture.store.eventHead()
        // One shard fails, and so does its retry; then the other two succeed.
        try await flow.end(parts.prefix(1), as: .failed)
        try await flow.end(flow.claimDue(), as: .failed)
        try await flow.end(parts.dropFirst())
        let batches = try #require(try await flow.fixture.other.events(after: start, limit: 20))
        var consequences: [RunConsequence] = []
        // The first failure is retried, two ends leave other shards open, and the last one decides.
        for case .ended(_, let consequence) in batches.flatMap(\.events) {
            consequences.append(consequence)
        }
        #expect(consequences == [.attempt, .shardsPending, .shardsPending, .finished(.failed)])
    }

    @Test(arguments: BackEnd.allCases)
    func `one claim writes a shard for each of 50 nodes, and each waits for its node`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": ["shards": "nodes", "retries": 1, "start_deadline": "2m"]]
        )
        flow.claimContext.nodes = (1...50).map { NodeName("n\($0)") }
        try await flow.claimScheduled("a")
        #expect(try await flow.dueJobs().count == 50)
        // The claims come from n1, which gets only its own shard, and then the retry of that.
        try await flow.end(flow.claimDue(), as: .failed)
        let own = try await flow.claimDue()
        #expect(own.map(\.cause) == [.shard(on: NodeName("n1"))])
        try await flow.end(own)
        // The other 49 shards still wait, so the next scheduled time is skipped as an overlap.
        try await flow.claimScheduled("a", minute: 2)
        #expect(try await flow.skips("a") == [.overlap])
        flow.fixture.advance(to: 180)
        // The shards were due at 60 s. After the deadline of two minutes, any node may claim them.
        #expect(try await flow.claimDue().count == 49)
    }

    @Test(arguments: BackEnd.allCases)
    func `a pool gives its slot to the highest priority, unless no node claims that`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            [
                "a": ["pool": "db"], "b": ["pool": "db", "priority": 5],
                "c": ["pool": "db", "priority": 1],
            ]
        )
        try await flow.fixture.other.post([
            PoolLimit.write(1, for: ObjectKey(tenant: "default", kind: .pool, name: "db"))
        ])
        for name in ["a", "b", "c"] { try await flow.claimScheduled(name) }
        let first = try await flow.claimDue()
        #expect(first.map(\.key.job.text) == ["uid-b"])
        flow.fixture.advance(to: 70)
        #expect(try await flow.claimDue() == [])
        // The slot becomes free at 70 s, but `a` cannot have it yet: `c` has a higher priority.
        try await flow.end(first)
        #expect(try await flow.claimDue("a") == [])
        // The free slot was reserved for `c` for two seconds.
        flow.fixture.advance(to: 72)
        #expect(try await flow.claimDue("a").count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `a pool reserves its slot only once for a start that no node claims`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": ["pool": "db", "shards": 3], "b": ["pool": "db", "priority": 5]]
        )
        try await flow.fixture.other.post([
            PoolLimit.write(1, for: ObjectKey(tenant: "default", kind: .pool, name: "db"))
        ])
        for name in ["a", "b"] { try await flow.claimScheduled(name) }
        flow.fixture.advance(to: 62)  // The slot is reserved for `b` for only two seconds.
        for _ in 1...3 { try await flow.end(flow.claimDue("a")) }
        #expect(try await flow.dueJobs() == ["b"])
    }

    @Test(arguments: BackEnd.allCases)
    func `a run on every node waits while its claims name no node`(_ backEnd: BackEnd) async throws
    {
        var flow = try await FlowFixture(backEnd, ["a": ["shards": "nodes"]])
        try await flow.claimScheduled("a")
        #expect(try await flow.claimDue().isEmpty)
        #expect(try await flow.skips("a").isEmpty)
        flow.claimContext.nodes = [NodeName("n1")]
        try await flow.claimDue()  // This only divides the start into shards.
        #expect(try await flow.claimDue().map(\.cause) == [.shard(on: NodeName("n1"))])
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `killing a pending retry ends the step`(_ backEnd: BackEnd, hasShards: Bool) async throws {
        let spec: Value = hasShards ? ["retries": 1, "shards": 2] : ["retries": 1]
        let flow = try await FlowFixture(backEnd, ["a": spec, "tidy": ["after": ["a": "ended"]]])
        var grants = try await flow.claimScheduled("a")
        // With shards, the second succeeds, so that only the first one's retry is pending below.
        if hasShards {
            grants = try await flow.claimDue()
            try await flow.end(grants.dropFirst())
        }
        try await flow.end(grants.prefix(1), as: .failed)
        #expect(try await flow.dueJobs() == ["a"])
        // Killing the failed run cancels its retry, so `a` has ended and `tidy` becomes due.
        _ = try await flow.fixture.store.kill(
            flow.fixture.killOrder(try #require(grants.first).run)
        )
        #expect(try await flow.dueJobs() == ["tidy"])
    }
}
