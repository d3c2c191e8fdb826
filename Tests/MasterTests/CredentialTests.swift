import Documents
import HTTPClient
import LockLease
import Manifests
import Membership
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `Credentials in edits` {
    private func request(_ header: String, _ value: String) -> Value {
        [
            "http": ["url": "https://example.org/", "headers": .object([header: .string(value)])],
            "secrets": ["KEY": "file:/etc/rota/secrets/key"],
        ]
    }

    private func apply(
        _ kind: String,
        _ spec: Value,
        in cluster: MasterCluster
    ) async throws -> HTTPClientResponse {
        let manifest: Value = ["kind": .string(kind), "name": "a", "spec": spec]
        return try await cluster.send("POST", "/v1/apply", ["items": [manifest]])
    }

    @Test func `are not written out in a job's header, whichever way it comes`() async throws {
        let cluster = try await MasterCluster(compat: [.dkron])
        for header in ["Authorization", "authorization", "Proxy-Authorization"] {
            let spec = request(header, "Bearer hunter2")
            let added = try await cluster.send("POST", "/v1/jobs", ["name": "a", "spec": spec])
            for answer in [added, try await apply("job", spec, in: cluster)] {
                #expect(answer.status == 422 && answer.text.contains("{{secret.NAME}}"))
                #expect(!answer.text.contains("hunter2"))
            }
        }
        let foreign: Value = [
            "name": "a", "schedule": "@daily", "executor": "http",
            "executor_config": [
                "url": "https://example.org/", "method": "GET",
                "headers": #"["Authorization: Bearer hunter2"]"#,
            ],
        ]
        let answer = try await cluster.send("POST", "/compat/dkron/v1/jobs", foreign)
        #expect(answer.status == 400 && answer.text.contains("{{secret.NAME}}"))
        // No job was created. A secret reference, or a literal in another header, is accepted.
        #expect(try await cluster.names() == [])
        try await cluster.makeJob("b", request("Authorization", "Token {{secret.KEY}}"))
        try await cluster.makeJob("c", request("X-Source", "rota"))
        try await cluster.end()
    }

    @Test func `stay in a job that an older release has stored`() async throws {
        let cluster = try await MasterCluster()
        let spec = request("Authorization", "Bearer hunter2")
        let body = JSON.bytes(["spec": spec])
        let edit = ObjectEdit(
            key: ObjectKey(tenant: "default", kind: .job, name: "a"),
            expecting: .absent,
            uid: UID("a"),
            change: .put(body: body, policy: ClaimPolicy(try JobDocument.decodeBody(body)))
        )
        _ = try await cluster.store.commit([edit], id: RequestID("a"), author: "li")
        #expect(try await apply("job", spec.with(["owner": "ada"]), in: cluster).status == 200)
        #expect(try await cluster.send("POST", "/v1/jobs/a:pause").status == 200)
        // The stored header survives edits and pauses, but a new literal value is refused.
        let changed = request("Authorization", "Bearer hunter3")
        #expect(try await apply("job", changed, in: cluster).status == 422)
        try await cluster.end()
    }

    @Test func `may be literal in a channel's header if its secret is in use`() async throws {
        let cluster = try await MasterCluster()
        func status(_ headers: Value) async throws -> Int {
            let spec: Value = [
                "type": "http", "url": "https://chat.example.org/", "secret": "hunter2",
                "headers": headers,
            ]
            return try await apply("channel", spec, in: cluster).status
        }
        // Only `Authorization` must use `{{secret}}`: a channel has no second secret for a proxy.
        let both: Value = [
            "Authorization": "Bearer {{secret}}", "Proxy-Authorization": "Basic eDp5",
        ]
        #expect(try await status(both) == 200)
        #expect(try await status(["Authorization": "Bearer hunter2"]) == 422)
        try await cluster.end()
    }

    @Test func `keep a channel's stored secret only with the same host and TLS`() async throws {
        let cluster = try await MasterCluster()
        // `sealed:hidden` is what readers see of a secret; in an edit it keeps the stored one.
        let mail: Value = [
            "type": "mail", "url": "smtp://mail.example.org", "from": "rota@example.org",
            "user": "rota", "secret": "sealed:hidden",
        ]
        func status(_ change: [String: Value]) async throws -> Int {
            try await apply("channel", mail.with(change), in: cluster).status
        }
        // A change that does not repeat the secret may not turn TLS off or name another host.
        #expect(try await status(["secret": "hunter2"]) == 200)
        #expect(try await status(["starttls": false]) == 422)
        #expect(try await status(["url": "smtp://other.example.org"]) == 422)
        #expect(try await status(["starttls": true, "rate": 5, "to": "ada@example.org"]) == 200)
        #expect(try await status(["starttls": false]) == 422)
        #expect(try await status(["starttls": false, "secret": "hunter2"]) == 200)
        // Once TLS is off, an edit that leaves it off, or turns it on, may keep the secret.
        #expect(try await status(["starttls": false, "rate": 6]) == 200)
        #expect(try await status([:]) == 200)
        try await cluster.end()
    }
}
