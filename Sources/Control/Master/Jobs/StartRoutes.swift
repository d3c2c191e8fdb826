// Routes for manual starts, of a job or of an unsaved spec.

internal import API
internal import Fields
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `POST /v1/jobs/NAME/runs` and `POST /v1/runs`.
struct StartRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.startJob, .to(.startJob)) { request in
            let pendingStart = try await operations.runs.start(
                request.path,
                parameters: request.body.parameters,
                expecting: try request.expectation(),
                as: caller(request),
                try request.call.requestID()
            )
            return await master.view(
                ofNew: pendingStart,
                waiting: request.query.wait,
                within: request.call.filter
            )
        }
        Route(Endpoints.runUnsaved, .to(.editJob), runUnsaved)
    }

    /// Runs a spec as a temporary job, which is deleted once claimed or after five seconds.
    private func runUnsaved(
        _ request: APIRequest<Nothing, Nothing, UnsavedRunRequest>
    ) async throws -> StartView {
        let caller = caller(request)
        let id = try request.call.requestID()
        let name = "unsaved/\(id.text.prefix(8))"
        var spec = request.body.spec.value.object ?? [:]
        let rules = ScheduleRules.table.fields.map(\.name)
        for field in rules + ["schedule", "after", "within", "shards", "cooldown"] {
            spec[field] = nil
        }
        spec["retries"] = 0
        _ = try await operations.jobs.add(name, .object(spec), as: caller)
        let result: Result<StartView, Problem>
        do {
            let pendingStart = try await operations.runs.start(
                name,
                expecting: .anything,
                as: caller,
                id
            )
            result = .success(
                await master.view(ofNew: pendingStart, waiting: .seconds(5), within: caller.filter)
            )
        } catch { result = .failure(error.problem) }
        _ = try await operations.jobs.remove(name, expecting: .anything, as: caller)
        return try result.get()
    }
}

extension MasterContext {
    /// A start that has just been made, with its run if a node claims it within `wait`.
    func view(
        ofNew pendingStart: PendingStart,
        waiting wait: Duration,
        within filter: AppFilter
    ) async -> StartView {
        let key = pendingStart.key
        var start = StartView()
        start.pendingStart = pendingStart.id.rawValue
        start.job = pendingStart.name.name
        start.scheduledTime = key.scheduledTime
        start.attempt = key.attempt
        start.warnings = await overlapWarnings(of: key.job, within: filter)
        let deadline = SystemClock.monotonic + wait
        var pause = Duration.milliseconds(10)
        while start.run == nil, SystemClock.monotonic < deadline,
            await Task.pause(for: pause)
        {
            // The start is already committed, even if this query fails.
            start.run = await ifSuccessful {
                try await runs(of: key.job, at: key.scheduledTime, limit: 50)
                    .last { $0.key.attempt >= key.attempt }?.id
            }
            pause = min(pause * 2, .milliseconds(250))
        }
        return start
    }
}
