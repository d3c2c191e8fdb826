// Hosts whose owners keep tenants apart.

import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `Tenants on hosts` {
    private let folder: TestFolder

    init() throws { folder = try TestFolder() }

    /// A node for each of `rules`, in which `~/` stands for the test's folder.
    private func cluster(rules: [String]) async throws -> TestCluster {
        for (index, rule) in rules.enumerated() { try write(rule, for: "n\(index + 1)") }
        return try await TestCluster(
            nodes: rules.count,
            nodeOptions: ["--host-rule", folder.path("{node}.rule")],
            old: []
        )
    }

    private func write(_ rule: String, for node: String) throws {
        try folder.write(rule.replacing("~/", with: folder.path("")), to: "\(node).rule")
    }

    private func apply(_ text: String, in tenant: String, to cluster: TestCluster) async throws {
        try await cluster.output(of: "apply --yes -f - --tenant \(tenant)", input: text)
    }

    /// Where the runs of `job` have succeeded, by name.
    private func nodes(
        of job: String,
        in tenant: String,
        _ cluster: TestCluster
    ) async throws
        -> [String]
    {
        try await cluster.items(of: "run list --job \(job) --state succeeded --tenant \(tenant)")
            .compactMap { $0["node"] as? String }.sorted()
    }

    @Test func `run where they are served, and wait with a reason if no node serves them`()
        async throws
    {
        let cluster = try await cluster(rules: ["serve shop", "serve bank"])
        let jobs = """
            - {name: tick, spec: {schedule: '@every 1s', shell: 'true'}}
            - {name: each, spec: {shards: nodes, shell: 'true'}}
            """
        for tenant in ["shop", "bank", "lab"] { try await apply(jobs, in: tenant, to: cluster) }
        for (tenant, node) in [("shop", "n1"), ("bank", "n2")] {
            try await cluster.output(of: "job run each --wait --tenant \(tenant)")
            #expect(try await nodes(of: "each", in: tenant, cluster) == [node])
            try await requireEventually {
                try await nodes(of: "tick", in: tenant, cluster).count > 1
            }
            let runs = try await cluster.items(of: "run list --tenant \(tenant)")
            #expect(runs.allSatisfy { $0["node"] as? String == node })
        }
        let words = "n1 does not serve the tenant lab (the same for n2)"
        for command in [["why", "tick"], ["status"]] {
            try await eventually("rota \(command[0]) says why") {
                try await cluster.run("rota", command + ["--tenant", "lab"]).out
                    .replacing(/\s+/, with: " ").contains(words)
            }
        }
        #expect(try await cluster.items(of: "run list --tenant lab").isEmpty)

        try write("serve bank lab", for: "n2")
        try await eventually("the edited rule counts") {
            try await nodes(of: "tick", in: "lab", cluster).first == "n2"
        }
    }

    @Test func `have their workers redirected by a node that does not serve them`() async throws {
        let cluster = try await cluster(rules: ["serve bank"])
        let made = try await cluster.output(of: "token create --role worker --app billing")
        let token = made.trimmingCharacters(in: .newlines)
        func poll() async throws -> (status: Int, text: String) {
            let body = #"{"app": "billing", "worker": "w", "handlers": [], "wait_ms": 0}"#
            let answer = try await cluster.ask("POST /v1/work:poll", at: "n1", body, token: token)
            return (answer.status, answer.text)
        }
        // The node answers 401 until it has learned of the new token.
        try await requireEventually { try await poll().status != 401 }
        let refused = try await poll()
        #expect(refused.status == 503 && refused.text.contains("n1 does not serve tenant default"))
        #expect(try await cluster.items(of: "worker list").isEmpty)

        try write("serve bank default", for: "n1")
        try await eventually("the edited rule counts") { try await poll().status == 200 }
    }

    @Test func `are kept off a node that has too many tags to name those it serves`() async throws {
        // With the long tag, the list of tenants is too large to advertise, which the node logs.
        let others = (0..<50).map { "team\($0)" }.joined(separator: " ")
        try write("serve shop \(others)", for: "n1")
        let tag = "rack=" + String(repeating: "x", count: 200)
        let cluster = try await TestCluster(
            nodes: 1,
            nodeOptions: ["--host-rule", folder.path("n1.rule"), "--tag", tag]
        )
        let job = "{name: tick, spec: {schedule: '@every 1s', shell: 'true'}}"
        for tenant in ["lab", "shop"] { try await apply(job, in: tenant, to: cluster) }
        try await requireEventually { try await nodes(of: "tick", in: "shop", cluster).count > 1 }
        #expect(try await cluster.items(of: "run list --tenant lab").isEmpty)
        #expect(try cluster.log(of: "n1").contains("tenants.untold"))
    }

    @Test func `are checked by rota doctor against the rule`() async throws {
        let cluster = try await cluster(rules: [""])
        for (rule, words) in [
            // The rules have a misspelled tenant, an unknown user, and `users` instead of `user`.
            ("serve bank\ntenant bnak user nobody", "has lines for tenant bnak"),
            ("serve bank\ntenant bank user nobody-at-all", "there is no user nobody-at-all"),
            ("tenant bank users nobody", "every run fails here"),
        ] {
            try write(rule, for: "n1")
            // The master asks only the nodes that it knows from gossip.
            try await eventually("the doctor says: \(words)") {
                try await cluster.rota("doctor", "-o", "json").out.contains(words)
            }
        }
    }

    @Test func `get the host rule that is added when their node restarts`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try await apply(
            "{name: files, spec: {shell: 'test $(ulimit -n) = 77'}}",
            in: "shop",
            to: cluster
        )
        // The runner survives the node's crash, and must be replaced for the rule to apply.
        let former = try #require(cluster.runner(of: "n1"))
        try write("limit files 77", for: "n1")
        await cluster.crash("n1")
        cluster.add(["--host-rule", folder.path("n1.rule")], to: "n1")
        try await cluster.start("n1")
        try await requireEventually { cluster.runner(of: "n1").map { $0 != former } == true }
        try await cluster.output(of: "job run files --wait --tenant shop")
    }

    @Test func `send from a node that serves them, whichever is the notifier`() async throws {
        let cluster = try await cluster(rules: [
            "serve shop\ntenant shop secrets ~/shop", "serve bank\ntenant bank secrets ~/bank",
        ])
        // Any server will do that answers 200.
        let url = try #require(cluster.members["m1"]?.http) + "/healthz"
        for tenant in ["shop", "bank", "lab"] {
            // No node serves `lab`, but its messages must still be sent; its URL needs no file.
            let place =
                tenant == "lab" ? url : "file:" + (try folder.write(url, to: "\(tenant)/url"))
            let channel =
                "{kind: channel, name: ops, spec: {type: http, method: GET, url: '\(place)'}}"
            try await apply(channel, in: tenant, to: cluster)
            try await cluster.output(of: "message send ops hello --tenant \(tenant)")
            try await eventually("the message of \(tenant) is sent") {
                try await cluster.items(of: "message list --state sent --tenant \(tenant)").count
                    == 1
            }
        }
    }

    @Test(.needsRoot)
    func `run SQL as their own OS users, who cannot read the store or other data`() async throws {
        let cluster = try await cluster(rules: ["tenant shop user nobody\ntenant bank user daemon"])
        let file = try folder.make("shared", mode: 0o777) + "/shop.db"
        func run(_ statement: String, on path: String, as tenant: String) async throws -> String {
            let task =
                "{connection: 'Driver=SQLite3;Database=\(path)', statement: \"\(statement)\"}"
            try await apply("{name: query, spec: {sql: \(task)}}", in: tenant, to: cluster)
            _ = try await cluster.rota("job", "run", "query", "--wait", "--tenant", tenant)
            let last = try await cluster.items(of: "run list --tenant \(tenant)").first
            return last?["state"] as? String ?? ""
        }
        #expect(try await run("CREATE TABLE t (a)", on: file, as: "shop") == "succeeded")
        let owner = try FileManager.default.attributesOfItem(atPath: file)[.ownerAccountName]
        #expect(owner as? String == "nobody")
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: file)
        #expect(try await run("SELECT * FROM t", on: file, as: "shop") == "succeeded")
        #expect(try await run("SELECT * FROM t", on: file, as: "bank") == "failed")
        let store = cluster.path("store.db")
        // The node's own user may read it, and a tenant without a user of its own runs as that.
        #expect(try await run("SELECT * FROM object", on: store, as: "lab") == "succeeded")
        #expect(try await run("SELECT * FROM object", on: store, as: "shop") == "failed")
        let attach = "ATTACH '\(store)' AS s; SELECT * FROM s.object"
        #expect(try await run(attach, on: file, as: "shop") == "failed")
    }
}
