package import Vocabulary
internal import Messages

/// An action that Rota should already have performed, such as starting or killing a run.
package struct Obligation: Sendable {
    /// The expected action, which also identifies the obligation from one health scan to the next.
    package enum Work: Hashable, Sendable {
        /// Run or skip a scheduled time.
        case scheduledTime(RunKey)
        /// Begin a retry, a downstream job, a shard or another waiting start.
        case start(RunKey)
        case kill(RunID)
        case timeout(RunID)
        /// Close the run of a node that is gone.
        case takeover(RunID)
        /// Complete the deletion of a Pod that Kubernetes is terminating.
        case podDeletion(RunID, machine: String)
        /// Complete a request about a Pod, which keeps failing.
        case podRequest(RunID, error: String)
        /// Record a failed run for a job whose pings have stopped.
        case missingPing(UID)
        /// Receive the first ping of a job, which was due at this time.
        case firstPing(UID, Instant)
        /// Start the runs that were missed during a maintenance window.
        case catchUp(window: String)
        /// Drain an outbox whose job is paused, while its application goes on writing rows.
        case pausedOutbox(UID)

        /// The groups of work; a scan keeps only a sample of the obligations in each group.
        enum Kind { case scheduledTime, start, run, ping, catchUp, outbox }

        var kind: Kind {
            switch self {
            case .scheduledTime: .scheduledTime
            case .start: .start
            case .kill, .timeout, .takeover, .podDeletion, .podRequest: .run
            case .missingPing, .firstPing: .ping
            case .catchUp: .catchUp
            case .pausedOutbox: .outbox
            }
        }
    }

    package let work: Work
    package let job: ObjectKey
    let uid: UID
    let spec: JobSpec
    /// The reason for the delay, if known.
    var cause: Reason?
    /// Whether the wait is intentional, which neither opens an incident nor closes an open one.
    package internal(set) var isExcused = false
    /// The scheduled time that the work belongs to, if any.
    private(set) var time: Instant?

    package init(_ work: Work, of job: ObjectKey, uid: UID, _ spec: JobSpec, cause: Reason? = nil) {
        self.work = work
        self.job = job
        self.uid = uid
        self.spec = spec
        self.cause = cause
        if case .scheduledTime(let key) = work { time = key.scheduledTime }
        if case .start(let key) = work { time = key.scheduledTime }
    }

    /// Creates the obligation that the unfinished `run` had missed by `cutoff`, if any.
    ///
    /// `editedAt` is when `spec` was written; an earlier run may have had a longer timeout.
    package init?(
        ofOpen run: RunRecord,
        _ spec: JobSpec,
        editedAt: Instant,
        isOrphaned: Bool,
        stuckOn machine: String? = nil,
        blockedBy error: String? = nil,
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
        } else if let error {
            work = .podRequest(run.id, error: error)
        } else if let kill = run.kill, kill.requestedAt + (kill.grace ?? grace) <= cutoff {
            work = .kill(run.id)
        } else if let timeout, max(run.claimedAt, editedAt) + (timeout + grace) <= cutoff {
            work = .timeout(run.id)
        } else {
            return nil
        }
        self.init(work, of: run.name, uid: run.key.job, spec)
        time = run.key.scheduledTime
    }

    var run: RunID? {
        switch work {
        case .kill(let run), .timeout(let run), .takeover(let run), .podDeletion(let run, _): run
        case .podRequest(let run, _): run
        case .scheduledTime, .start, .missingPing, .firstPing, .catchUp, .pausedOutbox: nil
        }
    }

    /// The key for tracking time overdue; a run's kill, timeout and Pod requests share one.
    var identity: Work { if case .takeover = work { work } else { run.map(Work.kill) ?? work } }

    /// How much longer than usual this work may stay undone before it raises an incident.
    ///
    /// Only a takeover gets any: the job's outage grace, counted from the first scan that finds it,
    /// since the store does not record when the node's session ended.
    var allowance: Duration { if case .takeover = work { spec.flow.outageGrace } else { .zero } }

    var reason: Reason {
        let texts = Reasons.overdue
        return switch work {
        case .scheduledTime(let key), .start(let key):
            texts.start(key.scheduledTime, cause, job.name)
        case .kill(let run): texts.kill(run, job.name, time, spec.task.app)
        case .timeout(let run): texts.timeout(run, job.name, time, spec.task.app)
        case .takeover(let run): texts.takeover(run)
        case .podDeletion(let run, let machine): texts.podDeletion(run, machine, job.name, time)
        case .podRequest(let run, let error): texts.podRequest(run, error, job.name, time)
        case .pausedOutbox: texts.pausedOutbox(job.name)
        case .missingPing: texts.missingPing()
        case .firstPing(_, let due): texts.firstPing(due)
        case .catchUp(let window): texts.catchUp(window, cause)
        }
    }
}
