import StoreFixtures
import LockLease
import Testing
import Vocabulary

@testable import Operations

/// Guards against a way to start a job that bypasses the approval before it.
///
/// `refusal` returns why an operation is not allowed, or an empty string if it succeeds.
@Suite struct `What follows an approval` {
    private let shop: ServiceFixture
    private let ada = Caller(name: "ada", tenant: "acme", role: .operator)
    private let bo = Caller(name: "bo", tenant: "acme", role: .operator)

    private var operations: Operations { shop.operations }

    init() async throws {
        shop = try ServiceFixture()
        try await shop.makeJob("build", ["shell": "true"])
        try await shop.makeJob("sign-off", ["after": "build", "approval": ["by": ["ada"]]])
        try await shop.makeJob("release", ["after": "sign-off", "shell": "true"])
        try await shop.makeJob("announce", ["after": "release", "shell": "true"])
    }

    /// Has a node claim the first pending start of the job `name`, and end the run as `state`.
    @discardableResult
    private func run(_ name: String, to state: RunState) async throws -> RunID {
        let job = try await operations.editor.job(name, tenant: "acme").record
        let start = try #require(await shop.store.pendingStarts(of: job.uid).first)
        let run = try await shop.claim(start, by: "n\(start.id.rawValue)")
        try await shop.finish(run, as: state)
        return run.grant.run
    }

    private func waiting() async -> [String] {
        await shop.store.pendingStarts(in: nil, limit: 10).map(\.name.name)
    }

    @Test(arguments: ["release", "announce"])
    func `is started by hand only by an approver`(name: String) async throws {
        for caller in [bo, .editor] {
            #expect(
                await refusal { try await operations.runs.start(name, as: caller) }
                    == "\(name) comes after the approval sign-off, so only ada may start it "
                    + "manually."
            )
        }
        #expect(await waiting().isEmpty)
        #expect(await refusal { try await operations.runs.start(name, as: ada) } == "")
    }

    @Test func `is started by anybody if anybody may answer`() async throws {
        _ = try await operations.jobs.patchJob(
            "sign-off",
            with: ["approval": ["by": .null]],
            expecting: .anything,
            as: .editor
        )
        #expect(await refusal { try await operations.runs.start("release", as: bo) } == "")
    }

    @Test func `needs an approver of each approval before it`() async throws {
        try await shop.makeJob("audit", ["after": "build", "approval": ["by": ["bo"]]])
        try await shop.makeJob("pay", ["after": ["audit", "sign-off"], "shell": "true"])
        #expect(await refusal { try await operations.runs.start("pay", as: ada) }.contains("audit"))
        #expect(
            await refusal { try await operations.runs.start("pay", as: bo) }.contains("sign-off")
        )
    }

    @Test func `needs an approver of an approval behind another, too`() async throws {
        try await shop.makeJob("audit", ["after": "sign-off", "approval": ["by": ["bo"]]])
        try await shop.makeJob("pay", ["after": "audit", "shell": "true"])
        #expect(
            await refusal { try await operations.runs.start("pay", as: bo) }.contains("sign-off")
        )
    }

    @Test func `is held also if it has a schedule, and in a backfill`() async throws {
        try await shop.makeJob(
            "pay",
            ["after": "sign-off", "schedule": "@hourly", "shell": "true"]
        )
        let options = BackfillOptions(
            from: ServiceFixture.start.advanced(by: .seconds(-7_200)),
            to: ServiceFixture.start
        )
        #expect(await refusal { try await operations.runs.start("pay", as: bo) } != "")
        #expect(
            await refusal { try await operations.backfills.backfill("pay", options, as: bo) } != ""
        )
        #expect(await waiting().isEmpty)
        #expect(
            await refusal { try await operations.backfills.backfill("pay", options, as: ada) } == ""
        )
    }

    @Test(arguments: [RunState.failed, .succeeded])
    func `is retried only by an approver`(end: RunState) async throws {
        _ = try await operations.runs.start("build", as: bo)
        let first = try await run("build", to: .succeeded)
        try await run("sign-off", to: .succeeded)
        let release = try await run("release", to: end)
        if end == .succeeded { try await run("announce", to: end) }
        let before = await waiting()
        #expect(
            await refusal {
                try await operations.repairs.retry(release, isAgain: end == .succeeded, as: bo)
            } != ""
        )
        // `bo` cannot get around that by retrying the whole chain from the run of `build`.
        let chainRefusal = await refusal { try await operations.runs.retryChain(of: first, as: bo) }
        // A chain that has succeeded has nothing to retry, so nothing is refused.
        #expect(chainRefusal.isEmpty == (end == .succeeded))
        #expect(await waiting() == before)
        #expect(
            await refusal {
                try await operations.repairs.retry(release, isAgain: end == .succeeded, as: ada)
            } == ""
        )
    }

    @Test func `is retried only by an approver after it has run alone`() async throws {
        _ = try await operations.runs.start("release", as: ada)
        let release = try await run("release", to: .failed)
        #expect(await refusal { try await operations.repairs.retry(release, as: bo) } != "")
        #expect(await refusal { try await operations.runs.retryChain(of: release, as: bo) } != "")
        #expect(await waiting().isEmpty)
    }

    @Test func `can be retried by anybody if it is an approval after granted ones`() async throws {
        try await shop.makeJob("audit", ["after": "sign-off", "approval": ["by": ["bo"]]])
        try await shop.makeJob("pay", ["after": "audit", "shell": "true"])
        _ = try await operations.runs.start("build", as: bo)
        try await run("build", to: .succeeded)
        try await run("sign-off", to: .succeeded)
        let refused = try await run("audit", to: .failed)
        #expect(await refusal { try await operations.repairs.retry(refused, as: bo) } == "")
        // `audit` waits as the retry, and `release` because `sign-off` has succeeded.
        #expect(await waiting().sorted() == ["audit", "release"])
    }

    @Test func `cannot be retried to bypass an approval that was never granted`() async throws {
        try await shop.makeJob("audit", ["after": "sign-off", "approval": ["by": ["bo"]]])
        // `ada` starts `audit` directly, so `sign-off` has no run for that scheduled time.
        _ = try await operations.runs.start("audit", as: ada)
        let refused = try await run("audit", to: .failed)
        #expect(
            await refusal { try await operations.repairs.retry(refused, as: bo) }.contains(
                "sign-off"
            )
        )
    }

    @Test func `lets anybody retry what comes before, and ask again`() async throws {
        _ = try await operations.runs.start("build", as: bo)
        _ = try await operations.repairs.retry(try await run("build", to: .failed), as: bo)
        try await run("build", to: .succeeded)
        let refused = try await run("sign-off", to: .failed)
        #expect(try await operations.runs.retryChain(of: refused, as: bo) == ["sign-off"])
        #expect(await waiting() == ["sign-off"])
    }

    @Test func `lets anybody retry a job beside an approval that still waits`() async throws {
        try await shop.makeJob("prepare", ["after": "build", "shell": "true"])
        try await shop.makeJob("deploy", ["after": ["sign-off", "prepare"], "shell": "true"])
        try await shop.makeJob("notify", ["after": "deploy", "shell": "true"])
        _ = try await operations.runs.start("build", as: bo)
        try await run("build", to: .succeeded)
        _ = try await operations.repairs.retry(try await run("prepare", to: .failed), as: bo)
        #expect(await waiting().sorted() == ["prepare", "sign-off"])
    }
}
