// A cluster of an older release that is updated while it works; ROTA_OTHER_BUILD is its folder.

import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .serialized, .enabled(if: TestCluster.otherBuild != nil, "see make test-upgrade"))
struct `A node that is upgraded while it runs tasks` {
    @Test(.tags(.integration), arguments: ClusterStore.allCases)
    func `loses no exit code, also while its master is still old`(
        _ store: ClusterStore
    ) async throws {
        let members: Set = ["m1", "n1"]
        let cluster = try await TestCluster(nodes: 1, term: "10s", store: store, old: members)
        // Each task records its start, waits for the file `gate`, and exits with its own number.
        let count = 10
        for number in 1...count {
            let command = """
                echo \(number) >> \(cluster.path("starts"))
                while [ ! -e \(cluster.path("gate")) ]; do sleep 0.1; done; exit \(number)
                """
            #expect(
                try await cluster.rota("job", "add", "job-\(number)", "--shell", command).code == 0
            )
            #expect(try await cluster.rota("job", "run", "job-\(number)").code == 0)
        }
        await eventually("all have started") {
            cluster.read("starts").split(separator: "\n").count == count
        }
        let older = try #require(TestCluster.otherBuild).appending(path: "rota-node").path
        let named = try await TestChild.output(of: [older, "--version"])
        let version = try #require(named.split(separator: " ").last)
        #expect(cluster.read("n1.log").contains(version), "n1 is not of the older release")
        let runner = try #require(cluster.runner(of: "n1"))
        await cluster.crash("n1")
        cluster.update("n1")
        try await cluster.start("n1")
        #expect(cluster.runner(of: "n1") == runner, "the runs have another runner now")
        try cluster.write("", to: "gate")
        try await eventually("all have ended") { try await endings(cluster).count == count }
        #expect(try await endings(cluster) == Set((1...count).map { "job-\($0) \($0)" }))
        // Updated as well, the master knows all of it, and nothing has started twice.
        #expect(await cluster.stop("m1") == 0)
        cluster.update("m1")
        try await cluster.start("m1")
        #expect(try await endings(cluster).count == count)
        #expect(cluster.read("starts").split(separator: "\n").count == count)
        #expect(try await cluster.rota("job", "run", "job-1").code == 0)
        try await eventually("and it goes on") {
            try await endings(cluster, state: "failed") == count + 1
        }
    }

    @Test(.tags(.integration), arguments: ClusterStore.allCases)
    func `shares a chain with a node and a master that are not upgraded`(
        _ store: ClusterStore
    ) async throws {
        let cluster = try await TestCluster(nodes: 2, store: store, old: ["m1", "n1"])
        // The chain passes from the new node `n2` to itself, to the old `n1`, back, and to `n1`.
        for (step, node) in ["n2", "n2", "n1", "n2", "n1"].enumerated() {
            let after = step == 0 ? "" : " --after step\(step - 1)"
            try await cluster.output(
                of: "job add step\(step) --shell true --on-node \(node)" + after
            )
        }
        try await cluster.output(of: "job run step0")
        try await eventually("all have run") { try await endings(cluster, state: "succeeded") == 5 }
        #expect(try await runs(cluster).count == 5)
    }

    /// The jobs whose runs have ended, each with its exit code.
    private func endings(_ cluster: TestCluster) async throws -> Set<String> {
        Set(
            try await runs(cluster).compactMap { run in
                guard let exit = run["exit"] as? [String: Any], let code = exit["value"] else {
                    return nil
                }
                return "\(run["job"] ?? "") \(code)"
            }
        )
    }

    private func endings(_ cluster: TestCluster, state: String) async throws -> Int {
        try await runs(cluster).count { $0["state"] as? String == state }
    }

    private func runs(_ cluster: TestCluster) async throws -> [[String: Any]] {
        try await cluster.items(of: "run list --limit 100")
    }
}
