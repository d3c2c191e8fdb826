// Runs: list, show, kill, retry.

internal import API
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/runs`, except those for logs.
struct RunRoutes: RouteGroup {
    /// How many runs more than `keep.runs` are read when checking whether any were pruned.
    ///
    /// A job can have more than `keep.runs`: old failures, and runs that are not yet pruned.
    private static let retentionMargin = 100
    /// The most runs that are read to tell whether a filtered list lacks older ones.
    private static let countLimit = 200

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.runs, .role(.reader)) { try await list($0.query, $0.call) }
        Route(Endpoints.runsOfJob, .role(.reader)) { request in
            var query = RunsQuery()
            query.filter = request.query
            query.job = request.path
            return try await list(query, request.call)
        }
        Route(Endpoints.run, .role(.reader), show)
        Route(Endpoints.killRun, .to(.killRun)) { request in
            let run = try await operations.runs.kill(
                request.path,
                grace: request.body.grace,
                as: caller(request)
            )
            return try await view(of: run)
        }
        Route(Endpoints.retryRun, .to(.retryRun)) { request in
            // Check before retrying, or the retry's own success could count as an earlier one.
            let repetitions = await master.repetitionWarnings(
                of: request.path,
                within: request.call.filter
            )
            // Only the plan's warnings are used. Errors come from the retry, unless it is a repeat.
            let plan = await ifSuccessful {
                try await operations.repairs.planRetry(
                    of: request.path,
                    isAgain: request.query.isRerun,
                    isWholeChain: false,
                    as: caller(request)
                )
            }
            let pendingStart = try await operations.repairs.retry(
                request.path,
                isAgain: request.query.isRerun,
                as: caller(request),
                try request.call.requestID()
            )
            var start = await master.view(
                ofNew: pendingStart,
                waiting: request.query.waiting.wait,
                within: request.call.filter
            )
            start.warnings += repetitions + (plan?.warnings ?? [])
            return start
        }.markedIdempotent
        Route(Endpoints.planRetry, .to(.retryRun), plan)
        Route(Endpoints.markRun, .to(.markRun)) { request in
            let body = request.body
            guard let end = body.end?.known else {
                throw Problem.field("state", Problems.starts.markStateWrong())
            }
            var options = MarkOptions(end.state)
            options.job = body.job
            options.why = body.reason ?? ""
            options.results = body.results
            options.isForced = body.isForced
            let run = try await operations.repairs.mark(request.path, options, as: caller(request))
            var view = RunView(run)
            try await RunViewer(master: master).addValues(of: run, to: &view)
            return view
        }
    }

    // MARK: Reading

    private func list(_ query: RunsQuery, _ call: Call) async throws -> RunListing {
        let finder = try await RunFinder(query, call, master)
        let (runs, next) = try await finder.runs(limit: query.filter.page.limit ?? 50)
        let views = try await finder.views(of: runs)
        var page: RunListing = ListSlice(runs, next: next?.text, cursor: \.id.text).listing(
            of: views
        )
        // On the last page, say whether older runs have been pruned.
        if page.next == nil, let job = finder.job {
            page.more.setting = try await pruningSetting(job, isFiltered: finder.isFiltered)
        }
        return page
    }

    /// The setting that pruned the job's older runs, such as `keep.runs=100`; `nil` if none were.
    private func pruningSetting(_ record: ObjectRecord, isFiltered: Bool) async throws -> String? {
        guard !record.isDeleted, let keep = record.validJob?.spec.keep else {
            return nil
        }
        let setting = "keep.runs=\(keep.runs)"
        if isFiltered, keep.runs > Self.countLimit {
            // Counting all would cost more than the list. Each claim raises the fencing token, so
            // that is an upper bound, which is taken as the count if the job has many runs.
            let runs = try await master.runs(of: record.uid, limit: Self.countLimit)
            let claims = runs.first?.fence.rawValue ?? 0
            return runs.count == Self.countLimit && claims > keep.runs ? setting : nil
        }
        let runs = try await master.runs(of: record.uid, limit: keep.runs + Self.retentionMargin)
        guard runs.count >= keep.runs, let newest = runs.first, let oldest = runs.last else {
            return nil
        }
        // A job's runs have consecutive fencing tokens, so a gap means a pruned run.
        let span = newest.fence.rawValue - oldest.fence.rawValue + 1
        let hasGap = oldest.fence.rawValue > 1 || span > runs.count
        return hasGap ? setting : nil
    }

    /// Returns the run, with its progress and results if the holder of its log responds in time.
    private func show(_ request: APIRequest<RunID, Nothing, Nothing>) async throws -> RunView {
        let run = try await master.logs.run(of: request.call)
        async let pendingFacts = master.logs.facts(of: run)
        var view = try await view(of: run)
        let facts = await pendingFacts
        view.progress = facts?.progress.map { RunView.Progress(percent: $0.percent, text: $0.text) }
        view.results = facts?.results ?? [:]
        try await RunViewer(master: master).addValues(of: run, to: &view)
        return view
    }

    /// The view of one run, including whether its task may still be alive; may ask its node.
    private func view(of run: RunRecord) async throws -> RunView {
        var view = try await RunViewer(master: master).views(of: [run])[0]
        let unconfirmedEnd = try await master.logs.unconfirmedEnd(of: run, isLost: view.isLost)
        // `.some(nil)` states that there is no doubt, whereas `nil` would mean "not reported".
        view.unconfirmedEnd = .some(unconfirmedEnd.map { RunView.Doubt($0, on: run.node) })
        return view
    }

    // MARK: Retrying

    /// Predicts which jobs a retry of the run would start, without starting any.
    private func plan(
        _ request: APIRequest<RunID, RetryPlanQuery, Nothing>
    ) async throws -> RetryPlanView {
        let query = request.query
        if query.isRerun, query.includesChain { throw Problems.starts.againOrGraph() }
        return try await operations.repairs.planRetry(
            of: request.path,
            isAgain: query.isRerun,
            isWholeChain: query.includesChain,
            as: caller(request)
        )
    }
}

extension RunFilter {
    /// Creates the filter for `query`; a `nil` tenant selects the runs of all tenants.
    init(_ query: RunFilterQuery, in tenant: String?) throws {
        self.init()
        self.tenant = tenant
        states = Set(query.states.compactMap(\.known))
        node = query.node
        let hasRange = query.from != nil || query.to != nil
        if query.scheduledTime != nil, hasRange { throw Problems.routes.timeOrRange() }
        from = query.scheduledTime ?? query.from
        through = query.scheduledTime ?? query.to
        if let from, let through, through < from {
            throw Problem.reversedRange(from: from, to: through)
        }
        guard let cursor = query.page.cursor else { return }
        let characters = UInt8(ascii: "0")...UInt8(ascii: "Z")
        guard cursor.utf8.count == RunID.length, cursor.utf8.allSatisfy(characters.contains)
        else {
            throw Problem.invalidCursor(cursor)
        }
        before = RunID(cursor)
    }
}

extension Problem {
    static func reversedRange(from start: Instant, to end: Instant) -> Self {
        Self(.badRequest, Reasons.validation.singleError(Problems.starts.toBeforeFrom(end, start)))
    }
}
