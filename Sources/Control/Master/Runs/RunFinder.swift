internal import API
internal import JobIndex
internal import LockLease
internal import MemberAPI
internal import Vocabulary

/// Reads the runs of a ``RunsQuery`` from its cursor on, newest first.
struct RunFinder {
    /// The most matching jobs for which the store is queried job by job.
    ///
    /// With more, only the next `scanLimit` runs of all jobs are read and filtered for each page.
    private static let perJobQueryLimit = 20
    /// The most runs scanned for one page when more jobs match.
    private static let scanLimit = 5_000
    /// The number of failures for which the last log line is fetched.
    private static let lastLineLimit = 50

    /// The job that the query names.
    private(set) var job: ObjectRecord?
    private let master: MasterContext
    private let wantsLastLines: Bool
    private let app: AppFilter
    private var filter: RunFilter
    /// The jobs that match the query's terms; `nil` if it has none.
    private var matching: Set<UID>?

    init(_ query: RunsQuery, _ call: Call, _ master: MasterContext) async throws {
        self.master = master
        app = call.filter
        wantsLastLines = query.wantsLastLines
        filter = try RunFilter(query.filter, in: call.listedTenant)
        filter.isForDisplay = true
        if let name = query.job {
            job = try await master.jobOrTombstone(name, in: call.tenant)
            filter.job = job?.uid
        }
        let hasTerms = !query.terms.allSatisfy(\.isWhitespace)
        let needsJobsOfApp = app.isLimited && job == nil
        guard hasTerms || needsJobsOfApp else { return }
        let found = try await master.jobs(matching: query.terms, in: call.listedTenant, within: app)
        matching = Set(found.map(\.uid).filter { [named = filter.job] in named.isNil(or: $0) })
    }

    /// Whether the query selects runs by state, node or time.
    var isFiltered: Bool {
        !filter.states.isEmpty || filter.node != nil || filter.from != nil || filter.through != nil
    }

    /// Returns up to `limit` runs and the run to continue after, which even a short page may have.
    func runs(limit: Int) async throws -> (runs: [RunRecord], next: RunID?) {
        var filter = filter
        var found: [RunRecord] = []
        var reached: RunID?  // Where the scan stopped, if older runs may remain.
        if let matching, matching.count > Self.perJobQueryLimit {
            filter.limit = 500
            for _ in 0..<Self.scanLimit / filter.limit {
                let page = try await master.runs(filter)
                found += page.filter { matching.contains($0.key.job) }
                reached = page.count == filter.limit ? page.last?.id : nil
                guard reached != nil, found.count <= limit else { break }
                filter.before = reached
            }
        } else {
            filter.limit = limit + 1
            // Query each matching job, or else once for the named job (`nil` for all jobs).
            for job in matching?.map(Optional.some) ?? [filter.job] {
                filter.job = job
                found += try await master.runs(filter)
            }
        }
        // Runs of timers that are older than the scanned runs belong to a later page.
        found += try await runningTimers().filter { run in reached.map { run.id > $0 } ?? true }
        found.sort { $0.id > $1.id }
        // A job that was renamed into the app has runs from before that.
        let shown = found.prefix(limit).filter { app.admits($0.name.name) }
        return (shown, found.count > limit ? found[limit - 1].id : reached)
    }

    /// The open runs of timers, if the query asks for open runs; the store keeps them apart.
    private func runningTimers() async throws -> [RunRecord] {
        guard filter.states.contains(where: \.isOpen) else { return [] }
        let runs =
            if let job = filter.job {
                try await master.store.openTimerRuns(of: job)
            } else {
                try await master.store.openTimerRuns(in: filter.tenant)
            }
        return runs.filter { run in
            let time = run.key.scheduledTime
            return matching?.contains(run.key.job) != false && filter.node.isNil(or: run.node)
                && filter.from.isNil(orAtMost: time) && filter.through.isNil(orAtLeast: time)
                && filter.before.map { run.id < $0 } != false
        }
    }

    /// The views of `runs`, with last log lines if the query asks for them.
    func views(of runs: [RunRecord]) async throws -> [RunView] {
        var views = try await RunViewer(master: master).views(of: runs)
        guard wantsLastLines else { return views }
        let failures = zip(runs, views).filter { RunState.failures.contains($0.state) || $1.isLost }
        let lines = await master.logs.lastLines(of: failures.prefix(Self.lastLineLimit).map(\.0))
        for index in views.indices { views[index].lastLine = lines[views[index].id] }
        return views
    }
}
