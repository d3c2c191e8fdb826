import Documents
import TestSupport
import Testing
import Vocabulary

/// Guards against a job that runs although somebody has stopped it for a reason.
@Suite(.tags(.integration), .serialized)
struct `Pauses through a master` {
    private func paused(_ name: String, _ cluster: MasterCluster) async throws -> Value? {
        try await cluster.ask("GET", "/v1/jobs/\(name)").document["status"]?["paused"]
    }

    @Test func `end one by one, and the job runs when none is left`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("pay")
        let (wrong, moving): (Value, Value) = (["reason": "wrong amounts"], ["reason": "moving"])
        // Repeating a pause adds nothing, and neither does repeating a resume below.
        for pause in [wrong, moving, moving] {
            #expect(try await cluster.ask("POST", "/v1/jobs/pay:pause", pause).status == 200)
        }
        let both = try await paused("pay", cluster)
        #expect(both?["parts"]?.array?.map { $0["reason"] } == ["wrong amounts", "moving"])
        #expect(try await cluster.ask("POST", "/v1/jobs/pay:resume", moving).status == 200)
        #expect(try await paused("pay", cluster)?["reason"] == "wrong amounts")
        #expect(try await cluster.ask("POST", "/v1/jobs/pay:resume", moving).status == 200)
        #expect(try await paused("pay", cluster)?["reason"] == "wrong amounts")
        #expect(try await cluster.ask("POST", "/v1/jobs/pay:resume").status == 200)
        #expect(try await paused("pay", cluster) == .null)
        try await cluster.end()
    }

    @Test func `can be set by a manifest, and stay if the manifest omits them`() async throws {
        let cluster = try await MasterCluster()
        func manifest(_ pause: Value?) -> Value {
            var item: [String: Value] = ["name": "pay", "spec": ["shell": "true"]]
            item["pause"] = pause
            return ["items": [.object(item)]]
        }
        let stopped: Value = ["reason": "wrong amounts"]
        #expect(try await cluster.ask("POST", "/v1/apply", manifest(stopped)).status == 200)
        #expect(try await paused("pay", cluster)?["reason"] == "wrong amounts")
        // A job that is already paused keeps its pause, even if the manifest has another reason.
        for same in [nil, stopped, ["reason": "another"]] {
            let answer = try await cluster.ask("POST", "/v1/apply", manifest(same))
            #expect(answer.document["summary"] == ["unchanged": 1])
        }
        #expect(try await cluster.ask("POST", "/v1/jobs/pay:resume").status == 200)
        // A pause whose end is in the past changes nothing.
        let over: Value = ["until": "2020-01-01T00:00:00Z"]
        #expect(
            try await cluster.ask("POST", "/v1/apply", manifest(over)).document["summary"]
                == ["unchanged": 1]
        )
        // The job is no longer paused, so the same manifest now pauses it again.
        let diff = try await cluster.ask("POST", "/v1/apply", manifest(stopped)).document
        #expect(diff["results"]?.array?.first?["diff"] == ["paused: wrong amounts"])
        let faulty = try await cluster.ask("POST", "/v1/apply", manifest(["untill": "x"]))
        #expect(faulty.document["errors"]?.array?.first?["pointer"] == "#/items/0/pause/untill")
        try await cluster.end()
    }
}
