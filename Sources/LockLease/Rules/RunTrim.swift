// Which closed runs of a job are kept.

package import Vocabulary

/// Is shown the closed runs of one job, the newest first, and says which of them go.
package struct RunTrim {
    /// How many runs that did not succeed stay beyond `keep.runs`: a job of every minute has
    /// forgotten its last failure after two hours otherwise.
    package static let keptFailures = 20

    private let keptRuns: Int
    private let oldest: Instant
    private var runs = 0
    private var failures = 0

    package init(keeping runs: Int, for age: Duration, at now: Instant) {
        keptRuns = runs
        oldest = now.advanced(by: .zero - age)
    }

    /// Whether the next run goes.
    package mutating func drops(finishedAt: Instant, isFailure: Bool) -> Bool {
        runs += 1
        if isFailure { failures += 1 }
        let isLateFailure = isFailure && failures <= min(Self.keptFailures, keptRuns)
        return finishedAt < oldest || runs > keptRuns && !isLateFailure
    }
}
