// Selection of the jobs whose old runs are pruned, a few at a time however many runs are kept.

package import Vocabulary

/// Chooses the jobs for each pass that prunes old runs, without reading a clock.
///
/// Only a job that has run since the last pass can have gained too many runs, so every pass checks
/// those. Runs also age, and a job's retention can be lowered, so each pass also checks a slice:
/// the next part of all jobs, in uid order.
package struct RunPruneSchedule {
    /// The number of jobs that each pass checks in rotation, whether or not they have run.
    package static let slice = 2_000
    /// The number of jobs checked in one batch; other work proceeds between batches.
    static let batchSize = 100
    /// The number of runs of one job that are read or removed at a time.
    package static let pageSize = 500
    /// How far back the first pass searches for new runs.
    private static let initialLookback = Duration.seconds(3_600)

    private var lastPassAt: Instant?
    /// The last job of the previous slice; `nil` if the next slice begins with the first job.
    package private(set) var last: String?

    package init() {}

    /// Starts a pass at `now`; returns the time from which runs count as new.
    package mutating func begin(at now: Instant) -> Instant {
        defer { lastPassAt = now }
        return lastPassAt ?? now - Self.initialLookback
    }

    /// Advances ``last`` past `slice`; returns batches of its jobs and `active` ones, each once.
    package mutating func advance(over slice: [String], active: [String]) -> [ArraySlice<String>] {
        last = slice.count < Self.slice ? nil : slice.last
        return Set(active).union(slice).sorted().slices(ofAtMost: Self.batchSize)
    }
}

extension RunID {
    /// Returns the lower bound of all run ids created in this millisecond or later.
    package static func first(at time: Instant) -> String {
        struct Zeros: RandomNumberGenerator {
            mutating func next() -> UInt64 { 0 }
        }
        var zeros = Zeros()
        return RunID.make(at: time, using: &zeros).text
    }
}

extension RunFilter {
    /// A lower bound on the ids of runs at ``from`` or later, as none is claimed before it is due.
    ///
    /// It allows ten minutes of clock skew on the node that made the id. `nil` when filtering by
    /// job: those runs are few, and decisions to start a run depend on them.
    package var lowestID: String? {
        let clockSkew = Duration.seconds(600)
        guard job == nil, let from, from > .epoch + clockSkew else { return nil }
        return RunID.first(at: from - clockSkew)
    }
}
