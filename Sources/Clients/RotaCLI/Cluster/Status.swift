internal import API
internal import ClusterAccess
internal import Vocabulary

/// The command `status`, which prints an overview of the cluster's health.
struct Status: CommandHandler {
    let session: Session

    func show() async throws(Failure) {
        let cluster = try await api.get(Endpoints.cluster())
        let context = session.settings.contextName ?? session.settings.cluster.shownURLs.first
        let title = "cluster/\(context ?? "")"
        if session.printDocument(cluster.value, as: [title]) { return }
        session.printWrapped(headline(cluster.content), indent: 2)
        if !cluster.attention.isEmpty {
            AttentionSection(session: session).print(
                cluster.attention,
                lastLines: await lastLines(in: cluster.content),
                ofAllTenants: cluster.tenant == "*"
            )
        }
        for (tenant, count) in cluster.otherTenants.sorted(by: { $0.key < $1.key }) {
            let name = tenant.sanitized
            session.print("\(incidentCountText(count)) in \(name): rota status --tenant \(name)\n")
        }
        guard cluster.tenant != "*" else { return }
        guard !cluster.isLoadingJobs else {
            session.printNote("Upcoming runs are still being computed; rota next waits for them.")
            return
        }
        try await Upcoming(session: session).printFirst()
    }

    private func headline(_ cluster: ClusterView) -> String {
        let context = session.settings.cluster
        let incidentCount = cluster.attention.count
        let location = [context.tenant, context.shownURLs.first].compactMap(\.self)
        let hasTenant = api.missingTenantNote == nil
        let isHealthy = incidentCount == 0 && cluster.otherTenants.isEmpty
        var health = isHealthy ? "all is well" : "other tenants need attention"
        if incidentCount > 0 { health = incidentCountText(incidentCount) }
        if !hasTenant { health = "no such tenant" }
        // The highest count comes first, and equal counts are ordered by name.
        let busiest = cluster.busiestJobs.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .map { "\($1) of \($0)" }.joined(separator: ", ")
        let facts = [
            "\(cluster.aliveNodes) of \(cluster.allNodes) nodes alive", cluster.jobs.counted("job"),
            "revision \(cluster.revision)",
            "\(cluster.running) running" + (busiest.isEmpty ? "" : " (\(busiest))"),
        ]
        let isAllGood = cluster.aliveNodes == cluster.allNodes && isHealthy && hasTenant
        return styler.apply(.bold, location.joined(separator: " @ ").sanitized) + "    "
            + facts.joined(separator: " · ").sanitized + " · "
            + styler.apply(isAllGood ? .good : .warning, health) + "\n"
    }

    private func incidentCountText(_ count: Int) -> String {
        "\(count) need\(count == 1 ? "s" : "") attention"
    }

    /// Fetches the last log line of each failed run, as shown in the console; errors are ignored.
    private func lastLines(in cluster: ClusterView) async -> [RunID: String] {
        guard cluster.attention.contains(where: { $0.kind == OpenEnum(.failing) }) else {
            return [:]
        }
        let list = await ifAvailable { try await api.get(Endpoints.attention()) }
        return list?.content.lastLines ?? [:]
    }
}
