// Decides how the end of a run is recorded, and whether another attempt follows.

package import Vocabulary

/// The store's decision about one report of a run's end.
///
/// It is the only place that repeats work that may have begun. It serves every kind of task, runs
/// and timers, and reports that arrive before or after a takeover.
struct RunConclusion: Equatable {
    /// The end as it is to be recorded.
    private(set) var end: Completion
    /// The next attempt, or `nil` if this was the last.
    private(set) var next: Attempt?
    /// Why the scheduled time is skipped, if its task never began and may not begin any more.
    private(set) var skip: SkipReason?
    /// Whether the timer waits again, without using a retry, for the build of the app that set it.
    private(set) var awaitsOwnBuild = false

    struct Attempt: Equatable {
        let cause: Cause
        let lineage: Lineage
    }

    /// What the store knows about the attempt that has ended.
    struct Facts {
        /// The attempts that have been used before this one.
        let lineage: Lineage
        let hasKillOrder: Bool
        /// Whether the attempt before this one has asked to be run again.
        let wasPostponed: Bool
        /// Whether it is of a timer, and ran in an older build of the app than the one that set it.
        var isOnOlderBuild = false
    }

    /// - Parameters:
    ///   - report: What the run's node, or the node that took it over, knows.
    ///   - facts: What the store knows.
    ///   - policy: The job's settings; `nil` if nothing may follow, as for a deleted job.
    init(of report: Completion, _ facts: Facts, under policy: ClaimPolicy?) {
        end = report
        // The handler stopped at `once` because the postponed attempt had committed. The work that
        // that attempt postponed would never be reached, so the run fails without a retry.
        if facts.wasPostponed, report.ending.isCommittedEarlier {
            end.state = .failed
            end.ending = RunEnding(Reasons.endings.committedBeforePostponement())
            return
        }
        // A run with a kill order was meant to stop, however it ended.
        guard let policy, !facts.hasKillOrder else { return }
        awaitsOwnBuild = facts.isOnOlderBuild && report.ending.isPayloadUnreadable
        guard !awaitsOwnBuild, !report.isFinal else { return }
        let lineage = facts.lineage
        let restart = Attempt(cause: .nodeLoss(of: report.run), lineage: lineage)  // Uses no retry.
        let retry = lineage.retry(of: report.run, under: policy)
        let repetition = lineage.repetition(of: report.run, under: policy)
        switch report.kind {
        case .neverBegan where report.isSkippedIfUnstarted: skip = .store
        // The claim of the next attempt applies the job's deadline for late starts.
        case .neverBegan: next = restart
        case .interruptedByDeploy where policy.nodeLoss == .never:
            end.state = .failed
            end.ending = report.ending.adding(note: Reasons.endings.repetitionForbidden())
        case .interruptedByDeploy, .postponed: next = restart
        case .failed: next = retry
        case .stoppedInOutage: next = repetition ?? retry
        case .unknown: next = repetition
        case .final: break
        }
    }
}

/// What is known about the end of a run.
enum EndKind {
    /// The task never began, through no fault of the job.
    case neverBegan
    /// It succeeded, had nothing to do, or was killed.
    case final
    case failed
    /// Rota stopped it because its node could not reach the store, and saw it stop.
    case stoppedInOutage
    /// Its worker was told to stop, and has cancelled the handler.
    case interruptedByDeploy
    /// Its handler has asked to be run again later.
    case postponed
    /// It may have done all of its work, a part, or none.
    case unknown
}

extension Completion {
    var kind: EndKind {
        switch state {
        case .returned where ending.isPostponement: .postponed
        case .returned: ending.isInterruption ? .interruptedByDeploy : .neverBegan
        case .failed, .timedOut: .failed
        case .lost: ending.isStoppedInOutage ? .stoppedInOutage : .unknown
        case .open, .succeeded, .skipped, .killed: .final
        }
    }
}

extension RunState {
    /// What this state counts as if no attempt follows; a run that was given back counts as killed.
    package var asLastAttempt: Self { self == .returned ? .killed : self }
}

extension Lineage {
    /// The next attempt under `retries`, if one is left.
    fileprivate func retry(of run: RunID, under policy: ClaimPolicy) -> RunConclusion.Attempt? {
        guard policy.retries.remaining(after: retries) > 0 else { return nil }
        return .init(cause: .retry(of: run), lineage: modified(self) { $0.retries += 1 })
    }

    /// The next attempt under `node_loss`, if one is left.
    fileprivate func repetition(of run: RunID, under policy: ClaimPolicy) -> RunConclusion.Attempt?
    {
        guard losses < policy.nodeLoss.limit else { return nil }
        return .init(cause: .nodeLoss(of: run), lineage: modified(self) { $0.losses += 1 })
    }
}
