internal import API
internal import Membership
internal import JobList
internal import CronEval
internal import HTTPService
internal import LogSink
internal import MemberAPI
internal import Runner
internal import Vocabulary

/// What a node serves over HTTP: its health, the watch feed, and the logs of its runs.
struct NodeAPI: Sendable {
    let node: NodeContext

    func router(identify: @escaping Router.Identify) -> Router {
        Router(
            routes: routes,
            identify: identify,
            hasTenant: { await node.replica.hasTenant($0) }
        ) { _, response in
            modified(response) { $0.headers.append((name: "Rota-Node", value: node.name.text)) }
        }
    }

    private var routes: [Route] {
        let shared =
            [.health, .readiness(checks), node.events.route] + LogRoutes(node.logProxy).routes
        let timers = TimerRoutes(node.operations, logs: node.logProxy, at: node.name) {
            node.members
        }.routes
        let work = WorkRoutes(node: node).routes + WorkStartRoutes(node: node).routes
        return shared + ownRoutes + memberRoutes + work + timers
    }

    private var ownRoutes: [Route] {
        [
            .metrics { _, _ in await NodeMetrics.text(of: node) },
            .openAPI("The HTTP API of a node.") { routes },
            Route(Endpoints.nodeStatus, .role(.reader)) { _ in await status() },
            Route(Endpoints.jobFeed, .role(.reader)) { request in
                .other(
                    try await FeedResponse.make(for: request.call, feed: node.feed, kinds: [.job])
                )
            },
            Route(Endpoints.callback, .open, replying: callback),
        ]
    }

    /// The routes that only other members call, which are not part of the public API.
    private var memberRoutes: [Route] {
        [
            MemberRoute.route(node.settings.member.name, node.keys.keys, node.gossip),
            .storingLogs(at: "/v1/copies/{id}") { try await storeCopy($0) },
            .storingLogs(at: "/v1/copies") { try await storeWholeCopies($0) },
            node.restoredLogs.route,
            MessageRelay(node: node).route,
        ] + node.doctor.routes { await node.checkResults() + node.checkProxiedNames() }
            + node.holder.routes
            + readRoutes(at: "/v1/member/runs") { _ in node.logs }
            + readRoutes(at: "/v1/copies") { try await node.reader(ofCopy: $0) }
    }

    private func readRoutes(
        at path: String,
        of reader: @escaping @Sendable (RunID) async throws -> any LogReader
    ) -> [Route] {
        typealias Read = @Sendable (Call, RunID, any LogReader) async throws -> HTTPResponse
        func route(_ name: String, _ read: @escaping Read) -> Route {
            Route("GET", "\(path)/{id}/\(name)", .cluster) { call in
                let run = RunID(call.capture("id"))
                do {
                    if let restored = await node.restoredLogs.reader(of: run) {
                        return try await read(call, run, restored)
                    }
                    return try await read(call, run, reader(run))
                } catch {
                    throw error as? Problem
                        ?? Problem(error as? LogError ?? .unavailable("\(error)"))
                }
            }
        }
        let facts = route("facts") { _, run, logs in .json(try await logs.facts(of: run).value) }
        return [route("log", log), route("log:search", search), facts]
    }

    private func checks() async throws -> [String] {
        let checks = await node.checks()
        let failing = checks.filter { !$0.isPassing }.map(\.name)
        guard failing.isEmpty else {
            throw Problems.nodes.notReady(failing)
        }
        return checks.map(\.name)
    }

    /// Handles the callback that ends an asynchronous run; the path's token is its only credential.
    private func callback(
        _ request: APIRequest<CallbackPath, Nothing, CallbackRequest>
    ) async throws -> Reply<Nothing> {
        let outcome: CallbackOutcome
        do throws(ValidationError) {
            outcome = try CallbackOutcome(body: request.call.request.body)
        } catch {
            throw Problems.nodes.callbackMalformed(.relaying(error.detail))
        }
        let path = request.path
        switch await node.runner.callback(path.run, token: path.token, outcome: outcome) {
        case true?: return .other(.text("noted\n"))
        // Every wrong token gets the same response, so callers cannot discover which runs exist.
        case false?: throw Problems.nodes.noSuchCallback()
        case nil:
            throw Problems.nodes.callbackRunnerSilent()
        }
    }

