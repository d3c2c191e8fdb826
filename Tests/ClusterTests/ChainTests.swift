import Foundation
import TestSupport
import Testing

@Suite(.cleansUp) struct `The examples of chains` {
    private struct Run: Decodable {
        let id: String
        let state: String
    }

    @Test(.tags(.integration))
    func `report what has failed, and which job waits for which`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try cluster.write(
            """
            - {name: parts, spec: {shards: 3, shell: 'test $ROTA_SHARD != 1/3'}}
            - {name: first, spec: {schedule: '@yearly', shell: 'true'}}
            - {name: ask, spec: {after: first, timeout: 1s, approval: {otherwise: approve}}}
            - {name: last, spec: {after: ask, shell: 'true'}}
            - {name: none, spec: {after: parts, shards: '{{after.parts.n}}', shell: 'true'}}
            """,
            to: "all.yaml"
        )
        _ = try await cluster.output(of: "apply --yes -f \(cluster.path("all.yaml"))")
        let first = try #require(
            await cluster.document(of: "job run first --wait")["id"] as? String
        )
        // Exit code 6 means that the run failed. One shard of `parts` fails, and `none` lacks the
        // result that gives its number of shards.
        for job in ["parts", "none"] {
            #expect(
                try await cluster.rota("job", "run", job, "--wait", "--timeout", "60s").code == 6
            )
        }
        #expect(try await cluster.output(of: "job list --filter state:failed").contains("failed"))
        #expect(try await cluster.rota("status").out.contains("parts"))
        #expect(
            try await cluster.output(of: "why ask").contains("waiting for someone to approve it by")
        )
        // `last` was edited after its chain began, so `why` suggests continuing with a retry.
        _ = try await cluster.output(of: "job set last after=first")
        #expect(try await cluster.output(of: "why last").contains("run retry RUN --graph"))
        #expect(
            try await cluster.output(of: "run retry \(first) --graph -o name").contains("job/last")
        )
    }

    @Test(.tags(.integration))
    func `run as they are written`() async throws {
        let cluster = try await TestCluster(nodes: 2)
        @discardableResult func rota(_ line: String, ends code: Int32 = 0) async throws -> String {
            let output = try await cluster.run("rota", line.split(separator: " ").map(String.init))
            #expect(output.code == code, "\(line): \(output.out)\(output.err)")
            return output.out + output.err
        }
        func runs(
            _ job: String,
            _ state: String = "succeeded",
            _ count: Int = 1
        ) async throws -> [String] {
            var found: [Run] = []
            try await eventually("\(job) is \(state)") {
                let lines = try await cluster.rota("run", "list", "--job", job, "-o", "jsonl").out
                    .split(
                        separator: "\n"
                    )
                found = try lines.map { try JSONDecoder().decode(Run.self, from: Data($0.utf8)) }
                    .filter { $0.state == state }
                return found.count >= count
            }
            try #require(found.count >= count)
            return found.map(\.id)
        }
        let examples = URL(filePath: #filePath).appending(path: "../../../examples/chains.yaml")
        try cluster.write(
            String(contentsOf: examples.standardized, encoding: .utf8),
            to: "all.yaml"
        )
        try await rota("apply --yes -f \(cluster.path("all.yaml"))")
        for start in [
            "extract", "sync", "pay", "list", "vacuum", "invoice", "sign-off", "weather -p days=3",
        ] { try await rota("job run \(start)") }
        try await rota("run approve \(await runs("sign-off", "running")[0])")
        // Each shard is a run; the example gives `resize` 3 shards and `vacuum` 8.
        for (job, count) in [
            "tidy": 1, "pay": 1, "resize": 3, "warm": 1, "vacuum": 8, "invoice": 1, "release": 1,
        ] { _ = try await runs(job, "succeeded", count) }
        _ = try await runs("sync", "skipped")
        let load = try await runs("load")[0]
        #expect(try await rota("run logs \(load)").contains("loading 1200"))
        #expect(
            try await rota("run tree \(load)").contains(
                "load ended as succeeded, but this job requires failed"
            )
        )
        #expect(try await rota("job graph load -o dot").contains(#""rates" -> "report""#))
        #expect(try await rota("run logs \(runs("weather")[0])").contains("Kyoto for 3"))
        try await rota(
            // January 1, 2024 is a Monday, for which the schedule sets `days` to 7.
            "job backfill weather --from 2024-01-01T00:00:00Z --to 2024-01-01T23:00:00Z --yes"
        )
        #expect(
            try await rota("run logs \(runs("weather", "succeeded", 2)[0])").contains("Kyoto for 7")
        )
    }
}
