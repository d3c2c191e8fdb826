// What starts next, over all jobs of a tenant.

internal import API
internal import JobIndex
internal import Verdicts
internal import CronEval
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/next`: the next scheduled runs, each with the node that is expected to try first.
struct NextRoutes: RouteGroup {
    /// How long one request may spend updating the index.
    private static let timeout = Duration.seconds(3)
    /// The most jobs that one request checks against its filters.
    private static let scanLimit = 5_000

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.upcoming, .role(.reader)) { request in
            try await master.waitForMinRevision(of: request.call)
            let filter = try Filter(request.query, within: request.call.filter)
            let now = master.clock.now
            let deadline = SystemClock.monotonic + Self.timeout
            let found = await master.upcoming.order(of: request.tenant, after: now, until: deadline)
            let (items, isAll) = try await items(found.order, filter, tenant: request.tenant)
            // The list needs no store, and stays available without one.
            let cursors = await ifAvailable {
                try await master.store.cursors(of: Array(Set(items.map(\.job))))
            }
            let open = items.filter { job, start in
                guard let cursor = cursors?[job], cursor.isAhead(of: now) else { return true }
                // A wrong clock has moved the cursor ahead, so the times up to it will not run.
                return cursor < start.scheduledTime
            }
            // A caller that is limited to an app is told only the number of that app's jobs.
            let own =
                filter.app.isLimited && found.isComplete
                ? try await master.jobs(in: request.tenant, within: filter.app).count : nil
            return UpcomingView { view in
                view.items = open.map { Encoded($0.start) }
                view.jobs = own ?? found.jobs
                view.isComplete = found.isComplete && isAll
                view.respondedAt = now
            }
        }
    }

    private struct Filter {
        let query: UpcomingQuery
        let text: Needle
        let label: String?
        let app: AppFilter
        /// The most scheduled times listed for each job.
        var perJob: Int

        init(_ query: UpcomingQuery, within app: AppFilter) throws {
            self.app = app
            self.query = query
            text = try JobFilter(query.text).needle
            label = query.label?.lowercased()
            perJob = query.perJob ?? (query.listsEveryStart ? PageLimits.items : 1)
        }

        func matches(_ job: Job) -> Bool {
            guard let label else { return true }
            return job.spec.labels.contains { $0.lowercased() == label }
        }
    }

    /// One scheduled time of one job.
    private struct Row {
        var due: Instant
        let record: ObjectRecord
        let job: Job
        let schedule: Schedule
        /// The row's position among its job's rows in the response, from 1.
        var number = 1
    }

    /// The matching starts, soonest first; `isAll` is false if `scanLimit` cut the search short.
    private func items(
        _ order: UpcomingTable.Order,
        _ filter: Filter,
        tenant: String
    ) async throws -> (items: [(job: UID, start: UpcomingView.Start)], isAll: Bool) {
        var order = order
        var scanned = 0
        var items: [(job: UID, start: UpcomingView.Start)] = []
        let members = master.members
        /// Later scheduled times of jobs that are already listed, with the soonest last.
        var later: [Row] = []
        var nextJob = order.next()
        while items.count < (filter.query.limit ?? 20) {
            let row: Row
            // Take the sooner of a listed job's later time and the next job's first time.
            if let first = later.last, (nextJob?.due).isNil(orAtLeast: first.due) {
                later.removeLast()
                row = first
            } else if let dueJob = nextJob {
                if let until = filter.query.until, dueJob.due > until { return (items, true) }
                guard scanned < Self.scanLimit else { return (items, false) }
                // The jobs of other apps do not count toward the limit.
                if filter.app.admits(dueJob.name) { scanned += 1 }
                nextJob = order.next()
                guard let found = try await self.row(dueJob, filter, tenant: tenant) else {
                    continue
                }
                row = found
            } else {
                return (items, true)
            }
            if let until = filter.query.until, row.due > until { continue }
            let placement = Placement(of: row.record, row.job, among: members)
            if let node = filter.query.node, placement.eligible.first != node { continue }
            items.append((row.record.uid, Self.view(row, placement)))
            if row.number < filter.perJob { Self.add(row, to: &later) }
        }
        return (items, true)
    }

    private func row(
        _ dueJob: UpcomingTable.DueJob,
        _ filter: Filter,
        tenant: String
    ) async throws -> Row? {
        // Filter by name first, which needs no read.
        guard filter.app.admits(dueJob.name), filter.text.isIn(dueJob.name.utf8) else { return nil }
        let key = ObjectKey(tenant: tenant, kind: .job, name: dueJob.name)
        guard let record = try await master.replica.object(key),
            let job = record.validJob, filter.matches(job),
            let schedule = try await master.schedules.schedule(of: record, job)
        else { return nil }
        return Row(due: dueJob.due, record: record, job: job, schedule: schedule)
    }

    /// Inserts the job's next scheduled time after `row` into `later`, keeping it sorted.
    private static func add(_ row: Row, to later: inout [Row]) {
        guard let due = row.job.next(after: row.due, by: row.schedule) else { return }
        var next = row
        next.due = due
        next.number += 1
        let index = later.firstIndex { $0.due < due } ?? later.count
        later.insert(next, at: index)
    }

    private static func view(_ row: Row, _ placement: Placement) -> UpcomingView.Start {
        let eligible = placement.eligible
        return UpcomingView.Start { start in
            start.job = row.record.key.name
            start.scheduledTime = row.due
            start.scheduleDescription = row.job.spec.scheduleText(for: row.schedule)
            start.timeZone = row.schedule.zoneName
            start.node = eligible.first
            start.nodes = Array(eligible.prefix(5))
            start.ineligibility = eligible.isEmpty ? placement.ineligibleSummary?.text ?? "" : ""
        }
    }
}

extension Placement {
    init(of record: ObjectRecord, _ job: Job, among members: [Member]) {
        self.init(of: record.uid, job.spec, tenant: record.key.tenant, among: members)
    }
}
