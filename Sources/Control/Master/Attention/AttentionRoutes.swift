// What needs somebody, with enough of its story that nobody has to ask again.

internal import API
internal import JobIndex
internal import Gossip
internal import HTTPService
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

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/attention",
                .role(.reader),
                .does(
                    "Lists what needs somebody",
                    ["items": .list(.attention), "total": .integer]
                ),
                takes: ["limit"],
                list
            )
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let limit = try call.number("limit", default: 50, in: 1...1_000)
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
        let others = await members() + ofJobs.filter { $0["kind"] != "member" }
        let shown = failing.sorted { $0.run > $1.run }.prefix(max(0, limit - others.count)).map(
            \.job
        )
        return .json([
            "items": .array(others.prefix(limit) + (try await failures(of: shown))),
            "total": .of(others.count + failing.count),
        ])
    }

    private func members() async -> [Value] {
        let sight = await MemberSight(master)
        return await master.listedMembers().flatMap { member in
            sight.troubles(of: member).map { trouble in
                Attention.item(.member, "", trouble, "rota doctor").with([
                    "name": .string(member.name.text), "state": .string("\(member.state)"),
                ])
            }
        }
    }

    private func failures(of jobs: [UID]) async throws(Problem) -> [Value] {
        let recent = try await master.ask { store async throws(StoreError) in
            try await store.recentRuns(of: jobs, count: Self.detailLimit)
        }
        return await withTaskGroup(of: Value.self) { group in
            for (index, job) in jobs.enumerated() {
                let row = (recent.runs[job] ?? []).filter { !$0.state.isOpen }.prefix {
                    RunState.troubles.contains($0.state)
                }
                guard let run = row.first else { continue }
                group.addTask {
                    let said = index < Self.detailLimit ? await master.logs.lastLine(of: run) : nil
                    return Attention.item(of: run).with([
                        "count": .of(row.count), "said": .of(said), "last": RunView(run).value,
                    ])
                }
            }
            var items: [Value] = []
            for await item in group { items.append(item) }
            return items.sorted { $0.text("run") > $1.text("run") }
        }
    }
}
