// The question asked first: is all well?

internal import ClusterAccess
internal import CommandTable
internal import Vocabulary

/// The command `status`.
enum Overview {
    static func status(_ session: Session) async throws(Failure) -> ExitCode {
        let cluster = try await session.api.get("/v1/cluster")
        let context =
            session.settings.contextName ?? session.settings.cluster.shownURLs.first
        let title = "cluster/\(context ?? "")"
        if let text = session.settings.format.text(of: cluster, as: [title]) {
            session.print(text)
            return .done
        }
        session.print(headline(cluster, session))
        let attention = cluster["attention"]?.array ?? []
        if !attention.isEmpty {
            session.print("\n" + session.settings.paint.apply(.bold, "NEEDS YOU") + "\n")
            session.print(attentionText(attention, session))
        }
        try await Upcoming.printFirst(session)
        return .done
    }

    private static func headline(_ cluster: Value, _ session: Session) -> String {
        let settings = session.settings
        let nodes = cluster["nodes"]?.object ?? [:]
        let alive = nodes["alive"]?.integer ?? 0
        let all = nodes.values.compactMap(\.integer).reduce(0, +)
        let attention = cluster["attention"]?.array?.count ?? 0
        let place = [settings.cluster.tenant, settings.cluster.shownURLs.first]
            .compactMap { $0 }
        let hasTenant = session.api.missingTenantNote == nil
        var needs =
            attention == 0 ? "all is well" : "\(attention) need\(attention == 1 ? "s" : "") you"
        if !hasTenant { needs = "no such tenant" }
        let facts = [
            "\(alive) of \(all) nodes alive", (cluster["jobs"]?.integer ?? 0).counted("job"),
            "revision \(cluster.text("revision"))", "\(cluster["running"]?.integer ?? 0) running",
        ]
        let sound = alive == all && attention == 0 && hasTenant
        return settings.paint.apply(.bold, place.joined(separator: " @ ").plain) + "    "
            + facts.joined(separator: " · ").plain + " · "
            + settings.paint.apply(sound ? .good : .warning, needs) + "\n"
    }

    private static func attentionText(_ items: [Value], _ session: Session) -> String {
        let width = items.map { $0.text("job").plain.displayWidth }.max() ?? 0
        return items.map { item in
            let hint = item.text("hint").plain
            return "  " + session.settings.paint.apply(.warning, "!") + " "
                + item.text("job").plain.filled(to: width) + "  " + item.text("what").plain
                + (hint.isEmpty ? "" : "    \(session.settings.paint.apply(.dim, hint))") + "\n"
        }.joined()
    }
}