    private func status() async -> NodeStatusView {
        let status = await node.dispatcher.status
        var view = NodeStatusView()
        view.name = node.settings.member.name
        view.revision = await node.replica.position().revision
        view.jobs = status.jobs
        view.openRuns = status.openRuns
        view.slots = status.slots
        view.isDraining = status.isDraining
        view.unreported = await node.completions.count
        view.zoneData = node.zones.release
        return view
    }

    /// Returns a page of a log; with `wait`, it first waits for data beyond `offset` or the end.
    ///
    /// The parameter `packed` is like `limit`, but asks for a compact encoding in place of JSON.
    private func log(
        _ call: Call,
        of run: RunID,
        in logs: any LogReader
    ) async throws -> HTTPResponse {
        let offset = Int64(try call.number("offset", default: 0, in: 0...Int.max))
        let limit = try call.number("limit", default: 65_536, in: 0...1_048_576)
        let wait = try call.number("wait", default: 0, in: 0...30_000)
        if wait > 0 {
            await logs.wait(for: run, beyond: offset, timeout: .milliseconds(wait))
        }
        let packedLimit = try call.number("packed", default: -1, in: 0...LogPage.copyingBytes)
        let isPacked = packedLimit >= 0  // The default of -1 means that `packed` was not given.
        let page = try await logs.read(run, from: offset, limit: isPacked ? packedLimit : limit)
        guard isPacked else { return .json(page.value) }
        return HTTPResponse(
            status: 200,
            headers: [("Content-Type", LogPage.packedType)],
            body: .bytes(page.packed)
        )
    }

    /// Searches a log for a string; the calling master has already validated the query.
    private func search(
        _ call: Call,
        of run: RunID,
        in logs: any LogReader
    ) async throws -> HTTPResponse {
        let query = LogSearchOptions(
            text: call.request.parameter("q") ?? "",
            letters: call.request.parameter("letters") == "any" ? .anyCase : .exact,
            limit: try call.number("limit", default: 200, in: LogSearchOptions.limits)
        )
        return .json(try await logs.search(run, for: query.needle, limit: query.limit).value)
    }

    /// Appends new output from a neighbour's log to its copy, and returns the copy's end offset.
    private func storeCopy(_ call: Call) async throws -> Value {
        guard let copyStore = node.copies else { throw Problems.nodes.noCopiesHere() }
        let offset = Int64(try call.number("from", default: 0, in: 0...Int.max))
        var keep = Retention()
        keep.logBytes = try call.number("bytes", default: 0, in: 0...Int.max)
        keep.age = .seconds(try call.number("age", default: 7 * 86_400, in: 0...Int.max))
        let body = try call.document()
        // Releases before 0.4.0 send neither `runs` nor `origin`.
        keep.runs = Int(body["runs"]?.integer ?? .max)
        guard let page = LogPage(body), let job = call.request.parameter("job")
        else {
            throw Problems.nodes.logPageMalformed()
        }
        let run = RunID(call.capture("id"))
        let end = try await copyStore.store(page, from: offset, of: run, job: UID(job), keep: keep)
        guard let end else { throw Problems.nodes.logPageImpossible() }
        if let origin = body["origin"]?.string {
            try await copyStore.sink.setOrigin(NodeName(origin), of: [run])
        }
        return ["end": .integer(end)]
    }

    /// Stores a batch of a neighbour's short logs; the request is safe to repeat.
    private func storeWholeCopies(_ call: Call) async throws -> Value {
        guard let copyStore = node.copies else { throw Problems.nodes.noCopiesHere() }
        let body = try call.document()
        let items = body["logs"]?.array
        var logs = (items ?? []).compactMap { WholeLog($0) }
        guard logs.count == items?.count else { throw Problems.nodes.logPageMalformed() }
        // `runs` and `failed` are optional lists with one element per log, in the same order.
        var counts = (body["runs"]?.array ?? [])[...]
        var failures = (body["failed"]?.array ?? [])[...]
        for index in logs.indices {
            logs[index].hasFailed = failures.popFirst()?.bool == true
            logs[index].keep.runs = Int(counts.popFirst()?.integer ?? .max)
        }
        try await copyStore.store(logs, from: body["origin"]?.string.map { NodeName($0) })
        return [:]
    }
}
