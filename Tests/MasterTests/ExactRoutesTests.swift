import MemberAPI
import Documents
import HTTPClient
import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against a request that changes more than it says, or whose options are ignored.
@Suite(.tags(.integration), .serialized)
struct `The API` {
    private let any = ["If-Match": "*"]
    private let spec: Value = ["spec": ["shell": "echo changed"]]

    @Test func `changes nothing in a dry run`() async throws {
        let cluster = try await MasterCluster()
        for name in ["a", "b"] { try await cluster.makeJob(name) }
        let before = try await cluster.store.pulse()
        let items: Value = ["items": [["name": "b", "spec": ["shell": "true"]]]]
        let trials: [(String, String, Value?)] = [
            ("POST", "/v1/apply?dry_run=true&prune=true", items),
            ("POST", "/v1/jobs?dry_run=true", ["name": "x", "spec": ["shell": "true"]]),
            ("PUT", "/v1/jobs/a?dry_run=true", spec), ("PATCH", "/v1/jobs/a?dry_run=1", spec),
            ("DELETE", "/v1/jobs/a?dry_run=true", nil),
            ("POST", "/v1/jobs/a:pause?dry_run=true", ["reason": "x"]),
        ]
        for (method, path, body) in trials {
            let answer = try await cluster.ask(method, path, body, headers: any)
            #expect(answer.status == 200, "\(method) \(path): \(answer.document)")
            #expect(answer.document["dry_run"] == true, "\(method) \(path)")
        }
        // These routes have no dry run, and so refuse the parameter.
        for path in ["/v1/jobs/a/runs?dry_run=1", "/v1/cluster/keys?dry_run=1"] {
            #expect(try await cluster.ask("POST", path).status == 400)
        }
        #expect(try await cluster.store.pulse() == before)
        try await cluster.end()
    }

