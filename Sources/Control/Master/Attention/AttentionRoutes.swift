internal import Messages
internal import API
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/attention`: the current problems, with enough detail to spare further requests.
struct AttentionRoutes: RouteGroup {
    /// The number of failures for which the last log line is fetched.
    private static let detailLimit = 100

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.attention, .role(.reader)) { request in
            let call = request.call
            var details = IncidentDetails(master, of: call.listedTenant, within: call.filter)
            let incidents = try await CurrentIncidents(master, for: call)
            var items = request.query.incident.map(incidents.items(of:)) ?? incidents.items
            if let name = request.query.job {
                let (record, job) = try await master.editor.job(name, tenant: call.tenant)
                items =
                    request.query.incident == nil
                    ? incidents.items(of: record.key, app: job.spec.task.app)
                    : items.filter { $0.job == record.key.name }
            }
            var list = AttentionListView()
            list.items = try await addingDetails(
                Array(items.prefix(request.query.limit ?? 50)),
                from: incidents
            )
            try await details.add(to: &list.items, from: incidents)
            list.total = items.count
            if call.principal.clusterRole != nil { list.otherTenants = incidents.elsewhere }
            return list
        }
    }

    /// Adds the cause keys, and to each failure its run, last log line and failure count.
    private func addingDetails(
        _ items: [AttentionView],
        from incidents: CurrentIncidents
    ) async throws -> [AttentionView] {
        var failures: [Int: RunRecord] = [:]
        for (index, item) in items.enumerated() where item.kind == .failing || item.kind == .timers
        {
            guard let id = item.run else { continue }
            failures[index] = try await master.store.anyRun(id)
        }
        let first = failures.sorted { $0.key < $1.key }.prefix(Self.detailLimit).map(\.value)
        let lines = await master.logs.lastLines(of: first)
        let counts = Dictionary(incidents.entries.map { ($0.incident.id, $0.incident.count) }) {
            $1
        }
        var items = items
        var failureKeys: [String: String] = [:]
        for (index, run) in failures {
            items[index].lastLine = .some(lines[run.id])  // Present even without a line.
            guard items[index].kind == .failing else { continue }
            items[index].failuresInARow = items[index].incident.flatMap { counts[$0] }
            items[index].lastRun = RunView(run)
            guard let id = items[index].incident else { continue }
            failureKeys[id] = CommonCause.key(
                exit: run.exit,
                reason: run.ending.reason,
                lastLine: lines[run.id]
            )
        }
        let keys = incidents.causeKeys(failures: failureKeys)
        for index in items.indices {
            items[index].causeKey = items[index].incident.flatMap { keys[$0] }
        }
        return items
    }
}
