import Documents
import LockLease
import Manifests
import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `A backup token` {
    let scope = TokenScope(name: "nightly", tenant: "*", role: .backup)
    let root = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)

    @Test func `is not made while a member would refuse it`() async throws {
        let shop = try ServiceFixture()
        shop.fleet.outdated.withLock { $0 = [NodeName("m2")] }
        let problem = await #expect(throws: Problem.self) {
            _ = try await shop.operations.tokens.create(scope, as: root)
        }
        #expect(problem?.hint == "Update m2 first")
        shop.fleet.outdated.withLock { $0 = [] }
        let record = try await shop.operations.tokens.create(scope, as: root).record
        #expect(TokenScope(record)?.role == .backup)
    }

    /// Earlier releases refuse a token whose role they do not know, but ignore unknown members.
    @Test func `is stored with no role that an earlier release knows`() {
        #expect(
            JSON.parseIfValid(scope.body) == ["name": "nightly", "tenant": "*", "role": "backup"]
        )
    }
}
