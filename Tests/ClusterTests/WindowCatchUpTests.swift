import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `A run that a window suppresses` {
    /// Beside a node of an earlier release, windows are refused.
    @Test(.enabled(if: TestCluster.otherBuild == nil), arguments: ClusterStore.allCases)
    func `runs once afterwards, though no master is up`(_ store: ClusterStore) async throws {
        let cluster = try await TestCluster(nodes: 2, store: store)
        // Its regular runs overlap, so the catch-up never finds the chain idle.
        let jobs = """
            - {name: tick, spec: {schedule: '* * * * * *', overlap: allow(20), shell: 'true'}}
            - name: note
              spec:
                after: tick
                overlap: allow(20)
                shell: 'echo $ROTA_SCHEDULED_AT >>\(cluster.path("ran")); sleep 2'
            """
        try await cluster.output(of: "apply --yes -f -", input: jobs)
        let first = Date(timeIntervalSince1970: Date.now.timeIntervalSince1970.rounded() + 15)
        let due = (0..<3).map { first.addingTimeInterval(Double($0)).ISO8601Format() }
        try await cluster.output(of: "window add tick --from \(due[0]) --for 3s --catch-up")
        await cluster.crash("m1")
        // How often `note` has run for each suppressed time; `dropLast` removes the final "Z".
        func counts() -> [Int] { due.map { cluster.read("ran").ranges(of: $0.dropLast()).count } }
        await eventually("all have run") { !counts().contains(0) }

        try await cluster.start("m1")
        try await eventually("it is forgotten") {
            try await cluster.items(of: "window list").isEmpty
        }
        #expect(try await cluster.items(of: "backfill list").count == 1)
        #expect(counts() == [1, 1, 1])
    }
}
