// Routes that pause and resume jobs.

internal import API
internal import Manifests
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:pause` and `:resume`.
struct PauseRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.pauseJob, .to(.pauseJob), replying: pause),
            Route(Endpoints.resumeJob, .to(.resumeJob), replying: resume),
        ]
    }

    private func pause(
        _ request: APIRequest<String, TrialQuery, PauseRequest>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let name = request.path
        let record = try await master.operations.pauses.pause(
            name,
            reason: request.body.reason ?? "",
            from: request.body.start,
            until: request.body.until,
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await master.reply(withJob: record, to: request) { job in
            guard !job.status.followers.isEmpty else { return }
            let graph = await ifAvailable {
                try await master.operations.runs.graph(around: name, as: master.caller(call))
            }
            job.status.blockedJobs = graph?.followers(of: name)
        }
    }

    private func resume(
        _ request: APIRequest<String, TrialQuery, ResumeRequest>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let operations = master.operations
        let body = request.body
        guard body.cancelsPlanned || body.start == nil else {
            throw .field("from", Problems.routes.fromNeedsPlanned())
        }
        let expectation = try Conditions(call.request).expectation
        let intent = try call.intent(request.query)
        let record =
            if body.cancelsPlanned {
                try await operations.pauses.cancelPlannedPauses(
                    of: request.path,
                    for: body.reason,
                    from: body.start,
                    expecting: expectation,
                    as: master.caller(call),
                    intent
                )
            } else {
                try await operations.pauses.resume(
                    request.path,
                    from: body.reason,
                    expecting: expectation,
                    as: master.caller(call),
                    intent
                )
            }
        return try await master.reply(withJob: record, to: request) { job async throws(Problem) in
            guard job.status.pause == nil, !request.body.cancelsPlanned else { return }
            job.status.skippedByPause = try await operations.pauses.interruptedTimes(of: record)
        }
    }
}
