import API
import CronEval
import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A change of a user` {
    private let zones = ZoneCatalog { _ in nil }

    private func ada() throws -> User {
        var user = try User(name: "ada")
        user.mail = "ada@example.org"
        user.language = "zh"
        user.roles = ["shop": .editor, "bank": .reader]
        user.clusterRole = .reader
        return user
    }

    private func changed(by patch: Value) throws -> User {
        try UserChangeRequest(checking: patch).applied(to: ada(), in: "shop", zones: zones)
    }

    @Test func `keeps what it leaves out, and removes what is null`() throws {
        #expect(try changed(by: [:]) == ada())
        let user = try changed(by: ["mail": .null, "role": .null, "cluster_role": "admin"])
        #expect(user.mail == nil && user.language == "zh")
        #expect(user.roles == ["bank": .reader] && user.clusterRole == .admin)
    }

    @Test(
        arguments: [
            // `worker` is a role only for tokens, and `de` is not a supported language.
            ["role": "worker"], ["cluster_role": "boss"], ["mail": "ada"], ["language": "de"],
            ["zone": "Mars/Olympus"],
        ] as [Value]
    )
    func `is refused at the field that is wrong`(patch: Value) throws {
        let problem = try #require(throws: Problem.self) { try changed(by: patch) }
        #expect(problem.errors.map(\.pointer) == patch.object?.keys.map { "#/\($0)" })
    }

    /// A tenant's admin may do that much to a user who has rights elsewhere.
    @Test func `counts as a role-only change only if it removes no other field`() throws {
        #expect(try UserChangeRequest(checking: ["role": .null]).changesOnlyRole)
        for other in ["mail", "language", "zone", "cluster_role"] {
            let patch = Value.object(["role": "reader", other: .null])
            #expect(try !UserChangeRequest(checking: patch).changesOnlyRole, "\(other)")
        }
    }

    @Test func `is shown with every stored field and its stored value`() throws {
        #expect(try UserView(ada()).value == ada().value)
    }
}

@Suite struct `A request for a token` {
    private let noon = Instant(unixSeconds: 1_800_000_000)

    @Test func `defaults to the reader role and the request's tenant`() throws {
        let plain = try TokenRequest(checking: ["name": "ci", "tenant": .null, "role": .null])
        #expect(
            try plain.scope(in: "shop", at: noon)
                == TokenScope(name: "ci", tenant: "shop", role: .reader)
        )
        let body: Value = [
            "name": "w", "tenant": "bank", "role": "worker", "app": "a", "ttl": "1h",
        ]
        let scope = try TokenRequest(checking: body).scope(in: "shop", at: noon)
        #expect(scope.tenant == "bank" && scope.role == .worker && scope.app == "a")
        #expect(scope.expires == noon.advanced(by: .seconds(3_600)))
    }

    @Test func `validates the default tenant like an explicit one`() throws {
        // A worker token cannot be for all tenants (`*`); that error is reported at `app`.
        let request = try TokenRequest(checking: ["name": "w", "role": "worker", "app": "a"])
        let problem = try #require(throws: Problem.self) { try request.scope(in: "*", at: noon) }
        #expect(problem.errors.map(\.pointer) == ["#/app"])
    }
}

/// Members of every release read these in the ledger.
@Suite struct `Responses that are also stored` {
    private let noon = Instant(unixSeconds: 1_800_000_000)

    @Test func `keep their fields`() {
        let time = Value.of(noon)
        #expect(TokenView.Use(at: noon, from: "::1").value == ["at": time, "address": "::1"])
        let stored: [Value] = [
            ["status": "delivered", "at": time],
            ["id": "s", "created": time, "expires": time, "address": "::1", "browser": "b"],
        ]
        #expect(MessageView.Receipt(lenient: stored[0]).value == stored[0])
        #expect(SessionView(lenient: stored[1]).value == stored[1])
    }
}
