import SQLite
import TestSupport
import Testing

/// Guards against waiting for something that nobody will do any more.
@Suite(.cleansUp, .tags(.integration)) struct `Waits that must end` {
    /// Adds a channel to a port of the test's own, on which nobody listens.
    private func addChannel(to cluster: TestCluster) async throws {
        let spec = "{type: http, method: GET, url: 'http://127.0.0.1:\(try TestPorts.take())/'}"
        try await cluster.output(
            of: "apply --yes -f -",
            input: "{kind: channel, name: ops, spec: \(spec)}"
        )
    }

    /// Kills the node that sends the messages.
    ///
    /// The other node takes over only after the session's term, when the channel is gone.
    private func crashNotifier(of cluster: TestCluster) async throws {
        var found: String?
        try await requireEventually {
            found = cluster.nodes.first { cluster.read("\($0).log").contains("courier.began") }
            return found != nil
        }
        await cluster.crash(try #require(found))
    }

    @Test func `for a start that is cancelled before a node claims it`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try await cluster.output(of: "apply --yes -f -", input: "{name: a, spec: {shell: 'true'}}")
        await cluster.crash("n1")
        async let waiting = cluster.rota("job", "run", "a", "--wait", "--timeout", "30s")
        try await requireEventually {
            try await cluster.items(of: "run list --state waiting").count == 1
        }
        try await cluster.output(of: "job cancel a")
        let result = try await waiting
        // Exit code 6 means that the run failed.
        #expect(result.code == 6 && result.err.contains("its start was cancelled"), "\(result.err)")
    }

    @Test func `end for a run's message if the notifier crashes and the last channel is deleted`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 2, term: "10s")
        try await addChannel(to: cluster)
        try await cluster.output(
            of: "apply --yes -f -",
            input: "{name: greet, spec: {message: {channel: ops, template: {title: hello}}}}"
        )
        try await crashNotifier(of: cluster)
        try await cluster.output(of: "job run greet")
        try await requireEventually { try await cluster.items(of: "message list").count == 1 }
        // Make the job stop using the channel, so that the channel can be deleted.
        try await cluster.output(
            of: "apply --yes -f -",
            input: "{name: greet, spec: {shell: 'true'}}"
        )
        try await cluster.output(of: "channel rm ops --yes")
        try await eventually("the run ends") {
            try await cluster.states(of: "greet") == ["failed"]
        }
        let reason = try await cluster.items(of: "run list").first?["reason"] as? String
        #expect(reason?.contains("there is no channel ops") == true, "\(reason ?? "")")
    }

    @Test func `end for a retried message if the notifier crashes and the last channel is deleted`()
        async throws
    {
        let cluster = try await TestCluster(nodes: 2, term: "10s")
        try await addChannel(to: cluster)
        try await cluster.output(of: "message send ops hello")
        try await requireEventually {
            try await cluster.items(of: "message list").first?["tries"] as? Int ?? 0 > 0
        }
        try await crashNotifier(of: cluster)
        try await cluster.output(of: "channel rm ops --yes")
        try await eventually("it is refused") {
            try await cluster.items(of: "message list --state refused").count == 1
        }
    }

    @Test func `for a message that the log has forgotten meanwhile`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        // This puts an entry in the outbox for a message that does not exist.
        let store = try Connection(path: cluster.path("store.db"))
        try store.execute(
            """
            PRAGMA busy_timeout=20000; INSERT INTO ledger VALUES ('local/outbox/0123', x'01');
            DELETE FROM ledger WHERE key = 'local/courier'
            """
        )
        // Without its record the notifier begins anew, as a successor does.
        try await eventually("it is forgotten") {
            try store.query("SELECT key FROM ledger WHERE key LIKE 'local/outbox/%'") { $0.text(0) }
                .isEmpty
        }
    }
}
