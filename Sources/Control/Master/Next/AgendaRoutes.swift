internal import API
internal import JobIndex
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/agenda`, which lists the starts in a time range.
struct AgendaRoutes: RouteGroup {
    private static let dayLimit = 31
    /// The time for each step (index, starts, details), after which the response is incomplete.
    private static let timeout = Duration.seconds(2)

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.agenda, .role(.reader), agenda) }

    private static var deadline: MonotonicInstant { SystemClock.monotonic + timeout }

    private func agenda(
        _ request: APIRequest<Nothing, AgendaQuery, Nothing>
    ) async throws -> AgendaView {
        let tenant = request.tenant
        try await master.waitForMinRevision(of: request.call)
        let now = master.clock.now
        var table = AgendaTable(try Self.span(of: request.query, at: now))
        var view = AgendaView()
        // This refreshes the next due times, by which the jobs are selected.
        view.isComplete = await master.upcoming.order(of: tenant, after: now, until: Self.deadline)
            .isComplete
        let filter = request.call.filter
        let jobs = try await master.jobs(matching: request.query.terms, in: tenant, within: filter)
        var read: [String: (uid: UID, hasFollowers: Bool)] = [:]
        let deadline = Self.deadline
        for summary in table.candidates(among: jobs) {
            // Once the table has dropped jobs, it keeps none that starts at or after `cutoff`.
            let isBeyond = table.cutoff.map { summary.next.isNil(orAtLeast: $0) } == true
            guard !isBeyond, SystemClock.monotonic < deadline else {
                view.isComplete = false
                break
            }
            guard let record = try await master.replica.object(summary.key),
                let job = record.validJob,
                let schedule = try await master.schedules.schedule(of: record, job)
            else { continue }
            table.add(record.key.name, job, schedule)
            read[record.key.name] = (record.uid, !job.links.followers.isEmpty)
        }
        let windows = try await operations.windows.list(in: tenant, within: filter)
        let pauses = SharedPauses(of: jobs, besides: Set(windows.map(\.pause.reason)), at: now)
        view.items = table.items
        view.pauses = pauses.items
        view.isComplete = view.isComplete && table.isComplete && pauses.isComplete
        try await addDetails(to: &view, of: read, in: tenant)
        for index in view.items.indices {
            view.items[index].downstreamJobs.removeAll { !filter.admits($0) }
        }
        return view
    }

    /// The part of the requested time range that is still in the future.
    private static func span(of query: AgendaQuery, at now: Instant) throws -> Range<Instant> {
        let start = query.from ?? now
        let end = query.to ?? start + .seconds(86_400)
        guard start <= end else { throw Problem.reversedRange(from: start, to: end) }
        // A month in which the clocks go back has an hour more.
        guard start.duration(to: end) <= .seconds(dayLimit * 86_400 + 3_600) else {
            throw Problems.routes.agendaTooLong(dayLimit)
        }
        return max(start, now)..<max(end, now)
    }

    /// Adds each job's usual duration and downstream jobs, read from the store.
    private func addDetails(
        to view: inout AgendaView,
        of jobs: [String: (uid: UID, hasFollowers: Bool)],
        in tenant: String
    ) async throws {
        let deadline = Self.deadline
        let batchSize = 100
        var recent: [UID: [RunRecord]] = [:]
        for (index, item) in view.items.enumerated() {
            guard SystemClock.monotonic < deadline, let job = jobs[item.job] else {
                view.isComplete = false
                return
            }
            if index.isMultiple(of: batchSize) {
                let batch = view.items[index...].prefix(batchSize).compactMap { jobs[$0.job]?.uid }
                recent = try await master.store.recentRuns(
                    of: batch,
                    count: DurationHistory.usualCount
                ).runs
            }
            view.items[index].usualMilliseconds = DurationHistory(runs: recent[job.uid] ?? []).usual
            guard job.hasFollowers,
                let graph = await ifAvailable({
                    try await master.editor.graph(around: item.job, tenant: tenant)
                })
            else { continue }
            view.items[index].downstreamJobs = graph.followers(
                onSuccessOf: item.job,
                at: item.scheduledTimes.first
            )
        }
    }
}
