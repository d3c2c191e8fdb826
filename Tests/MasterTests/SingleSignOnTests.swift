import Documents
import HTTPClient
import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// The cluster makes the group `ops` operators of `shop`, and the group `it` cluster admins.
@Suite(.tags(.integration))
struct `Single sign-on` {
    private let provider: FakeProvider

    init() throws { provider = try FakeProvider() }

    /// A browser that has come back from the provider.
    private func browser(
        _ cluster: MasterCluster,
        _ claims: [String: Value]
    ) async throws -> Browser {
        let browser = Browser(cluster)
        let page = try await provider.signIn(browser, claims)
        #expect(page.status == 200, "\(page.text.suffix(400))")
        return browser
    }

    private func whoami(_ browser: Browser) async throws -> Value {
        try await browser.send("GET", "/v1/whoami").document
    }

    private func users(_ cluster: MasterCluster) async throws -> Value {
        try await cluster.ask("GET", "/v1/users").document
    }

    /// The lines of each refusal in the audit log, newest first.
    private func refusals(_ cluster: MasterCluster) async throws -> [[String]] {
        try await cluster.ask("GET", "/v1/audit?action=session.refuse").document.items("items").map
        {
            $0.texts("diff")
        }
    }

    /// Stores an admin of the cluster with the subject 7, as release 0.2.0 did.
    private func storeAdmin(_ name: String, in cluster: MasterCluster) async throws {
        let user: Value = [
            "kind": "user", "name": .string(name), "mail": .null, "language": "zh", "zone": .null,
            "roles": [:], "cluster_role": "admin", "subject": .string("\(provider.issuer) 7"),
        ]
        try await cluster.store.post([.put("user/\(name)", JSON.bytes(user))])
    }

    @Test func `finds an account by its subject, whatever name comes`() async throws {
        let cluster = try await provider.cluster()
        let first = try await browser(cluster, ["preferred_username": "ada", "groups": ["it"]])
        #expect(try await whoami(first)["cluster_role"] == "admin")
        // The subject is the same, so this sign-in keeps the name and replaces the account's roles.
        let second = try await browser(
            cluster,
            ["preferred_username": "lovelace", "groups": ["ops"]]
        )
        for browser in [first, second] {
            let caller = try await whoami(browser)
            #expect(caller["name"] == "ada" && caller["cluster_role"] == .null)
            #expect(caller["roles"] == ["shop": "operator"])
        }
        #expect(try await users(cluster).column("name") == ["ada"])
        // A sign-in without groups is refused, and also removes the roles of the account.
        let last = try await provider.signIn(Browser(cluster), ["preferred_username": "king"])
        #expect(last.status == 403)
        #expect(try await whoami(first)["roles"] == [:])
        try await cluster.end()
    }

    @Test func `replaces the roles of all accounts that 0.2.0 made for a subject`() async throws {
        let cluster = try await provider.cluster()
        for name in ["ada", "lovelace"] { try await storeAdmin(name, in: cluster) }
        let ada = try await browser(cluster, ["preferred_username": "lovelace", "groups": ["ops"]])
        #expect(try await whoami(ada)["name"] == "lovelace")
        #expect(try await users(cluster).column("cluster_role") == [.null, .null])
        #expect(try await users(cluster).column("language") == ["zh", "zh"])
        try await cluster.end()
    }

    @Test func `assigns an email address only to the user it is verified for`() async throws {
        let cluster = try await provider.cluster()
        try await storeAdmin("ada@example.org", in: cluster)
        let claims: [String: Value] = ["email": "ada@example.org", "groups": ["ops"]]
        let impostor = try await browser(cluster, claims.merging(["email_verified": false]) { $1 })
        // Without a verified address, the account is named by its subject, which is 7 by default.
        #expect(try await whoami(impostor)["name"] == "7")
        let ada = try await browser(
            cluster,
            claims.merging(["sub": "8", "email_verified": true]) { $1 }
        )
        #expect(try await whoami(ada)["name"] == "ada@example.org")
        #expect(try await users(cluster).column("mail") == [.null, "ada@example.org"])
        try await cluster.end()
    }

    @Test func `gives the role of an address only if it is verified`() async throws {
        let cluster = try await provider.cluster(
            "--oidc-groups-claim",
            "email",
            "--oidc-role",
            "ada@example.org=admin@*"
        )
        let address: [String: Value] = ["email": "ada@example.org"]
        for claims in [address, address.merging(["email_verified": false]) { $1 }] {
            let page = try await provider.signIn(Browser(cluster), claims)
            #expect(page.status == 403 && page.text.contains("no verified email address"))
        }
        provider.change {
            $0.userInfo = Value.object(address).with(["sub": "7", "email_verified": true])
        }
        #expect(try await whoami(browser(cluster, address))["cluster_role"] == "admin")
        try await cluster.end()
    }

