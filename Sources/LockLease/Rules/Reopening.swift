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

    /// Plans the move of `cursor`, which is after `now`.
    ///
    /// - Parameters:
    ///   - cursor: The job's cursor.
    ///   - unrun: The ranges in which nothing was started by the schedule: skips, and the time
    ///     before the job was created.
    ///   - taken: The scheduled times that have a run or a pending start, as from a backfill.
    ///   - now: The present time.
    package init(from cursor: Instant, unrun: [TimeRange], taken: [Instant], at now: Instant) {
        self.cursor = cursor
        let proven = unrun.filter { range in
            now < range.through && range.through <= cursor && !taken.contains(where: range.contains)
        }
        for range in proven.sorted(by: { $0.after < $1.after }) {
            if let last = open.indices.last, range.after <= open[last].through {
                open[last].through = max(open[last].through, range.through)
            } else if open.count < Self.rangeLimit - 1 {
                open.append(range)
            }
        }
        start = min(now, open.first?.after ?? now)
        decided = open.reduce([TimeRange(after: start, through: cursor)]) { rest, range in
            rest.flatMap { $0.without(range) }
        }
    }
}

extension StoreModel {
    /// Moves the cursor of `job` as `plan` says, and forgets the skips of the reopened times.
    mutating func reopen(_ job: UID, as plan: Reopening) {
        guard jobs[job]?.cursor.at == plan.cursor else { return }
        jobs[job]?.cursor.at = plan.start
        let kept = jobs[job]?.skips.filter { end, _ in !plan.open.contains { $0.contains(end) } }
        jobs[job]?.skips = kept ?? [:]
        reopened += plan.open.map { Reopening.Removal(job: job, times: $0) }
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
            let parts = decided.reduce([whole]) { rest, range in rest.flatMap { $0.without(range) }
            }
            guard parts != [whole] else { return [skip] }
            return parts.map {
                SkipRange(from: $0.after, through: $0.through, count: 0, reason: skip.reason)
            }
        }
        let open = runs.filter { run in !decided.contains { $0.contains(run.scheduledTime) } }
        subject = .scheduledTimes(from: from, to: to, runs: open, skips: rest)
    }
}
