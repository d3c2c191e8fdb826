import Foundation
import TestSupport
import Testing

/// A store that is restored from a backup without its members' knowledge.
@Suite(.cleansUp, .serialized) struct `A restored store` {
    @Test(.tags(.integration))
    func `repeats no run, and starts new ones once it is accepted`() async throws {
        let cluster = try await TestCluster(nodes: 2)
        let command = "echo \"$ROTA_SCHEDULED_AT\" >> \(cluster.path("evidence"))"
        let added = try await cluster.rota(
            "job",
            "add",
            "tick",
            "--schedule",
            "* * * * * *",
            "--shell",
            command
        )
        #expect(added.code == 0, "\(added.err)")
        await eventually("it runs") { lines(cluster).count >= 2 }
        let kept = cluster.path("backup.db")
        let backup = try await cluster.run(
            "rota-master",
            ["store", "backup", "--store", cluster.storeURL, "--to", kept]
        )
        #expect(backup.code == 0, "\(backup.err)")
        let count = lines(cluster).count
        await eventually("it goes on running") { lines(cluster).count > count + 3 }
        for name in cluster.members.keys { await cluster.crash(name) }
        let before = lines(cluster)

        // The members remember a later state of the store than the backup has, so they refuse it.
        try restore(kept, in: cluster)
        for name in cluster.members.keys.sorted() { try await cluster.launch(name) }
        await eventually("every node refuses it") {
            cluster.nodes.allSatisfy { cluster.read("\($0).log").contains("store.refused") }
        }
        let refused = Date()
        await eventually("some instants pass") { Date().timeIntervalSince(refused) > 3 }
        #expect(lines(cluster) == before)

        let accepted = try await cluster.run(
            "rota-master",
            ["store", "accept", "--store", cluster.storeURL, "--yes"]
        )
        #expect(accepted.code == 0, "\(accepted.err)")
        await eventually("it runs again") { lines(cluster).count > before.count + 2 }
        let all = lines(cluster)
        #expect(Set(all).count == all.count, "started twice: \(all)")
        // This time ran after the backup, so the restored store has no record of its run.
        let lost = try #require(before.last)
        let why = try await cluster.rota("why", "tick", "--at", lost)
        #expect(why.out.contains("the store was restored"), "\(why.out)\(why.err)")
    }

    private func lines(_ cluster: TestCluster) -> [String] {
        cluster.read("evidence").split(separator: "\n").map(String.init)
    }

    private func restore(_ backup: String, in cluster: TestCluster) throws {
        let files = FileManager.default
        for suffix in ["", "-wal", "-shm"] {
            try? files.removeItem(atPath: cluster.path("store.db\(suffix)"))
        }
        try files.copyItem(atPath: backup, toPath: cluster.path("store.db"))
    }
}