    @Test func `locks nobody out whose name is taken`() async throws {
        let cluster = try await provider.cluster()
        let local = try await Browser(cluster, as: ["name": "ada"], in: "shop")
        let claims: [String: Value] = ["preferred_username": "ada", "groups": ["it"]]
        let admin = try await whoami(browser(cluster, claims))
        #expect(admin.text("name").hasPrefix("ada-") && admin["cluster_role"] == "admin")
        #expect(try await whoami(browser(cluster, claims))["name"] == admin["name"])
        #expect(try await whoami(local)["roles"] == ["shop": "reader"])
        #expect(try await whoami(local)["cluster_role"] == .null)
        #expect(try await users(cluster).column("name").count == 2)
        try await cluster.end()
    }

    @Test func `reads nested groups, also those that only UserInfo has`() async throws {
        let cluster = try await provider.cluster("--oidc-groups-claim", "realm_access.roles")
        let ada = try await browser(cluster, ["realm_access": ["roles": ["ops"]]])
        #expect(try await whoami(ada)["roles"] == ["shop": "operator"])
        provider.change { $0.userInfo = ["sub": "7", "realm_access": ["roles": ["it"]]] }
        #expect(try await whoami(browser(cluster, [:]))["cluster_role"] == "admin")
        try await cluster.end()
    }

    @Test func `reports the received groups when it refuses a new user`() async throws {
        let cluster = try await provider.cluster()
        let claims: [String: Value] = ["preferred_username": "ada", "groups": ["/ops", "<b>x"]]
        let page = try await provider.signIn(Browser(cluster), claims)
        #expect(page.status == 403 && page.text.contains("/ops") && !page.text.contains("<b>x"))
        let groups = #""/ops", "<b>x""#
        #expect(
            try await refusals(cluster) == [
                [
                    """
                    reason: None of the groups of ada has a role here. The provider sent \(groups).
                    """,
                    "subject: \(provider.issuer) 7",
                    "claims: aud, exp, groups, iss, nonce, preferred_username, sub",
                    "groups: \(groups)",
                ]
            ]
        )
        #expect(try await users(cluster).column("name") == [])
        try await cluster.end()
    }

    @Test func `lets nobody fill the audit log with refusals`() async throws {
        let cluster = try await provider.cluster()
        for _ in 1...16 {
            let page = try await provider.signIn(Browser(cluster), ["preferred_username": "eve"])
            #expect(page.status == 403)
        }
        // Five at once, and then after pauses that double from a second on.
        #expect((5...11).contains(try await refusals(cluster).count))
        try await cluster.end()
    }

    @Test func `tells no tenant's audit log of roles in another`() async throws {
        let cluster = try await provider.cluster()
        _ = try await browser(cluster, ["preferred_username": "ada", "groups": ["it", "ops"]])
        _ = try await browser(cluster, ["preferred_username": "ada", "groups": ["ops"]])
        // The cluster role is granted and then removed, which makes two lines.
        for (tenant, count) in [("shop", 0), ("*", 2)] {
            let entries = try await cluster.ask("GET", "/v1/audit?tenant=\(tenant)").document
            let lines: [String] = entries.items("items").flatMap { $0.texts("diff") }
            #expect(lines.count { $0.hasPrefix("cluster_role") } == count, "\(lines)")
        }
        try await cluster.end()
    }

    @Test func `keeps the roles of somebody whose groups it has not learnt`() async throws {
        let cluster = try await provider.cluster()
        provider.change { $0.userInfo = nil }  // The UserInfo endpoint now fails.
        let ada = try await browser(cluster, ["groups": ["ops"], "email": "ada@example.org"])
        // With `_claim_names`, a provider says that the groups do not fit in the token.
        let page = try await provider.signIn(Browser(cluster), ["_claim_names": ["groups": "src1"]])
        #expect(page.status == 403 && page.text.contains("too many groups"))
        #expect(page.text.contains("oidc-groups-claim = roles"))
        #expect(
            try await provider.signIn(Browser(cluster), [:]).text.contains("/userinfo returned 401")
        )
        #expect(try await whoami(ada)["roles"] == ["shop": "operator"])
        #expect(try await refusals(cluster).count == 2)
        try await cluster.end()
    }

    @Test func `sends its secret in a way that the provider names`() async throws {
        let cluster = try await provider.cluster()
        let basic = "client_secret_basic"
        let post = "client_secret_post"
        for methods in [[], [basic], [post], [post, basic]] {
            provider.change { $0.authentication = methods }
            let page = try await provider.signIn(Browser(cluster), ["groups": ["ops"]])
            #expect(page.status == 200, "\(methods)")
        }
        try await cluster.end()
    }

    @Test func `audits a wrong ID token, and nothing that anybody can send`() async throws {
        let cluster = try await provider.cluster()
        for query in ["error=access_denied", "code=c&state=guessed"] {
            #expect(try await Browser(cluster).send("GET", "/sso/callback?\(query)").status == 403)
        }
        let claims: [String: Value] = ["aud": ["rota", "other"], "groups": ["it"]]
        #expect(try await provider.signIn(Browser(cluster), claims).status == 403)
        #expect(
            try await refusals(cluster) == [
                ["reason: The single sign-on provider's ID token has an invalid aud claim."]
            ]
        )
        try await cluster.end()
    }
}
