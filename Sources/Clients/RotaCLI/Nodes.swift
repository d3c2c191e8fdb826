// The machines that run jobs.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about nodes.
enum Nodes {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let items = try await session.api.list("/v1/nodes")
        if let text = session.settings.format.text(ofAll: items, as: OutputFormat.titles("node")) {
            session.print(text)
            return .done
        }
        guard !items.isEmpty else {
            session.note("There are no nodes.")
            return .done
        }
        let breadth: MemberTable.Breadth = session.settings.format == .wide ? .whole : .brief
        session.print(MemberTable(breadth, clocks: false).table(items))
        return .done
    }

    static func drain(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("NODE") ?? ""
        let open = RunsQuery { query in
            query.filter.node = NodeName(name)
            query.filter.states = [Word(.open)]
        }
        let runs = try await session.api.list(Endpoints.runs(query: open), limit: 100)
        let effect =
            runs.isEmpty ? "" : ", which has \(runs.count.counted("open run")) that may end"
        try session.confirm("Drain node \(name)\(effect)")
        var body: [String: Value] = [:]
        body["deadline"] = session.invocation.duration("deadline").map {
            .string(DurationText.format($0))
        }
        return try await act(
            "drain",
            name,
            body: .object(body),
            done: "drains: it starts nothing more",
            session
        )
    }

    static func undrain(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("NODE") ?? ""
        return try await act("undrain", name, done: "runs jobs again", session)
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("NODE") ?? ""
        try session.confirm("Remove \(name) for good, and change the cluster's keys")
        if session.canAsk { session.note("Closing its runs and changing the keys …") }
        let (node, _) = try await session.patientAPI.change(
            "DELETE",
            "/v1/nodes/\(name.percentEncoded)"
        )
        let lost = Int(node["lost_runs"]?.integer ?? 0)
        let runs = lost == 0 ? "" : "; \(lost.counted("open run")) closed as lost"
        session.report(
            "node/\(name) removed\(runs); key \(node["key"]?.integer ?? 0) is in use",
            revision: nil,
            object: node,
            as: ["node/\(name)"]
        )
        if lost > 0 { session.note("Their processes may live on: end them on its host.") }
        for other in (node["same_host"]?.array ?? []).compactMap(\.string) {
            session.note("Its host still gets keys as \(other.plain): rota node rm \(other.plain)")
        }
        session.note("If others have its disk, change the store's password and the secrets it had.")
        if node["knew_authority"] == true {
            session.note("It had the authority's key, too: rota-master authority generate --help")
        }
        return .done
    }

    private static func act(
        _ verb: String,
        _ name: String,
        body: Value = [:],
        done: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let (node, revision) = try await session.api.change(
            "POST",
            "/v1/nodes/\(name.percentEncoded):\(verb)",
            body: body
        )
        session.report(
            "node/\(name) \(done)",
            revision: revision,
            object: node,
            as: ["node/\(name)"]
        )
        return .done
    }
}
