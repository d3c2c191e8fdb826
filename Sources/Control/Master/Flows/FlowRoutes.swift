internal import API
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes that show, retry and kill chains, show the use of pools, and decide approvals.
///
/// `graph` shows the linked jobs' states at one scheduled time, `tree` at the time of a given run,
/// and `grid` at several recent times. A ``ChainActionView`` lists the jobs retried or killed.
struct FlowRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.graph, .role(.reader)) { request in
            try await viewer(around: request.path, request.call)
                .view(around: request.path, at: request.query.at)
        }
        Route(Endpoints.tree, .role(.reader)) { request in
            let run = try await master.logs.run(of: request.call)
            guard run.cause.timer == nil else { return GraphView(alone: run) }
            return try await viewer(around: run.name.name, request.call)
                .view(around: run.name.name, at: run.key.scheduledTime)
        }
        Route(Endpoints.grid, .role(.reader)) { request in
            try await viewer(around: request.path, request.call)
                .grid(around: request.path, count: request.query.count)
        }
        Route(Endpoints.poolUse, .role(.reader)) { request in
            try await master.use(ofPool: request.path, as: caller(request))
        }
        Route(Endpoints.retryChain, .to(.retryRun)) { request in
            // The plan is made only for its warnings.
            let plan = try await operations.repairs.planRetry(
                of: request.path,
                isAgain: false,
                isWholeChain: true,
                as: caller(request)
            )
            let jobs = try await operations.runs.retryChain(of: request.path, as: caller(request))
            return ChainActionView { ($0.jobs, $0.warnings) = (jobs, plan.warnings) }
        }
        Route(Endpoints.continueChain, .to(.retryRun)) { request in
            guard let scheduledTime = request.query.at else {
                throw Problems.starts.timeRequired()
            }
            let jobs = try await operations.runs.retryChain(
                from: request.path,
                at: scheduledTime,
                as: caller(request)
            )
            return ChainActionView { $0.jobs = jobs }
        }
        Route(Endpoints.killChain, .to(.killRun)) { request in
            let jobs = try await operations.runs.killChain(of: request.path, as: caller(request))
            return ChainActionView { $0.jobs = jobs }
        }
        approvalRoute(Endpoints.approveRun, approving: true)
        approvalRoute(Endpoints.refuseRun, approving: false)
    }

    private func viewer(around name: String, _ call: Call) async throws -> GraphViewer {
        let graph = try await master.editor.graph(around: name, tenant: call.tenant)
        return GraphViewer(master: master, graph: graph, filter: call.filter)
    }

    private func approvalRoute(
        _ endpoint: Endpoint<RunID, Nothing, ApprovalRequest, RunView>,
        approving: Bool
    ) -> Route {
        Route(endpoint, .to(.approveRun)) { request in
            RunView(
                try await operations.runs.decideApproval(
                    request.path,
                    approving: approving,
                    reason: request.body.reason ?? "",
                    as: caller(request)
                )
            )
        }
    }
}
