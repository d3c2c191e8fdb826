import API
import Fields
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A login` {
    private let shop: ServiceFixture
    private let root = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
    private let local = Caller(name: "li", tenant: "acme", role: .admin)
    private let ada = AuditSource(name: "ada")
    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture() }

    private func login() async throws -> Login {
        try await operations.accounts.state(of: .user("ada")).login
    }

    /// Stores a password, a link and a session as release 0.2.0 does.
    private func storeOldLogin() async throws {
        let pass: Value = [
            "id": "x", "created": .of(ServiceFixture.start),
            "expires": .of(ServiceFixture.start.advanced(by: .seconds(60))),
        ]
        let key = Account.user("ada").loginKey
        let ledger = Ledger(shop.store)
        let old: Value = ["password": "hash", "link": pass, "sessions": [pass]]
        try await ledger.post(LedgerWrite.replace(key, try await ledger.value(key), by: old))
    }

    /// Sets the role of ada in `tenant` as a cluster admin; the tenant `*` means her cluster role.
    private func setRole(_ role: Value, in tenant: String) async throws -> ChangedUser {
        let name = tenant == "*" ? "acme" : tenant
        let caller = Caller(name: "root", tenant: name, role: .admin, clusterRole: .admin)
        let patch = Value.object([tenant == "*" ? "cluster_role" : "role": role])
        return try await operations.users.update("ada", .init(checking: patch), as: caller)
    }

    @Test func `that a tenant's admin may not change refers them to a cluster admin`()
        async throws
    {
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: local)
        let wider = await #expect(throws: Problem.self) {
            try await operations.users.update(
                "ada",
                .init(checking: ["cluster_role": "admin"]),
                as: local
            )
        }
        _ = try await setRole("reader", in: "bank")
        let link = await #expect(throws: Problem.self) {
            try await operations.users.link(forUser: "ada", as: local)
        }
        #expect(link?.detail.hasPrefix("ada has roles outside tenant acme") == true)
        for problem in [wider, link] {
            #expect(problem?.kind == .notAllowed)
            #expect(problem?.hint.hasPrefix("Ask an admin of the cluster") == true)
        }
    }

    @Test(arguments: ["*", "bank"])
    func `loses all that came from a tenant's admin when it gets a role in`(
        tenant: String
    ) async throws {
        let accounts = operations.accounts
        let code = try await operations.users.add(.init(checking: ["name": "ada"]), as: local).code
        let session = try await accounts.signIn(
            ada,
            code: code,
            password: "chosen by li",
            browser: ""
        )
        try await accounts.changePassword(
            of: ada,
            from: "chosen by li",
            to: "changed by li",
            keeping: session.id
        )
        _ = try await accounts.signIn(ada, password: "changed by li", browser: "")
        // The password, both sessions and this link all stem from li, who is admin of acme only.
        let kept = try await operations.users.link(forUser: "ada", as: local)
        // A higher role within acme gives li nothing new, so nothing is revoked.
        #expect(try await setRole("admin", in: "acme").revoked == [])
        #expect(try await login().sessions.count == 2)

        let changed = try await setRole("reader", in: tenant)
        #expect(changed.revoked == ["password", "link", "sessions"])
        #expect(try await login().sessions.isEmpty)
        #expect(try await login().password == nil)
        await #expect(throws: Problem.self) { try await accounts.code(kept.text) }
        _ = try await accounts.signIn(
            ada,
            code: try #require(changed.code),
            password: nil,
            browser: ""
        )
        // The replacement link came from a cluster admin, so its session survives any new role.
        #expect(try await setRole("admin", in: "*").revoked == [])
    }

    @Test func `keeps what came from an admin of the cluster`() async throws {
        let accounts = operations.accounts
        let code = try await operations.users.add(.init(checking: ["name": "ada"]), as: root).code
        let own = try await accounts.signIn(ada, code: code, password: "chosen by ada", browser: "")
        let link = try await operations.users.link(forUser: "ada", as: local)
        _ = try await accounts.signIn(ada, code: link, password: nil, browser: "")
        let changed = try await setRole("admin", in: "*")
        // Only the session from li's link ends; the password remains, so no new link is needed.
        #expect(changed.revoked == ["sessions"] && changed.code == nil)
        #expect(try await login().sessions.map(\.id) == [own.id])
        #expect(try await login().password != nil)
    }

    @Test func `from 0.2.0 is revoked when its user gains rights in other tenants`() async throws {
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: root)
        // The steps build on each other. The login ends when a role outside acme grants more than
        // ada had. A lower role does not, nor does one that her cluster role already covers.
        let steps: [(role: Value, tenant: String, isEnded: Bool)] = [
            ("admin", "acme", false), ("reader", "bank", true), ("editor", "bank", true),
            ("reader", "bank", false), ("reader", "*", true), ("admin", "*", true),
            ("admin", "shop", false), (.null, "*", false),
        ]
        for step in steps {
            try await storeOldLogin()
            let ended = try await setRole(step.role, in: step.tenant).revoked
            #expect(ended == (step.isEnded ? ["password", "link", "sessions"] : []), "\(step)")
        }
    }

    @Test func `gives a former tenant's admin no way into the next of that name`() async throws {
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: local)
        let changed = try await operations.users.update(
            "ada",
            .init(checking: ["role": .null]),
            as: local
        )
        // Ada has left acme, so li's link must not work if she joins a later tenant of that name.
        #expect(changed.revoked == ["link"] && changed.code == nil)
    }
}
