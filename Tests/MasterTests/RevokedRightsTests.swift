import HTTPClient
import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `Rights at a master` {
    private func token(
        _ cluster: MasterCluster,
        _ options: Value,
        by maker: String? = nil
    ) async throws -> Value {
        try await cluster.ask("POST", "/v1/tokens", options, token: maker).document
    }

    @Test func `are listed and revoked only within an explicitly named tenant`() async throws {
        let cluster = try await MasterCluster()
        _ = try await token(cluster, ["name": "of-bank", "tenant": "bank"])
        let id = try await token(cluster, ["name": "of-shop", "tenant": "shop"]).text("id")
        for tenant in ["bank", "shop"] {
            let user: Value = ["name": .string("of-\(tenant)")]
            _ = try await cluster.ask("POST", "/v1/users?tenant=\(tenant)", user)
        }
        // Without this header, a cluster admin's request covers all tenants despite `tenant=`.
        let only = ["Rota-Only-Tenant": "1"]
        for path in ["/v1/tokens?tenant=bank", "/v1/users?tenant=bank"] {
            let named = try await cluster.ask("GET", path, headers: only).document
            #expect(named.items("items").map { $0.text("name") } == ["of-bank"])
            let implied = try await cluster.ask("GET", path)
            #expect(implied.document.items("items").contains { $0.text("name") == "of-shop" })
        }
        for (tenant, status) in [("bank", 404), ("shop", 200)] {
            let path = "/v1/tokens/\(id)?tenant=\(tenant)"
            #expect(try await cluster.ask("DELETE", path, headers: only).status == status)
        }
        try await cluster.end()
    }

    @Test func `silence and drain nothing in a tenant that is not there`() async throws {
        let cluster = try await MasterCluster()
        let silence = try await cluster.ask("POST", "/v1/silences?tenant=bnk", ["subject": "*"])
        let drain = try await cluster.ask("POST", "/v1/workers/web1:drain?tenant=bnk")
        #expect([silence.status, drain.status] == [404, 404])
        #expect(silence.document.text("detail") == "There is no tenant bnk here.")
        try await cluster.end()
    }

    @Test func `are not revoked by token name, and the hint gives the id`() async throws {
        let cluster = try await MasterCluster()
        let id = try await token(cluster, ["name": "tmp"]).text("id")
        let answer = try await cluster.ask("DELETE", "/v1/tokens/tmp")
        #expect(answer.status == 404)
        #expect(answer.document.text("hint").hasSuffix("rota token rm \(id)"))
        try await cluster.end()
    }

    @Test func `are not gained through an old sign-in link after a promotion`() async throws {
        let cluster = try await MasterCluster()
        let admin = try await cluster.token(tenant: "shop", role: .admin)
        _ = try await cluster.ask("POST", "/v1/users?tenant=shop", ["name": "ada"])
        func code(_ answer: Value) -> Value {
            .string(String(answer.text("link").drop { $0 != "=" }.dropFirst()))
        }
        func link() async throws -> Value {
            code(try await cluster.ask("POST", "/v1/users/ada:link", token: admin).document)
        }
        let browser = Browser(cluster)
        #expect(try await browser.send("POST", "/v1/sessions", ["code": link()]).status == 201)
        // This link is still unused when the promotion ends ada's link and sessions.
        let kept = try await link()
        let user = try await cluster.ask("PATCH", "/v1/users/ada", ["cluster_role": "admin"])
            .document
        #expect(user["ended"] == ["link", "sessions"])
        #expect(try await browser.send("GET", "/v1/whoami").status == 401)
        #expect(
            try await Browser(cluster).send("POST", "/v1/sessions", ["code": kept]).status == 401
        )
        // The response to the promotion has a new link, which works.
        let own = try await Browser(cluster).send("POST", "/v1/sessions", ["code": code(user)])
        #expect(own.document["cluster_role"] == "admin")
        try await cluster.end()
    }

    @Test func `of a token do not outlast the token that has made it`() async throws {
        let cluster = try await MasterCluster()
        // A token that `brief` creates has its expiry by default; a later expiry is refused.
        let brief = try await token(cluster, ["name": "brief", "role": "admin", "ttl": "1h"])
        let maker = brief.text("token")
        #expect(try await token(cluster, ["name": "a"], by: maker)["expires"] == brief["expires"])
        #expect(try await token(cluster, ["name": "b", "ttl": "2h"], by: maker)["status"] == 403)
        let shorter = try await token(cluster, ["name": "c", "ttl": "5m"], by: maker)
        #expect(shorter["token"] != nil && shorter.text("expires") < brief.text("expires"))
        try await cluster.end()
    }

    @Test(arguments: [false, true])
    func `of the tokens that a removed user has made are listed, or end`(
        isRevoking: Bool
    ) async throws {
        let cluster = try await MasterCluster()
        let ada = try await Browser(cluster, as: ["name": "ada", "role": "admin"])
        let first = try await ada.send("POST", "/v1/tokens", ["name": "ci", "role": "admin"])
            .document
        let second = try await token(cluster, ["name": "deploy"], by: first.text("token"))
        // A token that is merely called ada is not the user, so the token that it makes survives.
        let namesake = try await token(cluster, ["name": "ada", "role": "admin"])
        let other = try await token(cluster, ["name": "other"], by: namesake.text("token"))
        let answer = try await cluster.ask("DELETE", "/v1/users/ada?revoke_tokens=\(isRevoking)")
        #expect(
            answer.document.items("tokens").map { $0.text("name") }.sorted() == ["ci", "deploy"]
        )
        for (made, isOver) in [(first, isRevoking), (second, isRevoking), (other, false)] {
            let status = try await cluster.ask("GET", "/v1/whoami", token: made.text("token"))
                .status
            #expect(status == (isOver ? 401 : 200))
        }
        try await cluster.end()
    }

    @Test func `end a start that waits for its run`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let made = try await token(cluster, ["name": "ci", "role": "operator"])
        let waiting = Task {
            try await cluster.ask("POST", "/v1/jobs/a/runs?wait=10s", token: made.text("token"))
        }
        try await requireEventually {
            try await !cluster.store.pendingStarts(.tenant(nil), limit: 1).pendingStarts.isEmpty
        }
        _ = try await cluster.ask("DELETE", "/v1/tokens/\(made.text("id"))")
        #expect(try await waiting.value.status == 401)
        try await cluster.end()
    }
}

