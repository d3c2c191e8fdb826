import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `A fleet` {
    /// Each run notes a line at its start, and others as long as it lives.
    @Test(arguments: ClusterStore.allCases)
    func `keeps a cooldown while its nodes are killed`(_ store: ClusterStore) async throws {
        let cluster = try await TestCluster(nodes: 2, term: "3s", store: store)
        let note = "echo $step $ROTA_NODE $(date +%s.%N) >> \(cluster.path("steps"))"
        let manifests = """
            - name: poll
              spec:
                shell: for step in start work end; do sleep 0.1; \(note); done
                schedule: "@every 1s"
                cooldown: 2s
                node_loss: retry(3)
            - {name: over, spec: {shell: "true", schedule: "@every 1s", last_day: 2020-01-01}}
            """
        try await cluster.output(of: "apply -f -", input: manifests)
        /// The lines that the runs have written, each as step, node and time in seconds.
        func steps() -> [[Substring]] {
            cluster.read("steps").split(separator: "\n").map { $0.split(separator: " ") }
        }
        /// Waits until `step` is written again, and returns the node of the last line.
        func next(_ step: Substring) async throws -> String {
            let count = steps().count
            await eventually("the next \(step)") {
                steps().dropFirst(count).contains { $0[0] == step }
            }
            return String(try #require(steps().last)[1])
        }
        // Kill a run's node after the run's first line and after its last, each time without and
        // with its runner.
        for (step, isWithRunner) in [
            ("start", false), ("end", false), ("start", true), ("end", true),
        ] {
            let node = try await next(step[...])
            if isWithRunner { kill(try #require(cluster.runner(of: node)), SIGKILL) }
            await cluster.crash(node)
            try await cluster.start(node)
        }
        _ = try await next("start")
        let all = steps()
        // Each start must come at least the cooldown of 2 s after the line before it.
        let gaps = try zip(all, all.dropFirst()).filter { $1[0] == "start" }.map { last, start in
            try #require(Double(start[2])) - #require(Double(last[2]))
        }
        #expect(gaps.count >= 2 && gaps.allSatisfy { $0 >= 2 }, "\(gaps)")
        // The job whose last day has passed has never run.
        #expect(try await cluster.states(of: "over") == [])
    }
}
