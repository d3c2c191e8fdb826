import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration))
struct `Processes of one app at two nodes` {
    @Test func `keep each other's jobs across a restart, until a new build drops one`() async throws
    {
        let cluster = try await TestCluster(nodes: 2)
        let token = try await cluster.output(of: "token create --role worker --app shop")
            .trimmingCharacters(in: .newlines)
        func declare(_ names: String..., build: Int, at node: String) async throws {
            let items = names.map { #"{"name": "\#($0)", "spec": {"schedule": "@yearly"}}"# }
            let body = #"{"items": [\#(items.joined(separator: ","))]}"#
            let line = "POST /v1/apply?from=shop&build=\(build)"
            // A new token takes a moment to reach every node.
            try await requireEventually {
                try await cluster.ask(line, at: node, body, token: token).status == 200
            }
        }
        func paused() async throws -> [String] {
            var names: [String] = []
            // Job by job, since a list may lag behind the store.
            for name in ["close", "mail", "sweep"] {
                let status = try await cluster.document(of: "job show \(name)")["status"]
                if (status as? [String: Any])?["paused"] is [String: Any] { names.append(name) }
            }
            return names
        }

        try await declare("close", "sweep", build: 1, at: "n1")
        try await declare("mail", build: 1, at: "n2")
        await cluster.crash("n2")
        try await cluster.start("n2")
        // The restarted node gets a declaration without jobs, which must drop none.
        try await declare(build: 1, at: "n2")
        #expect(try await paused() == [])
        // This replaces the set that has "close", so "sweep" is dropped, which pauses it. The set
        // with "mail" belongs to another kind of process, and stays.
        try await declare("close", build: 2, at: "n2")
        #expect(try await paused() == ["sweep"])
    }
}
