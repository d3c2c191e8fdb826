// Whose old runs are looked for now: those of a few jobs at a time, however many runs are kept.

package import Vocabulary

/// Chooses the jobs of each look at old runs; a value without clock.
///
/// Only a job that has run since the last look can have too many runs, so these are looked at every
/// time. Runs grow old, and jobs come to keep less, without any of that: for their sake a slice of
/// all jobs is looked at as well, the next one each time.
package struct RunUpkeep {
    /// How many jobs a slice has.
    package static let slice = 2_000
    /// How many jobs are looked at in one go, between which others get on.
    static let step = 100
    /// How many runs of one job are read or removed in one go.
    package static let page = 500
    /// How far back the first look goes.
    private static let first = Duration.seconds(3_600)

    private var lookedAt: Instant?
    /// The last job of the last slice; empty: the next one begins with the first job.
    package private(set) var last = ""

    package init() {}

    /// Since when runs are new to a look at `now`.
    package mutating func begin(at now: Instant) -> Instant {
        defer { lookedAt = now }
        return lookedAt ?? now.advanced(by: .zero - Self.first)
    }

    /// Moves past the slice behind ``last``; answers it with the jobs that have run, each once.
    package mutating func advance(over slice: [String], active: [String]) -> [ArraySlice<String>] {
        last = slice.count < Self.slice ? "" : slice.last ?? ""
        let jobs = Set(active).union(slice).sorted()
        return stride(from: 0, to: jobs.count, by: Self.step).map { start in
            jobs[start..<min(start + Self.step, jobs.count)]
        }
    }
}

extension RunID {
    /// What every id of this millisecond and later ones is not less than.
    package static func first(at instant: Instant) -> String {
        struct Zeros: RandomNumberGenerator {
            mutating func next() -> UInt64 { 0 }
        }
        var zeros = Zeros()
        return RunID.make(at: instant, using: &zeros).text
    }
}

extension RunFilter {
    /// No run of ``from`` or later has a lower id, since none is claimed before it is due.
    ///
    /// Ten minutes allow for the clock of the node that has made the id. `nil` for the runs of one
    /// job, which are few and by which starts are decided.
    package var lowestID: String? {
        guard job == nil, let from, from > Instant(unixSeconds: 600) else { return nil }
        return RunID.first(at: from.advanced(by: .seconds(-600)))
    }
}
