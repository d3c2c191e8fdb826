// The places that an edit of a pool frees.

import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `Raising the limit of a pool` {
    @Test func `keeps the new place for the highest priority`() async throws {
        let shop = try ServiceFixture(storeFollowsClock: true)
        func setLimit(_ limit: Value) async throws {
            let pool: Value = ["kind": "pool", "name": "db", "spec": ["limit": limit]]
            _ = try await shop.operations.manifests.apply([pool], as: .editor)
        }
        func start(_ name: String, priority: Value) async throws -> PendingStart {
            let job = try await shop.makeJob(
                name,
                ["shell": "true", "pool": "db", "priority": priority]
            )
            _ = try await shop.store.addManualStart(job.key, id: .random, author: "li")
            let waiting = await shop.waiting().filter { $0.name == job.key }
            return try #require(waiting.first)
        }
        try await setLimit(1)
        _ = try await shop.claim(start("holder", priority: 0))
        let low = try await start("low", priority: 0)
        let high = try await start("high", priority: 5)
        // Both have waited for longer than a free place is kept.
        shop.clock.advance(by: .seconds(10))
        try await setLimit(2)
        await #expect(throws: ServiceFixture.Unclaimed.self) {
            _ = try await shop.claim(low, by: "n2")
        }
        _ = try await shop.claim(high, by: "n3")
    }
}
