// Commands that list, show, drain and remove nodes.

internal import API
internal import Vocabulary

struct Nodes: CommandHandler {
    static let deadline = TimeOption.future(
        "deadline",
        "Kill any runs still running at this time, such as 30m"
    )
    static let node = Noun.node.argument("The node's name")

    let session: Session

    func list() async throws(Failure) {
        // Machine-readable output prints no columns, so it can filter by all of them.
        let isWide = format == .wide || !format.isForPeople
        let columns = isWide ? MemberTable.allColumns : MemberTable.baseColumns
        let nodes = try await api.list(Endpoints.nodes())
        try session.list(nodes, in: columns, ifEmpty: "There are no nodes.")
    }

    func show() async throws(Failure) {
        let node = try await api.find(.node, name.text, in: Endpoints.nodes())
        var facts = FactSheet(MemberTable.allColumns, of: node.content)
        facts.add("deadline", node.deadline.map(times.inFull))
        for warning in node.incidents { facts.add("warning", warning) }
        session.print(node.value, as: node.title, facts: facts)
    }

    func drain() async throws(Failure) {
        // Validate first, so that the user is not asked to confirm an invalid command.
        let end = try session.time(Self.deadline)
        if let end, end < times.now {
            throw .usage(
                "--deadline is in the past and would kill every run. To do that, use --deadline now"
            )
        }
        let open = RunsQuery { query in
            query.filter.node = name
            query.filter.states = [OpenEnum(.open)]
        }
        let runs = try await api.list(Endpoints.runs(query: open), limit: 100)
        let effect =
            runs.isEmpty ? "" : ", which has \(runs.count.counted("open run")) still to finish"
        try session.confirm("Drain node \(name)\(effect)")
        let body = DrainRequest { $0.deadline = end.map(times.now.duration(to:)) }
        let change = try await api.change(Endpoints.drainNode(name, body: body))
        session.report("node/\(name)", "is draining: it starts no new runs", change)
    }

    func undrain() async throws(Failure) {
        let change = try await api.change(Endpoints.undrainNode(name))
        session.report("node/\(name)", "runs jobs again", change)
    }

    /// Removes a retired node or master from the cluster, without changing the encryption keys.
    func forget() async throws(Failure) {
        try session.confirm("Forget \(name), and record its unfinished runs as lost")
        let node = try await session.longTimeoutAPI.change(Endpoints.forgetMember(name)).response
        let runs = node.lostRuns == 0 ? "" : "; \(node.lostRuns.counted("open run")) closed as lost"
        session.report("node/\(name) forgotten\(runs)", object: node.value, as: "node/\(name)")
    }

    /// Removes a node or master that may be compromised, and replaces the keys that it held.
    func remove() async throws(Failure) {
        try session.confirm("Remove \(name) permanently, and rotate the cluster's keys")
        if session.canPrompt {
            session.printNote("Closing the member's runs and rotating the cluster's keys …")
        }
        let node = try await session.longTimeoutAPI.change(Endpoints.removeMember(name)).response
        let lost = node.lostRuns
        let runs = lost == 0 ? "" : "; \(lost.counted("open run")) closed as lost"
        session.report(
            "node/\(name) removed\(runs); key \(node.key) is in use",
            object: node.value,
            as: "node/\(name)"
        )
        if lost > 0 {
            session.printNote(
                "The processes of the lost runs may still be running: stop them on the node's host."
            )
        }
        for other in node.sameHostMembers.map(\.text.sanitized) {
            session.printNote(
                "Member \(other) is on the same host, so the host still receives the cluster's "
                    + "new encryption keys. To prevent that: rota node rm \(other)"
            )
        }
        session.printNote(
            "If anyone else can read the removed member's disk, change the store's password and "
                + "the secrets it held."
        )
        for token in node.joinTokens.map(\.sanitized) {
            session.warn(
                "If the host had the join token \(token), it can join again. To prevent that: "
                    + "rota cluster join-token rm \(token)"
            )
        }
        if node.hadAuthorityKey {
            session.printNote(
                """
                The member held the certificate authority's key. To replace that: rota-master \
                authority generate --help. Then create a new recovery file.
                """
            )
        }
    }

    private var name: NodeName { NodeName(given.value(Self.node)) }
}

extension MemberView: Titled {
    /// The name that `-o name` prints; masters use `node/` too, as node commands handle them.
    var title: String { "node/\(gossiped.name)" }
}
