import Foundation
import TestSupport
import Testing

/// What `rota why` reports on a real cluster.
@Suite(.cleansUp, .serialized) struct `Verdicts` {
    /// The record behind `rota why`.
    private struct Why: Decodable {
        struct Run: Decodable {
            let node: String
            let cause: String
        }

        struct Place: Decodable {
            let node: String
            let obstacle: String?
        }

        let at: String
        let verdict: String
        let setting: String?
        let text: [String]
        let mend: [String]
        let runs: [Run]
        let places: [Place]
    }

    private static func text(_ date: Date) -> String {
        let seconds = date.timeIntervalSince1970.rounded(.down)
        return ISO8601DateFormatter().string(from: Date(timeIntervalSince1970: seconds))
    }

    private func why(_ job: String, at time: String, in cluster: TestCluster) async throws -> Why {
        let output = try await cluster.rota("why", job, "--at", time, "-o", "json")
        try #require(output.code == 0, "\(output.err)")
        return try JSONDecoder().decode(Why.self, from: Data(output.out.utf8))
    }

    private func add(_ name: String, _ words: String..., to cluster: TestCluster) async throws {
        let added = try await cluster.run("rota", ["job", "add", name] + words)
        try #require(added.code == 0, "\(added.err)")
    }

    /// Waits until one of the seconds from `start` on has this verdict, and answers it.
    private func instant(
        of job: String,
        from start: Date,
        called verdict: String,
        in cluster: TestCluster
    ) async throws -> Why {
        var found: Why?
        var answers: [String] = []
        let isFound = try await eventually("\(job) is \(verdict)") {
            var second = start
            answers = []
            while found == nil, second < Date().addingTimeInterval(-1) {
                let why = try await why(job, at: Self.text(second), in: cluster)
                answers.append(why.verdict)
                if why.verdict == verdict { found = why }
                second += 1
            }
            return found != nil
        }
        #expect(isFound, "\(answers)")
        return try #require(found)
    }

    /// Kills `node`, and suspends the other nodes until a scheduled time of `job` is overdue.
    ///
    /// Otherwise they might notice the crash first, and start the next run on time.
    private func crash(
        _ node: String,
        until job: String,
        isOverdueIn cluster: TestCluster
    ) async throws -> Date {
        let others = ["n1", "n2", "n3"].filter { $0 != node }
        for other in others { cluster.signal(other, SIGSTOP) }
        defer { for other in others { cluster.signal(other, SIGCONT) } }
        await cluster.crash(node)
        // The returned time is after the crash, and the job is overdue for some second since.
        let after = Date().addingTimeInterval(1)
        _ = try await instant(of: job, from: after, called: "pending", in: cluster)
        return after
    }

    @Test(.tags(.integration))
    func `distinguish times that ran, were late, skipped, paused or are upcoming`() async throws {
        let cluster = try await TestCluster(nodes: 3)
        let everySecond = "* * * * * *"
        try await add(
            "tick",
            "--schedule",
            everySecond,
            "--overlap",
            "allow",
            "--shell",
            "true",
            to: cluster
        )
        try await add("slow", "--schedule", everySecond, "--shell", "sleep 4", to: cluster)
        try await add("held", "--schedule", everySecond, "--shell", "true", to: cluster)
        try await add("nightly", "--schedule", "0 3 * * *", "--shell", "true", to: cluster)
        let start = Date().addingTimeInterval(1)

        let ran = try await instant(of: "tick", from: start, called: "ran", in: cluster)
        let first = try #require(ran.places.first?.node)
        #expect(ran.runs.first?.node == first)

        let skipped = try await instant(of: "slow", from: start, called: "skipped", in: cluster)
        #expect(skipped.setting == "overlap=forbid")
        #expect(skipped.text.contains { $0.contains("was still running, and overlap=forbid") })
        #expect(skipped.mend.contains { $0.contains("overlap=queue") })

        #expect(try await cluster.rota("job", "pause", "held", "--reason", "a test").code == 0)
        let tomorrow = Self.text(Date().addingTimeInterval(86_400)).prefix(10)
        let held = try await why("held", at: "\(tomorrow)T03:00:00Z", in: cluster)
        #expect(held.verdict == "paused")
        #expect(held.mend == ["rota job resume held"])
        let paused = Date().addingTimeInterval(1)
        // A time within a pause is `paused` while the pause lasts, and `skipped` afterwards.
        _ = try await instant(of: "held", from: paused, called: "paused", in: cluster)
        #expect(try await cluster.rota("job", "resume", "held").code == 0)
        let over = try await instant(of: "held", from: paused, called: "skipped", in: cluster)
        #expect(over.text.contains { $0.contains("the job was paused then, until") })

        let coming = try await why("nightly", at: "\(tomorrow)T03:00:00Z", in: cluster)
        #expect(coming.verdict == "to-come")
        #expect(coming.text.contains { $0.contains("would run on") && $0.contains("(first of 3)") })
        let between = try await why("nightly", at: "\(tomorrow)T03:30:00Z", in: cluster)
        #expect(between.verdict == "not-due")
        #expect(
            between.text.contains {
                $0.contains("previous scheduled time is \(tomorrow)T03:00:00Z")
            }
        )

