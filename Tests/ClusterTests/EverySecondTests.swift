import Foundation
import TestSupport
import Testing

/// One job a second on three nodes, through crashes and stalls: nothing twice or unexplained.
///
/// Each fault lasts until its effect has been seen, so the speed of the machine decides nothing.
@Suite(.cleansUp) struct `A job every second` {
    /// What the task itself wrote: evidence from outside the scheduler.
    struct Start: Hashable {
        let instant: String
        let attempt: String
        let node: String
        let fence: Int
    }

    /// `make soak` sets this, and the faults are then repeated for so many seconds.
    static let soakSeconds = ProcessInfo.processInfo.environment["ROTA_SOAK_SECONDS"]
        .flatMap(Double.init)
    /// How long a session lasts; waiting for twice as many starts, one a second, outlasts it.
    static let termSeconds = soakSeconds == nil ? 3 : 10

    @Test(.tags(.integration), arguments: ClusterStore.allCases)
    func `starts once a second, whatever happens to nodes and to the store`(
        _ store: ClusterStore
    ) async throws {
        let cluster = try await TestCluster(nodes: 3, term: "\(Self.termSeconds)s", store: store)
        let command =
            "echo \"$ROTA_SCHEDULED_AT $ROTA_ATTEMPT $ROTA_NODE $ROTA_FENCE\" >> "
            + cluster.path("evidence")
        let added = try await cluster.run(
            "rota",
            ["job", "add", "tick", "--schedule", "* * * * * *", "--shell", command]
        )
        try #require(added.code == 0, "\(added.err)")
        let end = Date(timeIntervalSinceNow: Self.soakSeconds ?? 0)
        repeat {
            try await crashANode(of: cluster)
            try await stallANode(of: cluster)
            // SQLite has no server that could crash.
            if store != .sqlite { try await crashTheStore(of: cluster) }
        } while Date() < end
        try await awaitStarts(3, in: cluster)
        try await requireEventually {
            try await cluster.rota("job", "pause", "tick", "--reason", "end of the test").code == 0
        }
        try await requireEventually {
            try await cluster.items(of: "run list --job tick --state running").isEmpty
        }
        try await check(cluster)
    }

    // MARK: Faults

    /// A fault hits the node that started the last run, since that is the first in rank.
    private func crashANode(of cluster: TestCluster) async throws {
        let node = try await awaitStarts(3, in: cluster).node
        await cluster.crash(node)
        try await awaitStarts(2 * Self.termSeconds, in: cluster)
        try await cluster.start(node)
    }

    /// The node sleeps for longer than its session lives.
    private func stallANode(of cluster: TestCluster) async throws {
        let node = try await awaitStarts(3, in: cluster).node
        cluster.signal(node, SIGSTOP)
        try await awaitStarts(2 * Self.termSeconds, in: cluster)
        cluster.signal(node, SIGCONT)
    }

    /// The store stays away until every node has lost its session.
    private func crashTheStore(of cluster: TestCluster) async throws {
        try await awaitStarts(2, in: cluster)
        try await cluster.killStore()
        let token = cluster.read("token").trimmingCharacters(in: .whitespacesAndNewlines)
        for node in cluster.nodes {
            try await requireEventually {
                try await cluster.ask("GET /metrics", at: node, token: token).text
                    .contains("\nrota_session_lost 1\n")
            }
        }
        try await cluster.startStore()
    }

    /// Waits until `count` runs have started that were due after this call; returns the last.
    @discardableResult
    private func awaitStarts(_ count: Int, in cluster: TestCluster) async throws -> Start {
        let now = ISO8601DateFormatter().string(from: Date())
        try await requireEventually { starts(in: cluster).count { $0.instant > now } >= count }
        return try #require(starts(in: cluster).last)
    }

    // MARK: Evidence

    private func check(_ cluster: TestCluster) async throws {
        let starts = starts(in: cluster)
        let repeated = Dictionary(grouping: starts) { "\($0.instant) #\($0.attempt)" }
            .filter { $1.count > 1 }
        #expect(repeated.isEmpty, "started twice")
        #expect(Set(starts.map(\.fence)).count == starts.count, "a fence was handed out twice")
        #expect(Set(starts.map(\.node)).count > 1, "no other node has taken over")

        let started = Set(starts.map(\.instant))
        let formatter = ISO8601DateFormatter()
        let first = try #require(started.min().flatMap(formatter.date(from:)))
        let last = try #require(started.max().flatMap(formatter.date(from:)))
        for second in 0..<Int(last.timeIntervalSince(first)) {
            let instant = formatter.string(from: first.addingTimeInterval(Double(second)))
            guard !started.contains(instant) else { continue }
            let why = try await cluster.document(of: "why tick --at \(instant)")
            let verdict = why["verdict"] as? String ?? "none"
            let states = (why["runs"] as? [[String: Any]] ?? []).map { $0["state"] as? String }
            // No task wrote a line for this second. It must have been skipped or missed, or have
            // a recorded run that did not succeed.
            let hasRecordedRun = ["lost", "ran", "late"].contains(verdict) && !states.isEmpty
            let isExplained = ["skipped", "missed"].contains(verdict) || hasRecordedRun
            #expect(isExplained && !states.contains("succeeded"), "\(instant): \(why)")
        }
    }

    private func starts(in cluster: TestCluster) -> [Start] {
        cluster.read("evidence").split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 4, let fence = Int(words[3]) else { return nil }
            return Start(instant: words[0], attempt: words[1], node: words[2], fence: fence)
        }
    }
}
