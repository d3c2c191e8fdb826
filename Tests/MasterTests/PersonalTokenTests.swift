import Documents
import Foundation
import HTTPClient
import LockLease
import MemberAPI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `A personal token` {
    /// A login as the command line sees it.
    private struct Login {
        let cluster: MasterCluster
        let begun: Value

        init(_ cluster: MasterCluster) async throws {
            self.cluster = cluster
            begun = try await Browser(cluster).send("POST", "/v1/logins", ["name": "<b>laptop"])
                .document
        }

        var page: String { "/device?code=" + begun.text("code") }

        func check(secret: Value? = nil) async throws -> HTTPClientResponse {
            let proof: Value = [
                "code": begun["code"] ?? .null, "secret": secret ?? begun["secret"] ?? .null,
            ]
            return try await Browser(cluster).send("POST", "/v1/logins:check", proof)
        }

        func approve(in browser: Browser) async throws -> Int {
            try await browser.submit(page, ["approve": "1"]).status
        }
    }

    /// The token's role in the tenant `shop`, "none", or the HTTP status if it is refused.
    private func role(of token: String, _ cluster: MasterCluster) async throws -> String {
        let me = try await cluster.ask("GET", "/v1/whoami?tenant=shop", token: token)
        return me.status == 200 ? me.document["role"]?.string ?? "none" : "\(me.status)"
    }

    @Test func `comes from a login that its user approves once, with a password`() async throws {
        let cluster = try await MasterCluster()
        let other = try await Browser(cluster, as: ["name": "eve"])
        // This only creates the user. `ada` below is another browser, which is not signed in.
        _ = try await Browser(cluster, as: ["name": "ada", "role": "editor"], in: "shop")
        let (login, ada) = (try await Login(cluster), Browser(cluster))
        #expect(try await ada.send("GET", login.page).text.contains("current-password"))
        // This browser is not signed in yet, so its approval must have no effect.
        _ = try await login.approve(in: ada)
        let signedIn = try await ada.submit(
            login.page,
            ["name": "ada", "password": Browser.password]
        )
        #expect(signedIn.header("location") == login.page)
        let question = try await ada.send("GET", login.page.lowercased()).text
        #expect(
            question.contains("as ada") && question.contains("127.0.0.1")
                && !question.contains("<b>laptop")
        )
        ada.headers["Sec-Fetch-Site"] = "cross-site"
        #expect(try await login.approve(in: ada) == 403)
        ada.headers["Sec-Fetch-Site"] = "same-origin"
        #expect(try await login.check().document["token"] == .null)

        // A code works once, and another login's secret cannot fetch the token.
        #expect(try await [login.approve(in: ada), login.approve(in: other)] == [200, 401])
        #expect(try await login.check(secret: Login(cluster).begun["secret"]).status == 401)
        let token = try await login.check().document.text("token")
        let job: Value = ["name": "mine", "spec": ["shell": "true"]]
        #expect(try await cluster.ask("POST", "/v1/jobs", job, token: token).status == 201)
        let audit = try await cluster.ask("GET", "/v1/audit?subject=mine").document
        let entry = audit.items("items")[0]
        #expect(entry["by"] == "ada" && entry.text("via").hasPrefix("token "))
        let link = try await cluster.ask("POST", "/v1/sessions:link", token: token).document.text(
            "link"
        )
        #expect(!link.contains("code"), "a link would let it choose a password")
        try await cluster.end()
    }

    @Test func `comes from single sign-on, and lasts no longer than its session would`()
        async throws
    {
        let provider = try FakeProvider()
        let cluster = try await provider.cluster("--oidc-role", "dev=editor@shop:billing")
        let (login, browser) = (try await Login(cluster), Browser(cluster))
        let start = "/sso?login=" + login.begun.text("code")
        #expect(try await browser.send("GET", login.page).text.contains(start))
        let back = try await provider.signIn(
            browser,
            ["preferred_username": "ada", "groups": ["dev"]],
            from: start
        )
        #expect(back.header("refresh") == "0; url=" + login.page)
        #expect(try await login.approve(in: browser) == 200)
        let token = try await login.check().document.text("token")
        let me = try await cluster.ask("GET", "/v1/whoami", token: token).document
        #expect(me["role"] == "editor" && me["app"] == "billing")
        #expect(
            try #require(me["expires"]?.instant) <= cluster.master.context.clock.now
                + .seconds(12 * 3_600)
        )
        // Each sign-in updates the token's rights; the role of `ops` is not limited to an app.
        try await provider.signIn(Browser(cluster), ["groups": ["dev", "ops"]])
        #expect(try await cluster.ask("GET", "/v1/whoami", token: token).document["app"] == .null)
        try await provider.signIn(Browser(cluster), ["groups": []])
        #expect(try await role(of: token, cluster) == "none")
        try await cluster.end()
    }

    @Test func `is saved by rota login after single sign-on`() async throws {
        let provider = try FakeProvider()
        let cluster = try await provider.cluster()
        let (cli, browser) = (try await TestCLI(at: cluster), Browser(cluster))
        async let login = cli.done("login")
        func shownCode() -> String? {
            cli.state.withLock { $0.outcome.errors }.firstMatch(of: /device\?code=(\S+)/).map {
                String($0.1)
            }
        }
        try await requireEventually { shownCode() != nil }
        let code = try #require(shownCode())
        try await provider.signIn(
            browser,
            ["preferred_username": "ada", "groups": ["it"]],
            from: "/sso?login=" + code
        )
        #expect(try await browser.submit("/device?code=" + code, ["approve": "1"]).status == 200)
        _ = await login
        let saved = try String(
            contentsOfFile: cluster.folder + "/.config/rota/contexts.json",
            encoding: .utf8
        )
        let token = String(try #require(saved.firstMatch(of: /rota_\w+~ada/)).0)
        // The fake provider's cluster maps the group `it` to the role admin.
        #expect(try await role(of: token, cluster) == "admin")
        let refusal = try await Browser(cluster).send(
            "POST",
            "/v1/sessions",
            ["token": .string(token)]
        )
        #expect(refusal.document["code"] == "personal-token-in-browser")

        // The group `ops` lowers the user to operator at the provider. That does not revoke the
        // service token, which stays an admin until `--revoke-tokens`.
        let made = try await cluster.ask(
            "POST",
            "/v1/tokens?tenant=shop",
            ["name": "ci", "role": "admin"],
            token: token
        )
        try await provider.signIn(Browser(cluster), ["groups": ["ops"]])
        #expect(try await role(of: made.document.text("token"), cluster) == "admin")
        await cli.done("user set ada --revoke-tokens")
        #expect(try await role(of: made.document.text("token"), cluster) == "401")
        try await cluster.end()
    }

    @Test func `is not given for an expired code, a guessed one, or an old session`() async throws {
        let cluster = try await MasterCluster()
        let ada = try await Browser(cluster, as: ["name": "ada"])
        func rewriteLedger(_ key: String, by change: (Value) -> Value) async throws {
            let stored = try JSON.parse(try #require(try await cluster.store.ledger(key)))
            try await cluster.store.post([.put(key, JSON.bytes(change(stored)))])
        }
        // Just over ten minutes ago, which is too old for a code and for a session that approves.
        let past = Value.of(cluster.master.context.clock.now - .seconds(601))
        let (expired, waiting) = (try await Login(cluster), try await Login(cluster))
        try await rewriteLedger(
            "local/pending-login/" + expired.begun.text("code").replacing("-", with: "")
        ) {
            $0.with(["expires": past])
        }
        #expect(try await [expired.approve(in: ada), expired.check().status] == [401, 401])

        let eve = try await Browser(cluster, as: ["name": "eve"])
        // Guesses and new logins are both throttled, long before the loops' own limit of 100.
        var guesses = 0
        while try await eve.send("GET", "/device?code=BBBBBBBB").status == 401, guesses < 100 {
            guesses += 1
        }
        #expect(guesses < 20)
        var logins = 0
        while try await Login(cluster).begun["secret"] != nil, logins < 100 { logins += 1 }
        #expect(logins < 50)

        try await rewriteLedger("login/ada") { login in
            login.with([
                "sessions": .array(login.items("sessions").map { $0.with(["created": past]) })
            ])
        }
        // The session is now too old to approve a login.
        _ = try await waiting.approve(in: ada)
        #expect(try await waiting.check().document["token"] == .null)
        try await cluster.end()
    }

    @Test func `has at most its user's present role, and ends with the account`() async throws {
        let cluster = try await MasterCluster()
        let ada = try await Browser(cluster, as: ["name": "ada", "role": "editor"], in: "shop")
        let token = try await ada.personalToken()
        func derive(
            _ body: Value,
            from parent: String
        ) async throws -> (status: Int, document: Value) {
            try await cluster.ask("POST", "/v1/whoami/tokens", body, token: parent)
        }
        let limited = try await derive(["role": "operator"], from: token).document.text("token")
        let child = try await derive(["role": "admin"], from: limited).document.text("token")
        // A derived token cannot outlast its parent. A limited one may neither end all of the
        // user's sessions nor change the profile.
        #expect(try await derive(["ttl": "90d"], from: token).status == 403)
        for (method, path, body): (String, String, Value?) in [
            ("DELETE", "/v1/sessions?all=1", nil), ("PATCH", "/v1/whoami", ["language": "zh"]),
        ] {
            #expect(try await cluster.send(method, path, body, token: limited).status == 403)
        }
        // Signing a token out also ends the tokens that were derived from it.
        let leaked = try await derive([:], from: token).document.text("token")
        let kept = try await derive([:], from: leaked).document.text("token")
        #expect(try await cluster.send("DELETE", "/v1/sessions", token: leaked).status == 204)
        #expect(try await role(of: kept, cluster) == "401")
        // The user's new role, and the resulting roles of `token`, `limited` and `child`.
        for (given, expected): (Value, [String]) in [
            ("admin", ["admin", "operator", "operator"]),
            ("reader", ["reader", "reader", "reader"]),
            (.null, ["none", "none", "none"]),
        ] {
            _ = try await cluster.ask("PATCH", "/v1/users/ada?tenant=shop", ["role": given])
            var found: [String] = []
            for held in [token, limited, child] { found.append(try await role(of: held, cluster)) }
            #expect(found == expected)
        }
        // A new user with the same name does not inherit the old user's tokens.
        _ = try await cluster.ask("DELETE", "/v1/users/ada")
        _ = try await Browser(cluster, as: ["name": "ada", "role": "admin"], in: "shop")
        #expect(try await role(of: token, cluster) == "401")
        try await cluster.end()
    }

    @Test func `ends with its user's sessions, and when the inviting admin could gain by it`()
        async throws
    {
        let cluster = try await MasterCluster()
        let admin = try await cluster.token(tenant: "shop", role: .admin)
        let ada = Browser(cluster)
        _ = try await ada.accept(
            cluster.ask("POST", "/v1/users", ["name": "ada"], token: admin).document.text("link")
        )
        let first = try await ada.personalToken()
        _ = try await cluster.ask("DELETE", "/v1/users/ada/sessions")
        _ = try await ada.signIn("ada")
        let second = try await ada.personalToken()
        #expect(
            try await [role(of: first, cluster), role(of: second, cluster)] == ["401", "reader"]
        )
        // The admin of `shop` saw the user's link, and must not gain access to `bank` through it.
        let joined = try await cluster.ask("PATCH", "/v1/users/ada?tenant=bank", ["role": "admin"])
        #expect(joined.document.texts("ended").contains("tokens"))
        #expect(try await role(of: second, cluster) == "401")
        try await cluster.end()
    }

    @Test func `leaves the tokens of services, which are listed when a role is lowered`()
        async throws
    {
        try await TestCLI.with { cli in
            let cluster = cli.cluster
            let lead = try await Browser(
                cluster,
                as: ["name": "lead", "role": "admin"],
                in: "shop"
            )
            .personalToken()
            func create(_ name: Value, with token: String) async throws -> String {
                let made = try await cluster.ask(
                    "POST",
                    "/v1/tokens",
                    ["name": name, "role": "admin"],
                    token: token
                )
                #expect(made.document["expires"] == .null)
                return made.document.text("token")
            }
            let direct = try await create("direct", with: lead)
            let indirect = try await create("indirect", with: direct)
            #expect(
                await !cli.done("user set lead --mail lead@example.org").errors.contains("direct")
            )
            for change in ["--app billing", "--role reader", "--role none"] {
                let notes = await cli.done("user set lead --tenant shop \(change)").errors
                #expect(
                    notes.contains(" direct, admin in shop") && notes.contains(" indirect, admin"),
                    "\(change)"
                )
            }
            #expect(try await role(of: indirect, cluster) == "admin")
            let admin = try await cluster.token(tenant: "shop", role: .admin)
            let removal = try await cluster.ask(
                "DELETE",
                "/v1/users/lead?revoke_tokens=1",
                token: admin
            )
            #expect(removal.document.items("tokens").count == 2)
            #expect(
                try await [role(of: direct, cluster), role(of: indirect, cluster)] == [
                    "401", "401",
                ]
            )

            // The user had no role left in `shop`, so the removal above revoked only those tokens.
            await cli.done("user set lead --tenant shop --role admin")
            let again = try await create("again", with: lead)
            await cli.done("user set lead --tenant shop --role editor --revoke-tokens")
            #expect(
                try await [role(of: again, cluster), role(of: lead, cluster)] == ["401", "editor"]
            )
        }
    }

    @Test func `of a user who is limited to an app is stored where earlier releases see no role`()
        async throws
    {
        let cluster = try await MasterCluster()
        _ = try await cluster.ask(
            "POST",
            "/v1/users",
            ["name": "ada", "role": "operator", "app": "billing"]
        )
        let stored = try JSON.parse(try #require(try await cluster.store.ledger("user/ada")))
        #expect(stored["roles"] == [:] && stored["limited"]?["default"]?["app"] == "billing")
        for wrong: Value in [
            ["cluster_role": "reader"], ["role": .null, "app": "billing"], ["app": "A B"],
        ] {
            #expect(
                try await cluster.ask("PATCH", "/v1/users/ada", wrong).status == 422,
                "\(wrong)"
            )
        }
        try await cluster.end()
    }
}
