import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `A start that is held` {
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
        // The first run has used up the rate, so these starts wait although nothing runs.
        for _ in 1...2 { try await cluster.output(of: "job run call") }
        for line in ["run list --state waiting -o json", "why call"] {
            let answer = try await cluster.output(of: line)
            #expect(answer.contains("in the pool shop, which is rate-limited to 1/h"))
            #expect(!answer.contains("current run") && !answer.contains(" running"))
        }
    }

    @Test(arguments: ClusterStore.allCases)
    func `by a precondition uses its own day after edits of jitter and schedule`(
        _ store: ClusterStore
    ) async throws {
        let cluster = try await TestCluster(nodes: 1, store: store)
        func apply(syncAt hour: Int, payJitter: String) async throws {
            let jobs = """
                - name: sync
                  spec:
                    schedule: 0 \(hour) 1 1 *
                    jitter: 30m
                    shell: echo $ROTA_SCHEDULED_AT | grep -v ^2021
                - name: pay
                  spec: {schedule: 0 6 1 1 *, jitter: \(payJitter), after: sync, shell: 'true'}
                """
            try await cluster.output(of: "apply --yes -f -", input: jobs)
        }
        // Both jobs run each 1 January. `pay` has its own schedule, so `after` is a precondition.
        try await apply(syncAt: 7, payJitter: "30m")
        // This edit changes `sync`'s schedule and `pay`'s jitter before the backfills.
        try await apply(syncAt: 6, payJitter: "1s")
        for job in ["sync", "pay"] {
            let line = "job backfill \(job) --from 2019-06-01 --to 2022-06-01 --yes --wait"
            // The exit code is ignored, since the run of `sync` for 2021 fails on purpose.
            _ = try await cluster.run("rota", line.split(separator: " ").map(String.init))
        }
        let runs = try await cluster.output(of: "run list --job pay -o json")
        // `sync` fails for 2021, so `pay` must run for the other two years only.
        #expect((2020...2022).filter { runs.contains("\($0)-01-01") } == [2020, 2022])
    }

    @Test func `for a backfill has its schedule's parameters after an edit of the jitter`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 1)
        let job = """
            name: weather
            spec:
              parameters: {days: {default: '1'}}
              schedule: [{cron: 0 6 1 1 *, parameters: {days: '7'}}, {cron: 0 6 1 7 *}]
              shell: 'true'
            """
        try await cluster.output(of: "apply --yes -f -", input: job)
        try await cluster.output(of: "job set weather jitter=50m")
        try await cluster.output(
            of: "job backfill weather --from 2020-01-01 --to 2020-01-02 --yes --wait"
        )
        let run = try await cluster.document(of: "run show weather")
        #expect(run["parameters"] as? [String: String] == ["days": "7"])
    }
}
