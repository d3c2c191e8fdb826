import Foundation
import TestSupport
import Testing

/// Tasks outlive their node: it is killed, and they end as if nothing had happened.
@Suite(.cleansUp, .serialized) struct `Tasks of a node that is killed` {
    /// Set by `make soak-runner`.
    static let kills = Int(ProcessInfo.processInfo.environment["ROTA_NODE_KILLS"] ?? "") ?? 4
    /// More than 60 kills mean a soak test, which has more tasks that poll less often.
    static var tasks: Int { kills > 60 ? 200 : 12 }

    @Test(.tags(.integration))
    func `continue, and every exit code is recorded once it restarts`() async throws {
        let cluster = try await TestCluster(nodes: 1, term: "10s", nodeOptions: ["--slots", "400"])
        // Each task waits for the file `gate`, and exits with a code that depends on its fence.
        let (starts, gate) = (cluster.path("starts"), cluster.path("gate"))
        let command = """
            echo "$ROTA_RUN_ID" >> \(starts)
            while [ ! -e \(gate) ]; do sleep \(Self.kills > 60 ? 3 : 0.2); done
            exit $((3 + ${ROTA_FENCE} % 50))
            """
        try await Self.add("long", "--shell", command, to: cluster)
        for _ in 0..<Self.tasks { #expect(try await cluster.rota("job", "run", "long").code == 0) }
        await eventually("all have started") { lines(starts).count == Self.tasks }
        try await Self.add("short", "--schedule", "* * * * * *", "--shell", "exit 3", to: cluster)
        for _ in 0..<Self.kills {
            let moment = Date(timeIntervalSinceNow: .random(in: 0..<0.4))
            await eventually("some moment comes") { Date() > moment }
            await cluster.crash("n1")
            try await cluster.start("n1")
        }
        #expect(try await cluster.rota("job", "pause", "short").code == 0)
        try cluster.write("", to: "gate")
        try await eventually("all have ended") {
            try await cluster.items(of: "run list --state running").isEmpty
        }
        let runs = try await Self.runs(of: "long", in: cluster)
        #expect(runs.count == Self.tasks)
        for run in runs {
            let code = 3 + run.fence % 50
            #expect(run.state == "failed" && run.code == code, "\(run)")
        }
        // Every task has started exactly once.
        #expect(Set(lines(starts)).count == Self.tasks)
        #expect(lines(starts).count == Self.tasks)
        let others = try await Self.runs(of: "short", in: cluster)
        // A run that was claimed but not begun when its node died is returned, and has no code.
        let bad = others.filter { $0.code != 3 && $0.state != "returned" }
        #expect(bad.isEmpty)
        let unstarted = others.count { $0.state == "returned" }
        print("kills \(Self.kills), tasks \(runs.count) + \(others.count), returned \(unstarted)")
    }

    @Test(.tags(.integration))
    func `end before another node may start them, if it stays dead`() async throws {
        let cluster = try await TestCluster(nodes: 2, term: "3s")
        let story = cluster.path("story")
        let command = """
            trap 'echo "$ROTA_ATTEMPT end" >> \(story); exit 1' TERM
            echo "$ROTA_ATTEMPT start $ROTA_NODE" >> \(story)
            while :; do sleep 0.05; done
            """
        let added = try await cluster.rota(
            "job",
            "add",
            "single",
            "--shell",
            command,
            "--node-loss",
            "retry:1"
        )
        #expect(added.code == 0, "\(added.err)")
        #expect(try await cluster.rota("job", "run", "single").code == 0)
        await eventually("it runs") { !lines(story).isEmpty }
        let firstLine: String = try #require(lines(story).first)
        let first = String(try #require(firstLine.split(separator: " ").last))
        await cluster.crash(first)
        await eventually("it runs elsewhere") { lines(story).contains { $0.hasPrefix("2 start") } }
        let other = first == "n1" ? "n2" : "n1"
        #expect(lines(story).prefix(3) == ["1 start \(first)", "1 end", "2 start \(other)"])
    }

    @Test(.tags(.integration))
    func `are lost and terminated if their runner is killed as well`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        let (story, daemon) = (cluster.path("story"), cluster.path("daemon"))
        // The task starts a daemon that is hard to trace: it has its own session, an empty
        // environment, and a parent that has exited. Both write their process ids to a file.
        let command = """
            setsid sh -c 'setsid env -i /bin/sh -c "
                echo \\$\\$ > \(daemon); exec /bin/sleep 300" & exit 0' &
            while [ ! -s \(daemon) ]; do sleep 0.02; done
            echo $$ >> \(story); sleep 300 & sleep 300
            """
        #expect(try await cluster.rota("job", "add", "long", "--shell", command).code == 0)
        #expect(try await cluster.rota("job", "run", "long").code == 0)
        await eventually("it runs") { !lines(story).isEmpty }
        let leader = try #require(lines(story).first.flatMap { Int32($0) })
        let runner = try #require(cluster.runner(of: "n1"))
        kill(runner, SIGKILL)
        try await eventually("it is lost") {
            try await Self.runs(of: "long", in: cluster).first?.state == "lost"
        }
        #expect(try Self.living(inSession: leader).isEmpty)
        let hidden = try #require(lines(daemon).first.flatMap { Int32($0) })
        #expect(try Self.living(inSession: hidden).isEmpty)
        // If the node uses cgroups, none is left for a run.
        #expect(cluster.cgroup(of: "n1").map(Self.groups) ?? [] == [])
        #expect(try await cluster.rota("job", "run", "long").code == 0)
        await eventually("the next one runs") { lines(story).count == 2 }
        #expect(cluster.runner(of: "n1") != runner)
    }

    private static func add(_ words: String..., to cluster: TestCluster) async throws {
        let output = try await cluster.run(
            "rota",
            ["job", "add"] + words + ["--overlap", "allow"]
        )
        #expect(output.code == 0, "\(output.err)")
    }

    // MARK: Reading

    /// The processes of a session that are still running; zombies do not count.
    private static func living(inSession leader: Int32) throws -> [String] {
        let folders = try FileManager.default.contentsOfDirectory(atPath: "/proc")
        return folders.filter { folder in
            let text = try? String(contentsOfFile: "/proc/\(folder)/stat", encoding: .utf8)
            let fields = text?.split(separator: ")").last?.split(separator: " ") ?? []
            // After the name come the state, the parent, the process group and the session.
            return fields.count > 3 && fields[3] == "\(leader)" && fields[0] != "Z"
        }
    }

    /// The cgroups below one, which are those of runs.
    private static func groups(in folder: String) -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.filter { name in
            FileManager.default.fileExists(atPath: "\(folder)/\(name)/cgroup.procs")
        }
    }

    private struct Run {
        let state: String
        let code: Int?
        let reason: String
        let fence: Int
    }

    private static func runs(of job: String, in cluster: TestCluster) async throws -> [Run] {
        try await cluster.items(of: "run list --job \(job) --limit 1000").map { row in
            Run(
                state: row["state"] as? String ?? "",
                code: (row["exit"] as? [String: Any])?["value"] as? Int,
                reason: row["reason"] as? String ?? "",
                fence: (row["fence"] as? Int) ?? Int(row["fence"] as? String ?? "") ?? 0
            )
        }
    }

    private func lines(_ path: String) -> [String] {
        ((try? String(contentsOfFile: path, encoding: .utf8)) ?? "").split(separator: "\n")
            .map(String.init)
    }
}
