// Applies a job's overlap policy to a claim item: the due runs of one job that a node requests.

package import Vocabulary

/// One decision per planned run, and the effect on the runs that block them.
///
/// The rules, for the planned runs in order:
/// - A run starts while fewer runs are open than the policy allows. Under `queue` a run that is
///   already waiting goes first.
/// - A scheduled run that cannot start is skipped; under `queue` it waits while the queue has room.
/// - Catch-up runs never overlap each other, and none is lost for that reason: those blocked only
///   by runs of the same item wait. A run that was open before the item would also have blocked
///   them at their scheduled times, so the policy treats them like scheduled runs, except that
///   under `queue` every catch-up run waits.
/// - Under `replace` only the newest planned run counts. It replaces any waiting run, and the open
///   ones are killed.
struct OverlapPlan: Equatable {
    enum Decision: Equatable {
        case start
        case skip(SkipReason)
        /// The run is queued as a pending start with this cause.
        case wait(Cause)
    }

    var decisions: [Decision] = []
    var killsOpen = false
    var supersedesWaiting = false

    /// - Parameters:
    ///   - planned: The runs, oldest first.
    ///   - job: The job before the item.
    ///   - queued: How many pending starts of cause `queued` wait for it.
    ///   - limit: How many of those may wait.
    init(_ planned: [PlannedRun], job: JobCursor, queued: Int, limit: Int) {
        guard job.policy.overlap != .replace else {
            replace(planned, open: job.open)
            return
        }
        let queues = job.policy.overlap == .queue
        var queued = queued
        var open = job.open
        for run in planned {
            let isBusy = open >= job.capacity || (queues && queued > 0)
            if !isBusy {
                open += 1
                decisions.append(.start)
            } else if run.cause == .catchUp, queues || job.hasCapacity {
                decisions.append(.wait(.catchUp))
            } else if queues, queued < limit {
                queued += 1
                decisions.append(.wait(.queued))
            } else {
                decisions.append(.skip(.overlap))
            }
        }
    }

    private mutating func replace(_ planned: [PlannedRun], open: Int) {
        guard !planned.isEmpty else { return }
        decisions = planned.dropLast().map { _ in .skip(.superseded) }
        decisions.append(open > 0 ? .wait(.replacement) : .start)
        killsOpen = open > 0
        supersedesWaiting = true
    }
}

extension SkipRange {
    /// Returns a range that covers a single scheduled time.
    package static func single(_ time: Instant, because reason: SkipReason) -> Self {
        let before = Instant(unixMilliseconds: time.unixMilliseconds - 1)
        return Self(from: before, through: time, count: 1, reason: reason)
    }
}

extension ClaimItem {
    /// Traps on an invalid plan, with scheduled times outside the range the cursor advances over.
    package func checkPlan() {
        guard case .scheduledTimes(let from, let to, let runs, let skips) = subject else { return }
        precondition(
            from < to,
            """
            claim of \(job) must move the job's cursor forward, but moves it from \(from) to \(to)
            """
        )
        precondition(
            runs.allSatisfy { from < $0.scheduledTime && $0.scheduledTime <= to }
                && zip(runs, runs.dropFirst()).allSatisfy { $0.scheduledTime < $1.scheduledTime },
            "claim of \(job) plans runs out of order or outside of (\(from), \(to)]"
        )
        precondition(
            skips.allSatisfy { from <= $0.from && $0.from < $0.through && $0.through <= to },
            "claim of \(job) skips scheduled times outside its claimed range (\(from), \(to)]"
        )
    }
}
