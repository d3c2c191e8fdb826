import Operations
import Testing
import Vocabulary

@Suite struct `A start from code` {
    private let task: Value = ["app": "billing", "handler": "close"]
    private let worker = modified(Caller(name: "w", tenant: "acme", role: .worker)) {
        $0.app = "billing"
    }

    /// The job allows one retry, which a returned attempt does not use up.
    ///
    /// Each row has the ends of the attempts, whether the pending start is then cancelled, and the
    /// resulting state. `unknown` means that nothing is found. A cancelled start keeps the state of
    /// a failed attempt, and counts as killed after a returned one.
    @Test(
        arguments: [
            ([], false, "waiting"), ([], true, "unknown"), ([.succeeded], false, "succeeded"),
            ([.failed], false, "waiting"), ([.failed], true, "failed"),
            ([.returned], false, "waiting"), ([.returned], true, "killed"),
            ([.failed, .returned, .failed], false, "failed"),
        ] as [([RunState], Bool, String)]
    )
    func `ends with its last attempt`(ends: [RunState], cancels: Bool, state: String) async throws {
        let shop = try ServiceFixture(storeFollowsClock: true)
        let runs = shop.operations.runs
        try await shop.makeJob("a", ["worker": task, "retries": 1])
        let time = try await runs.startFromCode("a", as: worker).key.scheduledTime
        for end in ends {
            try await shop.runNext(end)
            // The fixture delays a retry by 60 seconds.
            shop.clock.advance(by: .seconds(61))
        }
        if cancels { _ = try await runs.cancelStarts(of: "a", as: .editor) }
        var found = "unknown"
        do {
            let progress = try await runs.progress(of: "a", at: time, as: worker)
            found = if case .ended(let end, _) = progress { end.rawValue } else { "\(progress)" }
        } catch { #expect(error.problem.kind == .notFound) }
        #expect(found == state)
    }

    // Starting a job directly skips the jobs in its `after`. A refusal does not name them.
    @Test func `skips no approval, even one that anybody may give`() async throws {
        let shop = try ServiceFixture()
        try await shop.makeJob("sign-off", ["approval": [:]])
        try await shop.makeJob("a", ["worker": task, "after": ["sign-off"]])
        let why = await refusal { try await shop.operations.runs.startFromCode("a", as: worker) }
        #expect(why.contains("after an approval") && !why.contains("sign-off"))
    }

    @Test func `skips only jobs of its own app`() async throws {
        let shop = try ServiceFixture()
        try await shop.makeJob("backup")
        try await shop.makeJob("a", ["worker": task, "after": ["backup"]])
        try await shop.makeJob("b", ["worker": task, "after": ["a"]])
        let why = await refusal { try await shop.operations.runs.startFromCode("a", as: worker) }
        #expect(why.contains("outside its app") && !why.contains("backup"))
        _ = try await shop.operations.runs.startFromCode("b", as: worker)
    }

    @Test func `is recognized when it is repeated in a pause`() async throws {
        let shop = try ServiceFixture()
        let (runs, id) = (shop.operations.runs, RequestID("once"))
        try await shop.makeJob("a", ["worker": task])
        let first = try await runs.startFromCode("a", as: worker, id)
        _ = try await shop.operations.apps.setPaused(true, app: "billing", as: .editor)
        #expect(try await runs.startFromCode("a", as: worker, id).key == first.key)
        // Without the id, this is a new start, which the pause refuses.
        let problem = await #expect(throws: Problem.self) {
            try await runs.startFromCode("a", as: worker)
        }
        #expect(problem?.reason.code == "code-starts-paused-job")
        #expect(await shop.waiting().count == 1)
    }
}
