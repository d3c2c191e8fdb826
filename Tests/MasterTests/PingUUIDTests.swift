import HTTPClient
import Membership
import Testing
import Vocabulary

@testable import Master

/// Guards against an answer from which a reader learns how to ping.
@Suite struct `The uuid of a ping job` {
    private static let first = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
    private static let second = "0c1d2e3f-1111-4222-8333-444455556666"
    private static let unwatched = "ping-not-watched"

    private func spec(_ uuid: String, period: String = "1d") -> Value {
        ["ping": ["uuid": .string(uuid), "period": .string(period)]]
    }

    private func text(
        _ path: String,
        _ cluster: MasterCluster,
        _ token: String?
    ) async throws -> String {
        let answer = try await cluster.send("GET", path, token: token)
        #expect(answer.status == 200, "\(path)")
        return String(decoding: answer.body, as: UTF8.self)
    }

    private func put(_ spec: Value, _ cluster: MasterCluster) async throws -> Value {
        try await cluster.ask("POST", "/v1/apply", ["items": [["name": "beat", "spec": spec]]])
            .document
    }

    @Test func `is shown to operators, and to no reader`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("beat", spec(Self.first))
        _ = try await put(spec(Self.second), cluster)
        let reader = try await cluster.token(tenant: "default", role: .reader)
        let operatorToken = try await cluster.token(tenant: "default", role: .operator)
        let paths = [
            "", "?fields=spec.ping", "?sort=name", "/beat", "/beat/versions", "/beat/versions/1",
        ]
        for path in paths.map({ "/v1/jobs" + $0 }) {
            // The operator asks first, so that a cached list would leak the uuid to the reader.
            #expect(
                try await text(path, cluster, operatorToken).contains(/5bf66975|0c1d2e3f/),
                "\(path)"
            )
            let shown = try await text(path, cluster, reader)
            #expect(!shown.contains(/5bf66975|0c1d2e3f/), "\(path)")
            #expect(shown.contains(#""uuid":"hidden""#), "\(path)")
        }
        for path in ["/v1/jobs?watch=1", "/v1/events", "/v1/events?topics=jobs"] {
            for (token, uuid) in [(operatorToken, Self.second), (reader, "hidden")] {
                let events = try await cluster.watch(path, token: token, until: #""type":"put"}"#)
                let shown = events.compactMap { $0.text(at: "object.spec.ping.uuid") }
                #expect(shown == [uuid], "\(path)")
            }
        }
        try await cluster.end()
    }

    @Test func `is in no difference and no entry of the audit log`() async throws {
        let cluster = try await MasterCluster()
        _ = try await put(spec(Self.first), cluster)
        let changed = try await put(spec(Self.second), cluster)
        #expect(changed.items("results").first?["diff"] == ["ping.uuid: another one"])
        _ = try await put(["shell": "true"], cluster)
        let log = try await text("/v1/audit", cluster, nil)
        #expect(log.contains("ping.uuid: another one") && !log.contains(/5bf66975|0c1d2e3f/))
        try await cluster.end()
    }

    @Test func `stays when a manifest comes back as a reader has seen it`() async throws {
        let cluster = try await MasterCluster()
        let refused = try await put(spec("hidden"), cluster)
        #expect(refused.text(at: "errors.0.detail")?.contains("hidden on export") == true)
        try await cluster.makeJob("beat", spec(Self.first))
        #expect(try await put(spec("hidden"), cluster).text(at: "results.0.action") == "unchanged")
        for (method, period) in [("PUT", "2h"), ("PATCH", "3h")] {
            let job = try await cluster.ask(
                method,
                "/v1/jobs/beat",
                ["spec": spec("hidden", period: period)],
                headers: ["If-Match": "*"]
            ).document
            #expect(job.text(at: "spec.ping.uuid") == Self.first)
            #expect(job.text(at: "spec.ping.period") == period)
        }
        try await cluster.end()
    }

    @Test func `is the only address of a job that has one`() async throws {
        let cluster = try await MasterCluster(compat: [.ping])
        // Without a uuid, a job is pinged by its uid, which every reader can see.
        let job = try await cluster.makeJob("beat", ["ping": [:]])
        #expect(job.text(at: "status.warnings.0")?.contains("every reader can ping") == true)
        // A `/log` ping reports neither a start nor an end, so it only probes the address.
        #expect(try await cluster.send("GET", "/ping/\(job.text("uid"))/log").status == 200)
        _ = try await put(spec(Self.first), cluster)
        #expect(try await cluster.send("GET", "/ping/\(job.text("uid"))/fail").status == 404)
        #expect(try await cluster.send("GET", "/ping/\(Self.first)/log").status == 200)
        try await cluster.end()
    }

    @Test func `comes with a warning until its first ping`() async throws {
        let cluster = try await MasterCluster(compat: [.ping])
        let applied = try await put(spec(Self.first), cluster)
        #expect(applied.text(at: "results.0.warnings_coded.0.code") == Self.unwatched)
        #expect(try await text("/v1/jobs/beat", cluster, nil).contains(Self.unwatched))
        #expect(try await cluster.send("GET", "/ping/\(Self.first)").status == 200)
        let job = try await cluster.ask("GET", "/v1/jobs/beat").document
        #expect(job["status"]?["warnings"] == nil)
        let changed = try await put(spec(Self.first, period: "2d"), cluster)
        #expect(changed.text(at: "results.0.warnings.0") == nil)
        try await cluster.end()
    }

    @Test func `is given to a job that a ping makes`() async throws {
        let cluster = try await MasterCluster(compat: [.ping])
        let key = try await cluster.token(tenant: "default", role: .editor)
        #expect(try await cluster.send("GET", "/ping/\(key)/dump/log?create=1").status == 201)
        let job = try await cluster.ask("GET", "/v1/jobs/dump").document
        let uuid = try #require(job.text(at: "spec.ping.uuid"))
        #expect(job["status"]?.items("warnings_coded").map { $0.text("code") } == [Self.unwatched])
        #expect(try await cluster.send("GET", "/ping/\(job.text("uid"))/log").status == 404)
        #expect(try await cluster.send("GET", "/ping/\(uuid)/log").status == 200)
        try await cluster.end()
    }
}
