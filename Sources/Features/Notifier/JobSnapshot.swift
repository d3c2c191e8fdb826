// A job's pending work, and whether any node may run it.

package import Gossip
internal import Messages
internal import Verdicts
package import Vocabulary

/// The state of one job at the time of a periodic health scan; performs no I/O.
package struct JobSnapshot: Sendable {
    /// Pending work; a retry or a job in a chain can start only after its scheduled time.
    typealias Wait = (since: Instant, scheduledTime: Instant)

    let key: ObjectKey
    let uid: UID
    /// The job's spec, or `nil` if it is unreadable.
    let spec: JobSpec?
    private(set) var isPaused = false
    /// The earliest time at which any of the job's pending work could have started.
    package var due: Instant? { longestWait?.since }
    private(set) var longestWait: Wait?
    /// Like `longestWait`, but excluding backfills and shards, which are expected to queue.
    private(set) var overdue: Wait?
    /// The first scheduled time that was neither run nor skipped; `nil` if the job is paused.
    private(set) var unclaimed: Instant?
    /// The highest attempt among its waiting starts.
    private(set) var waitingAttempt = 0
    /// Whether a scheduled time is still unclaimed after its start deadline.
    private(set) var isMissed = false
    private(set) var hasNode = true
    /// The reason each node cannot run the job, if none can.
    private(set) var ineligibility: Reason?
    /// The node problem, if any, that explains why no node can run the job.
    private(set) var cause: Incident.Topic?

    /// The time up to which all scheduled times were run or skipped.
    var cursor: Instant?
    /// Whether an external job's check-in (ping) is overdue, but not yet recorded as a failed run.
    var isPingMissing = false
    /// The next time at which a ping can become missing.
    var pingDeadline: Instant?
    /// The problem with the job's timers (one-off delayed starts), if there is one.
    package var timers: TimerIncident?

    /// A job that cannot be read.
    package init(unreadable record: ObjectRecord) {
        key = record.key
        uid = record.uid
        spec = nil
    }

    /// Creates a snapshot of a job and its waiting `starts`.
    ///
    /// `unclaimed` is the first scheduled time after the cursor, `ping` is when the next ping is
    /// expected, and `cooledAt` is when the cooldown ends.
    package init(
        _ key: ObjectKey,
        uid: UID,
        _ job: Job,
        unclaimed: Instant?,
        ping: Instant? = nil,
        cooledAt: Instant = .epoch,
        starts: [Trigger],
        at now: Instant
    ) {
        self.key = key
        self.uid = uid
        spec = job.spec
        isPaused = job.isPaused(at: now)
        self.unclaimed = isPaused ? nil : unclaimed
        waitingAttempt = starts.map(\.key.attempt).max() ?? 0
        let resumed = max(cooledAt, job.pauseEnd(by: now) ?? .epoch)
        // Only manual starts run during a pause.
        let free = starts.filter { [isPaused] in !isPaused || $0.cause.isManual }
        let scheduled = isPaused ? [] : [unclaimed, ping].compactMap(\.self)
        func first(_ starts: [Trigger]) -> Wait? {
            var waits: [Wait] = scheduled.map { ($0, $0) }
            for start in starts {
                let since = start.cause.isManual ? start.notBefore : max(start.notBefore, resumed)
                waits.append((since, start.key.scheduledTime))
            }
            return waits.filter { $0.since < now }.min { $0.since < $1.since }
        }
        longestWait = first(free)
        overdue = first(free.filter { !$0.cause.isExpectedToQueue })
        isMissed =
            !isPaused && unclaimed.map { $0 + job.spec.startDeadline < now } == true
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

    /// Determines whether any of `members` may run the job.
    package mutating func checkPlacement(among members: [Member]) {
        guard let spec else { return }
        let placement = Placement(of: uid, spec, tenant: key.tenant, among: members)
        hasNode = !placement.eligible.isEmpty
        guard !hasNode else { return }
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
}

extension Member {
    /// The kind of incident that is or will soon be raised, if the node cannot start runs.
    fileprivate var blockingIncidentKind: Incident.Kind? {
        switch state {
        case .failed, .suspect: .nodeDown
        case .alive: flags[.runnerUnresponsive] ? .runnerSilent : nil
        case .left: nil
        }
    }
}

extension Cause {
    fileprivate var isManual: Bool { if case .manual = self { true } else { false } }

    var isExpectedToQueue: Bool { isBackfill || isShard }
}
