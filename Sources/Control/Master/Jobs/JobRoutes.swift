// Routes that list and show jobs, and their next scheduled times.

internal import API
internal import CronEval
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs` that change nothing.
struct JobRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.jobs, .role(.reader)) { request in
            let call = request.call
            if request.query.watch.isWatching {
                if let name = request.query.search.query.first?.name {
                    throw Problems.routes.invalidWithWatch(name)
                }
                return .other(
                    try await FeedResponse.make(for: call, feed: master.feed, kinds: [.job])
                )
            }
            try await master.waitForMinRevision(of: call)
            return .other(
                try await JobPage(master: master, call: call, query: request.query).response()
            )
        }
        Route(Endpoints.job, .role(.reader)) { request in
            let call = request.call
            let key = request.key(.job)
            let record = try await master.editor.record(key)
            guard !(try Conditions(call.request)).isKnown(record) else { return .unchanged(record) }
            let viewer = JobViewer(master: master, viewer: call.principal, detail: request.query)
            var view = try await viewer.view(record)
            view.status.codedWarnings += try await operations.foreignJobs.clientWarnings(of: key)
            view.status.warnings = view.status.codedWarnings.map(\.text)
            return .json(view, headers: record.versionHeaders)
        }
        Route(Endpoints.scheduledTimesOfJob, .role(.reader)) { request in
            let query = request.query
            let (record, job) = try await master.editor.job(request.path, tenant: request.tenant)
            let now = master.clock.now
            let schedule = try await master.schedules.schedule(of: record, job)
            // `from` is inclusive. The default, `open`, is now unless a clock was ahead.
            let open = try await master.editor.firstOpenTime(of: record.uid, job)
            let start = query.from?.advanced(by: .milliseconds(-1)) ?? open
            let due = sequence(state: start) { last in
                let next = job.next(after: last, by: schedule, besides: job.plannedPauses)
                last = next ?? last
                return next
            }
            return InstantsView { view in
                view.items = due.prefix(query.count ?? 10).filter { query.to.isNil(orAtLeast: $0) }
                view.scheduleDescription = job.spec.scheduleText(for: schedule)
                view.timeZone = schedule?.zoneName
                view.pause = job.pause(at: now).map(PauseView.init)
            }
        }
    }
}

extension Schedule {
    /// The next `count` scheduled times after `time`, or fewer if the schedule ends.
    func upcoming(_ count: Int, after time: Instant) -> [Instant] {
        Array(sequence(first: time) { next(after: $0) }.dropFirst().prefix(count))
    }
}