@Suite(.tags(.integration))
struct `A new tenant` {
    private static let header = "Rota-New-Tenant"

    @Test func `is reported by any edit that creates it, and can be refused`() async throws {
        let cluster = try await MasterCluster()
        let edits: [(method: String, path: String, body: Value)] = [
            ("POST", "/v1/jobs?tenant=t0", ["name": "a", "spec": ["shell": "true"]]),
            (
                "POST", "/v1/apply?tenant=t1",
                ["items": [["kind": "pool", "name": "a", "spec": ["limit": 1]]]]
            ),
            ("POST", "/v1/tokens", ["name": "a", "tenant": "t2"]),
            ("POST", "/v1/users?tenant=t3", ["name": "ada"]),
            ("PATCH", "/v1/users/ada?tenant=t4", ["role": "reader"]),
            ("PATCH", "/v1/tenants/t5", ["spec": [:]]),
        ]
        let refusing = [Self.header: "refuse"]
        for (number, edit) in edits.enumerated() {
            // Each edit is refused with the header, and creates its tenant without it. After that,
            // the tenant exists, so the header has no effect.
            let name = "t\(number)"
            let refused = try await cluster.ask(
                edit.method,
                edit.path,
                edit.body,
                headers: refusing
            )
            #expect(refused.status == 409 && refused.document.text("new_tenant") == name)
            #expect(try await !cluster.names("/v1/tenants").contains(name))
            #expect(
                try await cluster.send(edit.method, edit.path, edit.body).header(Self.header)
                    == name
            )
            #expect(try await cluster.names("/v1/tenants").contains(name))
            let job: Value = ["name": "b", "spec": ["shell": "true"]]
            let next = try await cluster.send(
                "POST",
                "/v1/jobs?tenant=\(name)",
                job,
                headers: refusing
            )
            #expect(next.status == 201 && next.header(Self.header) == nil)
        }
        // A dry run reports the new tenant, but does not create it.
        let trial = try await cluster.send(
            "POST",
            "/v1/jobs?tenant=x&dry_run=1",
            edits[0].body,
            headers: refusing
        )
        #expect(trial.header(Self.header) == "x")
        #expect(try await !cluster.names("/v1/tenants").contains("x"))
        // The default tenant does not count as new.
        #expect(
            try await cluster.send("POST", "/v1/jobs", edits[0].body, headers: refusing).status
                == 201
        )
        try await cluster.end()
    }

    @Test func `can replay nothing of a removed one of its name`() async throws {
        let cluster = try await MasterCluster()
        let start = try await cluster.makeJob("first").text("rev")
        let old = try await cluster.makeJob("old", tenant: "shop")
        let runs = try await TestRuns(cluster)
        let grants = try await runs.start(old)
        // The store keeps the events after this position, so only the removal explains a 410.
        let past = try await cluster.store.eventHead()
        try await runs.finish(grants, as: .succeeded)
        _ = try await cluster.ask("DELETE", "/v1/jobs/old?tenant=shop", headers: ["If-Match": "*"])
        #expect(try await cluster.ask("DELETE", "/v1/tenants/shop").status == 200)
        let token = try await cluster.token(tenant: "shop", role: .admin)
        let now = try await cluster.makeJob("new", tenant: "shop").text("rev")
        let events = try await cluster.store.eventHead()
        // `since` is a revision of the job list, and after `~` a position in the run events.
        // Positions from before the removal are gone (410), and so is the old job (404).
        let statuses = [
            "events?since=\(start)": 410, "jobs?watch=1&since=\(start)": 410,
            "events?topics=runs&since=\(now)~\(past.epoch).\(past.commit)": 410,
            "events?topics=runs&since=0.0~\(events.epoch).\(events.commit)": 200,
            "events?since=\(now)": 200, "jobs/old/runs": 404, "jobs/old/versions": 404,
            "jobs/old/why": 404,
        ]
        for (path, status) in statuses {
            #expect(
                try await cluster.send("HEAD", "/v1/" + path, token: token).status == status,
                "\(path)"
            )
        }
        try await cluster.end()
    }
}
