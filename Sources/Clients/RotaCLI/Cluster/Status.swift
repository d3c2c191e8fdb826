// Prints an overview of the cluster's health.

internal import API
internal import ClusterAccess
internal import CommandTable
internal import Messages
internal import Vocabulary

/// The command `status`.
struct Status: CommandHandler {
    let session: Session

    func show() async throws(Failure) {
        let cluster = try await api.get(Endpoints.cluster())
        let context =
            session.settings.contextName ?? session.settings.cluster.shownURLs.first
        let title = "cluster/\(context ?? "")"
        if session.printDocument(cluster.value, as: [title]) { return }
        session.printWrapped(headline(cluster.content), indent: 2)
        if !cluster.attention.isEmpty {
            session.print("\n" + styler.apply(.bold, "NEEDS ATTENTION") + "\n")
            let lines = await lastLines(in: cluster.content)
            session.printWrapped(incidentsText(cluster.content, lines), indent: 6)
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
        let settings = session.settings
        let incidentCount = cluster.attention.count
        let location = [settings.cluster.tenant, settings.cluster.shownURLs.first]
            .compactMap { $0 }
        let hasTenant = api.missingTenantNote == nil
        let isHealthy = incidentCount == 0 && cluster.otherTenants.isEmpty
        var health =
            isHealthy
            ? "all is well"
            : incidentCount == 0 ? "other tenants need attention" : incidentCountText(incidentCount)
        if !hasTenant { health = "no such tenant" }
        let facts = [
            "\(cluster.aliveNodes) of \(cluster.allNodes) nodes alive", cluster.jobs.counted("job"),
            "revision \(cluster.revision)", "\(cluster.running) running",
        ]
        let isAllGood = cluster.aliveNodes == cluster.allNodes && isHealthy && hasTenant
        return settings.styler.apply(.bold, location.joined(separator: " @ ").sanitized) + "    "
            + facts.joined(separator: " · ").sanitized + " · "
            + settings.styler.apply(isAllGood ? .good : .warning, health) + "\n"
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
        var lines: [RunID: String] = [:]
        for item in list?.content.items ?? [] {
            if let run = item.run, let line = item.lastLine { lines[run] = line }
        }
        return lines
    }

    /// Formats each open problem with its suggested command and its run's last log line.
    private func incidentsText(_ cluster: ClusterView, _ lastLines: [RunID: String]) -> String {
        let names = cluster.attention.map { item in
            let tenant = cluster.tenant == "*" ? item.tenant.map { $0 + ": " } : nil
            let app = item.kind.known == .worker ? item.reason?.values["app"]?.string : nil
            return ((tenant ?? "") + (item.job.isEmpty ? app ?? "" : item.job)).sanitized
        }
        let width = names.map(\.displayWidth).max() ?? 0
        return zip(names, cluster.attention).map { name, item in
            let annotations = annotations(of: item).joined(separator: "; ").sanitized
            let other = cluster.tenant == "*" ? item.tenant : given.text(GlobalOption.tenant)
            var summary = item.summary.sanitized
            let repeatedHint = "; see \(item.hint)"
            if summary.hasSuffix(repeatedHint) { summary.removeLast(repeatedHint.count) }
            let hint = item.hint.sanitized.inTenant(other)
            let end = item.run.flatMap { lastLines[$0] }.map { "\n      \($0.sanitized)\n" } ?? "\n"
            return "  " + (item.silence == nil ? styler.apply(.warning, "!") : "–") + " "
                + name.rightPadded(to: width) + "  "
                + times.localized(summary)
                + (annotations.isEmpty ? "" : " (\(annotations))")
                + (hint.isEmpty ? "" : "    \(styler.apply(.dim, hint))") + end
        }.joined()
    }

    /// Returns the remarks shown in parentheses after an incident, such as who silenced it.
    private func annotations(of item: AttentionView) -> [String] {
        let others = item.incidentKinds.dropFirst().map(\.text).joined(separator: ", ")
        return [
            item.isUnstable ? "unstable" : nil, item.isPaused ? "paused" : nil,
            item.healthySince.map {
                "healthy since \(times.absolute(Instant(unixSeconds: $0.unixSeconds)))"
            },
            others.isEmpty ? nil : "also \(others)",
            item.silence.map {
                $0.incident == nil ? "silenced by \($0.author)" : "acknowledged by \($0.author)"
            },
        ].compactMap(\.self)
    }
}
