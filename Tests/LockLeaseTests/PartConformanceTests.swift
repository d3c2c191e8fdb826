import LockLease
import Testing
import Vocabulary

@Suite struct `Shards and pools` {
    @Test func `cancelled shards make no room for further ones`() async throws {
        let flow = try await FlowFixture(.sqlite, ["a": ["shards": 300]])
        try await flow.tick("a")
        let part = try await flow.fixture.due()[0]
        _ = try await flow.fixture.store.cancel(part.id, of: part.key.job, by: "ann")
        #expect(try await flow.take().count == 255)
    }

    @Test(arguments: BackEnd.allCases)
    func `a job ends after all its shards, and a failed shard is retried alone`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a", "shards": "{{after.a.n}}"], "c": ["after": "b"]]
        )
        try await flow.end(flow.tick("a"), ["n": "260"])
        try await flow.take()
        let window = try await flow.take()
        #expect(window.count == 256)
        try await flow.end(window.dropFirst())
        try await flow.end(flow.take())
        try await flow.end(window.prefix(1), as: .failed)
        #expect(try await flow.due() == [])
        #expect(try await flow.applyFlowOrder(FlowOrder.retry) == ["b"])
        let again = try await flow.take()
        #expect(again.map(\.key.shard.description) == ["1/260"])
        try await flow.end(again)
        #expect(try await flow.due() == ["c"])
    }

    @Test(arguments: BackEnd.allCases)
    func `the end of the last shard gives the outcome of the scheduled time`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a", "shards": 3, "retries": 1]]
        )
        try await flow.end(flow.tick("a"))
        try await flow.take()
        let parts = try await flow.take()
        let start = try await flow.fixture.store.eventHead()
        try await flow.end(parts.prefix(1), as: .failed)
        try await flow.end(flow.take(), as: .failed)
        try await flow.end(parts.dropFirst())
        let batches = try #require(try await flow.fixture.other.events(after: start, limit: 20))
        var consequences: [RunConsequence] = []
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
        flow.snapshot.nodes = (1...50).map { NodeName("n\($0)") }
        try await flow.tick("a")
        #expect(try await flow.due().count == 50)
        try await flow.end(flow.take(), as: .failed)
        let own = try await flow.take()
        #expect(own.map(\.cause) == [.shard(on: NodeName("n1"))])
        try await flow.end(own)
        try await flow.tick("a", minute: 2)
        #expect(try await flow.skips("a") == [.overlap])
        flow.fixture.advance(to: 180)
        #expect(try await flow.take().count == 49)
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
        for name in ["a", "b", "c"] { try await flow.tick(name) }
        let first = try await flow.take()
        #expect(first.map(\.key.job.text) == ["uid-b"])
        flow.fixture.advance(to: 70)
        #expect(try await flow.take() == [])
        try await flow.end(first)
        #expect(try await flow.take("a") == [])
        flow.fixture.advance(to: 72)
        #expect(try await flow.take("a").count == 1)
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
        for name in ["a", "b"] { try await flow.tick(name) }
        flow.fixture.advance(to: 62)
        for _ in 1...3 { try await flow.end(flow.take("a")) }
        #expect(try await flow.due() == ["b"])
    }

    @Test(arguments: BackEnd.allCases)
    func `a run on every node waits while its claims name no node`(_ backEnd: BackEnd) async throws
    {
        var flow = try await FlowFixture(backEnd, ["a": ["shards": "nodes"]])
        try await flow.tick("a")
        #expect(try await flow.take().isEmpty)
        #expect(try await flow.skips("a").isEmpty)
        flow.snapshot.nodes = [NodeName("n1")]
        try await flow.take()
        #expect(try await flow.take().map(\.cause) == [.shard(on: NodeName("n1"))])
    }

    @Test(arguments: BackEnd.allCases, [false, true])
    func `killing a pending retry ends the step`(_ backEnd: BackEnd, hasShards: Bool) async throws {
        let spec: Value = hasShards ? ["retries": 1, "shards": 2] : ["retries": 1]
        let flow = try await FlowFixture(backEnd, ["a": spec, "tidy": ["after": ["a": "ended"]]])
        var grants = try await flow.tick("a")
        if hasShards {
            grants = try await flow.take()
            try await flow.end(grants.dropFirst())
        }
        try await flow.end(grants.prefix(1), as: .failed)
        #expect(try await flow.due() == ["a"])
        _ = try await flow.fixture.store.kill(flow.fixture.order(try #require(grants.first).run))
        #expect(try await flow.due() == ["tidy"])
    }
}
