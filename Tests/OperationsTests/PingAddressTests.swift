import Manifests
import Testing
import Vocabulary

@testable import Operations

/// Guards against a `uuid` that readers know, because it is the job's uid.
@Suite struct `A ping job's own uid` {
    @Test func `is refused as its uuid`() async throws {
        let shop = try ServiceFixture()
        let uid = try await shop.makeJob("beat", ["ping": [:]]).uid
        let problem = await #expect(throws: Problem.self) {
            try await shop.operations.jobs.patchJob(
                "beat",
                with: ["ping": ["uuid": .string(uid.text)]],
                expecting: .anything,
                as: .editor
            )
        }
        #expect(problem?.detail.contains("is the same as its uid") == true)
    }

    @Test func `is warned of where it is stored`() async throws {
        let shop = try ServiceFixture()
        let uuid = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
        let record = try await shop.makeJob("beat", ["ping": ["uuid": .string(uuid)]])
        let spec = try #require(record.jobSpec)
        #expect(spec.warnings(ofJob: record.uid).isEmpty)
        let same = UID("5bf66975d4c74bf5bcc8b8d8a82ea278")
        #expect(spec.warnings(ofJob: same).first?.text.contains("every reader can ping") == true)
    }
}
