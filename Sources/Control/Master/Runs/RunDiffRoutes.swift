// The route that compares a run with the last successful one.

internal import API
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/runs/{id}/diff`.
struct RunDiffRoutes: RouteGroup {
    /// The most log lines returned of those that the other run's log lacks.
    private static let lineLimit = 50
    /// The number of bytes read from the end of the run's log.
    ///
    /// Four times as many are read for the run it is compared with, since a successful run goes on
    /// writing past the point where a failed one stops.
    private static let logBytes = 256 << 10

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.runDiff, .role(.reader), diff) }

    private func diff(
        _ request: APIRequest<RunID, RunDiffQuery, Nothing>
    ) async throws(Problem) -> RunDiffView {
        let run = try await master.logs.run(of: request.call)
        guard !run.values.isMarkedOutcome else {
            throw Problems.routes.diffOfMark(run.id, run.name.name)
        }
        let other: RunRecord? =
            if let id = request.query.other {
                try await operations.runs.run(RunID(id.text.uppercased()), of: caller(request))
            } else { try await lastSuccess(before: run) }
        var view = RunDiffView()
        guard let other else { return view }
        guard other.name == run.name else {
            throw Problems.routes.runsOfTwoJobs(run.name.name, other.name.name)
        }
        async let ours = master.logs.tail(of: run, bytes: Self.logBytes)
        async let theirs = master.logs.tail(of: other, bytes: 4 * Self.logBytes)
        if let edits = try await operations.jobs.edits(from: other, to: run) {
            view.changes = [
                .init(.version, from: edits.before?.description, to: edits.after?.description)
            ]
            view.edits = edits.lines
        }
        let (old, new) = try await views(of: other, run)
        view.other = old
        view.changes += RunDifference.changes(from: old, to: new)
        view.hasAllLines = false
        guard let ours = await ours, let theirs = await theirs else { return view }
        let indexes = RunDifference.newLines(
            ours.lines.map(\.line.text),
            beside: theirs.lines.map(\.line.text)
        )
        view.lines = indexes.suffix(Self.lineLimit).map { ours.lines[$0] }.map {
            Encoded(reading: $0.line.value(at: $0.offset))
        }
        view.hasAllLines =
            !run.state.isOpen && ours.isWhole && theirs.isWhole && indexes.count <= Self.lineLimit
        return view
    }

    /// The last earlier run that really ran and succeeded, from the same shard if possible.
    ///
    /// Returns `nil` for a timer's run.
    private func lastSuccess(before run: RunRecord) async throws(Problem) -> RunRecord? {
        guard run.cause.timer == nil else { return nil }
        var filter = RunFilter()
        filter.job = run.key.job
        filter.states = [.succeeded]
        filter.before = run.id
        var other: RunRecord?
        for limit in [20, 1_000, 1_000] {
            filter.limit = limit
            let runs = try await master.runs(filter)
            let real = runs.filter { !$0.values.isMarkedOutcome }
            if let same = real.first(where: run.isSameShard) { return same }
            other = other ?? real.first { $0.key.scheduledTime != run.key.scheduledTime }
            guard runs.count == limit else { break }
            filter.before = runs.last?.id
        }
        return other
    }

    private func views(
        of old: RunRecord,
        _ new: RunRecord
    ) async throws(Problem) -> (RunView, RunView) {
        async let before = master.logs.facts(of: old)
        async let after = master.logs.facts(of: new)
        let viewer = RunViewer(master: master)
        var views = try await viewer.views(of: [old, new])
        // If one node does not respond, all results of the other run would look like changes.
        if let before = await before, let after = await after {
            views[0].results = before.results
            views[1].results = after.results
        }
        try await viewer.addValues(of: old, to: &views[0])
        try await viewer.addValues(of: new, to: &views[1])
        return (views[0], views[1])
    }
}

extension RunRecord {
    /// Whether two runs are the same shard: by node in a broadcast, and otherwise by index alone.
    fileprivate func isSameShard(as other: Self) -> Bool {
        if case .shard(on: .some) = cause { return cause == other.cause }
        return key.shard.index == other.key.shard.index
    }
}
