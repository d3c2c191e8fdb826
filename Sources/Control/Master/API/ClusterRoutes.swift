internal import API
internal import JobIndex
internal import JobList
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Vocabulary
internal import Manifests
internal import Operations

/// `GET /v1/cluster`, `/v1/events`, health, metrics and the index.
struct ClusterRoutes: RouteGroup {
    /// The summary names the few jobs with the most open runs, if they have this many.
    private static let busyRunCount = 16
    private static let busiestJobLimit = 3

    let master: MasterContext

    var routes: [Route] {
        Route.health
        Route.readiness {
            _ = try await master.store.pulse()
            return ["store", "list"]
        }
        Route(Endpoints.release, .open) { _ in ReleaseView() }.counted(as: .none)
        Route.metrics { call, query in
            try await MasterMetrics.text(of: master, for: call, jobs: query.terms)
        }
        Route(Endpoints.index, .role(.reader)) { _ in index }
        Route.openAPI("Cron for a fleet.") { MasterAPI.routes(master) }
        Route(Endpoints.cluster, .role(.reader)) { try await cluster(for: $0.call) }
        master.events.route
    }

    private var index: IndexView {
        let routes = MasterAPI.routes(master).filter { $0.endpoint != nil || $0.access == .cluster }
        var index = IndexView()
        index.limits = Dictionary(master.api.limits.map { ($0.name, $0.amount) }) { old, _ in old }
        index.routes = routes.map(\.title)
        index.inputs = Dictionary(routes.map { ($0.title, $0.input) }) { first, _ in first }
        return index
    }

    private func cluster(for call: Call) async throws -> ClusterView {
        let tenant = call.listedTenant
        let members = try await master.allMembers()
        let head = await master.replica.position()
        let timers = try await master.store.openTimerRuns(in: tenant)
        let running = (try await master.openRuns(in: tenant) + timers).filter {
            call.filter.admits($0.name.name)
        }
        let incidents = try await CurrentIncidents(master, for: call, using: .store)
        var view = ClusterView()
        view.tenant = tenant ?? "*"
        view.revision = head.revision
        view.digest = String(head.digest.description.prefix(6))
        for state in MemberState.allCases {
            view.nodesByState[state.word] = members.count { $0.role == .node && $0.state == state }
        }
        view.behind = members.aliveNodes.filter { $0.position != head }.map(\.name).sorted()
        for name in try await master.tenants(tenant) {
            view.jobs +=
                call.filter.isLimited
                ? try await master.jobs(in: name, within: call.filter).count
                : try await master.editor.use(of: .jobs, in: name)
        }
        view.running = running.count
        view.busiestJobs = Self.busiestJobs(of: running, namingTenants: tenant == nil)
        view.masters = members.count { $0.role == .master && $0.state == .alive }
        view.isLoadingJobs = await master.upcoming.isIndexing
        view.attention = incidents.items.map(\.namingItsMember)
        if call.principal.clusterRole != nil { view.otherTenants = incidents.elsewhere }
        return view
    }

    private static func busiestJobs(of runs: [RunRecord], namingTenants: Bool) -> [String: Int] {
        let names = runs.map { (namingTenants ? $0.name.tenant + ":" : "") + $0.name.name }
        let counts = Dictionary(names.map { ($0, 1) }, uniquingKeysWith: +)
            .filter { $1 >= busyRunCount }
        // Sort by descending count, and then by name.
        let most = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(busiestJobLimit)
        return Dictionary(most.map { ($0, $1) }) { $1 }
    }
}

extension AttentionView {
    /// A copy with the member's name in `summary`, for clients that show only that field.
    fileprivate var namingItsMember: Self {
        guard let member, let reason else { return self }
        var view = self
        view.reason = Reasons.health.memberIncident(member, reason)
        view.summary = view.reason?.text ?? summary
        return view
    }
}

extension Route {
    fileprivate var title: String { "\(method) \(pattern)" }

    /// The names of the route's parameters and body fields.
    fileprivate var input: IndexView.Input {
        IndexView.Input { input in
            input.parameters = parameters.map(\.name)
            input.body = method == "GET" ? nil : body.members
        }
    }
}
