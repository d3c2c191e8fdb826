// Codes and values in a master's answers.

import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration), .serialized)
struct `A master's reasons` {
    @Test func `appear as a code and values next to an error's message`() async throws {
        let cluster = try await MasterCluster()
        _ = try await cluster.makeJob("report")
        let refusal = try await cluster.ask("GET", "/v1/jobs/reprot").document
        #expect(refusal["detail"] == "There is no job reprot in tenant default.")
        #expect(refusal["code"] == "no-such-object")
        let values: Value = [
            "kind": "job", "name": "reprot", "tenant": "default", "near": "report",
        ]
        #expect(refusal["values"] == values)
        try await cluster.end()
    }

    @Test func `stay with each fault of a manifest`() async throws {
        let cluster = try await MasterCluster()
        // There are three faults: a misspelled field, an invalid timeout, and `b` has no task.
        let spec: Value = ["shell": "true", "timeout": true, "shedule": "@daily"]
        let body: Value = ["items": [["name": "a", "spec": spec], ["name": "b", "spec": [:]]]]
        let refusal = try await cluster.ask("POST", "/v1/apply", body).document
        #expect(refusal["code"] == "nothing-applied")
        #expect(refusal["values"]?["count"] == 3)
        let faults = refusal.items("errors")
        #expect(
            faults.map { $0.text("code") } == ["unknown-field", "wrong-value", "job-without-task"]
        )
        #expect(faults.first?["values"]?["near"] == "schedule")
        try await cluster.end()
    }

    @Test func `appear as codes in a job's status and its verdict`() async throws {
        let cluster = try await MasterCluster()
        let job = try await cluster.makeJob("beat", ["ping": ["period": "1h"]])
        #expect(job["status"]?["words_coded"]?["values"] == ["period": "1h"])
        #expect(job.text(at: "status.warnings_coded.0.code") == "ping-without-uuid")
        _ = try await cluster.makeJob("daily", ["shell": "true", "schedule": "0 3 * * *"])
        let why = try await cluster.ask("GET", "/v1/jobs/daily/why?at=2020-01-01T03:00:00Z")
            .document
        #expect(why.items("text_coded").map { $0.text("topic") } == ["due", "not-run", "next"])
        #expect(why.text(at: "text_coded.0.reason.values.at") == "2020-01-01T03:00:00Z")
        #expect(why.text(at: "text_coded.1.reason.code") == "job-made-later")
        #expect(why.text(at: "mend_coded.0.action") == "backfill")
        try await cluster.end()
    }

    @Test func `appear as codes in the list of problems`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let job = try await cluster.makeJob("nightly")
        try await runs.finish(try await runs.start(job), as: .failed)
        let list = try await cluster.ask("GET", "/v1/attention").document
        let item = try #require(list.items("items").first { $0["kind"] == "failing" })
        #expect(item.text(at: "what_coded.code") == "job-failing")
        #expect(item["what_coded"]?["text"] == item["what"])
        #expect(item.text(at: "what_coded.values.at") == item.text(at: "last.finished"))
        try await cluster.end()
    }
}