    @Test func `refuses unknown query parameters, except on a few listed routes`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let routes = try await cluster.ask("GET", "/v1").document["routes"]?.array ?? []
        #expect(routes.count > 30)
        for route in routes.compactMap(\.string) {
            let parts = route.split(separator: " ")
            let (method, pattern) = (String(parts[0]), parts[1])
            let ignoresUnknownParameters =
                [
                    "/healthz", "/readyz", "/version", "/v1/member", "/v1/member/checks",
                    "/v1/member/failures", "/v1/cluster/authority", "/v1/cluster/members:join",
                    "/v1/openapi.json", "/v1/messages/{id}/receipts/{token}",
                    "/hooks/{owner}/{job}", "/v1/logins", "/v1/logins:check",
                ].contains(pattern) || route == "POST /v1/sessions"
            // Each placeholder becomes `a`, so `{name}:pause` becomes `a:pause`.
            let path = pattern.split(separator: "/").map { segment in
                segment.hasPrefix("{") ? "a" + segment.drop { $0 != "}" }.dropFirst() : segment
            }.joined(separator: "/")
            let status = try await cluster.ask(method, "/\(path)?nonsense=1", headers: any).status
            // The status is 400 exactly for the routes that are not listed above.
            #expect((status == 400) != ignoresUnknownParameters, "\(route): \(status)")
        }
        try await cluster.end()
    }

    @Test func `checks If-Match and If-None-Match before it changes anything`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let before = try await cluster.store.pulse()
        let other = ["If-Match": "\"99\""]
        for path in ["a:pause", "a/runs", "a:backfill"] {
            var body: Value = [:]
            if path == "a:backfill" {
                body = ["from": "2026-01-01T00:00:00Z", "to": "2026-01-02T00:00:00Z"]
            }
            let status = try await cluster.ask("POST", "/v1/jobs/\(path)", body, headers: other)
                .status
            #expect(status == 412, "\(path)")
        }
        let items: Value = ["items": [["name": "a", "spec": ["shell": "false"]]]]
        #expect(try await cluster.ask("POST", "/v1/apply", items, headers: other).status == 412)
        // `If-Match: *` requires that the job exists.
        #expect(try await cluster.ask("PUT", "/v1/jobs/gone", spec, headers: any).status == 412)
        #expect(try await cluster.store.pulse() == before)
        let known = ["If-None-Match": "\"1\""]
        let same = try await cluster.send("GET", "/v1/jobs/a", headers: known)
        #expect(same.status == 304 && same.body.isEmpty && same.header("etag") == "\"1\"")
        // One matching version in a list is enough. After the edit, version 1 is outdated.
        let list = ["If-Match": "\"1\", \"8\""]
        #expect(try await cluster.ask("PUT", "/v1/jobs/a", spec, headers: list).status == 200)
        #expect(try await cluster.ask("GET", "/v1/jobs/a", headers: known).status == 200)
        try await cluster.end()
    }

    @Test func `gives calendars versions, alone and in manifests`() async throws {
        let cluster = try await MasterCluster()
        let path = "/v1/calendars/days"
        func days(_ day: String) -> Value { ["spec": ["exclude": [.string(day)]]] }
        let new = ["If-None-Match": "*"]
        #expect(try await cluster.ask("PUT", path, days("2026-12-24"), headers: new).status == 201)
        // Replacing a calendar requires `If-Match`; the PATCH then makes version 1 outdated.
        #expect(try await cluster.ask("PUT", path, days("2026-12-25")).status == 428)
        let first = ["If-Match": "\"1\""]
        #expect(
            try await cluster.ask("PATCH", path, days("2026-12-25"), headers: first).status == 200
        )
        #expect(
            try await cluster.ask("PUT", path, days("2026-12-26"), headers: first).status == 412
        )
        func manifest(_ version: Int64) -> Value {
            [
                "items": [
                    [
                        "kind": "calendar", "name": "days", "version": .integer(version),
                        "spec": days("2026-12-26")["spec"] ?? .null,
                    ]
                ]
            ]
        }
        let late = try await cluster.ask("POST", "/v1/apply", manifest(1))
        #expect(late.status == 412)
        #expect(late.document["errors"]?.array?.first?["pointer"] == "#/items/0/version")
        #expect(try await cluster.ask("POST", "/v1/apply", manifest(2)).status == 200)
        #expect(try await cluster.ask("GET", path).document["version"] == 3)
        // A manifest that changes nothing is accepted, even with an old version.
        #expect(try await cluster.ask("POST", "/v1/apply", manifest(2)).status == 200)
        try await cluster.end()
    }

    @Test func `says in which manifest a fault is`() async throws {
        let cluster = try await MasterCluster()
        let items: Value = [
            ["name": "a", "spec": ["shell": "true"]],
            ["name": "b", "spec": ["shell": "true"], "schedule": "0 3 * * *"],
            ["name": "Z 3", "spec": ["shell": "true"]], ["kind": "pond", "name": "p"],
            ["name": "c", "spec": ["shell": "true", "schedule": "61 * * * *"]],
        ]
        let answer = try await cluster.ask("POST", "/v1/apply", ["items": items])
        let pointers = answer.document["errors"]?.array?.compactMap { $0["pointer"]?.string }
        #expect(
            pointers == [
                "#/items/1/schedule", "#/items/2/name", "#/items/3/kind", "#/items/4/spec/schedule",
            ]
        )
        try await cluster.end()
    }

    @Test func `shows one tenant unless it is asked for all, listed or watched`() async throws {
        let cluster = try await MasterCluster()
        for tenant in ["acme", "default"] {
            for name in ["a", "b"] { try await cluster.makeJob(name, tenant: tenant) }
        }
        func tenants(_ events: [Value]) -> [String] {
            events.compactMap { $0["object"]?["tenant"]?.string }
        }
        #expect(try await cluster.names() == ["a", "b"])
        #expect(try await cluster.names("/v1/jobs?tenant=*") == ["a", "b", "a", "b"])
        #expect(tenants(try await cluster.watch("/v1/jobs?watch=1")) == ["default", "default"])
        #expect(Set(tenants(try await cluster.watch("/v1/jobs?watch=true&tenant=*"))).count == 2)
        // Unlike a watch of jobs, the stream of events covers all tenants by default.
        #expect(Set(tenants(try await cluster.watch("/v1/events"))).count == 2)
        var (cursor, seen): (String?, [Value]) = ("", [])
        while let text = cursor {
            let path = "/v1/jobs?tenant=*&limit=1&cursor=\(text)"
            let page = try await cluster.ask("GET", path).document
            seen += page["items"]?.array ?? []
            cursor = page["next"]?.string
        }
        #expect(seen.map { $0["tenant"] } == ["acme", "acme", "default", "default"])
        let acme = try await cluster.token(tenant: "acme", role: .reader)
        let own = try await cluster.ask("GET", "/v1/jobs?tenant=*", token: acme).document["items"]
        #expect(own?.array?.map { $0["tenant"] } == ["acme", "acme"])
        try await cluster.end()
    }

    @Test func `does not retry a deleted job's run as a new job of the same name`() async throws {
        let cluster = try await MasterCluster()
        let old = try await cluster.makeJob("a")
        #expect(try await cluster.ask("POST", "/v1/jobs/a/runs").status == 201)
        // Acting as a node, claim the start and let its run fail, so that it could be retried.
        let node = NodeIdentity(name: NodeName("n1"), bootID: "b", processID: 1, address: "")
        let session = try await cluster.store.openSession(node, term: .seconds(60))
        let start = try #require(try await cluster.store.dueStarts(perJob: 1).first)
        let run = RunID("01ARZ3NDEKTSV4RRFFQ69G5FAV")
        let item = ClaimItem(
            job: UID(old["uid"]?.string ?? ""),
            revision: try #require(Revision(old["rev"]?.string ?? "")),
            subject: .pendingStart(start.id, run: run)
        )
        let outcomes = try await cluster.store.claim(session, id: RequestID("c"), items: [item])
        guard case .won(let grants)? = outcomes.first, let grant = grants.first else {
            Issue.record("\(outcomes)")
            return
        }
        let end = Completion(
            run: run,
            fence: grant.fence,
            state: .failed,
            exit: .code(1),
            ending: .unexplained,
            retryDelay: .zero
        )
        _ = try await cluster.store.finish(session, completions: [end])
        #expect(try await cluster.ask("POST", "/v1/runs/\(run)/nothing").status == 404)
        #expect(try await cluster.ask("DELETE", "/v1/jobs/a", headers: any).status == 200)
        try await cluster.makeJob("a")
        #expect(try await cluster.ask("POST", "/v1/runs/\(run):retry").status == 409)
        #expect(try await cluster.store.dueStarts(perJob: 10).isEmpty)
        try await cluster.end()
    }
}
