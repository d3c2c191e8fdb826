// A job's waiting work, as one health scan has found it.

package import Gossip
internal import LockLease
internal import Messages
internal import Operations
package import Verdicts
package import Vocabulary

/// The state of one job at the time of a periodic health scan; performs no I/O.
package struct JobSnapshot: Sendable {
    let key: ObjectKey
    let uid: UID
    /// The job's spec, or `nil` if it is unreadable.
    let spec: JobSpec?
    private(set) var isPaused = false
    /// Why each kind of due work has not started, longest waiting first.
    package private(set) var waits: [Diagnosis] = []
    /// Whether any node may run the job; assumed unless work waits or the job has an incident.
    private(set) var hasNode = true
    /// The reason each node cannot run the job, if none can.
    private(set) var ineligibility: Reason?
    /// The node problem, if any, that explains why no node can run the job.
    private(set) var cause: Incident.Topic?
    /// The latest time that a clock has written for the job while it was ahead, if any.
    var aheadUntil: Instant?

    /// The first scheduled time that was neither run nor skipped; `nil` if the job is paused.
    var unclaimed: Instant?
    /// The highest attempt among its first waiting starts.
    private(set) var waitingAttempt = 0
    /// The ping that is overdue, unless a failed run has recorded that.
    var missingPing: Obligation.Work?
    /// The next time at which a ping can become missing.
    var pingDeadline: Instant?
    /// The problem with the job's timers, if there is one.
    package var timers: TimerIncident?
    /// How the job's timers have fared since their problem was last seen, if it is over.
    var timersAfterProblem = TimerIncident.Outcome.succeeded

    package init(unreadable record: ObjectRecord) {
        key = record.key
        uid = record.uid
        spec = nil
    }

    /// Creates a snapshot of a job for which nothing waits.
    package init(_ key: ObjectKey, uid: UID, _ job: Job, at now: Instant) {
        self.key = key
        self.uid = uid
        spec = job.spec
        isPaused = job.isPaused(at: now)
    }

    /// Records why the job's pending starts and its `other` work have not begun.
    package mutating func record(_ facts: JobWaits, with other: [Diagnosis.Work] = []) {
        waits = facts.due(with: other)
        waitingAttempt = facts.store.starts.map(\.pendingStart.key.attempt).max() ?? 0
        for start in facts.store.starts.map(\.pendingStart)
        where start.isAhead(of: facts.now, facts.job.spec) {
            aheadUntil = max(start.notBefore, aheadUntil ?? .epoch)
        }
        if !waits.isEmpty { record(facts.placement, among: facts.nodes.members) }
    }

    /// Records whether any node may run the job.
    package mutating func record(_ placement: Placement, among members: [Member]) {
        hasNode = !placement.eligible.isEmpty
        guard !hasNode, let spec else { return }
        ineligibility = placement.ineligibleSummary
        let wanted = members.sorted { $0.name < $1.name }.filter {
            $0.role == .node && spec.selector.matches(name: $0.name, tags: $0.tags)
        }
        for node in wanted where cause == nil {
            cause = node.blockingIncidentKind.map {
                Incident.Topic($0, node.name.text, in: key.tenant)
            }
        }
    }

    /// The longest wait, except for those of backfills and shards, which are expected to queue.
    var lateWait: Diagnosis? { waits.first { $0.start?.cause.isExpectedToQueue != true } }

    /// The scheduled times and starts that have waited since `cutoff`, as overdue work.
    package func obligations(by cutoff: Instant) -> [Obligation] {
        waits.filter { $0.since <= cutoff }.compactMap { wait in
            let work: Obligation.Work
            switch wait.work {
            case .scheduledTime(let time):
                work = .scheduledTime(RunKey(job: uid, scheduledTime: time))
            case .start(let start): work = .start(start.key)
            case .timers, .ping: return nil
            }
            var found = obligation(work, cause: wait.reason)
            found?.isExcused = wait.isExpected
            return found
        }
    }

    /// The times at which the job must be checked again.
    var upcomingTimes: [UpcomingTimes.Entry] {
        [(unclaimed, true), (pingDeadline, false)].compactMap { time, isScheduled in
            time.map { .init(job: key, uid: uid, time: $0, isScheduled: isScheduled) }
        }
    }

    /// Describes overdue `work` of this job; `nil` if the job is unreadable.
    func obligation(_ work: Obligation.Work, cause: Reason? = nil) -> Obligation? {
        spec.map { Obligation(work, of: key, uid: uid, $0, cause: cause) }
    }
}

extension Member {
    /// The kind of incident that is or will soon be raised, if the node cannot start runs.
    fileprivate var blockingIncidentKind: Incident.Kind? {
        switch state {
        case .failed, .suspect: .nodeDown
        case .alive where flags[.runnerUnresponsive]: .runnerSilent
        case .alive where flags[.cannotStart]: .checkFailed
        case .alive, .left: nil
        }
    }
}
