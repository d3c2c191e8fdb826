import HTTPClient
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration))
struct `A tenant that is not there` {
    @Test func `is named in a response header, along with a similar tenant`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("pay", tenant: "shop")
        _ = try await cluster.ask("PATCH", "/v1/tenants/empty", ["spec": [:]])
        let requests = [
            ("GET", "cluster", 200), ("GET", "jobs", 200), ("GET", "runs", 200),
            ("GET", "jobs/pay", 404), ("POST", "jobs/pay:pause", 404),
        ]
        for (method, path, status) in requests {
            let body: Value? = method == "GET" ? nil : [:]
            let answer = try await cluster.send(method, "/v1/\(path)?tenant=shpo", body)
            #expect(answer.status == status, "\(path)")
            #expect(answer.header("Rota-No-Tenant") == "shpo", "\(path)")
            #expect(answer.header("Rota-Near-Tenant") == "shop", "\(path)")
        }
        for tenant in ["shop", "empty", "default"] {
            let answer = try await cluster.send("GET", "/v1/jobs?tenant=\(tenant)")
            #expect(answer.status == 200 && answer.header("Rota-No-Tenant") == nil, "\(tenant)")
        }
        _ = try await cluster.ask("DELETE", "/v1/jobs/pay?tenant=shop", headers: ["If-Match": "*"])
        _ = try await cluster.ask("DELETE", "/v1/tenants/shop")
        let removed = try await cluster.send("GET", "/v1/jobs?tenant=shop")
        #expect(removed.header("Rota-No-Tenant") == "shop")
        try await cluster.end()
    }

    @Test func `is named beside an edit that changes nothing or is refused`() async throws {
        let cluster = try await MasterCluster()
        _ = try await cluster.ask("POST", "/v1/users?tenant=shop", ["name": "dee"])
        // The user has no role in the mistyped tenant, so revoking it there changes nothing.
        let revocation: Value = ["role": .null]
        let mistyped = try await cluster.send("PATCH", "/v1/users/dee?tenant=shpo", revocation)
        #expect(mistyped.status == 200 && mistyped.header("Rota-Near-Tenant") == "shop")
        let message: Value = ["channel": "mail", "text": "hi"]
        let refused = try await cluster.send("POST", "/v1/messages?tenant=shpo", message)
        #expect(refused.status == 422 && refused.header("Rota-No-Tenant") == "shpo")
        let idle = try await cluster.ask("PATCH", "/v1/users/dee?tenant=shpo", revocation)
        #expect(idle.document["unchanged"] == true)
        let meant = try await cluster.ask("PATCH", "/v1/users/dee?tenant=shop", revocation)
        #expect(meant.status == 200 && meant.document["unchanged"] == nil)
        try await cluster.end()
    }

    @Test func `is not named by the edit that removes it, or would make it`() async throws {
        let cluster = try await MasterCluster()
        _ = try await cluster.ask("PATCH", "/v1/tenants/shop", ["spec": [:]])
        let removal = try await cluster.send("DELETE", "/v1/tenants/shop")
        #expect(removal.status == 200 && removal.header("Rota-No-Tenant") == nil)
        let job: Value = ["name": "a", "spec": ["shell": "true"]]
        let trial = try await cluster.send("POST", "/v1/jobs?tenant=shop&dry_run=1", job)
        #expect(trial.status < 300 && trial.header("Rota-No-Tenant") == nil)
        try await cluster.end()
    }

    @Test func `causes hints that name only the caller's own tenant`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("pay", tenant: "bank")
        let token = try await cluster.token(tenant: "shop", role: .admin)
        // `bank` exists, but the token may not learn that, so it is never suggested.
        let hints = [
            "shpo": "Did you mean shop?", "bnak": "rota tenant list", "bank": "rota tenant list",
        ]
        for (tenant, hint) in hints {
            let path = "/v1/jobs?tenant=\(tenant)"
            let answer = try await cluster.ask("GET", path, token: token)
            #expect(answer.status == 404 && answer.document.text("hint") == hint)
            #expect(
                try await cluster.send("GET", path, token: token).header("Rota-No-Tenant") == nil
            )
        }
        try await cluster.end()
    }
}
