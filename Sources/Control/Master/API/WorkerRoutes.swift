internal import API
internal import Documents
internal import Fields
internal import Gossip
internal import HTTPClient
internal import JobIndex
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/workers`, `/v1/declarations` and `/v1/apps`.
struct WorkerRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.workers, .role(.reader)) { request in
            let tenant = request.tenant
            let drains = try await operations.apps.registry.drained(in: tenant).map { host in
                WorkerView { drain in
                    drain.kind = OpenEnum(.drain)
                    drain.name = host
                    drain.state = OpenEnum(.drained)
                }
            }
            let filter = request.call.filter
            let all = (try await workers(of: tenant) + drains).filter {
                filter.admitsWorkers(of: $0.app)
            }
            let wanted = all.filter { request.query.app.isNil(or: $0.app) }
            let listed = request.query.page.slice(of: wanted) { "\($0.app) \($0.name)" }
            var items = listed.items
            // An app is shown as paused if any job has a pause that the app owns.
            let pauses =
                items.isEmpty
                ? [] : try await master.jobs(in: tenant, within: .all).compactMap(\.pause)
            let owners = Set(pauses.flatMap { $0.parts.map(\.owner) })
            for index in items.indices {
                let app = Pause.Owner(.app, name: items[index].app)
                items[index].isAppPaused = owners.contains(app)
            }
            return listed.listing(of: items)
        }
        Route(Endpoints.declarations, .role(.reader)) { request in
            var query = request.query
            query.app = query.app ?? request.call.filter.app
            let found = try await operations.apps.declarations(query, in: request.tenant)
                .filter { request.call.filter.admitsWorkers(of: $0.app) }
            let listed = request.query.page.slice(of: found, by: \.cursor)
            return listed.listing(of: listed.items)
        }
        Route(Endpoints.pauseApp, .to(.pauseJob)) { try await setPaused(true, $0) }
        Route(Endpoints.resumeApp, .to(.pauseJob)) { try await setPaused(false, $0) }
        Route(Endpoints.drainWorkers, .to(.pauseJob)) { request in
            try caller(request).requireWholeTenant()
            let host = request.path
            guard try await workers(of: request.tenant).contains(where: { $0.isOn(host) }) else {
                throw Problems.routes.noWorkerOnHost(host.sanitized)
            }
            return try await setDrained(true, request)
        }
        Route(Endpoints.undrainWorkers, .to(.pauseJob)) { try await setDrained(false, $0) }
    }

    private func setPaused(
        _ isPaused: Bool,
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws -> AppView {
        var app = AppView()
        app.name = request.path
        app.jobs = try await operations.apps.setPaused(isPaused, app: app.name, as: caller(request))
        return app
    }

    private func setDrained(
        _ isDrained: Bool,
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws -> WorkerHostView {
        try await operations.apps.setDrained(isDrained, host: request.path, as: caller(request))
        var host = WorkerHostView()
        host.name = request.path
        // Querying the nodes also makes them read the drains.
        host.workers = try await workers(of: request.tenant).filter { $0.isOn(request.path) }
        return host
    }

    /// Combines what several nodes know of one worker.
    ///
    /// The most recent view is used. Behind a balancer, that node may get only the polls, so the
    /// runs of all nodes that still hear from the worker count.
    static func merged(_ views: [WorkerView]) -> WorkerView? {
        let mostRecent = views.max { ($0.lastSeen ?? .epoch) < ($1.lastSeen ?? .epoch) }
        guard var merged = mostRecent else { return nil }
        merged.handlers = Set(views.flatMap { $0.handlers ?? [] }).sorted()
        for view in views where view.state.known != .silent {
            guard let runs = view.runs, !runs.isEmpty else { continue }
            merged.runs = Set(runs + (merged.runs ?? [])).sorted { $0.text < $1.text }
            // A worker with runs is not idle, and `leaving` overrides any other state.
            if merged.state.known == .idle || view.state.known == .leaving {
                merged.state = view.state
            }
        }
        return merged
    }

    /// The tenant's workers, as all live nodes report them, and its registered XXL-JOB executors.
    private func workers(of tenant: String) async throws -> [WorkerView] {
        let replies = await master.client.fetchAll(
            master.members.filter { $0.role == .node && $0.isPresent },
            "/v1/member/workers?tenant=\(PercentCoding.encode(tenant))",
            within: .seconds(2)
        )
        let reported = replies.flatMap { node, reply in
            let page = WorkerListing(
                lenient: ifAvailable { try JSON.parse(reply.get().body) } ?? .null
            )
            return page.items.map { item in modified(item.content) { $0.node = node } }
        }
        let workers = Dictionary(grouping: reported) { [$0.app, $0.name] }.values
            .compactMap(Self.merged)
        return try await workers
            + operations.apps.registry.executors(in: tenant).map { executor in
                WorkerView { view in
                    view.kind = OpenEnum(.executor)
                    view.app = executor.app
                    view.name = executor.address
                    view.state = OpenEnum(executor.isDrained ? .draining : .registered)
                    view.lastSeen = executor.seen
                }
            }
    }
}
