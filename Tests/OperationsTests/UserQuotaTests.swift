import API
import Fields
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

private func admin(of tenant: String) -> Caller {
    Caller(name: "root", tenant: tenant, role: .admin, clusterRole: .admin)
}

/// The tenant `shop` may have one user, and `bank` has no quota.
@Suite struct `The quota of users` {
    private let fixture: ServiceFixture
    private var operations: Operations { fixture.operations }

    init() async throws {
        fixture = try ServiceFixture()
        try await operations.tenants.update(["quotas": ["users": 1]], as: admin(of: "shop"))
    }

    private func signIn(_ name: String, to tenants: String...) async throws -> LoginSecret? {
        var provided = ProviderUser(subject: "subject of \(name)", name: name)
        for tenant in tenants { provided.roles[tenant] = .reader }
        return try await operations.accounts.signIn(
            AuditSource(name: name),
            provided: provided,
            browser: ""
        )
    }

    private func users(of tenant: String) async throws -> [String] {
        try await operations.users.users(of: tenant, as: admin(of: tenant)).map(\.name)
    }

    @Test func `holds for a new role, and lets a role change`() async throws {
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: admin(of: "shop"))
        _ = try await operations.users.add(.init(checking: ["name": "bob"]), as: admin(of: "bank"))
        let problem = await #expect(throws: Problem.self) {
            try await operations.users.update(
                "bob",
                .init(checking: ["role": "reader"]),
                as: admin(of: "shop")
            )
        }
        #expect(problem?.extra["quota"] == "users")
        _ = try await operations.users.update(
            "ada",
            .init(checking: ["role": "editor"]),
            as: admin(of: "shop")
        )
        #expect(try await users(of: "shop") == ["ada"])
    }

    @Test func `holds for single sign-on, and keeps nobody from another tenant`() async throws {
        for _ in 1...2 { #expect(try await signIn("ada", to: "shop") != nil) }
        let problem = await #expect(throws: Problem.self) { try await signIn("bob", to: "shop") }
        #expect(problem?.extra["quota"] == "users")
        // `shop` is full, so cy gets only the role in `bank`, and the refusal is audited.
        #expect(try await signIn("cy", to: "shop", "bank") != nil)
        #expect(try await users(of: "shop") == ["ada"])
        #expect(try await users(of: "bank") == ["cy"])
        let audit = try await fixture.store.ledger(under: LedgerKind.audit.prefix)
        #expect(
            audit.contains { String(decoding: $0.value, as: UTF8.self).contains("user.refuse") }
        )
    }

    @Test func `is not used up by an account that somebody no longer signs in with`() async throws {
        // Two accounts have one subject, as release 0.2.0 left them after a change of name.
        for name in ["ada", "lovelace"] {
            _ = try await operations.users.add(
                .init(checking: ["name": .string(name)]),
                as: admin(of: "bank")
            )
            try await operations.accounts.change(.user(name), "user.update", by: .init(name: name))
            {
                $0.user?.subject = "subject of ada"
            }
        }
        for _ in 1...2 { #expect(try await signIn("ada", to: "shop", "bank") != nil) }
        #expect(try await users(of: "shop") == ["ada"])
    }

    @Test func `makes the later of two concurrent additions fail with a conflict`() async throws {
        // These writes were prepared while `shop` had room, and are posted after ada has joined.
        let late = try await operations.accounts.admitUser(to: ["shop"])
        _ = try await operations.users.add(.init(checking: ["name": "ada"]), as: admin(of: "shop"))
        await #expect(throws: Problem.concurrentChange) {
            try await asReported { try await Ledger(fixture.store).post(late) }
        }
    }

    @Test func `holds for users who are added at the same moment`() async throws {
        await withTaskGroup { group in
            for number in 0..<8 {
                group.addTask { [operations] in
                    _ = try? await operations.users.add(
                        .init(checking: ["name": .string("u\(number)")]),
                        as: admin(of: "shop")
                    )
                }
            }
        }
        #expect(try await users(of: "shop").count == 1)
    }
}
