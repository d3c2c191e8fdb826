internal import API
internal import Documents
internal import Fields
internal import Gossip
internal import HTTPClient
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary
internal import Workers

/// The routes by which workers poll and report, and the internal routes that support them.
///
/// - SeeAlso: `docs/reference/worker-protocol.md`.
final class WorkRoutes: Sendable {
    private static let ownerCacheLimit = 10_000

    private let node: NodeContext
    /// A cache of the owning node of each run whose report was recently forwarded.
    private let owners = Mutex<[RunID: NodeName]>([:])
    private let started = SystemClock.monotonic

    init(node: NodeContext) { self.node = node }

    var routes: [Route] {
        [
            Route(Endpoints.pollWork, .worker) { [self] request in
                .other(try await poll(request.call))
            }
            .counted(as: .stream),
            Route(Endpoints.reportWork, .worker) { [self] request in
                .other(try await report(request.call))
            },
            Route(Endpoints.declareJobs, .worker, declare),
            Route("POST", "/v1/member/work", .cluster) { [node] call in
                let report = try WorkReport(forwarded: call.document())
                return .json(await node.broker.handle(report, isDirect: false).response.value)
            },
            Route("GET", "/v1/member/workers", .cluster) { [self] in
                .json(await workers(of: $0.tenant, app: $0.request.parameter("app")))
            },
            Route("POST", "/v1/member/runs/{id}/end", .cluster, body: .bytes, end),
        ]
    }

    private func poll(_ call: Call) async throws -> HTTPResponse {
        let poll = try WorkPoll(call.document(), tenant: call.tenant)
        try node.caller(of: call).requireWorkerAccess(of: poll.worker.app.name)
        return HTTPResponse(
            status: 200,
            headers: [("Content-Type", "application/json")],
            body: .stream(try await node.broker.open(poll))
        )
    }

    /// Handles a worker's report, forwarding the items about other nodes' runs to those nodes.
    private func report(_ call: Call) async throws -> HTTPResponse {
        guard call.request.body.count <= WorkReport.byteLimit else {
            throw Problems.nodes.reportTooLarge(call.request.body.count)
        }
        let document = try call.document()
        let report = try WorkReport(document, tenant: call.tenant)
        let poll = try WorkPoll(inReport: document, tenant: call.tenant)
        try node.caller(of: call).requireWorkerAccess(of: report.worker.app.name)
        try await node.broker.admit(report)
        // A report may include a poll, opened first so that its claim overlaps with the runner's
        // work. If it is refused, the worker gets no offers and learns why from its next poll.
        var pending: PollBody?
        // Waiting for offers delays runs that ask to start; skip it if they outnumber free slots.
        if let poll, report.items.count(where: \.asksToStart) <= poll.slots.free {
            pending = await ifSuccessful {
                try await node.broker.open(poll, for: WorkPoll.longestWaitInReport)
            }
        }
        var (response, others) = await node.broker.handle(report, isDirect: true)
        // Cancel the poll: a worker that stops waiting for other nodes would never see its offers.
        if !others.isEmpty { pending.take()?.cancel() }
        var itemsByOwner: [NodeName: [WorkReport.Item]] = [:]
        for item in others {
            do {
                if let owner = try await owner(of: item.run, in: call.tenant) {
                    itemsByOwner[owner, default: []].append(item)
                } else {
                    response.runs[item.run.text] = WorkResponse.refusal
                }
            } catch { break }  // The store has failed; the worker repeats the unanswered items.
        }
        await withTaskGroup { group in
            for (owner, items) in itemsByOwner {
                group.addTask { await self.forward(items, of: report, to: owner) }
            }
            for await part in group { response.merge(part) }
        }
        for item in others where response.runs[item.run.text] == WorkResponse.refusal {
            // The run may be lost. If this check fails, the worker gets no entry and retries.
            response.runs[item.run.text] = await ifSuccessful {
                try await answerLate(item, from: report.worker)
            }
        }
        guard let offers = await pending?.takeOffers() else { return .json(response.value) }
        return .json(response.value.with(["offers": .array(offers)]))
    }

    /// Answers a refused `item` of a lost run: cancels it if it still runs, or records its end.
    private func answerLate(_ item: WorkReport.Item, from worker: WorkerID) async throws -> Value {
        guard item.state != .started, let run = try await node.store.anyRun(item.run),
            let spec = try await node.replica.jobSpec(of: run.key.job)
        else { return WorkResponse.refusal }
        switch LateWorkerReport(item, from: worker, of: run, spec) {
        case .stillRunning:
            return WorkResponse.cancellation(because: run.reason, grace: spec.killGrace)
        case .ended(let end): await node.completions.add(.init(end, chance: .random(in: 0..<1)))
        case .refused: break
        }
        return WorkResponse.refusal
    }

    /// Returns the node that owns a run, or `nil` if the run is not open.
    private func owner(of id: RunID, in tenant: String) async throws(StoreError) -> NodeName? {
        if let owner = owners.withLock({ $0[id] }) { return owner }
        guard let run = try await node.store.anyRun(id), run.state.isOpen, run.name.tenant == tenant
        else { return nil }
        owners.withLock {
            if $0.count >= Self.ownerCacheLimit { $0 = [:] }
            $0[id] = run.node
        }
        return run.node
    }

