internal import API
internal import JobIndex
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/load`, which counts starts per interval, to show when many jobs start at once.
struct LoadRoutes: RouteGroup {
    /// The time limit after which the response is marked incomplete.
    private static let timeout = Duration.seconds(2)

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.load, .role(.reader), load) }

    private func load(
        _ request: APIRequest<Nothing, StartLoadQuery, Nothing>
    ) async throws -> StartLoadView {
        let now = master.clock.now
        var table = LoadTable(
            from: request.query.from ?? now,
            step: .seconds(60) * request.query.minutes,
            count: request.query.count
        )
        let deadline = SystemClock.monotonic + Self.timeout
        var (order, _, isComplete) = await master.upcoming.order(
            of: request.tenant,
            after: now,
            until: deadline
        )
        while isComplete, let dueJob = order.next(), dueJob.due < table.end {
            let key = ObjectKey(tenant: request.tenant, kind: .job, name: dueJob.name)
            if request.call.filter.admits(key.name),
                let record = try await master.replica.object(key),
                let job = record.validJob,
                let schedule = try await master.schedules.schedule(of: record, job)
            {
                table.add(dueJob.name, schedule, from: dueJob.due, besides: job.plannedPauses)
            }
            isComplete = SystemClock.monotonic < deadline
        }
        var load = StartLoadView()
        load.isComplete = isComplete
        load.items = table.intervals.map { interval in
            StartLoadView.Part { view in
                view.from = interval.span.lowerBound
                view.starts = interval.starts
                view.jobs = interval.jobs
            }
        }
        return load
    }
}
