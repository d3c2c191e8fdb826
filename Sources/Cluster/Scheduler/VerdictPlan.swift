// The misfire rules, which run or skip each time between a job's last decided one (cursor) and now.

internal import Vocabulary

/// A time in which the store could not be reached: `(from, through]`.
struct OutagePeriod: Hashable, Sendable {
    let from: Instant
    let through: Instant
}

/// The job settings and past events that decide whether a scheduled time runs or is skipped.
struct VerdictRules: Sendable {
    let misfires: JobPlan.Misfires
    var lateAfter: Duration
    /// The outages whose runs are skipped as `store`, if the job has `store_loss: skip`.
    var outages: [OutagePeriod]
    /// Since when the tenant has been waiting for its quota, if it is.
    var overQuotaSince: Instant?
}

/// How much one plan may hold.
struct PlanLimits: Equatable, Sendable {
    /// The most scheduled times to decide; at least 1.
    var scheduledTimes: Int
    /// Runs to plan; 0 plans skips only.
    var runs: Int
    /// Catch-up runs to plan.
    var catchUps = Int.max
    /// How much of `all(limit)` earlier plans of the same catch-up have used.
    var runsBefore = 0
}

/// The decision to run or skip each scheduled time in `(cursor, to]`.
///
/// The rules for a scheduled time at `now` follow. The newest is the latest time that is neither
/// paused nor skipped for a store outage.
///
/// - In a pause: skipped as `paused`.
/// - In a store outage, under `store_loss: skip`, and older than `lateAfter`: skipped as `store`.
/// - Within the start deadline, and either the newest or not older than `lateAfter`: runs.
/// - Otherwise, if it waited for its tenant's quota within its start deadline: skipped as `quota`.
/// - Otherwise it is missed. Beyond the catch-up window, it is skipped as `window`. Within it,
///   `latest` runs it if it is the newest, so an outage ends in one run, on time or caught up;
///   `skip` skips it; `all(limit)` runs the oldest up to the limit and skips the rest as `limit`.
struct VerdictPlan: Equatable, Sendable {
    struct Run: Hashable, Sendable {
        let scheduledTime: Instant
        let cause: Cause

        init(_ scheduledTime: Instant, _ cause: Cause) {
            self.scheduledTime = scheduledTime
            self.cause = cause
        }
    }

    enum End: Equatable, Sendable {
        /// Everything up to now is decided.
        case complete
        /// There are more scheduled times than one plan may hold.
        case moreTimes
        /// The next scheduled time should run, but the limit on runs is reached.
        case noSlot
        /// The next scheduled time should be caught up, but the limit on catch-up runs is reached.
        case paced
    }

    private(set) var runs: [Run] = []
    /// Disjoint, oldest first; none covers a run.
    private(set) var skips: [SkipRange] = []
    /// The job's new cursor: the last time decided, or its last schedule change if that is later.
    private(set) var to: Instant
    private(set) var end = End.complete
    private(set) var examined = 0
    /// Catch-up runs so far, those of earlier plans included.
    private(set) var catchUpRuns: Int

    private enum Verdict {
        case run(Cause)
        case skip(SkipReason)
    }

    /// Decides the scheduled times in `(cursor, now]`, oldest first, within `limits`.
    ///
    /// - Complexity: O(times decided).
    init(
        from cursor: Instant,
        at now: Instant,
        along timeline: Timeline,
        under rules: VerdictRules,
        within limits: PlanLimits
    ) {
        to = cursor
        catchUpRuns = limits.runsBefore
        defer {
            // Where old schedules were discarded, a count may be wrong; 0 means not counted.
            let uncertainThrough = timeline.uncertainThrough ?? .startOfTime
            for index in skips.indices where skips[index].from < uncertainThrough {
                skips[index].count = 0
            }
        }
        let newest = timeline.newest(after: cursor, through: now) { scheduledTime in
            // For a time in an outage, the search continues from the start of that outage.
            rules.outage(of: scheduledTime, at: now)?.from
        }
        for due in DueTimes(periods: timeline.periods[...], after: cursor, through: now) {
            guard examined < limits.scheduledTimes else {
                end = .moreTimes
                return
            }
            examined += 1
            switch verdict(on: due, newest: newest, at: now, under: rules) {
            case .run(let cause):
                guard runs.count < limits.runs else {
                    end = .noSlot
                    return
                }
                if cause == .catchUp {
                    guard catchUpRuns - limits.runsBefore < limits.catchUps else {
                        end = .paced
                        return
                    }
                    catchUpRuns += 1
                }
                runs.append(Run(due.time, cause))
            case .skip(let reason):
                skip(due.time, because: reason)
            }
            to = due.time
        }
        // Move the cursor past the last schedule change, since old schedules are discarded.
        if let lastEraEnd = timeline.lastEraEnd, lastEraEnd <= now { to = max(to, lastEraEnd) }
    }

    private func verdict(
        on due: DueTime,
        newest: Instant?,
        at now: Instant,
        under rules: VerdictRules
    ) -> Verdict {
        let scheduledTime = due.time
        if due.isPaused { return .skip(.paused) }
        if rules.outage(of: scheduledTime, at: now) != nil { return .skip(.store) }
        let age = scheduledTime.duration(to: now)
        if age <= rules.misfires.startDeadline, scheduledTime == newest || age <= rules.lateAfter {
            return .run(.schedule)
        }
        if let since = rules.overQuotaSince,
            scheduledTime.duration(to: since) <= rules.misfires.startDeadline
        {
            // The time has waited for the quota. Only `all` still runs it, up to its deadline.
            guard case .all = rules.misfires.policy, age <= rules.misfires.startDeadline else {
                return .skip(.quota)
            }
            return .run(.schedule)
        }
        guard age <= rules.misfires.catchUpWindow else { return .skip(.window) }
        switch rules.misfires.policy {
        case .latest: return scheduledTime == newest ? .run(.catchUp) : .skip(.misfire)
        case .skip: return .skip(.misfire)
        case .all(let limit): return catchUpRuns < limit ? .run(.catchUp) : .skip(.limit)
        }
    }

    /// Records a skip, extending the previous range if it is adjacent and has the same reason.
    private mutating func skip(_ scheduledTime: Instant, because reason: SkipReason) {
        if let last = skips.indices.last, skips[last].reason == reason, skips[last].through == to {
            skips[last].through = scheduledTime
            skips[last].count += 1
        } else {
            skips.append(SkipRange(from: to, through: scheduledTime, count: 1, reason: reason))
        }
    }
}

extension VerdictRules {
    /// The store outage that contains `scheduledTime`, if that is older than `lateAfter`.
    fileprivate func outage(of scheduledTime: Instant, at now: Instant) -> OutagePeriod? {
        guard misfires.storeLoss == .skip, scheduledTime.duration(to: now) > lateAfter else {
            return nil
        }
        return outages.first { $0.from < scheduledTime && scheduledTime <= $0.through }
    }
}