        let upcoming = try await cluster.rota("next", "--match", "nightly", "-o", "json")
        let expected = try #require(coming.places.first { $0.obstacle == nil }?.node)
        #expect(upcoming.out.contains("\"\(expected)\""), "\(upcoming.out)\(upcoming.err)")

        let crash = try await crash(first, until: "tick", isOverdueIn: cluster)
        let late = try await instant(of: "tick", from: crash, called: "late", in: cluster)
        #expect(late.runs.first?.node != first)
        #expect(late.text.contains { $0.hasPrefix("nodes     \(first) is the preferred node") })
    }

    @Test(.tags(.integration), arguments: ClusterStore.allCases)
    func `of the past change when it is backfilled, and nothing runs twice`(
        _ store: ClusterStore
    ) async throws {
        let cluster = try await TestCluster(nodes: 2, store: store)
        let evidence = cluster.path("evidence")
        let command = "echo $ROTA_SCHEDULED_AT >> \(evidence)"
        try await add("etl", "--schedule", "0 * * * *", "--shell", command, to: cluster)
        let words = [
            "job", "backfill", "etl", "--from", "2026-01-01T00:00:00Z", "--to",
            "2026-01-01T05:59:00Z",
        ]
        let before = try await why("etl", at: "2026-01-01T03:00:00Z", in: cluster)
        #expect(before.verdict == "before-the-job")
        let plan = try await cluster.run("rota", words + ["--plan"])
        #expect(plan.out.contains("6 due in"), "\(plan.out)\(plan.err)")
        // Exit code 9 means that the command needs `--yes`.
        #expect(try await cluster.run("rota", words).code == 9)
        let done = try await cluster.run("rota", words + ["--yes"])
        #expect(done.code == 0, "\(done.err)")
        #expect(done.out.contains("will run for 6 scheduled times"), "\(done.out)")
        await eventually("all have run") { lines(cluster).count == 6 }
        // One at a time, the oldest first.
        #expect(lines(cluster) == lines(cluster).sorted())
        try await eventually("the last has ended") {
            let again = try await cluster.run("rota", words + ["--yes"])
            return again.out.contains("they already ran") && again.out.contains("6 ")
        }
        let after = try await why("etl", at: "2026-01-01T03:00:00Z", in: cluster)
        #expect(after.verdict == "late")
        #expect(after.runs.map(\.cause) == ["backfill"])
        #expect(lines(cluster).count == 6)
        let wide = try await cluster.rota(
            "job",
            "backfill",
            "etl",
            "--from",
            "2025-01-01",
            "--to",
            "2026-01-01",
            "--plan"
        )
        #expect(wide.code != 0)
        #expect(wide.err.contains("more than 1000 scheduled times"), "\(wide.err)")
    }

    private func lines(_ cluster: TestCluster) -> [String] {
        cluster.read("evidence").split(separator: "\n").map(String.init)
    }

    // MARK: Sleep

    /// Set by `make soak-sleep`; the test's own length is enough for each policy to show.
    private static let sleep =
        Double(ProcessInfo.processInfo.environment["ROTA_SLEEP_SECONDS"] ?? "") ?? 20

    @Test(.tags(.integration))
    func `are given to every scheduled time during which all nodes were suspended`() async throws {
        // These limits let one claim cover all the missed times of a job. A node that took over
        // halfway would start counting toward `all(5)` again.
        let options = ["--catch-up-rate", "1000", "--slots", "256"]
        let cluster = try await TestCluster(nodes: 3, nodeOptions: options)
        // A long sleep uses a longer period, or querying the verdicts would outlast the sleep.
        let period = Self.sleep > 60 ? 5 : 1
        let policies: [(job: String, words: [String])] = [
            ("latest", ["--misfire", "latest"]), ("skip", ["--misfire", "skip"]),
            ("five", ["--misfire", "all(5)"]), ("all", ["--misfire", "all(10000)"]),
            ("window", ["--misfire", "all(10000)", "--catch-up", "1s"]),
        ]
        for (job, words) in policies {
            let common = ["--schedule", "*/\(period) * * * * *", "--overlap", "allow", "--shell"]
            let policy = words + ["--start-deadline", "1s"]
            let added = try await cluster.run(
                "rota",
                ["job", "add", job] + common + ["true"] + policy
            )
            try #require(added.code == 0, "\(added.err)")
            #expect(try await cluster.rota("job", "set", job, "keep.runs=10000").code == 0)
        }
        let started = Date()
        await eventually("they run") { Date().timeIntervalSince(started) > 4 }
        for name in cluster.nodes { await cluster.crash(name) }
        let asleep = Date().addingTimeInterval(1)
        await eventually("all nodes sleep", within: .seconds(Self.sleep + 60)) {
            Date().timeIntervalSince(asleep) > Self.sleep
        }
        let awake = Date()
        for name in cluster.nodes { try await cluster.start(name) }
        // The last six seconds are left out, since those times may still run on schedule.
        let instants = Self.instants(from: asleep, to: awake.addingTimeInterval(-6), each: period)
        for (job, _) in policies {
            let answers = try await verdicts(of: job, instants, in: cluster)
            let counts = Dictionary(answers.map { ($0.verdict, 1) }, uniquingKeysWith: +)
            print("slept through: \(job) \(counts) of \(instants.count)")
            #expect(answers.allSatisfy { !$0.text.isEmpty })
            switch job {
            case "all": #expect(counts == ["late": instants.count])
            case "five":
                // Some of the five catch-up runs may be for times just before `asleep`.
                #expect((1...5).contains(counts["late"] ?? 0))
                #expect(counts["missed"] == instants.count - (counts["late"] ?? 0))
            // `skip` runs none. `latest` and `window` run only times that were left out above.
            default: #expect(counts == ["missed": instants.count])
            }
            let settings = Set(answers.compactMap(\.setting))
            let setting: Set<String> =
                switch job {
                case "latest": ["misfire=latest"]
                case "skip": ["misfire=skip"]
                case "five": ["misfire=all(5)"]
                case "window": ["catch_up_window=1s"]
                default: []
                }
            #expect(settings == setting, "\(job)")
        }
    }

    private static func instants(from start: Date, to end: Date, each period: Int) -> [String] {
        var seconds = Int(start.timeIntervalSince1970.rounded(.up))
        // Round up to a multiple of `period`, which is a scheduled time.
        seconds += (period - seconds % period) % period
        return stride(from: seconds, through: Int(end.timeIntervalSince1970), by: period)
            .map { text(Date(timeIntervalSince1970: Double($0))) }
    }

    /// The verdicts, once all of them are given.
    private func verdicts(
        of job: String,
        _ instants: [String],
        in cluster: TestCluster
    ) async throws -> [Why] {
        var answers: [Why] = []
        for instant in instants {
            var last: Why?
            let isGiven = try await eventually("\(job) \(instant)") {
                let why = try await why(job, at: instant, in: cluster)
                last = why
                return why.verdict != "pending" && why.verdict != "waiting"
            }
            answers.append(try #require(last))
            try #require(isGiven)
        }
        return answers
    }
}
