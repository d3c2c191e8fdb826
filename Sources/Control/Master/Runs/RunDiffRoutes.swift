internal import API
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/runs/{id}/diff`, which compares a run with the last successful one.
struct RunDiffRoutes: RouteGroup {
    /// The most log lines returned of those that the other run's log lacks.
    private static let lineLimit = 50
    private static let firstLineLimit = 10
    /// The number of bytes read from each end of the run's log.
    private static let logBytes = 256 << 10
    /// The same for the other run, since a successful run goes on writing where a failed one stops.
    private static let otherLogBytes = 4 * logBytes

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.runDiff, .role(.reader), diff) }

    /// Compares definitions and values, and returns the first and last log lines that are new.
    private func diff(
        _ request: APIRequest<RunID, RunDiffQuery, Nothing>
    ) async throws -> RunDiffView {
        let run = try await master.logs.run(of: request.call)
        guard !run.values.isMarkedOutcome else {
            throw Problems.routes.diffOfMark(run.id, run.name.name)
        }
        let other: RunRecord? =
            if let id = request.query.other {
                try await operations.runs.run(id.normalized, of: caller(request))
            } else { try await lastSuccess(before: run) }
        guard let other else { return RunDiffView { $0.run = run.id } }
        guard other.name == run.name else {
            throw Problems.routes.runsOfTwoJobs(run.name.name, other.name.name)
        }
        async let ours = master.logs.tail(of: run, bytes: Self.logBytes)
        async let theirs = master.logs.tail(of: other, bytes: Self.otherLogBytes)
        var view = try await operations.jobs.definitionChanges(
            from: other,
            to: run,
            as: caller(request)
        )
        view.run = run.id
        try await addValues(from: other, to: run, in: &view)
        view.hasAllLines = false
        guard let ours = await ours, let theirs = await theirs else { return view }
        // Numbers are ignored, except in a failure's last line, where one may be an HTTP status.
        let lastNonBlank = ours.lines.lastIndex {
            $0.line.stream != .note && $0.line.text.contains { $0 > UInt8(ascii: " ") }
        }
        let exactIndex = RunState.failures.contains(run.state) ? lastNonBlank : nil
        let exactOffset = exactIndex.map { ours.lines[$0].offset }
        let newIndices = RunDifference.newLines(
            ours.lines.map(\.line.text),
            beside: theirs.lines.map(\.line.text),
            exact: exactIndex
        )
        let newInTail = newIndices.map { ours.lines[$0] }
        view.lines = newInTail.suffix(Self.lineLimit).map {
            Encoded(reading: $0.line.value(at: $0.offset))
        }
        view.hasAllLines =
            !run.state.isOpen && ours.isWhole && theirs.isWhole && newInTail.count <= Self.lineLimit
        // The first new lines may precede the tails, so the beginnings of the logs are read too.
        async let ourStart = lines(before: ours, of: run, bytes: Self.logBytes)
        async let theirStart = lines(before: theirs, of: other, bytes: Self.otherLogBytes)
        guard let ourStart = await ourStart, let theirStart = await theirStart else { return view }
        let candidates = (ourStart + newInTail).filter { $0.line.stream != .note }
        // Their tail is needed only for `ourStart`, since our tail was compared with it above.
        let first = RunDifference.newLines(
            candidates.map(\.line.text),
            beside: (theirStart + (ourStart.isEmpty ? [] : theirs.lines)).map(\.line.text),
            exact: candidates.lastIndex { $0.offset == exactOffset }
        )
        view.firstLines = first.prefix(Self.firstLineLimit).map { candidates[$0] }.map {
            Encoded(reading: $0.line.value(at: $0.offset))
        }
        return view
    }

    /// The first lines of a log that are not in its `tail`; `nil` if they cannot be read.
    private func lines(
        before tail: LogTail,
        of run: RunRecord,
        bytes: Int
    ) async -> [(offset: Int64, line: LogLine)]? {
        guard let start = tail.lines.first?.offset, start > 0 else { return [] }
        return await master.logs.firstLines(of: run, bytes: bytes)?.filter { $0.offset < start }
    }

    /// A run of one of the job's timers that succeeded shortly before `run` ended.
    ///
    /// Timers are listed only from oldest to newest, so this reads one short page from each of a
    /// few increasingly early times.
    private func recentTimerSuccess(before run: RunRecord) async throws -> RunRecord? {
        let end = run.finishedAt ?? run.claimedAt
        let starts: [TimerPosition?] = [10, 300, 3_600, 86_400].map { (seconds: Int) in
            TimerPosition(at: end - .seconds(seconds), keyHash: TimerHash(0))
        }
        for start in starts + [nil] {
            let query = TimerQuery.page(run.key.job, .done, after: start, limit: 50)
            let page = try await master.store.timerPage(query, bytes: 256 << 10)
            let runs = page.timers.filter { $0.at <= end }.compactMap { timer in
                timer.attempts.last.map { timer.record(of: $0) }
            }
            let found = runs.last {
                $0.state == .succeeded && $0.id != run.id && $0.name == run.name
            }
            if let found { return found }
        }
        return nil
    }

    /// The last earlier run that really ran and succeeded, from the same shard if possible.
    private func lastSuccess(before run: RunRecord) async throws -> RunRecord? {
        guard run.cause.timer == nil else { return try await recentTimerSuccess(before: run) }
        var filter = RunFilter.matching(job: run.key.job, states: [.succeeded], before: run.id)
        var fallback: RunRecord?
        // Read up to three pages. Without the same shard, any from another scheduled time is used.
        for limit in [20, 1_000, 1_000] {
            filter.limit = limit
            let runs = try await master.runs(filter)
            let real = runs.filter { !$0.values.isMarkedOutcome }
            if let same = real.first(where: run.isSameShard) { return same }
            fallback = fallback ?? real.first { $0.key.scheduledTime != run.key.scheduledTime }
            guard runs.count == limit else { break }
            filter.before = runs.last?.id
        }
        return fallback
    }

    private func addValues(
        from old: RunRecord,
        to new: RunRecord,
        in view: inout RunDiffView
    ) async throws {
        async let before = master.logs.facts(of: old)
        async let after = master.logs.facts(of: new)
        let viewer = RunViewer(master: master)
        var views = try await viewer.views(of: [old, new])
        // If one node does not respond, all results of the other run would look like changes.
        if let before = await before, let after = await after {
            views[0].results = before.results
            views[1].results = after.results
            if let former = before.build, let latter = after.build, former != latter {
                view.changes.append(.init(.build, from: "\(former)", to: "\(latter)"))
            }
        }
        try await viewer.addValues(of: old, to: &views[0])
        try await viewer.addValues(of: new, to: &views[1])
        view.other = views[0]
        view.changes += RunDifference.changes(from: views[0], to: views[1])
        if let duration = RunDifference.duration(from: views[0], to: views[1]) {
            view.changes.append(duration)
        }
    }
}

extension RunRecord {
    /// Whether two runs are the same shard: by node in a broadcast, and otherwise by index alone.
    fileprivate func isSameShard(as other: Self) -> Bool {
        if case .shard(on: .some) = cause { return cause == other.cause }
        return key.shard.index == other.key.shard.index
    }
}
