// Finding an attempt that may be a run, a start that waits, or neither.

internal import API
internal import Vocabulary

/// Looks for an attempt at one instant of a job, or a later one.
struct AttemptSearch {
    enum Finding {
        case run(RunID)
        case start(TriggerView)
        /// The masters have said that there is neither.
        case nothing
        /// A question got no answer, or one that leaves it open.
        case unknown
    }

    let job: String
    let instant: Instant
    let attempt: Int

    /// Looks among the runs alone, which is cheaper and cannot rule the attempt out.
    func amongRuns(_ asking: inout RetryingPoller) async throws(Failure) -> Finding {
        try await runs(&asking).flatMap(firstRun) ?? .unknown
    }

    /// Looks among runs and starts.
    ///
    /// - Throws: `notFound` if the job is deleted, or the master is too old to list starts.
    func everywhere(_ asking: inout RetryingPoller) async throws(Failure) -> Finding {
        // A start becomes a run between two looks: who has seen neither looks once more.
        for _ in 1...2 {
            guard let runs = try await runs(&asking) else { return .unknown }
            if let run = firstRun(in: runs) { return run }
            let question = Endpoints.triggers(query: TriggersQuery { $0.job = job })
            guard let page = try await asking.get(question) else { return .unknown }
            let start = page.items.first { $0.instant == instant && $0.attempt >= attempt }
            if let start { return .start(start.content) }
            guard covers(page.content) else { return .unknown }
        }
        return .nothing
    }

    private func runs(_ asking: inout RetryingPoller) async throws(Failure) -> RunListing? {
        let query = RunFilterQuery { $0.instant = instant }
        return try await asking.get(Endpoints.runsOfJob(job, query: query))?.content
    }

    private func firstRun(in runs: RunListing) -> Finding? {
        runs.items.first { $0.attempt >= attempt }.map { .run($0.id) }
    }

    /// Whether a page of starts, which go by their instants, has all those of this instant.
    private func covers(_ page: TriggerListing) -> Bool {
        !page.more.isThere || page.items.last.map { $0.instant > instant } == true
    }
}
