import Foundation
import TestSupport
import Testing

/// One end-to-end test; `Tests/Python/e2e/test_messages.py` covers the individual providers.
@Suite(.cleansUp) struct `Messages of a cluster` {
    @Test(.tags(.integration))
    func `report a failure and the recovery, and reveal no secrets`() async throws {
        let cluster = try await TestCluster(nodes: 2)
        // Any server that answers 200 will do. `hunter2` stands for a secret in a URL.
        let server = try #require(cluster.members["m1"]?.http)
        try cluster.write(
            """
            - kind: channel
              name: ops
              spec: {type: http, method: GET, url: '\(server)/healthz?hunter2={{id}}'}
            - {kind: policy, name: ops, spec: {when: failed, channel: ops, group: 0s}}
            - {name: backup, spec: {shell: 'test -e \(cluster.path("disk"))'}}
            - {name: greet, spec: {message: {channel: ops, template: {title: 'from {{job}}'}}}}
            """,
            to: "all.yaml"
        )
        _ = try await cluster.output(of: "apply --yes -f \(cluster.path("all.yaml"))")
        _ = try await cluster.output(of: "job run greet --wait")
        _ = try await cluster.output(of: "channel add chat --type slack --url \(server)/hunter2")
        // Two failures must cause only one alert. Exit code 6 means that the run failed.
        for _ in 1...2 {
            #expect(try await cluster.rota("job", "run", "backup", "--wait").code == 6)
        }
        try cluster.write("", to: "disk")
        _ = try await cluster.output(of: "job run backup --wait")
        var titles: [String] = []
        try await eventually("all is told") {
            titles = try await cluster.items(of: "message list --state sent").compactMap {
                $0["title"] as? String
            }.sorted()
            return titles.count >= 3
        }
        #expect(titles == ["FAILED backup: exit 1", "RECOVERED backup (was FAILED)", "from greet"])
        for line in ["channel test ops", "export channel", "audit list", "message list -o json"] {
            #expect(try await !cluster.output(of: line).contains("hunter2"))
        }
        // Also refused: a mail policy without a recipient, and removing a channel that is in use.
        let nobody = """
            - {kind: channel, name: mail, spec: {type: sendmail}}
            - {kind: policy, name: mail, spec: {when: failed, channel: mail}}
            """
        #expect(
            try await cluster.rota("apply", "-f", "-", input: nobody).err.contains("no recipient")
        )
        #expect(
            try await cluster.rota("channel", "rm", "ops", "--yes").err.contains("uses the channel")
        )
    }
}
