import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `A repair days later` {
    private static let day = Duration.seconds(86_400)

    private let shop: ServiceFixture

    init() throws { shop = try ServiceFixture(storeFollowsClock: true) }

    @Test(arguments: [1, 24])
    func `refuses a retry if a serial chain may have run in the period that a restore lost`(
        hours: Int
    ) async throws {
        try await shop.makeJob(
            "extract",
            ["shell": "true", "schedule": "0 6 * * *", "serial": true]
        )
        try await shop.makeJob("load", ["shell": "true", "after": "extract"])
        _ = try await shop.operations.runs.start("extract", as: .editor)
        try await shop.runNext(.succeeded)
        let failed = try await shop.runNext(.failed)
        shop.clock.advance(by: .seconds(hours * 3_600))
        _ = try await shop.store.acceptHistory()  // This is what ends a restore.
        // A refused retry throws, and leaves no start waiting.
        _ = try? await shop.operations.repairs.retry(failed, as: .editor, .random)
        // The clock starts at midnight and the chain is due at 06:00. After 1 hour it cannot have
        // run again, so the retry is queued; after 24 hours it may have, so the retry is refused.
        #expect(await shop.waiting().count == (hours < 6 ? 1 : 0))
    }

    @Test func `does not backfill a day twice after its old jitter has left the job's history`()
        async throws
    {
        try await shop.makeJob("sync", ["shell": "true", "schedule": "0 6 * * *"])
        shop.clock.advance(by: Self.day)
        try await shop.skipUntilNow("sync")
        let options = BackfillOptions(from: ServiceFixture.start, to: shop.clock.now)
        _ = try await shop.operations.backfills.backfill("sync", options, as: .editor)
        try await shop.runNext(.succeeded)
        // These are more edits than the job's history can hold.
        for edit in 0...JobSpec.eraLimit + 1 {
            shop.clock.advance(by: .seconds(60))
            let patch: Value = ["jitter": .string("\(50 + edit)m")]
            _ = try await shop.operations.jobs.patchJob(
                "sync",
                with: patch,
                expecting: .anything,
                as: .editor
            )
        }
        let second = try await shop.operations.backfills.backfill("sync", options, as: .editor)
        #expect(second.items.map(\.verdict.isStart) == [false])
    }
}
