import API
import Fields
import LockLease
import Manifests
import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `A removed tenant, while a member of 0.2.0 is left,` {
    let shop: ServiceFixture
    let root = Caller(name: "root", tenant: "bank", role: .admin, clusterRole: .admin)

    init() async throws {
        shop = try ServiceFixture()
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        try await shop.operations.tenants.update([:], as: root)
        try await shop.operations.tenants.removeTenant(as: root)
    }

    @Test func `cannot be recreated in any way until that member has gone`() async throws {
        let operations = shop.operations
        let token = TokenScope(name: "ci", tenant: "bank", role: .reader)
        let ways: [() async throws -> Void] = [
            { try await operations.tenants.update([:], as: root) },
            { _ = try await operations.jobs.add("a", ["shell": "true"], as: root) },
            { _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: root) },
            { _ = try await operations.tokens.create(token, as: root) },
        ]
        for way in ways {
            let problem = await #expect(throws: Problem.self) { try await way() }
            #expect(problem?.kind == .conflict && problem?.hint.hasPrefix("Update n2 ") == true)
        }
        #expect(try await operations.tenants.list() == ["default"])
        shop.fleet.outdated.withLock { $0 = [] }
        for way in ways { try await way() }
    }

    @Test func `keeps nobody from signing in to another`() async throws {
        var ada = ProviderUser(subject: "s1", name: "ada")
        ada.roles = ["bank": .reader, "acme": .editor]
        let accounts = shop.operations.accounts
        #expect(try await accounts.signIn(root.source, provided: ada, browser: "") != nil)
        #expect(try await accounts.state(of: .user("ada")).user?.roles == ["acme": .editor])
    }
}
