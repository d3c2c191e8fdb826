// Until when each task may go on if this node loses the store.

internal import LockLease
internal import Runner
internal import Scheduler
internal import Vocabulary

/// Keeps ``RunOrder/successorAt`` of this node's open runs up to date.
///
/// A successor is a run that must not overlap with the task. The forecast has everything that the
/// cluster would start by itself after a takeover. It cannot have what somebody asks for after this
/// node has been cut off.
struct SuccessorForecast: Sendable {
    /// Which runs a task must not overlap with.
    private enum Exclusion {
        case nothing
        /// A repetition, or the next run in a pool. Another node can also watch a Pod at once.
        case whatFollowsTakeover
        /// The job's other runs. `queues`: A time that meets the run waits instead of being skipped.
        case ownJob(queues: Bool)
        /// The job's other runs, which begin with the first job of its chain.
        case chain(first: UID)

        init(of grant: Grant, _ spec: JobSpec) {
            if case .approval = spec.task {
                self = .nothing
            } else if spec.nodeLoss != .lost || spec.flow.pool != nil || spec.pod != nil {
                self = .whatFollowsTakeover
            } else if spec.isFollower {
                self = grant.firstJob.map(Self.chain) ?? .whatFollowsTakeover
            } else if grant.cause.timer != nil || spec.overlap == .allow(limit: nil) {
                self = spec.flow.isSerial ? .ownJob(queues: true) : .nothing
            } else {
                self = .ownJob(queues: spec.overlap == .queue || spec.overlap == .replace)
            }
        }
    }

    private struct Entry {
        let grant: Grant
        var exclusion: Exclusion
        /// The job's times up to here had their verdicts when the run began.
        let cursorAtStart: Instant
        var successorAt: Instant
    }

    private var entries: [RunID: Entry] = [:]
    /// How many starts of each job wait; `nil` until the store has said so.
    private var waiting: [UID: Int]?
    /// Starts that were the only one of their job, and may be running here by now.
    private var due: Set<RunKey> = []

    /// Follows a run that is about to start, and answers when its successor could begin.
    mutating func add(
        _ order: RunOrder,
        by scheduler: inout SchedulerMachine,
        at now: Instant
    ) -> Instant {
        var entry = entry(of: order, cursor: scheduler.cursor(of: order.grant.key.job, at: now))
        entry.successorAt = forecast(for: entry, &scheduler, now) ?? .epoch
        entries[order.grant.run] = entry
        return entry.successorAt
    }

    /// Follows a run that a former life of this node has started.
    mutating func adopt(_ order: RunOrder) {
        entries[order.grant.run] = entry(of: order, cursor: nil)
    }

    mutating func remove(_ run: RunID) { entries[run] = nil }

    /// Answers whether `event` calls for ``revise(by:at:)``.
    mutating func learn(from event: DispatchMachine.Event) -> Bool {
        switch event {
        case .triggers(let triggers, let counts):
            waiting = counts
            due = Set(triggers.filter { !$0.cause.isPart && counts[$0.key.job] == 1 }.map(\.key))
        case .heard(.put(let jobs)):
            let runsByJob = Dictionary(grouping: entries.values.map(\.grant), by: \.key.job)
            for edited in jobs {
                for grant in runsByJob[edited.uid] ?? [] {
                    entries[grant.run]?.exclusion = Exclusion(of: grant, edited.job.spec)
                }
            }
        case .trusted, .heard(.calendars): break
        case _: return false
        }
        return true
    }

    /// Forecasts anew, and answers the runs for which that has changed anything.
    mutating func revise(
        by scheduler: inout SchedulerMachine,
        at now: Instant
    ) -> [(RunID, Instant)] {
        var changes: [(RunID, Instant)] = []
        for (run, entry) in entries {
            if let time = forecast(for: entry, &scheduler, now), time != entry.successorAt {
                changes.append((run, time))
            }
        }
        for (run, time) in changes { entries[run]?.successorAt = time }
        return changes.sorted { $0.0 < $1.0 }
    }

    private func entry(of order: RunOrder, cursor: Instant?) -> Entry {
        Entry(
            grant: order.grant,
            exclusion: Exclusion(of: order.grant, order.spec),
            cursorAtStart: cursor ?? order.grant.key.instant,
            successorAt: order.successorAt
        )
    }

    /// `nil` if this node knows too little, as it does just after its start.
    private func forecast(
        for entry: Entry,
        _ scheduler: inout SchedulerMachine,
        _ now: Instant
    ) -> Instant? {
        let key = entry.grant.key
        var scheduled = key.job
        var after = key.instant
        switch entry.exclusion {
        case .nothing: return .endOfTime
        case .whatFollowsTakeover: return .epoch
        case .chain(let first): scheduled = first
        // A cursor that has left starts waiting may be known here before those starts are.
        case .ownJob where entry.grant.cause == .catchUp: break
        case .ownJob(queues: true): after = entry.cursorAtStart
        case .ownJob:
            after = max(entry.cursorAtStart, scheduler.cursor(of: key.job, at: now) ?? .epoch)
        }
        guard let waiting else { return nil }
        let hasOtherStart = waiting[key.job] != nil && !due.contains(key)
        if hasOtherStart || scheduled != key.job && waiting[scheduled] != nil { return .epoch }
        return scheduler.nextTime(of: scheduled, after: after)
    }
}
