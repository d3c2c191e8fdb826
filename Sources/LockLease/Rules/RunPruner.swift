// Which closed runs of a job are kept.

package import Vocabulary

/// Decides which closed runs of one job to prune, when given them newest first.
package struct RunPruner {
    /// How many of a job's latest failures are kept even if they fall outside `keep.runs`.
    ///
    /// Otherwise a job that runs every minute would lose its last failure after two hours.
    package static let keptFailures = 20

    private let keptRuns: Int
    private let oldest: Instant
    private var runs = 0
    private var failures = 0

    package init(keeping runs: Int, for age: Duration, at now: Instant) {
        keptRuns = runs
        oldest = now - age
    }

    /// Counts the next run, and returns whether to prune it.
    package mutating func shouldPrune(finishedAt: Instant, isFailure: Bool) -> Bool {
        runs += 1
        if isFailure { failures += 1 }
        let isRecentFailure = isFailure && failures <= min(Self.keptFailures, keptRuns)
        return finishedAt < oldest || runs > keptRuns && !isRecentFailure
    }
}
