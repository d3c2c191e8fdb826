// What a host's owner gives each tenant, and keeps from the others.

import Foundation
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite struct `A host's rule for tenants` {
    private let folder: TestFolder

    init() throws {
        folder = try TestFolder()
        for name in ["all/common", "all/shop/key", "all/shop/eu/key", "all/bank/key"] {
            try folder.write(name, to: name)
        }
    }

    /// Parses a rule in which `~/` stands for the test folder.
    private func rule(_ text: String) throws -> HostRule {
        try HostRuleReader.read(text.replacing("~/", with: folder.path("")), path: "host.rule")
    }

    private func host(_ text: String) throws -> TaskHost {
        TaskHost(
            rules: .fixed(try rule(text)),
            secrets: SecretResolver(folders: [folder.path("all")])
        )
    }

    /// Those of `names` that `tenant` may read.
    private func readable(
        _ names: [String],
        by tenant: String,
        at host: TaskHost
    ) throws -> [String] {
        let secrets = try host.serving(tenant).secrets
        return names.filter { (try? secrets.values(of: ["S": .file(folder.path($0))])) != nil }
    }

    /// As whom a task of `tenant` runs that asks for `user`, or why it does not.
    private func user(_ user: String?, of tenant: String, under text: String) throws -> String {
        var host = try host(text)
        host.taskUser = "everybody"
        let own = try host.serving(tenant)
        var task = ShellTask(command: "true")
        task.user = user
        do throws(HostDeniedError) {
            return try own.rule.permit(task, own: own.taskUser ?? "").user
        } catch {
            return error.description
        }
    }

    @Test func `changes nothing if it does not mention tenants`() throws {
        let names = ["all/common", "all/shop/key", "all/bank/key"]
        #expect(try readable(names, by: "shop", at: host("user backup")) == names)
        #expect(try user(nil, of: "shop", under: "") == "everybody")
    }

    @Test func `gives a tenant its folders of secrets, and no other tenant`() throws {
        let host = try host(
            """
            tenant shop secrets ~/all/shop/
            tenant shop/eu secrets ~/all/shop/eu
            tenant bank secrets ~/all/bank
            """
        )
        try FileManager.default.createSymbolicLink(
            atPath: folder.path("all/shop/link"),
            withDestinationPath: "../bank/key"
        )
        try FileManager.default.createSymbolicLink(
            atPath: folder.path("all/link"),
            withDestinationPath: "bank"
        )
        let names = [
            "all/common", "all/shop/key", "all/shop/eu/key", "all/bank/key", "all/./bank//key",
            "all/shop/../bank/key", "all/shop/link", "all/link/key",
        ]
        // A tenant reads only in its own folder, less any folder of another tenant inside it, and
        // by no path that begins outside it. `lab` has no folder, and gets what is left.
        #expect(try readable(names, by: "shop", at: host) == ["all/shop/key"])
        #expect(try readable(names, by: "shop/eu", at: host) == ["all/shop/eu/key"])
        #expect(try readable(names, by: "bank", at: host) == ["all/bank/key", "all/./bank//key"])
        #expect(try readable(names, by: "lab", at: host) == ["all/common"])
    }

    @Test func `lets tenants share a folder, and gives one the node's own`() throws {
        let names = ["all/common", "all/bank/key"]
        let host = try host("tenant shop secrets ~/all\ntenant bank secrets ~/all")
        #expect(try readable(names, by: "shop", at: host) == names)
        #expect(try readable(names, by: "bank", at: host) == names)
        // The node's only folder is now reserved, which leaves nothing for other tenants.
        #expect(try readable(names, by: "lab", at: host) == [])
    }

    @Test func `does not reveal which files another tenant has`() throws {
        let secrets = try host("tenant bank secrets ~/all/bank").serving("shop").secrets
        for name in ["all/bank/key", "all/bank/none"] {
            let path = folder.path(name)
            let words = "secret S: \(path) is in a folder that this host keeps for another tenant"
            #expect(throws: SecretResolver.Failure(description: words)) {
                try secrets.values(of: ["S": .file(path)])
            }
        }
    }

    @Test func `gives a tenant its users, and no other tenant`() throws {
        // `shop` gets only its own users, the first by default. `lab` gets the unreserved ones.
        let text = "user everybody backup clerk\ntenant shop user clerk packer"
        #expect(try user(nil, of: "shop", under: text) == "clerk")
        #expect(try user("packer", of: "shop", under: text) == "packer")
        #expect(try user("backup", of: "shop", under: text).hasSuffix("one of clerk, packer"))
        #expect(try user(nil, of: "lab", under: text) == "everybody")
        #expect(try user("backup", of: "lab", under: text) == "backup")
        #expect(
            try user("clerk", of: "lab", under: text).contains("which belongs to another tenant")
        )
        #expect(try user("root", of: "lab", under: text).hasSuffix("one of everybody, backup"))
        let taken = try user(nil, of: "lab", under: "tenant shop user everybody")
        #expect(taken.contains("the user everybody, which belongs to another tenant"))
    }

    @Test(arguments: [
        TaskSpec.shell(ShellTask(command: "true")), .http(HTTPTask(url: "http://127.0.0.1:1/")),
        .sql(SQLTask(connection: "none", statement: "SELECT 1")),
    ])
    func `starts nothing of a tenant that it does not serve`(task: TaskSpec) async throws {
        let fixture = try RunFixture(host: try host("serve shop\nserve shop/eu"))
        let report = try await fixture.run(.order(task, tenant: "bank"))
        #expect(report.state == .failed)
        #expect(
            report.reason == """
                this host's rule, host.rule, does not allow tasks of the tenant bank: ask the \
                host's owner to add `serve bank` to it
                """
        )
        let served = RunOrder.order(.shell(ShellTask(command: "true")), tenant: "shop/eu")
        #expect(try await fixture.run(served).state == .succeeded)
    }

    @Test(arguments: [
        ("serve", "serve has no value; write names of tenants, such as serve shop bank"),
        ("serve shop,bank", "\"shop,bank\" is not a valid tenant name"),
        ("serve " + (0..<99).map { "team\($0)" }.joined(separator: " "), "exceed the 400 bytes"),
        ("tenant shop", "tenant is \"shop\"; write tenant shop user rota-shop, or"),
        ("tenant shop users a", "tenant is \"shop users a\""),
        ("tenant * user a", "\"*\" is not a valid tenant name"),
        ("tenant shop secrets here", "tenant is \"here\""),
        ("tenant shop user a secrets /b", "begin a new line with tenant shop secrets"),
    ])
    func `is refused with its line if it cannot be understood`(text: String, words: String) {
        // The leading newline puts the mistake on line 2.
        let error = #expect(throws: HostRuleError.self) { try rule("\n" + text) }
        #expect(
            error?.line == 2 && error?.problem.contains(words) == true,
            "\(error?.problem ?? "")"
        )
    }

    @Test func `stays in force while its file is being saved, and ends if that stays empty`() throws
    {
        let cache = HostRuleCache()
        let withTenant = try rule("tenant shop user clerk")
        func ruleInForce(_ found: HostRule, at seconds: Int) -> HostRule {
            cache.effectiveRule(found, at: MonotonicInstant(sinceBoot: .seconds(seconds)))
        }
        #expect(ruleInForce(withTenant, at: 0) == withTenant)
        // An empty rule may be a file that is being saved.
        #expect(ruleInForce(HostRule(), at: 100) == withTenant)
        #expect(ruleInForce(withTenant, at: 101) == withTenant)
        // A file that stays empty counts after five seconds.
        #expect(ruleInForce(try rule(""), at: 200) == withTenant)
        #expect(ruleInForce(try rule(""), at: 204) == withTenant)
        #expect(ruleInForce(try rule(""), at: 205).tenants.isEmpty)
        #expect(ruleInForce(withTenant, at: 300) == withTenant)
        // A rule that is not empty counts at once, and after one without tenants so does any.
        #expect(ruleInForce(try rule("user backup"), at: 300).tenants.isEmpty)
        #expect(ruleInForce(HostRule(), at: 300) == HostRule())
    }

    /// Each case has a rule, the tenants that have jobs, and the expected gaps in their isolation.
    ///
    /// Tenants without a user or folder of their own share the user `task` and the default folder.
    /// Only `root` can read the cluster's key. `isolation none` declares that sharing is intended.
    @Test(
        arguments: [
            ("", "shop", []), ("serve shop", "bank shop", []),
            ("", "bank shop", [.sharedUser("task", tenants: both), sharedFolder]),
            ("isolation none\nuser root task", "bank shop", []),
            ("serve shop bank\ntenant shop user clerk", "bank shop", [sharedFolder]),
            ("serve shop bank\ntenant shop user clerk\ntenant shop secrets /s", "bank shop", []),
            (
                "serve shop bank\ntenant shop user clerk\ntenant bank user clerk\n"
                    + "tenant shop secrets /s", "bank shop", [.sharedUser("clerk", tenants: both)]
            ),
            // A rule that gives a tenant a user should also say which tenants it serves.
            ("tenant shop user clerk", "shop", [.noServeLine]),
            ("serve bank\ntenant bnak user clerk", "bank", [.unserved(tenant: "bnak")]),
            // `root` is a gap only if some tenant has jobs.
            ("user task root", "shop", [.readableKey(user: "root")]), ("user task root", "", []),
        ] as [(String, String, [HostRule.Gap])]
    )
    func `names what tenants with jobs share`(
        text: String,
        active: String,
        gaps: [HostRule.Gap]
    )
        throws
    {
        let tenants = active.split(separator: " ").map(String.init)
        let found = try rule(text).gaps(among: tenants, on: RunnerHost(), taskUser: "task") {
            $0 == "root"
        }
        #expect(found == gaps)
    }

    private static let both = ["bank", "shop"]
    private static let sharedFolder = HostRule.Gap.sharedFolder("/etc/rota/secrets", tenants: both)

    @Test func `still allows users and data sources that are named like its new keywords`() throws {
        #expect(try rule("user tenant serve backup").users == ["tenant", "serve", "backup"])
        #expect(try rule("serve database limit shop").served.contains("limit"))
    }
}
