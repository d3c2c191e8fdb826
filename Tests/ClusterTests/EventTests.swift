// The feed of events, through masters that come and go.

import Foundation
import HTTPClient
import Synchronization
import TestSupport
import Testing

@Suite(.cleansUp, .serialized) struct `A client of the events` {
    @Test(.tags(.integration))
    func `misses no event and gets none twice when its master dies`() async throws {
        let cluster = try await TestCluster(nodes: 1, masters: 2)
        let listener = Listener(token: cluster.read("token"))
        let first = listener.follow(try #require(cluster.members["m1"]?.http))
        await eventually("it is connected") { listener.lastEventID != nil }
        let added = try await cluster.rota(
            "job",
            "add",
            "tick",
            "--schedule",
            "* * * * * *",
            "--shell",
            "true"
        )
        #expect(added.code == 0, "\(added.err)")
        await eventually("some runs have ended") { listener.ended.count >= 2 }
        await cluster.crash("m1")
        await first.value  // The stream ends when its master dies.
        let before = listener.ended.count
        // Events that happen while no client is connected are still delivered.
        try await eventually("a run more has ended") {
            let runs = try await cluster.rota("run", "list", "--state", "succeeded", "-o", "name")
            return runs.lines.count > before
        }
        let second = listener.follow(try #require(cluster.members["m2"]?.http))
        defer { second.cancel() }
        // Pausing the job ends the series of runs, so that the list and the events can be compared.
        #expect(try await cluster.rota("job", "pause", "tick").code == 0)
        try await eventually("all that was claimed has ended, and was told") {
            let list = try await cluster.rota("run", "list", "-o", "name", "--limit", "500")
            let runs = Set(list.lines.compactMap { $0.split(separator: "/").last })
            return runs.count > before && runs == Set(listener.ended.map { $0[...] })
        }
        let events = listener.events
        #expect(Set(events).count == events.count, "told twice")
        for run in listener.ended {
            let claim = events.firstIndex(of: "\(run) running")
            let end = events.firstIndex(of: "\(run) succeeded")
            #expect(try #require(claim, "\(run)") < #require(end, "\(run)"), "\(run)")
        }
    }
}

/// An EventSource: it remembers the last id, and comes back with it.
private final class Listener: Sendable {
    private struct State {
        /// The received text after the last complete line.
        var rest = ""
        var lastEventID: String?
        var events: [String] = []
    }

    private let token: String
    private let client = HTTPClient()
    private let state = Mutex(State())

    init(token: String) {
        self.token = token.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    var lastEventID: String? { state.withLock(\.lastEventID) }
    /// `<run> <state>`, in the order in which they came.
    var events: [String] { state.withLock(\.events) }
    var ended: [String] {
        events.filter { !$0.hasSuffix("running") }.map { String($0.prefix { $0 != " " }) }
    }

    func follow(_ url: String) -> Task<Void, Never> {
        var headers = [
            (name: "Authorization", value: "Bearer \(token)"),
            (name: "Accept", value: "text/event-stream"),
        ]
        if let lastEventID { headers.append((name: "Last-Event-ID", value: lastEventID)) }
        let call = HTTPCall(
            url: "\(url)/v1/events?topics=runs",
            headers: headers,
            timeout: .seconds(120)
        )
        return Task { [self] in
            try? await client.stream(call) { event in
                guard case .chunk(let bytes) = event else { return }
                self.receiveText(String(decoding: bytes, as: UTF8.self))
            }
        }
    }

    private func receiveText(_ text: String) {
        state.withLock { state in
            var lines = (state.rest + text).components(separatedBy: "\n")
            state.rest = lines.removeLast()
            for line in lines {
                if line.hasPrefix("id: ") { state.lastEventID = String(line.dropFirst(4)) }
                guard line.hasPrefix("data: "),
                    let event = try? JSONSerialization.jsonObject(
                        with: Data(line.dropFirst(6).utf8)
                    ) as? [String: Any],
                    let run = event["object"] as? [String: Any], event["kind"] as? String == "run"
                else { continue }
                state.events.append("\(run["id"] ?? "") \(run["state"] ?? "")")
            }
        }
    }
}
