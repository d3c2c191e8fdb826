// What needs somebody, with enough of its story that nobody has to ask again.

internal import API
internal import JobIndex
internal import Gossip
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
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
        let limit = request.query.limit ?? 50
        let jobs = try await master.upcoming.summaries(
            of: call.tenant,
            withNext: false,
            at: master.clock.now
        )
        let last = try await master.lastRuns(of: jobs)
        var failing: [(job: UID, run: RunID)] = []
        for job in jobs.lazy.flatMap(\.values) {
            if let run = last[job.uid] ?? nil, RunState.troubles.contains(run.state) {
                failing.append((job.uid, run.id))
            }
        }
        var open = RunFilter()
        open.tenant = call.tenant
        let ofJobs = try await Attention(
            master,
            tenant: call.tenant,
            running: try await master.openRuns(open)
        ).items
        let others = await members() + ofJobs.filter { $0.kind != .member }
        let shown = failing.sorted { $0.run > $1.run }.prefix(max(0, limit - others.count)).map(
            \.job
        )
        var list = AttentionListView()
        list.items = others.prefix(limit) + (try await failures(of: shown))
        list.total = others.count + failing.count
        return list
    }

    private func members() async -> [AttentionView] {
        let sight = await MemberSight(master)
        return await master.listedMembers().flatMap { member in
            sight.troubles(of: member).map { trouble in
                var item = AttentionView(.member, trouble, hint: "rota doctor")
                item.member = member.name
                item.memberState = Word(member.state)
                return item
            }
        }
    }

    private func failures(of jobs: [UID]) async throws(Problem) -> [AttentionView] {
        let recent = try await master.ask { store async throws(StoreError) in
            try await store.recentRuns(of: jobs, count: Self.detailLimit)
        }
        return await withTaskGroup(of: AttentionView.self) { group in
            for (index, job) in jobs.enumerated() {
                let row = (recent.runs[job] ?? []).filter { !$0.state.isOpen }.prefix {
                    RunState.troubles.contains($0.state)
                }
                guard let run = row.first else { continue }
                group.addTask {
                    let said = index < Self.detailLimit ? await master.logs.lastLine(of: run) : nil
                    var item = AttentionView(failure: run)
                    item.failuresInARow = row.count
                    item.lastLine = .some(said)
                    item.lastRun = RunView(run)
                    return item
                }
            }
            var items: [AttentionView] = []
            for await item in group { items.append(item) }
            return items.sorted { $0.run?.text ?? "" > $1.run?.text ?? "" }
        }
    }
}
