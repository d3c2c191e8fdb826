import LockLease
import Testing
import Vocabulary

/// Guards against a value that is silently lost or changed between two steps.
@Suite struct `A value in a chain` {
    /// The spec of a job that comes after `a`, and uses the results `names` of it.
    private func follower(reading names: String..., more: Value = [:]) -> Value {
        let variables = zip(0..., names).map { ("V\($0)", Value.string("{{after.a.\($1)}}")) }
        let environment = Value.object(Dictionary(uniqueKeysWithValues: variables))
        return more.with(["after": "a", "shell": ["command": "true", "environment": environment]])
    }

    @Test(arguments: BackEnd.allCases)
    func `that was given to a start reaches the jobs that declare it, and its retry`(
        _ backEnd: BackEnd
    ) async throws {
        let day: Value = ["parameters": ["day": ["default": "all"]]]
        var flow = try await FlowFixture(
            backEnd,
            ["a": day, "b": ["after": "a"], "c": day.with(["after": "b"])]
        )
        flow.claimContext.needsInputs = true
        var parameter = JobParameter()
        parameter.defaultValue = "all"
        let given = [InputName.parameter("day"): "monday"]
        let start = try await flow.fixture.store.addManualStart(
            StoreFixture.key("a"),
            id: flow.fixture.request(),
            author: "ann",
            inputs: given,
            posting: []
        )
        var seen: [[String: String]] = []
        for (name, state) in [("a", RunState.succeeded), ("b", .succeeded), ("c", .failed)] {
            flow.claimContext.parameters = name == "b" ? [:] : ["day": parameter]
            let grants = try await flow.claimDue()
            seen += grants.map(\.inputs)
            try await flow.end(grants, as: state)
        }
        let order = FlowOrder.Rerun(UID("uid-c"), start.key.scheduledTime, .failure, by: "ann")
        _ = try await flow.fixture.other.applyFlowOrder(.rerun(order), posting: [])
        seen += try await flow.claimDue().map(\.inputs)
        // These are the inputs of a, of b (which declares no parameter), of c and of its rerun.
        #expect(seen == [given, [:], given, given])
        #expect(try await flow.runs("c").map(\.values.inputs) == [given, given])
        #expect(try await flow.runs("b").map(\.values.startParameters) == [["day": "monday"]])
    }

    @Test(arguments: BackEnd.allCases)
    func `that is too large is reported in its run and to the follower`(
        _ backEnd: BackEnd
    ) async throws {
        var flow = try await FlowFixture(backEnd, ["a": [:], "b": follower(reading: "r1", "r5")])
        flow.claimContext.needsInputs = true
        // Four results of 900 bytes are kept, and the run reports `r5` as beyond the total limit.
        let long = String(repeating: "x", count: 900)
        let results = Dictionary(uniqueKeysWithValues: (1...4).map { ("r\($0)", long) })
        try await flow.end(flow.claimScheduled("a"), results, dropping: ["r5": .total])
        let grant = try #require(try await flow.claimDue().first)
        #expect(grant.inputs == ["after.a.r1": long] && grant.withheld == ["after.a.r5": .total])
        #expect(try await flow.runs("a").map(\.values.dropped) == [["r5": .total]])
    }

