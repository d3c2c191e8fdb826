import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `Rights in a cluster` {
    /// Creates a token with the arguments `words`, and waits until the node accepts it.
    private func token(
        _ cluster: TestCluster,
        _ words: String
    ) async throws -> (id: String, text: String) {
        let made = try await cluster.document(of: "token create \(words)")
        let text = try #require(made["token"] as? String)
        try await eventually("the node knows the token") {
            try await cluster.ask("GET /v1/node", token: text).status != 401
        }
        return (try #require(made["id"] as? String), text)
    }

    @Test func `end a followed log and an open poll, whose run goes to another worker`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 1)
        #expect(try await cluster.rota("job", "add", "quiet", "--shell", "sleep 600").code == 0)
        try await cluster.output(of: "job run quiet")
        try await eventually("it runs") { try await cluster.states(of: "quiet") == ["running"] }
        let run = try #require(await cluster.items(of: "run list").first?["id"] as? String)
        let reader = try await token(cluster, "reader")
        try await eventually("its log is there") {
            try await cluster.ask("GET /v1/runs/\(run)/log", token: reader.text).status == 200
        }
        // The reader follows the log at the master and at the node; each gate opens when that ends.
        let follow = "GET /v1/runs/\(run)/log?follow=1"
        let ends = ["m1": Gate(), "n1": Gate()]
        let followers = ends.map { member, end in
            Task {
                defer { end.open() }
                return try? await cluster.ask(follow, at: member, token: reader.text).status
            }
        }
        // Two workers of one app have a token each, and only the first has a poll open.
        let revoked = try await token(cluster, "--role worker --app billing")
        let other = try await token(cluster, "--role worker --app billing")
        let jobs = #"{"items": [{"name": "close", "spec": {"schedule": "@yearly"}}]}"#
        _ = try await cluster.ask("POST /v1/apply?from=billing", jobs, token: other.text)
        @Sendable func poll(as worker: String, _ token: String) async -> String? {
            let body = #"{"app": "billing", "worker": "\#(worker)", "handlers": ["close"]}"#
            return try? await cluster.ask("POST /v1/work:poll", body, token: token).text
        }
        let open = Task { await poll(as: "a", revoked.text) }
        try await eventually("the poll is open") {
            try await cluster.items(of: "worker list").count == 1
        }

        // The reader and the first worker lose their tokens before the job `close` gets a run.
        for id in [reader.id, revoked.id] { try await cluster.output(of: "token rm \(id) --yes") }
        try await eventually("the node has heard") {
            try await cluster.ask("GET /v1/node", token: revoked.text).status == 401
        }
        try await cluster.output(of: "job run close")
        // The revoked worker's connection is cut, so its poll throws and yields `nil`.
        #expect(await open.value == nil)
        #expect(await poll(as: "b", other.text)?.contains("close") == true)
        await eventually("both logs are cut") { ends.values.allSatisfy(\.isOpen) }
        for follower in followers { #expect(await follower.value != 200) }
        try await cluster.output(of: "kill \(run) --yes")
    }
}
