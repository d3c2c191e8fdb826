import Foundation
import TestSupport
import Testing

@Suite(.cleansUp) struct `A stored secret` {
    /// The tasks print a checksum of what they were given, since their output is masked.
    private static let manifests = """
        - {kind: secret, name: db, spec: {}}
        - name: load
          spec: {shell: 'echo $DB; printf %s $DB | cksum', secrets: {DB: 'secret:db'}}
        """

    private func checksum(of value: String) async throws -> String {
        try await TestChild.output(of: ["/bin/sh", "-c", "printf %s \(value) | cksum"])
    }

    private func output(in tenant: String, _ cluster: TestCluster) async throws -> String {
        try await cluster.output(of: "job run load --wait --tenant \(tenant)")
        return try await cluster.output(of: "run logs load --tenant \(tenant)")
    }

    /// The files of the cluster that have `text` in them: store, lists, logs, journals, backups.
    private func files(with text: String, in cluster: TestCluster) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: cluster.path("")).filter { name in
            let type = try? FileManager.default.attributesOfItem(atPath: cluster.path(name))[.type]
            return type as? FileAttributeType == .typeRegular
                && FileManager.default.contents(atPath: cluster.path(name))?.range(
                    of: Data(text.utf8)
                ) != nil
        }
    }

    @Test(.tags(.integration), arguments: ClusterStore.allCases)
    func `reaches its own tenant's tasks across a key rotation`(
        store: ClusterStore
    ) async throws {
        let cluster = try await TestCluster(nodes: 1, store: store, old: [])
        for tenant in ["shop", "bank"] {
            try await cluster.output(of: "apply -f - --tenant \(tenant)", input: Self.manifests)
        }
        try await cluster.output(of: "secret set db --tenant shop", input: "hunter2\n")
        #expect(try await output(in: "shop", cluster).hasPrefix("***\n" + checksum(of: "hunter2")))
        let other = try await cluster.rota("job", "run", "load", "--wait", "--tenant", "bank")
        // The bank's secret of that name has no value; exit code 6 means that the run failed.
        #expect(other.code == 6 && other.err.contains("rota secret set db"), "\(other.err)")

        try await cluster.output(of: "secret set db --tenant shop", input: "hunter3")
        let before = try await cluster.document(of: "secret show db --tenant shop")["status"]
        try await cluster.output(of: "cluster key add")
        for step in [["use", "2"], ["rm", "1", "--yes"]] {
            try await eventually("the key's step \(step) is done") {
                try await cluster.run("rota", ["cluster", "key"] + step).code == 0
            }
        }
        #expect(try await output(in: "shop", cluster).hasPrefix("***\n" + checksum(of: "hunter3")))
        let after = try await cluster.document(of: "secret show db --tenant shop")["status"]
        // Encrypting the value with the new key does not count as a change of the secret.
        #expect(try #require(after as? [String: String]) == before as? [String: String])
    }

    @Test(.tags(.integration))
    func `appears in no response, file or command line`() async throws {
        let cluster = try await TestCluster(nodes: 1, old: [])
        // Any server will do that answers 200.
        let server = try #require(cluster.members["m1"]?.http)
        let value = "hunter-\(UUID().uuidString)"
        try await cluster.output(of: "secret set db", input: value)
        try await cluster.output(of: "secret set chat", input: "\(server)/healthz?\(value)")
        let users = """
            - {kind: channel, name: ops, spec: {type: http, method: GET, url: 'secret:chat'}}
            - name: load
              spec:
                shell: 'echo $DB; echo "::set copy=$DB"; exec sleep 600'
                secrets: {DB: 'secret:db'}
            """
        try await cluster.output(of: "apply -f -", input: users)
        try await cluster.output(of: "job run load")
        try await eventually("the task runs") {
            try await cluster.rota("run", "logs", "load").out.contains("***")
        }
        #expect(cluster.read("n1/runs.journal").contains("secret:db"))
        let lines = [
            "channel test ops", "message list", "secret list", "secret show db", "job show load",
            "run list", "run logs load", "export", "audit list", "status",
            "cluster backup \(cluster.path("backup"))",
        ]
        for line in lines {
            #expect(try await !cluster.output(of: line + " -o json").contains(value))
        }
        #expect(try files(with: value, in: cluster) == [])
        // A node sends secrets to its runner in base64.
        #expect(try files(with: Data(value.utf8).base64EncodedString(), in: cluster) == [])
        // The reference is found, which shows that the search works.
        #expect(try files(with: "secret:db", in: cluster).contains("n1/runs.journal"))
        let commands = try FileManager.default.contentsOfDirectory(atPath: "/proc")
            .compactMap { try? String(contentsOfFile: "/proc/\($0)/cmdline", encoding: .utf8) }
        #expect(
            commands.contains { $0.contains("sleep") } && !commands.contains { $0.contains(value) }
        )
    }

    @Test(.tags(.integration), arguments: [true, false])
    func `comes back from a backup only with the key`(hasKey: Bool) async throws {
        let old = try await TestCluster(nodes: 1, old: [])
        try await old.output(of: "apply -f -", input: Self.manifests)
        try await old.output(of: "secret set db", input: "hunter2")
        let backup = try await old.rota("cluster", "backup", old.path("backup"))
        #expect(
            backup.out.contains("1 secret") && backup.err.contains("the key is not in the backup")
        )
        let new = try await TestCluster(
            nodes: 1,
            key: hasKey ? old.read("cluster.key") : nil,
            old: []
        )
        try await new.output(of: "cluster restore \(old.path("backup"))")
        let missing = try await new.output(of: "secret list --filter value:missing -o name")
        #expect(missing == (hasKey ? "" : "secret/db\n"))
        if !hasKey { try await new.output(of: "secret set db", input: "hunter2") }
        #expect(try await output(in: "default", new).hasPrefix("***\n" + checksum(of: "hunter2")))
    }
}
