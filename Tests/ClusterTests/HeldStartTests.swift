import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration), .timeLimit(.minutes(3))) struct `A start that is held` {
    @Test func `by the rate of its pool says so`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try cluster.write(
            """
            - {kind: pool, name: shop, spec: {limit: 5, rate: 1/h}}
            - {name: call, spec: {pool: shop, overlap: queue, shell: 'true'}}
            """,
            to: "all.yaml"
        )
        try await cluster.output(of: "apply --yes -f \(cluster.path("all.yaml"))")
        try await cluster.output(of: "job run call --wait")
        for _ in 1...2 { try await cluster.output(of: "job run call") }
        for line in ["run list --state waiting -o json", "why call"] {
            let answer = try await cluster.output(of: line)
            #expect(answer.contains("in the pool shop, which starts 1/h"))
            #expect(!answer.contains("under way"))
        }
    }

    @Test func `by a precondition goes by its own day after an edit of the jitter`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try cluster.write(
            """
            - name: sync
              spec:
                schedule: '@yearly'
                jitter: 30m
                shell: echo $ROTA_SCHEDULED_AT | grep -v ^2021
            - {name: pay, spec: {schedule: '@yearly', jitter: 30m, after: sync, shell: 'true'}}
            """,
            to: "all.yaml"
        )
        try await cluster.output(of: "apply --yes -f \(cluster.path("all.yaml"))")
        try await cluster.output(of: "job set pay jitter=1s")
        for job in ["sync", "pay"] {
            _ = try await cluster.rota(
                "job",
                "backfill",
                job,
                "--from",
                "2019-06-01",
                "--to",
                "2022-06-01",
                "--yes",
                "--wait"
            )
        }
        let runs = try await cluster.output(of: "run list --job pay -o json")
        #expect((2020...2022).filter { runs.contains("\($0)-01-01") } == [2020, 2022])
    }
}
