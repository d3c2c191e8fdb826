import Foundation
import RotaWorker
import Synchronization
import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `Workers of a cluster` {
    private func connection(
        _ cluster: TestCluster,
        _ nodes: String...
    ) async throws -> (url: String, token: String) {
        let token = try await cluster.output(of: "token create --role worker --app billing")
        return (nodes.compactMap { cluster.members[$0]?.http }.joined(separator: ","), token)
    }

    @Test func `in Swift set and cancel timers at whichever node answers`() async throws {
        let cluster = try await TestCluster(nodes: 2, term: "20s")
        let receivedCalls = Mutex<[String]>([])
        let worker = Worker("billing") {
            On("dun") { (level: Int, run: Run) in
                receivedCalls.withLock { $0.append("\(run.timer ?? "") \(level)") }
            }.byTimers(keep: .seconds(3_600))
        }
        let (url, token) = try await connection(cluster, "n1", "n2")
        let nodes = Connection(url: url, token: token)
        await cluster.crash("n1")  // The worker and the timer calls must fall back to n2.
        let working = Task { try await worker.run(at: nodes, grace: .zero, stoppingOn: []) }
        defer { working.cancel() }
        try await eventually("its job is there") {
            try await cluster.items(of: "job list").count == 1
        }
        let timers = Timers(of: "dun", connection: nodes)
        for key in ["a/1", "paid"] {
            #expect(try await timers.set(key, in: .seconds(3_600), payload: 1))
        }
        // `set` returns false for an existing key, and `cancel` for a timer that has started.
        #expect(try await timers.set("a/1", in: .zero, payload: 2) == false)
        #expect(try await timers.cancel("paid"))
        #expect(try await timers.set("a/1", at: Date(), payload: 3, replacing: true))
        await eventually("it is called") { receivedCalls.withLock(\.self) == ["a/1 3"] }
        #expect(try await timers.cancel("a/1") == false)
        await #expect(throws: WorkerError.self) {
            try await Timers(of: "other", connection: nodes).cancel("a/1")
        }
    }

    /// A drained worker finishes its run, but counts as no worker until it is undrained.
    @Test func `in Swift declare jobs, run them, are killed and drained, and outlive a node`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 2, term: "20s")
        let mayEnd = Mutex(false)
        let starts = Mutex(0)
        let worker = Worker("billing", build: 417) {
            On("close") { (month: String, run: Run) in
                run.logger.info("closing \(month)")
                if run.attempt == 1 { throw Failed("not yet", retry: .seconds(0)) }
            }.due("@yearly", payload: "November", retries: 1)
            On("never") { _ in throw Failed("no", retry: .never) }.due("@yearly", retries: 3)
            On("long") { _ in
                starts.withLock { $0 += 1 }
                while !mayEnd.withLock(\.self) { try await pace() }
            }.due("@yearly")
        }
        let (url, token) = try await connection(cluster, "n1", "n2")
        let working = Task {
            try await worker.run(
                at: Connection(url: url, token: token),
                grace: .zero,
                stoppingOn: []
            )
        }
        defer { working.cancel() }
        try await eventually("its jobs are there") {
            try await cluster.items(of: "job list").count == 3
        }
        try await checkRetries(cluster)
        let started = try await Jobs(connection: Connection(url: url, token: token)).start("close")
        #expect(try await started.wait(timeout: .seconds(600)).state == "succeeded")

        try await cluster.output(of: "job run long")
        await eventually("it has begun") { starts.withLock(\.self) == 1 }
        let runs = try await cluster.items(of: "run list --job long")
        let run = try #require(runs.first?["id"] as? String)
        try await cluster.output(of: "kill \(run) --wait --yes")
        #expect(try await cluster.states(of: "long") == ["killed"])

        try await cluster.output(of: "job run long")
        await eventually("it has begun again") { starts.withLock(\.self) == 2 }
        let newest = try await cluster.items(of: "run list --job long").first
        let owner = try #require(newest?["node"] as? String)
        await cluster.crash(owner)  // The run must continue in its worker.
        try await cluster.start(owner)
        let host = ProcessInfo.processInfo.hostName
        try await eventually("it is known") {
            try await cluster.items(of: "worker list").count == 1
        }
        try await cluster.output(of: "worker drain \(host)")
        mayEnd.withLock { $0 = true }
        try await eventually("it ends") {
            try await cluster.states(of: "long") == ["succeeded", "killed"]
        }
        try await eventually("why") {
            try await cluster.output(of: "why long").contains("has no worker of billing")
        }
        try await cluster.output(of: "worker undrain \(host)")
        try await cluster.output(of: "job run long --wait")
        #expect(starts.withLock(\.self) == 3)
    }

    private func checkRetries(_ cluster: TestCluster) async throws {
        #expect(try await cluster.document(of: "job run close --wait")["attempt"] as? Int == 2)
        try await eventually("its log") {
            try await cluster.output(of: "run logs close").contains("closing November")
        }
        // Exit code 6 means that the run failed. `.never` overrides the three retries.
        #expect(try await cluster.rota("job", "run", "never", "--wait").code == 6)
        #expect(try await cluster.states(of: "never") == ["failed"])
    }

    @Test func `have their builds compared, if they differ`() async throws {
        let cluster = try await TestCluster(nodes: 1, term: "20s")
        let url = try #require(cluster.members["n1"]?.http)
        // The process remembers each app's highest build, so no other test uses this app.
        let token = try await cluster.output(of: "token create --role worker --app ledger")
        func changedBuilds() async throws -> [[String?]] {
            let changes = try await cluster.document(of: "run diff close")["changes"]
            return try #require(changes as? [[String: Any]])
                .filter { $0["kind"] as? String == "build" }
                .map { [$0["before"] as? String, $0["after"] as? String] }
        }
        func run() async throws {
            try await cluster.output(of: "job run close --wait")
            // This ends when the log is closed, and the build is stored before that.
            try await cluster.output(of: "run logs close --follow")
        }
        for build in [416, 417] {
            let worker = Worker("ledger", build: build) { On("close") { _ in }.due("@yearly") }
            let nodes = Connection(url: url, token: token)
            let working = Task { try await worker.run(at: nodes, grace: .zero, stoppingOn: []) }
            defer { working.cancel() }
            try await eventually("its job is there") {
                try await cluster.items(of: "job list").count == 1
            }
            try await run()
            if build == 417 {
                try await eventually("both builds are shown") {
                    try await changedBuilds() == [["416", "417"]]
                }
                try await run()
                #expect(try await changedBuilds().isEmpty)
            }
            working.cancel()
            _ = await working.result
        }
    }

    @Test func `in Python run the example, and leave on SIGTERM`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        let (url, token) = try await connection(cluster, "n1")
        let worker = try await TestChild.start(
            ["/usr/bin/python3", "-B", Repository.path("examples/billing.py")],
            environment: [
                "ROTA_URL": url, "ROTA_TOKEN": token,
                "PYTHONPATH": Repository.path("clients/python"),
            ]
        )
        try Cleanup.add { await worker.end(by: SIGKILL) }
        try await eventually("its job is there") {
            try await cluster.items(of: "job list").count == 1
        }
        try await cluster.output(of: "job run close-month --wait")
        try await eventually("its log") {
            try await cluster.output(of: "run logs close-month").contains("closing last")
        }
        worker.signal(SIGTERM)
        try await requireEventually { !worker.isRunning }
        let output = await worker.wait()
        #expect(output.code == 0, "\(output.err)")
        #expect(try await cluster.items(of: "worker list").isEmpty)
    }

    @Test func `have a token that permits nothing else`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        let token = try await connection(cluster).token.trimmingCharacters(in: .newlines)
        func poll(_ app: String, at member: String = "n1") async throws -> Int {
            let body = #"{"app": "\#(app)", "worker": "w", "handlers": [], "wait_ms": 0}"#
            return try await cluster.ask("POST /v1/work:poll", at: member, body, token: token)
                .status
        }
        try await eventually("the token is known") { try await poll("billing") == 200 }
        // These are another app, an invalid name, and a master, which serves no workers.
        #expect(try await poll("shop") == 403)
        #expect(try await poll("a b") == 422)
        #expect(try await poll("billing", at: "m1") == 404)
        for path in ["/v1/jobs", "/v1/runs", "/v1/workers", "/v1/events", "/metrics"] {
            #expect(
                try await cluster.ask("GET \(path)", at: "m1", token: token).status == 403,
                "\(path)"
            )
        }
    }
}
