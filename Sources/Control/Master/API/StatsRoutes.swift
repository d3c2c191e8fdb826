internal import API
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/stats`, which reads only stored totals, and `GET /v1/jobs/{name}/stats`.
struct StatsRoutes: RouteGroup {
    private static let defaultDays = 7

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.stats, .role(.reader)) { request in
            let query = request.query
            let tenant = request.tenant
            let isPaged = query.page != PageQuery()
            let hasJobOrDays = query.job != nil || query.days != nil
            if query.day == nil, isPaged { throw Problems.routes.statsQueryInvalid() }
            if query.day != nil, hasJobOrDays { throw Problems.routes.statsQueryInvalid() }
            try await master.store.addUpRuns()  // This brings the stored totals up to date.
            if request.call.filter.isLimited, query.job == nil {
                return try await totalsOfApp(query, request.call)
            }
            if let day = query.day { return try await jobs(on: day, of: tenant, query.page) }
            var names = query.job.map { NameHistory($0) }
            if let job = query.job,
                let record = try await master.replica.object(
                    ObjectKey(tenant: tenant, kind: .job, name: job)
                )
            {
                names = try await operations.jobs.nameHistory(of: record)
            }
            let count = query.days ?? Self.defaultDays
            let days = try await totals(ofLast: count, of: names, in: tenant)
            return Listing(all: days.map { TotalsView($0.totals, on: $0.day, of: query.job) })
        }
        Route(Endpoints.jobStats, .role(.reader), jobStats)
    }

    private func jobStats(
        _ request: APIRequest<String, JobStatsQuery, Nothing>
    ) async throws -> JobStatsView {
        let tenant = request.tenant
        let record = try await master.jobOrTombstone(request.path, in: tenant)
        try await master.store.addUpRuns()
        var view = JobStatsView()
        let names = try await operations.jobs.nameHistory(of: record)
        let days = try await totals(ofLast: request.query.days, of: names, in: tenant)
        view.days = days.reversed().map { TotalsView($0.totals, on: $0.day, of: request.path) }
        view.omitsTimers = record.validJob?.spec.timers != nil
        let start = Instant(unixSeconds: view.days[0].day.daysSinceEpoch * 86_400)
        view.edits = try await operations.jobs.specEdits(of: record).filter {
            $0.updated >= start
        }.map { head in
            JobStatsView.Edit { edit in
                edit.version = head.version
                edit.at = head.updated
                edit.author = head.author
            }
        }
        let successes = try await master.runs(of: record.uid, states: [.succeeded], limit: 100)
        // Totals are keyed by name, which an earlier job may have used.
        let creationDay = RunTotals.day(of: record.createdAt).daysSinceEpoch
        let byRun = DurationHistory(runs: successes)
        let byDay = DurationHistory(days: days.filter { $0.day.daysSinceEpoch >= creationDay })
        view.usualMilliseconds = byRun.usual ?? byDay.usual
        view.trend =
            byRun.trend(over: view.edits, from: start, at: master.clock.now)
            ?? byDay.trend(over: view.edits, from: start, at: master.clock.now)
        return view
    }

    /// The totals for each of the last `count` days, newest first.
    private func totals(
        ofLast count: Int,
        of job: NameHistory?,
        in tenant: String
    ) async throws -> [(day: CivilDate, totals: RunTotals)] {
        let days = lastDays(count)
        let keys = days.map { day in
            job?.names(on: day).map { RunTotals.key(on: day, tenant: tenant, job: $0) }
                ?? [RunTotals.key(on: day, tenant: tenant)]
        }
        let sums = try await master.store.ledger(keys: Array(keys.joined()))
        return zip(days, keys).map { day, keys in
            (day, keys.reduce(into: RunTotals(nil)) { $0.merge(RunTotals(sums[$1])) })
        }
    }

    /// The totals of an app's jobs: of each job for one day, or of them all for each of several.
    private func totalsOfApp(_ query: StatsQuery, _ call: Call) async throws -> TotalsListing {
        func jobs(on day: CivilDate) async throws -> [(name: String, totals: RunTotals)] {
            let prefix = RunTotals.key(on: day, tenant: call.tenant, job: "")
            return try await master.store.ledger(under: prefix + (call.filter.app ?? ""))
                .map { (name: String($0.key.dropFirst(prefix.count)), totals: RunTotals($0.value)) }
                .filter { call.filter.admits($0.name) }
        }
        if let day = query.day {
            let page = query.page.slice(of: try await jobs(on: day), by: \.name)
            return page.listing(of: page.items.map { TotalsView($0.totals, on: day, of: $0.name) })
        }
        var views: [TotalsView] = []
        for day in lastDays(query.days ?? Self.defaultDays) {
            let sum = try await jobs(on: day).reduce(into: RunTotals(nil)) { $0.merge($1.totals) }
            views.append(TotalsView(sum, on: day, of: nil))
        }
        return Listing(all: views)
    }

    private func lastDays(_ count: Int) -> [CivilDate] {
        let now = master.clock.now
        return (0..<count).map { RunTotals.day(of: now - .seconds(86_400 * $0)) }
    }

    /// One page of the run totals of `day`, with an item for each job.
    private func jobs(
        on day: CivilDate,
        of tenant: String,
        _ page: PageQuery
    ) async throws -> TotalsListing {
        let prefix = RunTotals.key(on: day, tenant: tenant, job: "")
        let limit = page.limit ?? 100
        var range = LedgerRange(under: prefix)
        range.after += page.cursor ?? ""  // The cursor is a job's name, which ends the key.
        let sums = try await master.store.ledger(in: range, limit: limit)
        let items = sums.map {
            TotalsView(RunTotals($0.value), on: day, of: String($0.key.dropFirst(prefix.count)))
        }
        let next = items.count == limit ? items.last?.job : nil
        return ListSlice(items, next: next) { $0.job ?? "" }.listing(of: items)
    }
}

extension TotalsView {
    fileprivate init(_ totals: RunTotals, on day: CivilDate, of job: String?) {
        self.init()
        self.day = day
        self.job = job
        runs = totals.duration.count
        failures = totals.failures
        skipped = totals.skipped
        duration = Times(totals.duration)
        lateness = Times(totals.lateness)
    }
}

extension TotalsView.Times {
    fileprivate init(_ times: RunTotals.Times) {
        self.init()
        sum = times.sum
        mean = times.sum / max(1, times.count)
        longest = times.longest
    }
}
