// What needs somebody, with enough of its story that nobody has to ask again.

internal import API
internal import LockLease
internal import MemberAPI
internal import Vocabulary

/// `GET /v1/attention`.
struct AttentionRoutes: Sendable {
    /// Of so many failures the last line is fetched, and so many runs in a row are counted.
    private static let detailLimit = 20

    let master: MasterParts

    var routes: [Route] { [Route(Endpoints.attention, .role(.reader), list)] }

    private func list(
        _ request: APIRequest<Nothing, AttentionQuery, Nothing>
    ) async throws(Problem) -> AttentionListView {
        let call = request.call
        var story = TroubleStory(master, of: call.listedTenant)
        let troubles = try await TroubleList(master, of: call.listedTenant)
        let items = request.query.incident.map(troubles.items(of:)) ?? troubles.items
        var list = AttentionListView()
        list.items = try await detailing(Array(items.prefix(request.query.limit ?? 50)))
        try await story.add(to: &list.items, from: troubles)
        list.total = items.count
        if call.principal.clusterRole != nil { list.elsewhere = troubles.elsewhere }
        return list
    }

    /// `items` with the story of each failure.
    private func detailing(_ items: [AttentionView]) async throws(Problem) -> [AttentionView] {
        var failures: [Int: RunRecord] = [:]
        for (index, item) in items.enumerated() where item.kind == Word(.failing) {
            guard let id = item.run else { continue }
            failures[index] = try await master.ask { store async throws(StoreError) in
                try await store.run(id)
            }
        }
        let jobs = failures.values.map(\.key.job)
        let recent = try await master.ask { store async throws(StoreError) in
            try await store.recentRuns(of: jobs, count: Self.detailLimit).runs
        }
        let first = Set(failures.keys.sorted().prefix(Self.detailLimit))
        return await withTaskGroup(of: (Int, String?).self) { group in
            var items = items
            for (index, run) in failures {
                let row = (recent[run.key.job] ?? []).filter { !$0.state.isOpen }.prefix {
                    RunState.troubles.contains($0.state)
                }
                items[index].failuresInARow = max(1, row.count)
                items[index].lastLine = .some(nil)
                items[index].lastRun = RunView(run)
                guard first.contains(index) else { continue }
                group.addTask { (index, await master.logs.lastLine(of: run)) }
            }
            for await (index, line) in group { items[index].lastLine = .some(line) }
            return items
        }
    }
}
