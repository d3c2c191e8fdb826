// What Rota owes, and by when.

package import Vocabulary
internal import Messages

/// Work whose time has passed, and whose wait nobody has asked for.
package struct Obligation: Sendable {
    /// What should have happened; it stays the same for as long as nothing moves.
    package enum Work: Hashable, Sendable {
        /// A scheduled time gets its run or its skip.
        case scheduledTime(RunKey)
        /// A retry, a follower, a shard or another waiting start begins.
        case start(RunKey)
        case kill(RunID)
        case timeout(RunID)
        /// The run of a node that is gone is closed.
        case takeover(RunID)
        /// A Pod that Kubernetes is deleting goes away.
        case podDeletion(RunID, machine: String)
        /// A job whose pings have stopped gets its failed run.
        case missingPing(UID)
        case catchUp(window: String)
    }

    package let work: Work
    package let job: ObjectKey
    let uid: UID
    let spec: JobSpec
    /// Why it has not happened, if that is known.
    var cause: Reason?
    /// Whether somebody has asked for its wait; for one that was overdue, that is no recovery.
    package internal(set) var isExcused = false

    package init(_ work: Work, of job: ObjectKey, uid: UID, _ spec: JobSpec, cause: Reason? = nil) {
        self.work = work
        self.job = job
        self.uid = uid
        self.spec = spec
        self.cause = cause
    }

    /// What the open `run` owed by `cutoff`, if anything.
    ///
    /// `editedAt`: When `spec` was written; a run from before may have had a longer timeout.
    package init?(
        ofOpen run: RunRecord,
        _ spec: JobSpec,
        editedAt: Instant,
        isOrphaned: Bool,
        stuckOn machine: String? = nil,
        by cutoff: Instant
    ) {
        let grace = spec.pod?.grace ?? spec.killGrace
        var timeout = spec.timeout.map { $0 + (spec.pod?.startWithin ?? .zero) }
        if case .approval(let task) = spec.task { timeout = task.deadline }
        let work: Work
        if isOrphaned {
            work = .takeover(run.id)
        } else if let machine {
            work = .podDeletion(run.id, machine: machine)
        } else if let kill = run.kill, kill.requestedAt.advanced(by: kill.grace ?? grace) <= cutoff
        {
            work = .kill(run.id)
        } else if let timeout, max(run.claimedAt, editedAt).advanced(by: timeout + grace) <= cutoff
        {
            work = .timeout(run.id)
        } else {
            return nil
        }
        self.init(work, of: run.name, uid: run.key.job, spec)
    }

    var run: RunID? {
        switch work {
        case .kill(let run), .timeout(let run), .takeover(let run), .podDeletion(let run, _): run
        case .scheduledTime, .start, .missingPing, .catchUp: nil
        }
    }

    /// Its age goes on when another thing that the same run owes takes its place.
    var identity: Work { if case .takeover = work { work } else { run.map(Work.kill) ?? work } }

    /// A wait that counts from when it is first seen, since the store does not say when a session
    /// ended.
    var allowance: Duration { if case .takeover = work { spec.flow.outageGrace } else { .zero } }

    var reason: Reason {
        let words = Reasons.overdue
        return switch work {
        case .scheduledTime(let key), .start(let key): words.start(key.instant, cause, job.name)
        case .kill(let run): words.kill(run, job.name)
        case .timeout(let run): words.timeout(run, job.name)
        case .takeover(let run): words.takeover(run)
        case .podDeletion(let run, let machine): words.podDeletion(run, machine, job.name)
        case .missingPing: words.missingPing()
        case .catchUp(let window): words.catchUp(window, cause)
        }
    }
}