    /// Passes `items` to the node that owns their runs; returns its response, or `nil` on failure.
    private func forward(
        _ items: [WorkReport.Item],
        of report: WorkReport,
        to owner: NodeName
    ) async -> Value? {
        let part = modified(report) { $0.items = items }
        if owner == node.name {
            return await node.broker.handle(part, isDirect: false).response.value
        }
        // Use a short timeout, because the leases of the report's other runs are running down.
        if let member = node.members.first(where: { $0.name == owner }),
            let response = await ifSuccessful({
                try await node.client.send(
                    "POST",
                    "/v1/member/work",
                    to: member.httpAddress,
                    body: part.value,
                    within: .seconds(1)
                )
            }), response.status == 200
        {
            return ifValid { try JSON.parse(response.body) }
        }
        // Drop the cached owners, so that the store is asked whether the runs were taken over.
        owners.withLock { for item in items { $0[item.run] = nil } }
        return nil
    }

    /// Applies the jobs that an app's code defines.
    private func declare(
        _ request: APIRequest<Nothing, DeclarationQuery, DeclarationRequest>
    ) async throws -> DeclarationView {
        let call = request.call
        let app = request.query.app
        guard AppName.isValid(app) else {
            throw Problems.nodes.declaredJobsOnly()
        }
        guard let items = request.body.manifests else { throw Problem.noManifests }
        let name = AppName(app, in: call.tenant)
        let hosts = node.members.aliveNodes.filter { name.build(in: $0.tags) != nil }
        let isElsewhere = hosts.contains { $0.name != node.name }
        let workersHere = await node.broker.view(of: call.tenant).count {
            $0.text("app") == app && $0["state"] != "leaving"
        }
        return try await node.operations.apps.declare(
            items,
            of: app,
            build: request.query.build,
            newestLiveBuild: name.newestBuild(in: hosts.map(\.tags)),
            isOnlyWorker: workersHere == 1 && !isElsewhere,
            liveWorkers: { [tenant = call.tenant] in await self.liveWorkers(of: app, in: tenant) },
            timings: node.timings,
            as: modified(node.caller(of: call)) {
                $0.process = call.request.header(DeclarationRequest.workerHeader)
            }
        )
    }

    /// This node's workers, and whether those from before its start may still be reconnecting.
    private func workers(of tenant: String, app: String?) async -> Value {
        [
            "items": .array(await node.broker.view(of: tenant, app: app)), "next": .null,
            "starting": .bool(started.duration(to: SystemClock.monotonic) < .seconds(10)),
        ]
    }

    /// Asks all nodes for the workers of `app`, since a worker may tell any one that it leaves.
    private func liveWorkers(of app: String, in tenant: String) async -> LiveWorkers {
        let others = node.members.filter {
            $0.role == .node && $0.isPresent && $0.name != node.name
        }
        let query = "tenant=\(PercentCoding.encode(tenant))&app=\(PercentCoding.encode(app))"
        let path = "/v1/member/workers?" + query
        let replies = await node.client.fetchAll(others, path, within: .seconds(1))
        let bodies = replies.values.compactMap { reply in
            ifSuccessful { try JSON.parse(reply.get().body) }
        }
        let pages = bodies.filter { $0["items"] != nil } + [await workers(of: tenant, app: app)]
        let reports = pages.flatMap { $0.items("items") }.map { WorkerView(lenient: $0) }
        return LiveWorkers(
            // Nodes of earlier releases answer with the workers of all apps.
            reports.filter { $0.app == app },
            isPartial: pages.count <= others.count,  // A complete result has one page per node.
            isStarting: pages.contains { $0["starting"] == true }
        )
    }

    /// Ends a run with an XXL-JOB executor's result, forwarded by the member that received it.
    private func end(_ call: Call) async throws -> HTTPResponse {
        let body = try call.document()
        let succeeded = body["succeeded"] == true
        let outcome = CallbackOutcome(succeeded: succeeded, message: body.text("message"))
        let (run, token) = (RunID(call.capture("id")), CallbackAddress.preauthenticated)
        let isKnown = await node.runner.callback(run, token: token, outcome: outcome)
        guard let isKnown else { throw Problems.nodes.runnerSilent() }
        if !isKnown { try await endLate(run, with: outcome) }
        return .json([:])
    }

    /// Reports an executor's `outcome` of a run that has been declared lost.
    private func endLate(_ id: RunID, with outcome: CallbackOutcome) async throws {
        guard let run = try await node.store.run(id), run.state == .lost,
            let spec = try await node.replica.jobSpec(of: run.key.job), case .executor = spec.task
        else { return }
        let end = WorkerLease.End(
            state: outcome.succeeded ? .succeeded : .failed,
            reason: outcome.succeeded ? nil : .relaying(outcome.message)
        )
        let ended = EndedRun(reportedLate: end, of: run, spec, results: run.values.results)
        await node.completions.add(.init(ended, chance: .random(in: 0..<1)))
    }
}
