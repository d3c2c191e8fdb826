import StoreFixtures
import API
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

@Suite struct `The jobs of an app` {
    private let shop: ServiceFixture
    private var worker = Caller(name: "billing", tenant: "acme", role: .worker)

    init() throws {
        shop = try ServiceFixture()
        worker.app = "billing"
    }

    @discardableResult
    private func declare(
        _ specs: [String: Value],
        build: Int = 1,
        of app: String = "billing"
    ) async throws -> Value {
        let items = specs.map { ["name": .string($0), "spec": $1] as Value }
        return try await shop.operations.apps.declare(
            items,
            of: app,
            build: build,
            newestLiveBuild: 0,
            as: worker
        ).value
    }

    private func spec(_ name: String) async throws -> JobSpec {
        try await shop.operations.editor.job(name, tenant: "acme").job.spec
    }

    @Test func `are answered with their warnings`() async throws {
        let spec: Value = ["timers": [:], "jitter": "1m", "worker": ["payload": "{{jbo}}"]]
        let result = try await declare(["close": spec])["results"]?.array?.first
        let warnings = result?["warnings"]?.allStrings ?? []
        #expect(warnings.contains { $0.contains("{{jbo}} is not expanded here") })
        #expect(warnings.contains { $0.contains("jitter does not apply") })
    }

    @Test func `follow their code, but for what an operator has changed`() async throws {
        try await declare(["close": ["schedule": "0 2 * * *", "timeout": "1m"]])
        _ = try await shop.operations.jobs.patchJob(
            "close",
            with: ["schedule": "0 3 * * *"],
            expecting: .anything,
            as: .editor
        )
        _ = try await shop.operations.pauses.pause("close", reason: "audit", as: .editor)
        let answer = try await declare(
            ["close": ["schedule": "0 4 * * *", "timeout": "2m"]],
            build: 2
        )
        // The timeout follows the code, but the operator's schedule and pause are kept.
        #expect(answer["results"] == [["name": "close", "action": "update", "kept": ["schedule"]]])
        #expect(try await spec("close").schedule == "0 3 * * *")
        #expect(try await spec("close").timeout == .seconds(120))
        #expect(try await shop.pause(of: "close")?.reason == "audit")
    }

    @Test func `do not flap during a rolling deploy`() async throws {
        try await declare(["close": ["schedule": "0 4 * * *"]], build: 2)
        #expect(
            try await declare(["close": ["schedule": "0 2 * * *"]], build: 1)["superseded_by"] == 2
        )
        #expect(try await spec("close").schedule == "0 4 * * *")
    }

    @Test func `are paused when the code drops them, and stay deleted if an operator has done so`()
        async throws
    {
        let both: [String: Value] = ["a": ["schedule": "@daily"], "b": ["schedule": "@daily"]]
        try await declare(both)
        _ = try await shop.operations.jobs.remove("b", expecting: .anything, as: .editor)
        // Build 2 drops `a`, and still names the deleted `b`. Build 3 names both again.
        try await declare(["b": ["schedule": "@daily"]], build: 2)
        #expect(try await shop.pause(of: "a")?.reason == "the code of billing no longer names it")
        try await declare(both, build: 3)
        #expect(
            try await shop.operations.editor.job("a", tenant: "acme").job.pause(
                at: ServiceFixture.start.advanced(by: .seconds(1))
            ) == nil
        )
        await #expect(throws: Problem.self) { try await spec("b") }
    }

    @Test func `are all that its token can write`() async throws {
        try await shop.makeJob("theirs")
        for (specs, app) in [
            // A job that is not the app's, a shell task, another app's worker, and another app.
            (["theirs": [:]], "billing"), (["a": ["shell": "id"]], "billing"),
            (["a": ["worker": ["app": "shop"]]], "billing"), (["a": [:]], "shop"),
        ] as [([String: Value], String)] {
            let problem = await #expect(throws: Problem.self) { try await declare(specs, of: app) }
            #expect(problem?.kind == .notAllowed)
        }
    }

    @Test func `are paused together, and a resume removes only that pause`() async throws {
        try await declare(["a": [:], "b": [:]])
        _ = try await shop.operations.pauses.pause("a", reason: "audit", as: .editor)
        #expect(
            try await shop.operations.apps.setPaused(true, app: "billing", as: .editor) == [
                "a", "b",
            ]
        )
        #expect(
            try await shop.pause(of: "b")?.until == nil
                && shop.fleet.notifications.last == "changed a b"
        )
        _ = try await shop.operations.apps.setPaused(false, app: "billing", as: .editor)
        let later = ServiceFixture.start.advanced(by: .seconds(1))
        #expect(
            try await shop.operations.editor.job("a", tenant: "acme").job.pause(at: later)?.reason
                == "audit"
        )
        #expect(
            try await shop.operations.editor.job("b", tenant: "acme").job.pause(at: later) == nil
        )
    }

    @Test func `requeue a run that no worker took, even without retries`()
        async throws
    {
        try await declare(["a": [:]])
        try await shop.finish(
            try await shop.claim(try await shop.operations.runs.start("a", as: .editor)),
            as: .returned
        )
        let job = try await shop.operations.editor.job("a", tenant: "acme").record
        #expect(await shop.store.pendingStarts(of: job.uid).count == 1)
    }

    @Test func `keep the numbers that XXL-JOB's scripts know them by`() async throws {
        let apps = shop.operations.apps.registry
        // A name gets the number that it asks for, unless it has one already or that one is taken.
        #expect(try await apps.numbers(of: ["a": nil, "b": 1], in: "acme") == ["a": 2, "b": 1])
        #expect(
            try await apps.numbers(of: ["a": 7, "c": 1], in: "acme") == ["a": 2, "b": 1, "c": 3]
        )
    }
}
