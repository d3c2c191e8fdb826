import MemberAPI
import Membership
import Documents
import TestSupport
import Testing
import Vocabulary

/// Guards against lost edits, misread requests, and one tenant changing what all tenants share.
@Suite(.tags(.integration), .serialized)
struct `Edits through a master` {
    private func job(_ command: String) -> Value {
        ["spec": ["shell": .string(command), "schedule": "0 3 * * *"]]
    }

    private func command(_ answer: (status: Int, document: Value)) -> Value? {
        answer.document["spec"]?["shell"]
    }

    @Test func `without a version apply on top of concurrent edits, and undo none`() async throws {
        let cluster = try await MasterCluster()
        let any = ["If-Match": "*"]
        try await cluster.makeJob("a")
        let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
            for number in 1...6 {
                let body = job("echo \(number)")
                group.addTask {
                    try await cluster.ask("PUT", "/v1/jobs/a", body, headers: any).status
                }
            }
            group.addTask { try await cluster.ask("POST", "/v1/jobs/a:pause", [:]).status }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        #expect(statuses == Array(repeating: 200, count: 7))
        let after = try await cluster.ask("GET", "/v1/jobs/a")
        #expect(after.document["status"]?["paused"]?.object != nil, "the pause was undone")
        // The job was created, edited six times and paused.
        #expect(after.document["version"] == 8)
        // An edit that names an old version is refused.
        let late = try await cluster.ask(
            "PUT",
            "/v1/jobs/a",
            job("x"),
            headers: ["If-Match": "\"2\""]
        )
        #expect(late.status == 412)
        try await cluster.end()
    }

