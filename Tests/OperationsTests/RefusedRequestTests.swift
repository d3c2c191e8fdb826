import StoreFixtures
import LockLease
import Testing
import Vocabulary

@testable import Operations

@Suite struct `Refused requests` {
    private let shop: ServiceFixture
    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture() }

    private func refuse(_ source: RefusedRequests.Source, for subject: String) {
        operations.rejections.recordRefusal(
            Problems.apps.declaredTwice("a"),
            from: source,
            for: subject,
            in: "acme"
        )
    }

    @Test func `are listed for any number of jobs`() async throws {
        for number in 0..<250 { refuse(.webhook, for: "job\(number)") }
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == 250)
    }

    @Test func `are listed for no more apps than a tenant may have`() async throws {
        for number in 0..<TenantLimit.apps.count { refuse(.declaration, for: "app\(number)") }
        try await operations.rejections.saveRefusals()
        refuse(.declaration, for: "another")
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == TenantLimit.apps.count)
    }

    @Test func `count once although the store's answer was lost`() async throws {
        refuse(.ping, for: "a")
        // This writes the batch without marking it as saved, as if the response were lost.
        try await operations.rejections.save(operations.rejectionTally.pendingBatches())
        refuse(.ping, for: "a")
        for _ in 1...3 { try await operations.rejections.saveRefusals() }
        // Each of the two refusals counts once, however often the batches are saved.
        #expect(try await operations.rejections.listedRefusals().map(\.count) == [2])
    }

    @Test func `are pruned with their job, and never by age`() async throws {
        let job = try await shop.makeJob("a")
        for source in RefusedRequests.Source.allCases { refuse(source, for: "a") }
        try await operations.rejections.saveRefusals()
        func kept() async throws -> [RefusedRequests.Source] {
            try await operations.rejections.pruneRefusals()
            return try await operations.rejections.refusals(of: job, app: "a").map(\.source)
        }
        #expect(try await kept() == RefusedRequests.Source.allCases)
        shop.clock.advance(by: .seconds(8 * 86_400))
        #expect(try await kept() == [.webhook, .ping, .declaration])
        _ = try await operations.jobs.remove("a", expecting: .anything, as: .editor)
        // A refused declaration belongs to the app, and so outlives the job.
        #expect(try await kept() == [.declaration])
    }

    /// A row has the build that is declared after the refusal, and the number of refusals listed.
    ///
    /// Declaring build 1 again keeps the refusal, whereas the newer build 2 makes it obsolete.
    @Test(arguments: [(1, 1), (2, 0)])
    func `are not saved once newer code is accepted`(build: Int, listed: Int) async throws {
        func declare(_ build: Int) async throws {
            _ = try await operations.apps.declare(
                [],
                of: "a",
                build: build,
                newestLiveBuild: 0,
                as: .editor
            )
        }
        try await declare(1)
        refuse(.declaration, for: "a")
        shop.clock.advance(by: .seconds(1))
        try await declare(build)
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == listed)
    }

    @Test func `have a last save that tells why it has failed`() async {
        let error = StoreError.full("no room")
        let saved = await RejectionService.failure(within: .seconds(600)) {}
        let failed = await RejectionService.failure(within: .seconds(600)) { throw error }
        let hung = await RejectionService.failure(within: .zero) {
            // This stream never yields, so the save hangs until it is cancelled.
            for await _ in AsyncStream<Void>(Void.self, { _ in }) {}
        }
        #expect([saved, failed, hung] == [nil, "\(error)", "timed out"])
    }

    @Test func `are saved although one count is unreadable`() async throws {
        let key = RefusedRequests.Source.ping.key(of: "a", in: "acme")
        try await shop.store.post([.put(key, [255])])
        for job in ["a", "b"] { refuse(.ping, for: job) }
        try await operations.rejections.saveRefusals()
        #expect(try await operations.rejections.listedRefusals().count == 2)
    }
}
