import TestSupport
import Testing

/// Changing the cluster's key on a real cluster, through the command line.
@Suite(.cleansUp, .serialized) struct `Keys of a real cluster` {
    @Test(.tags(.integration))
    func `are rotated while it runs, and a node that was down rejoins`() async throws {
        let cluster = try await TestCluster(nodes: 3)
        // The four members are the master and the three nodes.
        try await eventually("all are well") {
            let status = try await cluster.rota("cluster", "status")
            return status.code == 0 && status.out.contains("4 alive")
        }
        #expect(await cluster.stop("n3") == 0)
        // Exit code 3 is "not found": key 2 does not exist yet.
        let early = try await cluster.rota("cluster", "key", "use", "2")
        #expect(early.code == 3, "\(early.err)")
        let added = try await cluster.rota("cluster", "key", "add")
        #expect(added.code == 0 && added.err.contains("Every member has it"), "\(added.err)")
        // Exit code 5 is "conflict": key 1 is still in use.
        let inUse = try await cluster.rota("cluster", "key", "rm", "1", "--yes")
        #expect(inUse.code == 5, "\(inUse.err)")
        let used = try await cluster.rota("cluster", "key", "use", "2")
        #expect(used.code == 0, "\(used.err)")
        try await eventually("nobody seals with key 1 any more") {
            try await cluster.rota("cluster", "key", "rm", "1", "--yes").code == 0
        }
        let listed = try await cluster.rota("cluster", "key", "list", "-o", "json")
        #expect(listed.code == 0)

        // n3 was down throughout, so its data folder and the operator's file have only key 1.
        try await cluster.start("n3")
        try await eventually("all are well again, under key 2") {
            let status = try await cluster.rota("cluster", "status")
            return status.code == 0 && status.out.contains("4 alive")
                && status.out.contains("key 2")
        }
        // Running a job shows that calls between members work under the new key too.
        let job = try await cluster.rota("job", "add", "hello", "--shell", "echo out loud")
        #expect(job.code == 0, "\(job.err)")
        let ran = try await cluster.rota("job", "run", "hello", "--wait")
        #expect(ran.code == 0, "\(ran.err)")
        let keys = cluster.read("n3/keys")
        // The last line is `key NUMBER SECRET …`. The secret must be in no log or listing.
        let secret = try #require(keys.split(separator: "\n").last?.split(separator: " ")[2])
        for name in ["m1", "n1", "n2", "n3"] {
            #expect(try !cluster.log(of: name).contains(secret))
        }
        #expect(!listed.out.contains(secret))
    }
}
