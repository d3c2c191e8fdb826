import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration))
struct `A kill of a run whose node and runner are dead` {
    @Test func `is not proven until the node is back and has ended the processes`() async throws {
        let cluster = try await TestCluster(nodes: 2, term: "3s")
        let pid = cluster.path("pid")
        let gate = cluster.path("gate")
        try cluster.write("", to: "gate")
        // The kernel ends only the shell with its runner. Nothing is printed, so there is no log.
        let command = "while [ -e \(gate) ]; do sleep 0.1; done & echo $! > \(pid); wait"
        try #require(await cluster.rota("job", "add", "slow", "--shell", command).code == 0)
        try await cluster.output(of: "job run slow")
        try await requireEventually { cluster.read("pid").hasSuffix("\n") }
        let run = try #require(await cluster.items(of: "run list --job slow").first)
        let id = try #require(run["id"] as? String)
        let node = try #require(run["node"] as? String)
        let stat = "/proc/\(cluster.read("pid").dropLast())/stat"
        // A zombie (state Z) counts as ended.
        func isAlive() -> Bool {
            (try? String(contentsOfFile: stat, encoding: .utf8))?.contains(") Z ") == false
        }

        let runner = try #require(cluster.runner(of: node))
        // Stopped first, so that it does not end the run when it loses its node.
        kill(runner, SIGSTOP)
        await cluster.crash(node)
        kill(runner, SIGKILL)
        try await eventually("it is taken over") {
            try await cluster.document(of: "run show \(id)")["finished"] is String
        }
        let unproven = try await cluster.rota("kill", id, "--wait", "--yes")
        #expect(isAlive())
        #expect(unproven.code == 10)  // The exit code for an unconfirmed end.
        #expect(unproven.err.contains("Node \(node) has not confirmed"))

        try await cluster.start(node)
        try await eventually("the node confirms it") {
            try await cluster.rota("kill", id, "--wait", "--yes").code == 0
        }
        #expect(!isAlive())
    }
}
