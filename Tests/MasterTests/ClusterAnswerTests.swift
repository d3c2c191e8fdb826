import API
import Fields
import Membership
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration)) struct `Responses of the cluster endpoints` {
    /// Programs rely on a field's being there, null or not, and on its type.
    @Test func `have their fields`() async throws {
        let cluster = try await MasterCluster()
        var text = ""
        let requests = [
            "GET /version", "GET /v1/cluster", "GET /v1/attention", "GET /v1/cluster/members",
            "GET /v1/cluster/views", "GET /v1/cluster/checks", "GET /v1/cluster/keys",
            "GET /v1/cluster/backup", "POST /v1/cluster/restores:check",
            "POST /v1/cluster/keys", "POST /v1/cluster/keys/2:use", "DELETE /v1/cluster/keys/1",
        ]
        for request in requests {
            let words = request.split(separator: " ").map(String.init)
            var status = 0
            var answer = Value.null
            // A slow master may be loading, or not have heard of a member, so a GET is repeated.
            try await requireEventually {
                (status, answer) = try await cluster.ask(words[0], words[1])
                let items = answer.items("attention") + answer.items("items")
                return words[0] != "GET"
                    || !items.contains {
                        $0.text("what").contains("still loading") || $0["sees"] == .null
                    }
            }
            #expect(status < 300, "\(request)")
            text += "\(request): \(status)\n" + answer.outline().map { "    \($0)\n" }.joined()
        }
        try expectGolden(text, named: "cluster-answers.txt")
        try await cluster.end()
    }

    @Test func `in the feed are what its description says`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        #expect(try await cluster.ask("POST", "/v1/jobs/a:pause", ["reason": "sums"]).status == 200)
        let events = try await cluster.watch("/v1/events")
        for event in events { #expect(try EventView(checking: event).value == event) }
        let job = try #require(events.compactMap { EventView(lenient: $0).object }.last)
        let view = try ChangedObjectView(checking: job)
        #expect(view.value == job && view.spec != nil && view.pause != nil)
        try await cluster.end()
    }

    /// In the rows with `null`, it is an error, whereas in most fields it counts as omitted.
    @Test(
        arguments: [
            ("/v1/cluster/keys", ["forget": .null], "#/forget"),
            ("/v1/cluster/restores:check", ["objects": .null], "#/objects"),
            // An invitation lasts at most 24 hours, and `guest` is not a role that it can have.
            ("/v1/cluster/invitations", ["ttl": "25h"], "#/ttl"),
            ("/v1/cluster/invitations", ["role": "guest"], "#/role"),
            ("/v1/cluster/invitations", ["role": .null], "#/role"),
            ("/v1/cluster/invitations", ["ttl": .null], "#/ttl"),
            ("/v1/jobs/a:backfill", ["plan": .null], "#/plan"),
            ("/v1/jobs/a:backfill", ["limit": .null], "#/limit"),
            ("/v1/jobs/a:backfill", ["again": .null], "#/again"),
            ("/v1/import:crontab", ["text": "", "user_field": .null], "#/user_field"),
        ] as [(String, Value, String)]
    )
    func `point to the invalid field`(path: String, body: Value, pointer: String) async throws {
        let cluster = try await MasterCluster()
        let refused = try await cluster.ask("POST", path, body)
        #expect(refused.status == 422)
        #expect(refused.document.items("errors").map { $0.text("pointer") } == [pointer])
        try await cluster.end()
    }

    @Test func `refuse an oversized join request with 413`() async throws {
        let cluster = try await MasterCluster()
        let noise = String(repeating: "x", count: 5_000)  // The limit is 4,096 bytes.
        #expect(
            try await cluster.ask("POST", "/v1/cluster/members:join", text: noise).status == 413
        )
        try await cluster.end()
    }
}

extension Value {
    /// A line for each field with its type; a list stands for its first item.
    fileprivate func outline(at path: String = "") -> [String] {
        if let first = array?.first { return first.outline(at: path + "[]") }
        guard let members = object, !members.isEmpty else {
            return ["\(path.dropFirst()): \(kindDescription)"]
        }
        return members.sorted { $0.key < $1.key }.flatMap { $1.outline(at: "\(path).\($0)") }
    }
}
