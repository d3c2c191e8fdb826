internal import API
internal import Vocabulary

/// Searches runs and pending starts for an attempt, or a later one, at a job's scheduled time.
struct AttemptSearch {
    enum SearchResult {
        case run(RunID)
        case start(TriggerView)
        /// The masters confirmed that there is no such run or start.
        case notFound
        /// A request got no response, or the response was inconclusive.
        case unknown
    }

    let job: String
    let scheduledTime: Instant
    let attempt: Int

    /// Looks among the runs alone, which is cheaper and cannot rule the attempt out.
    func searchRuns(_ poller: inout RetryingPoller) async throws(Failure) -> SearchResult {
        try await runs(&poller).flatMap(firstRun) ?? .unknown
    }

    /// Looks among runs and starts.
    ///
    /// - Throws: `notFound` if the job is deleted, or the master is too old to list starts.
    func searchRunsAndStarts(_ poller: inout RetryingPoller) async throws(Failure) -> SearchResult {
        // A start can become a run between the two requests, so check again if neither is found.
        for _ in 1...2 {
            guard let runs = try await runs(&poller) else { return .unknown }
            if let run = firstRun(in: runs) { return run }
            let request = Endpoints.pendingStarts(query: TriggersQuery { $0.job = job })
            guard let page = try await poller.get(request) else { return .unknown }
            let start = page.items.first {
                $0.scheduledTime == scheduledTime && $0.attempt >= attempt
            }
            if let start { return .start(start.content) }
            guard covers(page.content) else { return .unknown }
        }
        return .notFound
    }

    private func runs(_ poller: inout RetryingPoller) async throws(Failure) -> RunListing? {
        let query = RunFilterQuery { $0.scheduledTime = scheduledTime }
        return try await poller.get(Endpoints.runsOfJob(job, query: query))?.content
    }

    private func firstRun(in runs: RunListing) -> SearchResult? {
        runs.items.first { $0.attempt >= attempt }.map { .run($0.id) }
    }

    /// Whether a page of starts, sorted by scheduled time, includes all starts for `scheduledTime`.
    private func covers(_ page: TriggerListing) -> Bool {
        !page.more.hasMore || page.items.last.map { $0.scheduledTime > scheduledTime } == true
    }
}
