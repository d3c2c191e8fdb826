import LockLease
import Manifests
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against a list that one document makes unreadable for everybody.
@Suite(.tags(.integration), .serialized)
struct `A submitted object` {
    @Test func `is refused with a pointer if it could not be read back`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        // The decoder of a stored job accepts a reason of at most 1,024 bytes.
        let reason = String(repeating: "x", count: 1_100)
        let refused = try await cluster.ask("POST", "/v1/jobs/a:pause", ["reason": .string(reason)])
        #expect(refused.status == 422)
        #expect(refused.document["errors"]?.array?.first?["pointer"] == "#/reason")
        #expect(try await cluster.names() == ["a"])
        #expect(try await cluster.ask("GET", "/v1/jobs/a").document["version"] == 1)
        try await cluster.end()
    }

    @Test(
        arguments: [
            (ObjectKind.job, #"{"spec":{"shell":"true","later":1}}"#, "#/spec/later"),
            (.calendar, #"{"spec":{"days":[]}}"#, "#/spec/days"),
            (.token, #"{"name":"a\nb"}"#, "#/name"), (.node, "[]", "#"),
        ]
    )
    func `is validated by its kind's decoder`(kind: ObjectKind, body: String, place: String) {
        #expect(StoredBodyCheck.errors(in: Array(body.utf8), of: kind).map(\.pointer) == [place])
    }

    /// Stores a job's body without validation, as an older or a newer release might have.
    private func storeUnchecked(
        _ cluster: MasterCluster,
        _ name: String,
        _ body: String
    ) async throws {
        let spec = JobSpec(task: .shell(ShellTask(command: "true")))
        let edit = ObjectEdit(
            key: ObjectKey(tenant: "default", kind: .job, name: name),
            expecting: .any,
            uid: UID(name),
            change: .put(body: Array(body.utf8), policy: ClaimPolicy(Job(spec: spec)))
        )
        _ = try await cluster.store.commit([edit], id: RequestID(name), author: "li")
        try await requireEventually { try await cluster.names().contains(name) }
    }

    @Test func `that is unreadable once stored affects no other object`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("sound")
        let reason = String(repeating: "x", count: 1_100)
        let long = #"{"pause":{"reason":"\#(reason)","since":"2026-01-01T00:00:00Z"},"#
        for name in ["long", "gone"] {
            try await storeUnchecked(cluster, name, long + #""spec":{"shell":"echo old"}}"#)
        }
        try await storeUnchecked(cluster, "newer", #"{"spec":{"shell":"true","later":[1]}}"#)
        let items = try await cluster.ask("GET", "/v1/jobs").document["items"]?.array ?? []
        #expect(items.map { $0["name"] } == ["gone", "long", "newer", "sound"])
        #expect(items.map { $0["unreadable"] != nil } == [true, true, true, false])
        #expect(items[1]["spec"]?["shell"] == "echo old")
        let attention = try await cluster.ask("GET", "/v1/cluster").document["attention"]?.array
        #expect(attention?.map { $0["job"] } == ["gone", "long", "newer"])
        // Pausing `newer` keeps its unknown field. Resuming `long` removes the overlong reason.
        let paused = try await cluster.ask("POST", "/v1/jobs/newer:pause", ["reason": "moving"])
        #expect(paused.status == 200 && paused.document["spec"]?["later"] == [1])
        #expect(paused.document["status"]?["paused"]?["reason"] == "moving")
        #expect(try await cluster.ask("POST", "/v1/jobs/long:resume").status == 200)
        #expect(try await cluster.ask("GET", "/v1/jobs/long").document["unreadable"] == nil)
        // It can be replaced and deleted.
        let any = ["If-Match": "*"]
        let spec: Value = ["spec": ["shell": "echo new"]]
        #expect(try await cluster.ask("PUT", "/v1/jobs/newer", spec, headers: any).status == 200)
        #expect(try await cluster.ask("DELETE", "/v1/jobs/gone", headers: any).status == 200)
        let after = try await cluster.ask("GET", "/v1/jobs").document["items"]?.array ?? []
        #expect(after.map { $0["name"] } == ["long", "newer", "sound"])
        #expect(after.allSatisfy { $0["unreadable"] == nil })
        try await cluster.end()
    }

    @Test(arguments: ["a/../keep", "a//b", "a/.", "a/", "../a", "", "A"])
    func `is refused if its name is invalid or looks like a path`(name: String) async throws {
        let cluster = try await MasterCluster()
        let body: Value = ["name": .string(name), "spec": ["shell": "true"]]
        #expect(try await cluster.ask("POST", "/v1/jobs", body).status == 422)
        let applied = try await cluster.ask("POST", "/v1/apply", ["items": [body]])
        #expect(applied.status == 422)
        #expect(applied.document["errors"]?.array?.first?["pointer"] == "#/items/0/name")
        try await cluster.end()
    }

    @Test func `under an older rule for names can be read, changed and deleted`() async throws {
        let cluster = try await MasterCluster()
        try await storeUnchecked(cluster, "a/../keep", #"{"spec":{"shell":"true"}}"#)
        let (path, any) = ("/v1/jobs/a%2F..%2Fkeep", ["If-Match": "*"])
        let spec: Value = ["spec": ["shell": "false"]]
        #expect(try await cluster.ask("PUT", path, spec, headers: any).status == 200)
        #expect(try await cluster.ask("DELETE", path, headers: any).status == 200)
        #expect(try await cluster.names() == [])
        try await cluster.end()
    }
}
