internal import API
internal import Gossip
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// Stores the first master's lasting problems for the notifier, and reports a notifier that has
/// stalled to ``NodeWatch``.
struct ProblemReporter {
    /// The most problems that are stored for one tenant, or for all tenants together.
    private static let limit = 20

    let master: MasterContext

    /// Reports each problem that two checks in a row have found, until cancelled.
    func run() async {
        var suspects: Set<Incident.Topic> = []
        await master.monitor.loop(.listedProblems, every: master.settings.timings.selfCheck) {
            // A round in which the store does not respond must not confirm the one before.
            let former = exchange(&suspects, with: [])
            // An older notifier would misread the report, and an older master would not renew it.
            guard master.members.lacking(.problemReports).isEmpty else {
                master.nodeWatch.record(notifierStall: nil)
                return try await master.store.report(listed: [])
            }
            guard master.isFirstMaster else { return master.nodeWatch.record(notifierStall: nil) }
            let entries = try await problems().filter { ListedProblem.covers($0.incident.topic) }
            var lasting = entries.filter { former.contains($0.incident.topic) }
            let stall = Incident.Topic(
                .notifierTrouble,
                Incident.notifierSubject,
                in: Tenancy.standard
            )
            // Without an earlier round to confirm these problems, the stored report stays as it is.
            if !former.isEmpty || entries.isEmpty {
                master.nodeWatch.record(
                    notifierStall: lasting.first { $0.incident.topic == stall }?.view.reason
                )
                lasting.removeAll { $0.incident.topic == stall }
                try await master.store.report(listed: Self.reports(of: lasting))
            }
            suspects = Set(entries.map(\.incident.topic))
        }
    }

    private func problems() async throws -> [CurrentIncidents.Entry] {
        var entries = try await ClusterIncidents(master: master, tenant: nil).entries()
        entries += try await master.missingValues(in: nil)
        return entries + (await master.missingZones(in: nil))
    }

    /// One report for each topic of `entries`.
    private static func reports(of entries: [CurrentIncidents.Entry]) -> [ListedProblem] {
        var seen: Set<Incident.Topic> = []
        let all = entries.compactMap { entry -> ListedProblem? in
            let topic = entry.incident.topic
            guard let reason = entry.view.reason, seen.insert(topic).inserted else { return nil }
            let isOfAll = topic.kind == .memberTrouble || topic.kind == .restore
            return ListedProblem(topic, isOfAllTenants: isOfAll, reason)
        }
        return Dictionary(grouping: all) { $0.tenant ?? "" }.sorted { $0.key < $1.key }
            .flatMap { $0.value.prefix(limit) }
    }
}
