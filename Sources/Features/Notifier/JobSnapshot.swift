// What waits of one job, and whether any node may run it.

package import Gossip
internal import Messages
internal import Verdicts
package import Vocabulary

/// One job as a scan sees it; pure.
package struct JobSnapshot: Sendable {
    let key: ObjectKey
    let uid: UID
    /// `nil`: it cannot be read.
    let spec: JobSpec?
    private(set) var isPaused = false
    /// Since when anything of it could have started.
    package private(set) var due: Instant?
    /// The same without backfills and parts, which are meant to wait their turn.
    private(set) var overdue: Instant?
    /// Its first scheduled time without a verdict, unless it is paused.
    private(set) var unclaimed: Instant?
    /// The highest attempt among its waiting starts.
    private(set) var waitingAttempt = 0
    /// Whether an instant is unclaimed past its deadline.
    private(set) var isMissed = false
    private(set) var hasNode = true
    /// What keeps each node out, if all are.
    private(set) var obstacles: Reason?
    /// The trouble of a node that might have run it.
    private(set) var cause: Incident.Topic?

    /// Up to when its scheduled times have their verdicts.
    var cursor: Instant?
    /// Whether it is owed a failed run for a ping that has not come.
    var isPingMissing = false
    /// When that can next be the case.
    var pingDeadline: Instant?
    package var timers: TimerTrouble?

    /// A job that cannot be read.
    package init(unreadable record: ObjectRecord) {
        key = record.key
        uid = record.uid
        spec = nil
    }

    /// A job with those of its `starts` that wait.
    ///
    /// `unclaimed`: The first instant behind its cursor. `ping`: When it expects its next ping.
    /// `cooledAt`: When its cooldown ends.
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
        // Only a start by hand passes a pause.
        let free = starts.filter { [isPaused] in !isPaused || $0.cause.isByHand }
        let scheduled = isPaused ? [] : [unclaimed, ping].compactMap(\.self)
        func first(_ starts: [Trigger]) -> Instant? {
            let times = starts.map { $0.cause.isByHand ? $0.notBefore : max($0.notBefore, resumed) }
            return (scheduled + times).filter { $0 < now }.min()
        }
        due = first(free)
        overdue = first(free.filter { !$0.cause.waitsItsTurn })
        isMissed =
            !isPaused && unclaimed.map { $0.advanced(by: job.spec.startDeadline) < now } == true
    }

    /// The times at which it has to be checked again.
    var upcomingTimes: [UpcomingTimes.Entry] {
        [(unclaimed, true), (pingDeadline, false)].compactMap { time, isScheduled in
            time.map { .init(job: key, uid: uid, time: $0, isScheduled: isScheduled) }
        }
    }

    /// Finds out whether any of `members` may run it.
    package mutating func place(among members: [Member]) {
        guard let spec else { return }
        let placement = Placement(of: uid, spec, tenant: key.tenant, among: members)
        hasNode = !placement.able.isEmpty
        guard !hasNode else { return }
        obstacles = placement.whoNot
        let wanted = members.sorted { $0.name < $1.name }.filter {
            $0.role == .node && spec.selector.matches(name: $0.name, tags: $0.tags)
        }
        for node in wanted where cause == nil {
            cause = node.disability.map { Incident.Topic($0, node.name.text, in: key.tenant) }
        }
    }
}

extension Member {
    /// What is, or will soon be, told of a node that can start nothing.
    fileprivate var disability: Incident.Kind? {
        switch state {
        case .failed, .suspect: .nodeDown
        case .alive: flags[.runnerSilent] ? .runnerSilent : nil
        case .left: nil
        }
    }
}

extension Cause {
    fileprivate var isByHand: Bool { if case .manual = self { true } else { false } }

    var waitsItsTurn: Bool {
        switch self {
        case .backfill, .part: true
        case .timer, .schedule, .catchUp, .manual, .retry, .nodeLoss, .queued, .replacement, .after:
            false
        }
    }
}
