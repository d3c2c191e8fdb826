import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against lists that look complete and are not.
@Suite(.tags(.integration), .serialized)
struct `A list of a job's runs` {
    @Test func `is there for as long as the runs are, also when the job is deleted`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let grants = try await runs.start(try await cluster.makeJob("gone"))
        try await runs.finish(grants, as: .failed)
        let delete = try await cluster.ask("DELETE", "/v1/jobs/gone", headers: ["If-Match": "*"])
        #expect(delete.status == 200)
        for path in ["/v1/runs?job=gone", "/v1/jobs/gone/runs"] {
            let (status, list) = try await cluster.ask("GET", path)
            #expect(status == 200)
            #expect(list["items"]?.array?.map { $0["id"] } == grants.map { .string($0.run.text) })
        }
        #expect(try await cluster.ask("GET", "/v1/runs?job=never-there").status == 404)
        try await cluster.end()
    }

    @Test func `says at its end by which setting older ones are gone`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let job = try await cluster.makeJob(
            "often",
            ["shell": "true", "overlap": "allow(9)", "keep": ["runs": 3]]
        )
        func trimming(_ query: String = "") async throws -> Value? {
            try await cluster.ask("GET", "/v1/runs?job=often\(query)").document["trimmed_by"]
        }
        try await runs.finish(try await runs.start(job, 3), as: .succeeded)
        _ = try await cluster.store.prune(StoreRetention())
        #expect(try await trimming() == nil)
        try await runs.finish(try await runs.start(job, 2), as: .succeeded)
        _ = try await cluster.store.prune(StoreRetention())
        #expect(try await trimming() == "keep.runs=3")
        #expect(try await trimming("&state=failed") == "keep.runs=3")
        // There is more to come: it is not the end.
        #expect(try await trimming("&limit=1") == nil)
        #expect(try await cluster.ask("GET", "/v1/runs").document["trimmed_by"] == nil)
        try await cluster.end()
    }
}
