internal import API
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:pause`, `:resume` and `:reopen`.
struct PauseRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.pauseJob, .to(.pauseJob)) { request in
            let name = request.path
            let record = try await operations.pauses.pause(
                name,
                reason: request.body.reason ?? "",
                from: request.body.start,
                until: request.body.until,
                expecting: try request.expectation(),
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withJob: record, to: request) { job in
                guard !job.status.followers.isEmpty else { return }
                let graph = await ifAvailable {
                    try await master.editor.graph(around: name, tenant: request.tenant)
                }
                let filter = request.call.filter
                job.status.blockedJobs = graph?.followers(of: name).filter(filter.admits)
                let start = request.body.start ?? master.clock.now
                for follower in graph?.followers(despitePauseOf: name, at: start) ?? []
                where filter.admits(follower) {
                    job.status.codedWarnings.append(Reasons.warnings.runsDespitePause(follower))
                }
            }
        }
        Route(Endpoints.resumeJob, .to(.resumeJob), replying: resume)
        Route(Endpoints.reopenJob, .to(.editJob)) { request in
            let record = try await ReopeningService(editor: master.editor).reopen(
                request.path,
                expecting: try request.expectation(),
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withJob: record, to: request)
        }
    }

    private func resume(
        _ request: APIRequest<String, DryRunQuery, ResumeRequest>
    ) async throws -> Reply<JobView> {
        let body = request.body
        guard body.cancelsPlanned || body.start == nil else {
            throw Problem.field("from", Problems.routes.fromNeedsPlanned())
        }
        let expectation = try request.expectation()
        let intent = try request.intent()
        let record =
            if body.cancelsPlanned {
                try await operations.pauses.cancelPlannedPauses(
                    of: request.path,
                    for: body.reason,
                    from: body.start,
                    expecting: expectation,
                    as: caller(request),
                    intent
                )
            } else {
                try await operations.pauses.resume(
                    request.path,
                    from: body.reason,
                    expecting: expectation,
                    as: caller(request),
                    intent
                )
            }
        return try await master.reply(withJob: record, to: request) { job in
            guard job.status.pause == nil, !request.body.cancelsPlanned else { return }
            job.status.skippedByPause = try await operations.pauses.interruptedTimes(of: record)
        }
    }
}
