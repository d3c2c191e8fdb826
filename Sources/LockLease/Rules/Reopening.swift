// Moves a job's cursor back after a clock was ahead, over the times that have provably not run.

package import Vocabulary

/// The part of a job's schedule that was decided ahead of time, divided by what is known of it.
///
/// An edit carries it into the store. The same edit puts ``decided`` into the job's definition, so
/// that no node claims those times a second time.
package struct Reopening: Equatable, Sendable {
    /// Scheduled times of `job` whose skips no longer exist.
    package struct Removal: Equatable, Sendable {
        package let job: UID
        package let times: TimeRange
    }

    /// The most ranges that stay decided; the times after them stay decided too.
    package static let rangeLimit = 16

    /// The cursor that the plan is for; the store does not move any other.
    let cursor: Instant
    /// The new cursor.
    package let start: Instant
    /// The times that can run after all, oldest first.
    package private(set) var open: [TimeRange] = []
    /// The times that have run, or may have, oldest first.
    package private(set) var decided: [TimeRange] = []
    /// The reopened times with the gaps of `taken`; a skip that ends in these is forgotten.
    private(set) var unrun: [TimeRange] = []

    /// Plans the move of `cursor`, which is after `now`.
    ///
    /// - Parameters:
    ///   - cursor: The job's cursor.
    ///   - unrun: The ranges in which nothing was started by the schedule, such as skips.
    ///   - taken: The times that were run in another way, as by a backfill.
    ///   - now: The present time.
    package init(from cursor: Instant, unrun: [TimeRange], taken: [TimeRange], at now: Instant) {
        self.cursor = cursor
        for range in unrun.sorted(by: { $0.after < $1.after })
        where now < range.through && range.through <= cursor {
            var joined = open
            for part in range.without(taken) { joined.join(part) }
            guard joined.count < Self.rangeLimit else { break }
            open = joined
            self.unrun.join(range)
        }
        start = min(now, open.first?.after ?? now)
        decided = TimeRange(after: start, through: cursor).without(open)
    }
}

extension [TimeRange] {
    /// Appends `range`, or extends the last range if the two touch.
    fileprivate mutating func join(_ range: TimeRange) {
        guard let last, range.after <= last.through else { return append(range) }
        self[count - 1].through = Swift.max(last.through, range.through)
    }
}

extension StoreModel {
    /// Moves the cursor of `job` as `plan` says, and forgets the skips of the reopened times.
    mutating func reopen(_ job: UID, as plan: Reopening) {
        guard jobs[job]?.cursor.at == plan.cursor else { return }
        jobs[job]?.cursor.at = plan.start
        let kept = jobs[job]?.skips.filter { end, _ in !plan.unrun.contains { $0.contains(end) } }
        jobs[job]?.skips = kept ?? [:]
        reopened += plan.unrun.map { Reopening.Removal(job: job, times: $0) }
    }
}

extension ClaimItem {
    /// Leaves out the runs and skips of times that were `decided` before the cursor went back.
    package mutating func exclude(_ decided: [TimeRange]) {
        guard !decided.isEmpty,
            case .scheduledTimes(let from, let to, let runs, let skips) = subject
        else { return }
        let rest = skips.flatMap { skip -> [SkipRange] in
            let whole = TimeRange(after: skip.from, through: skip.through)
            let parts = whole.without(decided)
            guard parts != [whole] else { return [skip] }
            return parts.map {  // A count of 0 means that the times were not counted.
                SkipRange(from: $0.after, through: $0.through, count: 0, reason: skip.reason)
            }
        }
        let open = runs.filter { run in !decided.contains { $0.contains(run.scheduledTime) } }
        subject = .scheduledTimes(from: from, to: to, runs: open, skips: rest)
    }
}
