// The inputs from which one page of a job's history is assembled.

package import API
package import LockLease
package import Operations
package import Vocabulary

/// A position in a job's history; a page has the entries below its cursor.
package struct HistoryCursor: Comparable, Sendable {
    package let time: Instant
    /// The order within one millisecond: 0 for the scheduled time, and more for each change.
    let rank: Int64

    /// Creates a position, by default above everything that happened at `time`.
    package init(_ time: Instant, rank: Int64 = .max) {
        self.time = time
        self.rank = rank
    }

    /// Parses ``text``.
    package init?(text: String) {
        let parts = text.split(separator: "_")
        guard parts.count == 2, let time = Instant(rfc3339: String(parts[0])),
            let rank = Int64(parts[1]), rank > 0
        else { return nil }
        self.init(time, rank: rank)
    }

    package var text: String { "\(time)_\(rank)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.time, left.rank) < (right.time, right.rank)
    }
}

/// What is on record about a job, from the start of a page back to ``completeFrom``.
package struct HistoryFacts: Sendable {
    /// The facts that all times share; its `cursor` is that of the chain's first job.
    package var common: WhyFacts
    /// The schedules of the job, or of its chain's first job.
    package let timeline: JobTimeline
    /// The runs by scheduled time; a sample is enough for shards that have a step.
    package var runs: [Instant: [RunRecord]] = [:]
    package var skips: [SkipRange] = []
    package var steps: [Instant: FlowStep] = [:]
    /// The scheduled times that the chain's first job has begun or is waiting to start.
    package var chainTimes: Set<Instant> = []
    /// For a downstream job, the skips of the chain's first job.
    package var chainSkips: [SkipRange] = []
    /// The retained versions, newest first.
    package var versions: [JobVersionView] = []
    /// The maintenance windows that will catch up paused times.
    package var windows: [Instant: String] = [:]
    package var podWaits: [Instant: Reason] = [:]
    /// The number of runs after each of ``JobHistory/unrecordedTimes``.
    package var newerRuns: [Instant: Int] = [:]
    /// The oldest time for which every record was read; `nil` if there are no older records.
    package private(set) var completeFrom: Instant?

    package init(_ common: WhyFacts, along timeline: JobTimeline) {
        self.common = common
        self.timeline = timeline
    }

    /// Notes that some records before `time` were not read.
    package mutating func markUnread(before time: Instant) {
        completeFrom = max(time, completeFrom ?? time)
    }

    /// The times that have a run, a pending start or progress in a chain.
    package var recordedTimes: Set<Instant> {
        chainTimes.union(runs.keys).union(common.waiting.map(\.key.scheduledTime))
    }

    /// The time up to which records may have been pruned because of their age.
    var expiredThrough: Instant {
        common.now - min(common.job.spec.keep.age, StoreRetention().skips)
    }

    /// The facts from which `rota why` would explain `time`.
    func facts(at time: Instant) -> WhyFacts {
        var facts = common
        facts.at = time
        facts.effective = timeline.scheduleInForce(at: time, of: common.job)
        facts.dueStatus = timeline.instant(atOrBefore: time) == time ? .due : .notDue
        facts.after = timeline.instant(after: time)
        facts.runs = (runs[time] ?? []).sorted { ($0.key.attempt, $0.id) < ($1.key.attempt, $1.id) }
        // Ranges may be nested (see `mayBeInsideRange`), and the one that ends first applies.
        facts.skip = skips.filter { $0.covers(time) }.min { $0.through < $1.through }
        if facts.skip?.reason == .overlap { facts.findOverlappingRun(among: runs.values.joined()) }
        (facts.step, facts.window, facts.podWait) = (steps[time], windows[time], podWaits[time])
        // The chain's first job has begun this time, or has yet to claim it.
        let isExpected = chainTimes.contains(time) || facts.isUnclaimed(after: common.cursor)
        facts.chainRoot?.isExpected = isExpected
        facts.chainSkip = chainSkips.first { $0.covers(time) }?.reason
        facts.newerRuns = newerRuns[time]
        return facts
    }
}

extension SkipRange {
    /// Whether `time` is in the range, which excludes its start.
    package func covers(_ time: Instant) -> Bool { from < time && time <= through }

    /// Whether a longer range may contain this one, which a manual start or a backfill can cause.
    ///
    /// The other skips are written when a job's cursor passes their times, and so never overlap.
    package var mayBeInsideRange: Bool {
        from.duration(to: through) == .milliseconds(1)  // A single skipped time.
            && [.superseded, .after, .paused, .history].contains(reason)
    }
}
