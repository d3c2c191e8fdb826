// The question asked first: is all well?

internal import API
internal import ClusterAccess
internal import Vocabulary

/// The command `status`.
enum Status {
    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let cluster = try await session.api.get(Endpoints.cluster())
        let context =
            session.settings.contextName ?? session.settings.cluster.shownURLs.first
        let title = "cluster/\(context ?? "")"
        if let text = session.settings.format.text(of: cluster.value, as: [title]) {
            session.print(text)
            return .done
        }
        session.print(headline(cluster.content, session))
        let attention = cluster.attention
        if !attention.isEmpty {
            session.print("\n" + session.settings.paint.apply(.bold, "NEEDS YOU") + "\n")
            session.print(attentionText(attention, session))
        }
        try await Upcoming.printFirst(session)
        return .done
    }

    private static func headline(_ cluster: ClusterView, _ session: Session) -> String {
        let settings = session.settings
        let attention = cluster.attention.count
        let place = [settings.cluster.tenant, settings.cluster.shownURLs.first]
            .compactMap { $0 }
        let hasTenant = session.api.missingTenantNote == nil
        var needs =
            attention == 0 ? "all is well" : "\(attention) need\(attention == 1 ? "s" : "") you"
        if !hasTenant { needs = "no such tenant" }
        let facts = [
            "\(cluster.aliveNodes) of \(cluster.allNodes) nodes alive", cluster.jobs.counted("job"),
            "revision \(cluster.revision)", "\(cluster.running) running",
        ]
        let sound = cluster.aliveNodes == cluster.allNodes && attention == 0 && hasTenant
        return settings.paint.apply(.bold, place.joined(separator: " @ ").plain) + "    "
            + facts.joined(separator: " · ").plain + " · "
            + settings.paint.apply(sound ? .good : .warning, needs) + "\n"
    }

    private static func attentionText(_ items: [AttentionView], _ session: Session) -> String {
        let width = items.map { $0.job.plain.displayWidth }.max() ?? 0
        return items.map { item in
            let hint = item.hint.plain
            return "  " + session.settings.paint.apply(.warning, "!") + " "
                + item.job.plain.filled(to: width) + "  " + item.what.plain
                + (hint.isEmpty ? "" : "    \(session.settings.paint.apply(.dim, hint))") + "\n"
        }.joined()
    }
}
