import Documents
import HTTPClient
import LockLease
import Sealing
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `Signing in` {
    @Test func `begins with one link that works once`() async throws {
        let cluster = try await MasterCluster()
        let (browser, link) = (
            Browser(cluster), try #require(await cluster.master.createFirstUser())
        )
        #expect(await cluster.master.createFirstUser() == nil)
        // Until the link is accepted, the user has no password, not even an empty one.
        #expect(try await browser.signIn("admin", "").status == 401)
        #expect(try await browser.send("GET", "/").header("location") == "/sign-in")
        #expect(try await browser.send("GET", link).text.contains("Welcome, admin"))
        #expect(try await browser.accept(link, password: "short").status == 422)
        let cookie = try await browser.accept(link).header("set-cookie") ?? ""
        #expect(
            cookie.hasPrefix("__Host-rota=")
                && cookie.hasSuffix("; Secure; HttpOnly; SameSite=Strict")
        )
        #expect(try await browser.send("GET", "/v1/whoami").document["cluster_role"] == "admin")
        #expect(try await browser.send("GET", "/").text.contains("main.js"))
        #expect(try await Browser(cluster).accept(link).status == 401)
        #expect(
            try await Browser(cluster).send(
                "POST",
                "/v1/sessions",
                ["name": "Admin", "password": .string(Browser.password)]
            ).status == 201
        )
        // The store has only hashes: "horse" is in the password, and "admin~" starts each secret.
        let stored = String(
            decoding: try await cluster.store.ledger(under: "").flatMap(\.value),
            as: UTF8.self
        )
        #expect(
            stored.contains("$argon2id$") && !stored.contains("horse") && !stored.contains("admin~")
        )
        try await cluster.end()
    }

    @Test func `is slowed by wrong passwords, and not stopped`() async throws {
        let cluster = try await MasterCluster()
        let browser = try await Browser(cluster, as: ["name": "ada"])
        // An unknown name is neither echoed as markup nor written to the audit log.
        let stranger = try await browser.signIn("\"><script>")
        #expect(stranger.status == 401 && !stranger.text.contains("<script>"))
        try await requireEventually {
            try await Browser(cluster).signIn("ada", "wrong").header("retry-after") != nil
        }
        // After the wait, the right password works again, and the form redirects.
        try await requireEventually { try await Browser(cluster).signIn("ada").status == 303 }
        #expect(
            Set(
                try await cluster.ask("GET", "/v1/audit?action=session.refuse").document.column(
                    "by"
                )
            )
                == ["ada", "(unknown)"]
        )
        try await cluster.end()
    }

    @Test func `lets no other site act by the cookie`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let browser = try await Browser(cluster, as: ["name": "ada", "role": "operator"])
        let own = browser.headers["Origin"]
        // The headers Sec-Fetch-Site and Origin, and the expected status.
        let cases: [(String?, String?, Int)] = [
            ("cross-site", "https://evil.example", 403), ("same-site", "http://127.0.0.1:1", 403),
            (nil, "https://evil.example", 403), (nil, "null", 403), (nil, nil, 403),
            (nil, own, 200), ("same-origin", own, 200),
        ]
        for (site, origin, status) in cases {
            (browser.headers["Sec-Fetch-Site"], browser.headers["Origin"]) = (site, origin)
            #expect(try await browser.send("POST", "/v1/jobs/a:pause").status == status)
            // A foreign origin cannot sign in either. A program, which sends none, may.
            if status == 403, origin != nil {
                #expect(try await browser.signIn("ada").status == 403)
            }
        }
        try await cluster.end()
    }

    @Test func `ends with its session, password or user`() async throws {
        let cluster = try await MasterCluster()
        let (laptop, phone) = (try await Browser(cluster, as: ["name": "ada"]), Browser(cluster))
        func statuses() async throws -> [Int] {
            try await [laptop.send("GET", "/v1/jobs").status, phone.send("GET", "/v1/jobs").status]
        }
        _ = try await phone.signIn("ada")
        #expect(try await statuses() == [200, 200])
        let id =
            try await laptop.send("GET", "/v1/sessions").document.column("id").last?.string ?? ""
        _ = try await laptop.send("DELETE", "/v1/sessions/\(id)")
        #expect(try await statuses() == [200, 401])
        _ = try await phone.signIn("ada")
        for (old, status) in [("guessed", 422), (Browser.password, 204)] {
            #expect(
                try await phone.send(
                    "PUT",
                    "/v1/whoami/password",
                    ["old_password": .string(old), "password": "something else"]
                ).status == status
            )
        }
        // Changing the password ends all sessions but the one that changed it.
        #expect(try await statuses() == [401, 200])
        _ = try await cluster.ask("DELETE", "/v1/users/ada")
        // A new user with the same name must not inherit the sessions.
        _ = try await cluster.ask("POST", "/v1/users", ["name": "ada"])
        #expect(try await statuses() == [401, 401])
        try await cluster.end()
    }

    @Test func `by a token ends with the token, and so does its feed`() async throws {
        let cluster = try await MasterCluster()
        let made = try await cluster.ask("POST", "/v1/tokens", ["name": "ci", "ttl": "2s"]).document
        let browser = Browser(cluster)
        #expect(
            try await browser.send("POST", "/v1/sessions", ["token": made["token"] ?? ""]).document[
                "name"
            ] == "ci"
        )
        let feed = Task { try await cluster.send("GET", "/v1/events", token: made.text("token")) }
        try await requireEventually {
            try await cluster.ask("GET", "/v1/whoami", token: made.text("token")).status == 401
        }
        // The token has expired, so the feed that it opened must not tell of this job.
        try await cluster.makeJob("secret")
        #expect(try await !feed.value.text.contains("secret"))
        #expect(try await browser.send("GET", "/v1/whoami").status == 401)
        #expect(
            try await cluster.ask("GET", "/v1/tokens").document.column("last_used").first?[
                "address"
            ]
                == "127.0.0.1"
        )
        try await cluster.end()
    }

    @Test func `as a tenant's admin is no way into another tenant`() async throws {
        let cluster = try await MasterCluster()
        let ada = try await Browser(
            cluster,
            as: ["name": "ada", "role": "admin", "cluster_role": "reader"],
            in: "shop"
        )
        _ = try await cluster.ask("POST", "/v1/users?tenant=bank", ["name": "bob"])
        #expect(try await ada.send("POST", "/v1/users/bob:link?tenant=shop").status == 404)
        // Now bob is in both tenants, so taking over his account would give ada access to bank.
        _ = try await cluster.ask("PATCH", "/v1/users/bob?tenant=shop", ["role": "reader"])
        let attempts: [(String, String, Value?)] = [
            ("POST", "users/bob:link", nil), ("DELETE", "users/bob", nil),
            ("PATCH", "users/ada", ["cluster_role": "admin"]),
            ("POST", "users", ["name": "eve", "cluster_role": "admin"]),
            ("POST", "tokens", ["name": "x", "tenant": "*"]),
            ("POST", "tokens", ["name": "x", "tenant": "bank"]),
            ("PATCH", "tenants/shop", ["spec": ["quotas": ["jobs": 9]]]),
            ("PATCH", "tenants/bank", nil), ("GET", "cluster/backup", nil),
        ]
        for (method, path, body) in attempts {
            #expect(
                try await ada.send(method, "/v1/\(path)?tenant=shop", body).status == 403,
                "\(path)"
            )
        }
        #expect(
            // She may change his role in her own tenant, and does not see his other one.
            try await ada.send("PATCH", "/v1/users/bob?tenant=shop", ["role": "editor"]).document[
                "roles"
            ] == ["shop": "editor"]
        )
        #expect(try await !ada.send("GET", "/v1/audit?tenant=shop").text.contains("bank"))
        try await cluster.end()
    }
}