    @Test func `are made once under one key, and another body is refused`() async throws {
        let cluster = try await MasterCluster()
        let headers = ["If-Match": "*", "Idempotency-Key": "k1"]
        try await cluster.makeJob("a")
        let first = try await cluster.ask("PUT", "/v1/jobs/a", job("echo 1"), headers: headers)
        #expect(first.status == 200)
        let again = try await cluster.ask("PUT", "/v1/jobs/a", job("echo 1"), headers: headers)
        #expect(again.document["version"] == first.document["version"])
        let other = try await cluster.ask("PUT", "/v1/jobs/a", job("echo 2"), headers: headers)
        #expect(other.status == 422)
        #expect(command(try await cluster.ask("GET", "/v1/jobs/a")) == "echo 1")
        let empty = ["If-Match": "*", "Idempotency-Key": ""]
        #expect(
            try await cluster.ask("PUT", "/v1/jobs/a", job("echo 3"), headers: empty).status == 400
        )
        try await cluster.end()
    }

    @Test func `refuse to prune if the request contains no job`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let refused = try await cluster.ask("POST", "/v1/apply?prune=1", ["items": []])
        #expect(refused.status == 422)
        #expect(try await cluster.names() == ["a"])
        let others: Value = ["items": [["name": "b", "spec": job("true")["spec"] ?? .null]]]
        #expect(try await cluster.ask("POST", "/v1/apply?prune=1", others).status == 200)
        #expect(try await cluster.names() == ["b"])
        try await cluster.end()
    }

    @Test(
        arguments: [
            ("/v1/jobs/a:pause", ["until": 1_767_225_600], "#/until"),
            ("/v1/jobs/a:pause", ["until": "2020-01-01T00:00:00Z"], "#/until"),
            ("/v1/jobs/a:pause", ["reason": 5], "#/reason"),
            ("/v1/cluster/keys", ["forget": "n3"], "#/forget"),
            ("/v1/cluster/keys", ["forget": ["n3", 4]], "#/forget"),
            ("/v1/cluster/keys", ["forgett": ["n3"]], "#/forgett"),
            ("/v1/runs/01ARZ3NDEKTSV4RRFFQ69G5FAV:kill", ["grace": 5], "#/grace"),
            ("/v1/jobs", ["name": "b", "tenant": "acme", "spec": [:]], "#/tenant"),
            (
                "/v1/apply", ["items": [["name": "b", "tenant": "x", "spec": [:]]]],
                "#/items/0/tenant"
            ),
        ] as [(String, Value, String)]
    )
    func `are refused with a pointer to the invalid field`(
        path: String,
        body: Value,
        pointer: String
    ) async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let refused = try await cluster.ask("POST", path, body)
        #expect(refused.status == 422, "\(refused.document)")
        let pointers = refused.document["errors"]?.array?.compactMap { $0["pointer"]?.string }
        #expect(pointers == [pointer])
        #expect(try await cluster.names() == ["a"])
        // No refused request has added a key to the cluster's first one.
        #expect(
            try await cluster.ask("GET", "/v1/cluster/keys").document["items"]?.array?.count == 1
        )
        try await cluster.end()
    }

    @Test func `of nodes require a token for all tenants`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n1")
        await node.join()
        try await requireEventually { try await cluster.snapshot(of: "n1")?["state"] == "alive" }
        let acme = try await cluster.token(tenant: "acme", role: .operator)
        let all = try await cluster.token(tenant: "*", role: .operator)
        let path = "/v1/nodes/n1:drain"
        #expect(try await cluster.ask("POST", path, token: acme).status == 403)
        #expect(try await cluster.ask("POST", path, token: all).status == 200)
        #expect(try await cluster.ask("POST", "/v1/nodes/n1:undrain", token: acme).status == 403)
        await node.gossip.leave()
        try await cluster.end()
    }

    @Test func `of a node suggest a valid command when a precondition fails`() async throws {
        let cluster = try await MasterCluster()
        let node = try await cluster.openMember("n2")
        await node.join()
        try await requireEventually { try await cluster.snapshot(of: "n2")?["state"] == "alive" }
        let (path, old) = ("/v1/nodes/n2:drain", ["If-Match": "\"99\""])
        func refusal(_ headers: [String: String]) async throws -> (status: Int, hint: String?) {
            let answer = try await cluster.ask("POST", path, headers: headers)
            return (answer.status, answer.document["hint"]?.string)
        }
        // Nobody has ever drained it, so that it has no version yet.
        #expect(try await refusal(old) == (412, "rota node list, then repeat your change"))
        #expect(try await cluster.ask("POST", path).status == 200)
        #expect(try await refusal(old) == (412, "rota node list, then repeat your change"))
        #expect(try await refusal(["If-None-Match": "*"]) == (409, "rota node list"))
        await node.gossip.leave()
        try await cluster.end()
    }

    @Test func `keep a number's original spelling in errors and in text fields`() async throws {
        let cluster = try await MasterCluster()
        func body(_ value: String) -> String {
            #"{"name":"a","spec":{"shell":{"command":"x","environment":{"A":\#(value)}}}}"#
        }
        // A text field refuses these numbers, and the error must quote them as they were written.
        for value in ["12e4", "2.0", "1.50"] {
            let refused = try await cluster.ask("POST", "/v1/jobs", text: body(value))
            #expect(refused.status == 422)
            let sentence = "this is \(value); write a string, quoted if necessary"
            #expect(refused.document["detail"] == .string(sentence))
            #expect(refused.document["errors"]?.array?.first?["detail"] == .string(sentence))
            let items = "{\"items\":[\(body(value))]}"
            let applied = try await cluster.ask("POST", "/v1/apply", text: items)
            #expect(applied.document["errors"]?.array?.first?["detail"] == .string(sentence))
        }
        // `-0` is parsed as the integer 0, which a text field accepts; its sign must be kept.
        let made = try await cluster.ask("POST", "/v1/jobs", text: body("-0"))
        #expect(made.status == 201)
        #expect(made.document["spec"]?["shell"]?["environment"]?["A"] == "-0")
        let same = try await cluster.ask("POST", "/v1/apply", text: "{\"items\":[\(body("-0"))]}")
        #expect(same.status == 200)
        let kept = try await cluster.ask("GET", "/v1/jobs/a")
        #expect(kept.document["spec"]?["shell"]?["environment"]?["A"] == "-0")
        try await cluster.end()
    }

    @Test func `create jobs whose scheduled times can be listed for a range`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let path = "/v1/jobs/a/next?from=2030-01-01T03:00:00Z&to=2030-01-03T03:00:00Z&n=10"
        let items = try await cluster.ask("GET", path).document["items"]?.array ?? []
        let expected = (1...3).map { Value.string("2030-01-0\($0)T03:00:00Z") }
        #expect(items == expected)
        try await cluster.end()
    }
}