    @Test(arguments: BackEnd.allCases, [[0, 1, 2], [2, 0, 1]])
    func `of shards is that of the highest shard, or all of them in order`(
        _ backEnd: BackEnd,
        order: [Int]
    ) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": ["shards": 3], "b": follower(reading: "rows", "parts.rows")]
        )
        flow.claimContext.needsInputs = true
        try await flow.claimScheduled("a")
        let parts = try await flow.claimDue()
        // Each value ends with a quotation mark, which the JSON list of all values must escape.
        for index in order { try await flow.end([parts[index]], ["rows": "\(index)\""]) }
        let wanted = ["after.a.rows": "2\"", "after.a.parts.rows": #"["0\"","1\"","2\""]"#]
        #expect(try await flow.claimDue().map(\.inputs) == [wanted])
    }

    /// Thirty results of 1,000 bytes exceed the 16 KiB that the shards' results may have together.
    @Test func `of all shards is withheld as a whole when it is too long`() async throws {
        var flow = try await FlowFixture(
            .sqlite,
            ["a": ["shards": 30], "b": follower(reading: "parts.rows")]
        )
        flow.claimContext.needsInputs = true
        try await flow.claimScheduled("a")
        try await flow.end(flow.claimDue(), ["rows": String(repeating: "x", count: 1_000)])
        let grant = try #require(try await flow.claimDue().first)
        #expect(grant.inputs.isEmpty && grant.withheld == ["after.a.parts.rows": .parts])
    }

    @Test(arguments: BackEnd.allCases, [16, 120])
    func `of all shards is withheld if its copies would not fit into one commit`(
        _ backEnd: BackEnd,
        readers: Int
    ) async throws {
        var jobs: [String: Value] = ["a": ["shards": 16]]
        for number in 1...readers { jobs["b\(number)"] = follower(reading: "parts.rows") }
        var flow = try await FlowFixture(backEnd, jobs)
        flow.claimContext.needsInputs = true
        try await flow.claimScheduled("a")
        try await flow.end(flow.claimDue(), ["rows": String(repeating: "x", count: 1_000)])
        let grant = try #require(try await flow.claimDue("b1").first)
        // Each reader gets a copy of about 16 kB, and all copies together may have 256 KiB.
        #expect(grant.withheld == (readers == 16 ? [:] : ["after.a.parts.rows": .parts]))
        #expect(grant.inputs.count + grant.withheld.count == 1)
    }

    @Test(arguments: BackEnd.allCases, [true, false])
    func `of a failed shard is replaced by that of its retry, or by a user's`(
        _ backEnd: BackEnd,
        isByHand: Bool
    ) async throws {
        var flow = try await FlowFixture(
            backEnd,
            ["a": ["shards": 3], "b": follower(reading: "parts.rows", "half")]
        )
        flow.claimContext.needsInputs = true
        try await flow.claimScheduled("a")
        let parts = try await flow.claimDue()
        // Neither `half` nor the loss of `rows` may reach `b` once this failure is repaired.
        try await flow.end([parts[1]], as: .failed, ["half": "done"], dropping: ["rows": .length])
        for index in [0, 2] { try await flow.end([parts[index]], ["rows": "\(index)"]) }
        if isByHand {
            // The value of the second mark must replace that of the first.
            _ = try await flow.mark("a", as: .skipped, ["rows": "none"])
            _ = try await flow.mark("a", ["rows": "1"])
        } else {
            _ = try await flow.rerun("a")
            try await flow.end(flow.claimDue(), ["rows": "1"])
        }
        #expect(
            try await flow.claimDue().map(\.inputs) == [["after.a.parts.rows": #"["0","1","2"]"#]]
        )
    }

    @Test(arguments: BackEnd.allCases)
    func `that was given to a start is passed on after a mark in a killed chain`(
        _ backEnd: BackEnd
    ) async throws {
        let flow = try await FlowFixture(
            backEnd,
            ["a": [:], "b": ["after": "a"], "c": ["after": "b"]]
        )
        let start = try await flow.fixture.store.addManualStart(
            StoreFixture.key("a"),
            id: flow.fixture.request(),
            author: "ann",
            inputs: [InputName.parameter("day"): "monday"],
            posting: []
        )
        let instant = start.key.scheduledTime
        let open = try await flow.claimDue()
        _ = try await flow.fixture.other.applyFlowOrder(
            .kill(UID("uid-a"), instant, by: "ann"),
            posting: []
        )
        try await flow.end(open, as: .killed)
        let mark = FlowOrder.Mark(UID("uid-b"), instant, as: .succeeded, RunID("M"), by: "ann")
        _ = try await flow.fixture.other.applyFlowOrder(.mark(mark), posting: [])
        try await flow.claimDue()
        #expect(try await flow.runs("c").map(\.values.startParameters) == [["day": "monday"]])
    }

    /// The runs have 1 MB of inputs together; if etcd refuses a batch, smaller ones must follow.
    @Test func `that is large does not stop etcd from taking over 50 lost runs`() async throws {
        let names = (0..<50).map { "job\($0)" }
        let flow = try await FlowFixture(
            .etcd,
            Dictionary(uniqueKeysWithValues: names.map { ($0, ["parameters": ["p": [:]]]) })
        )
        let inputs = [InputName.parameter("p"): String(repeating: "x", count: 20_000)]
        for name in names {
            _ = try await flow.fixture.store.addManualStart(
                StoreFixture.key(name),
                id: flow.fixture.request(),
                author: "ann",
                inputs: inputs,
                posting: []
            )
            try await flow.claimDue()
        }
        try await flow.fixture.expire(flow.session)
        let heir = try await flow.fixture.session("heir")
        #expect(
            try await flow.fixture.other.takeOver(flow.session, by: heir, limit: 100).count == 50
        )
    }
}
