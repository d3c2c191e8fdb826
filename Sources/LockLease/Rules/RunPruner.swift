package import Vocabulary

/// Decides which closed runs of one job to prune, when given them newest first.
package struct RunPruner {
    /// How many of a job's latest failures are kept even if they fall outside `keep.runs`.
    ///
    /// Otherwise a job that runs every minute would lose its last failure after two hours.
    package static let keptFailures = 20

    private let keptRuns: Int
    private let oldest: Instant
    private let now: Instant
    private var runs = 0
    private var failures = 0

    package init(keeping runs: Int, for age: Duration, at now: Instant) {
        keptRuns = runs
        (oldest, self.now) = (now - age, now)
    }

    /// Counts the next run, and returns whether to prune it.
    package mutating func shouldPrune(finishedAt: Instant, isFailure: Bool) -> Bool {
        // Runs from a time when the clock was ahead sort first, and would push out all new ones.
        guard !finishedAt.isAhead(of: now) else { return false }
        runs += 1
        if isFailure { failures += 1 }
        let isRecentFailure = isFailure && failures <= min(Self.keptFailures, keptRuns)
        let isSurplus = runs > keptRuns && !isRecentFailure
        return finishedAt < oldest || isSurplus
    }
}
