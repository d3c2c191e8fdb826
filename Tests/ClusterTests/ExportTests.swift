import Foundation
import Manifests
import TestSupport
import Testing

@Suite(.cleansUp) struct `The export of a tenant` {
    /// Manifests of each kind, which name all that the kind can.
    private static func manifests(of kind: ManifestKind, server: String) -> String {
        switch kind {
        case .calendar: "- {kind: calendar, name: days, spec: {weekdays: [mon, tue]}}"
        case .pool: "- {kind: pool, name: db, spec: {limit: 2}}"
        case .secret: "- {kind: secret, name: db, spec: {description: Of the shop, value: hunter2}}"
        case .channel:
            """
            - {kind: channel, name: mail, spec: {type: sendmail, to: ops@example.org}}
            - kind: channel
              name: ops
              spec: {type: http, method: GET, url: '\(server)/healthz?hunter2={{id}}'}
            """
        case .template: "- {kind: template, name: short, spec: {title: 'From {{job}}'}}"
        case .policy:
            "- {kind: policy, name: all, spec: {when: failed, channel: ops, template: short}}"
        case .job:
            """
            - name: load
              pause: {reason: moving}
              spec: {shell: 'true', schedule: '0 3 * * *', calendar: {only: days}, pool: db}
            - {name: greet, spec: {after: load, message: {channel: ops, template: short}}}
            """
        }
    }

    @Test(.tags(.integration))
    func `recreates the tenant in another cluster, except for encrypted secrets`() async throws {
        let old = try await TestCluster(nodes: 1)
        let new = try await TestCluster(nodes: 1)
        // Any server will do that answers 200.
        let server = try #require(new.members["m1"]?.http)
        let all = ManifestKind.allCases.map { Self.manifests(of: $0, server: server) }
        try await old.output(of: "apply --tenant shop -f -", input: all.joined(separator: "\n"))
        // The jobs are older than these defaults, and must not get them elsewhere.
        try await old.output(of: "tenant set shop description=Shop timeout=5m jobs=50")
        let export = try await old.output(of: "export --tenant shop")
        // `hunter2` is in the secret's value and in the channel's URL, which are both encrypted.
        #expect(!export.contains("hunter2") && export.contains("reason: moving"))
        let items = try await old.items(of: "export --tenant shop")
        let kinds = items.map { $0["kind"] as? String }
        for subject in Manifest.Subject.allCases { #expect(kinds.contains(subject.kindName)) }
        // Scripts for 0.2.0 read the name of every item, and those for 0.3.0 know this title.
        #expect(items.allSatisfy { $0["name"] is String && $0["spec"] != nil })
        #expect(try await old.output(of: "export tenant --tenant shop -o name") == "tenant\n")
        try await new.output(of: "apply --check -f -", input: export)

        let applied = try await new.rota("apply", "--tenant", "moved", "-f", "-", input: export)
        #expect(applied.code == 0, "\(applied.err)")
        #expect(applied.err.contains("channel/ops: its url cannot be decrypted here"))
        #expect(try await new.output(of: "export --tenant moved") == export)
        try await new.output(of: "diff --tenant moved -f -", input: export)  // Exits 0: no change.
        let list = try await new.rota("channel", "list", "--tenant", "moved")
        #expect(
            list.err.contains("channel/ops: it cannot send anything until its url is set again")
        )

        // Setting the URL again makes the channel work, and does not show in the export.
        let channels = Self.manifests(of: .channel, server: server)
        try await new.output(of: "apply --tenant moved -f -", input: channels)
        try await new.output(of: "channel test ops --tenant moved")
        #expect(try await new.output(of: "export --tenant moved") == export)

        // Pruning policies replaces `all` with `other`, and leaves the jobs alone.
        let other = "{kind: policy, name: other, spec: {when: lost, channel: mail}}"
        try await new.output(
            of: "apply --tenant moved --prune-kind policy --yes -f -",
            input: other
        )
        let left = try await new.output(of: "export job policy --tenant moved -o name")
        #expect(left == "policy/other\njob/greet\njob/load\n")
    }
}
