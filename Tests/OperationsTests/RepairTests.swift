import LockLease
import Operations
import Synchronization
import Testing
import Vocabulary

/// Where repairs and planned pauses meet drains, approvers, lost answers and older members.
@Suite struct `The repair of a chain` {
    private let shop: ServiceFixture
    private let ada = Caller(name: "ada", tenant: "acme", role: .operator)
    private let bo = Caller(name: "bo", tenant: "acme", role: .operator)

    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture() }

    @Test func `that is asked for again after a lost answer starts nothing more`() async throws {
        try await shop.makeJob("close", ["shell": "true"])
        _ = try await operations.runs.start("close", as: ada)
        let failed = try await shop.runNext(.failed)
        // The retry fails too, so only the repeated request id keeps a second one from starting.
        let id = RequestID("once")
        let first = try await operations.repairs.retry(failed, as: ada, id)
        try await shop.runNext(.failed)
        #expect(try await operations.repairs.retry(failed, as: ada, id).key == first.key)
        #expect(await shop.waiting().isEmpty)
    }

    @Test func `cannot mark a job as done to bypass another user's approval`() async throws {
        try await shop.makeJob("sign-off", ["approval": ["by": ["ada"]]])
        try await shop.makeJob("release", ["after": "sign-off", "shell": "true"])
        try await shop.makeJob("announce", ["after": "release", "shell": "true"])
        _ = try await operations.runs.start("sign-off", as: bo)
        let refused = try await shop.runNext(.failed)
        var options = MarkOptions(.succeeded)
        // Marking `release` as done would start `announce` without the approval of `ada`.
        options.job = "release"
        #expect(
            await refusal { try await operations.repairs.mark(refused, options, as: bo) }.contains(
                "ada"
            )
        )
        #expect(await shop.waiting().isEmpty)
        _ = try await operations.repairs.mark(refused, options, as: ada)
        #expect(await shop.waiting().map(\.name.name) == ["announce"])
    }

    @Test func `cannot retry the whole chain to bypass another user's approval`() async throws {
        try await shop.makeJob("build", ["shell": "true"])
        try await shop.makeJob("ok", ["after": "build", "approval": ["by": ["ada"]]])
        try await shop.makeJob("tests", ["after": "build", "shell": "true"])
        try await shop.makeJob(
            "release",
            ["after": ["ok": "succeeded", "tests": "ended"], "shell": "true"]
        )
        _ = try await operations.runs.start("build", as: bo)
        let first = try await shop.runNext(.succeeded)
        // `release` runs although `tests` fails, so a retry would repeat it under the old approval.
        while let name = await shop.waiting().first?.name.name {
            try await shop.runNext(name == "tests" ? .failed : .succeeded)
        }
        #expect(
            await refusal { try await operations.runs.retryChain(of: first, as: bo) }.contains(
                "ada"
            )
        )
        #expect(try await operations.runs.retryChain(of: first, as: ada) == ["tests"])
    }

    @Test func `is refused if its parameters, copied to every job, are too large`() async throws {
        let names = (1...30).map { "p\($0)" }
        let declared = Value.object(Dictionary(uniqueKeysWithValues: names.map { ($0, [:]) }))
        try await shop.makeJob("a", ["shell": "true", "parameters": declared])
        for number in 1...9 {
            try await shop.makeJob("b\(number)", ["shell": "true", "after": "a"])
        }
        // 30 values of 1,000 bytes, copied to 10 jobs, exceed the limit of 256 KiB.
        let long = Value.string(String(repeating: "x", count: 1_000))
        let values = Value.object(Dictionary(uniqueKeysWithValues: names.map { ($0, long) }))
        let problem = await #expect(throws: Problem.self) {
            try await operations.runs.start("a", parameters: values, as: ada)
        }
        #expect("\(problem as Any)".contains("to every job in the chain"))
    }

    @Test func `moves an approval off a drained node, and takes the answer to either run`()
        async throws
    {
        try await shop.makeJob("sign-off", ["approval": [:]])
        let asked = try await shop.claim(operations.runs.start("sign-off", as: ada)).grant
        let admin = Caller(name: "li", tenant: "acme", role: .admin, clusterRole: .admin)
        // The deadline is now, so the approval that waits on n1 is moved at once.
        _ = try await operations.drains.drain(
            NodeName("n1"),
            deadline: ServiceFixture.start,
            as: admin
        )
        try await operations.drains.enforceDrainDeadlines()
        let again = try await shop.claim(#require(await shop.waiting().first), by: "n2").grant
        #expect(again.key.scheduledTime == asked.key.scheduledTime)
        let answered = try await operations.runs.decideApproval(
            asked.run,
            approving: true,
            reason: "",
            as: ada
        )
        #expect(answered.id == again.run && answered.state == .succeeded)
    }

    @Test func `starts with no value that a later job would refuse`() async throws {
        try await shop.makeJob("a", ["shell": "true", "parameters": ["shop": [:]]])
        let narrow: Value = ["shop": ["default": "all", "choices": ["all", "kyoto"]]]
        try await shop.makeJob("b", ["shell": "true", "after": "a", "parameters": narrow])
        let problem = await #expect(throws: Problem.self) {
            try await operations.runs.start("a", parameters: ["shop": "osaka"], as: ada)
        }
        #expect("\(problem as Any)".contains("is also passed to the downstream job b"))
        #expect(await shop.waiting().isEmpty)
    }

    @Test(
        arguments: [
            ["http": ["url": "http://a.example", "fallbacks": ["http://b.example"]]],
            ["http": ["url": "http://a.example", "expect_body": "a.*?b"]],
            ["shell": "true", "schedule": "@daily", "cooldown": "1m"],
            ["shell": "true", "schedule": "@daily", "last_day": "2040-01-01"],
            ["container": "alpine"], ["pod": ["spec": ["containers": [["name": "a"]]]]],
        ] as [Value]
    )
    func `waits with newer fields for the last older member`(spec: Value) async throws {
        // The same spec is accepted while all members are current, and refused once n2 is not.
        try await shop.makeJob("a", spec)
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let problem = await #expect(throws: Problem.self) { try await shop.makeJob("b", spec) }
        #expect(problem?.detail.contains("n2") == true)
    }

    @Test(arguments: [
        ("http://b.example", "write https"), ("https://b.example/v2", "only scheme, host and port"),
    ])
    func `refuses a fallback that would get another request`(
        _ address: String,
        _ words: String
    ) async {
        let spec: Value = ["http": ["url": "https://a.example", "fallbacks": [.string(address)]]]
        let problem = await #expect(throws: Problem.self) { try await shop.makeJob("a", spec) }
        #expect(problem?.detail.contains(words) == true)
    }

    @Test func `refuses serial chains and planned pauses and silences while a member is outdated`()
        async throws
    {
        try await shop.makeJob("a")
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let start = ServiceFixture.start.advanced(by: .seconds(3_600))
        let end = start.advanced(by: .seconds(60))
        let problems = [
            await #expect(throws: Problem.self) {
                try await shop.makeJob("b", ["shell": "true", "serial": true])
            },
            await #expect(throws: Problem.self) {
                try await operations.pauses.pause("a", from: start, until: end, as: ada)
            },
            await #expect(throws: Problem.self) {
                try await operations.messages.silence(
                    "a",
                    from: start,
                    for: .seconds(9),
                    reason: "",
                    as: ada
                )
            },
        ]
        #expect(problems.allSatisfy { "\($0 as Any)".contains("n2") })
    }
}
