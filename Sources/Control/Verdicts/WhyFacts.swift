package import LockLease
internal import Manifests
package import Vocabulary
internal import Operations

/// Everything known about one scheduled time of one job, from which `rota why` explains it.
package struct WhyFacts: Sendable {
    /// How the time relates to the schedule that the job had then.
    package enum DueStatus: Equatable, Sendable {
        case due
        /// A calendar excluded or moved the time.
        case excluded
        /// An edit took it off the schedule while it was waiting out its jitter.
        case withdrawn(editedAt: Instant)
        case notDue
        /// The job runs only manually or by pending starts.
        case noSchedule
    }

    /// The schedule in effect at the time in question.
    package struct EffectiveSchedule: Equatable, Sendable {
        package var schedule: String?
        package var zone: String
        package var summary: String
        /// The time when an edit replaced this schedule, or `nil` if it is current.
        package var until: Instant?
        /// Whether the schedule may be wrong, as the retained edits do not reach back this far.
        package var isGuessed = false
        package var isPaused = false
    }

    package var now: Instant
    /// The scheduled time in question.
    package var at: Instant
    package var name: String
    package var job: Job
    package var createdAt: Instant
    /// The time and author of the last edit.
    package var updatedAt: Instant
    package var author: String
    package var isDeleted = false
    package var dueStatus = DueStatus.due
    package var effective: EffectiveSchedule
    /// How the calendars then in effect treat the time.
    package var calendars: [Reason] = []
    /// The nearest scheduled times before and after `at`.
    package var before: Instant?
    package var after: Instant?
    /// The next scheduled time from now that is not paused.
    package var next: Instant?
    /// All attempts for the scheduled time, oldest first.
    package var runs: [RunRecord] = []
    package var skip: SkipRange?
    /// The run in progress that caused a skip for overlap.
    package var overlappingRun: RunRecord?
    /// Describes the job's oldest timer that is being retried, and how its last attempt ended.
    package var timerRetry: Reason?
    package var timerFailures = TimerFailureCounts()
    /// The counts of the requests to the job's webhook, followed by the newest reasons.
    package var deliveries: [Reason] = []
    /// The refused requests to the job's webhook, pings or app.
    package var refusals: [Reason] = []
    /// The time up to which all of the job's scheduled times have been run or skipped.
    package var cursor: Instant?
    /// How many later runs are on record, to tell if this one was pruned; `nil` if it has a record.
    package var newerRuns: Int?
    /// Whether the time has no run record, but may have run in a backfill.
    package var mayBeBackfilled = false
    /// The id of the maintenance window that will catch up this time if a pause skips it.
    package var window: String?
    /// The job's pending starts.
    package var waiting: [PendingStart] = []
    /// The job's runs in progress, if it has pending starts.
    package var openRuns: [RunRecord] = []
    /// The unfinished work of the job's chain, if it is in one.
    package var chain: ChainState?
    /// The sessions of live nodes; an open run under any other session is lost.
    package var liveSessions: Set<SessionID> = []
    /// The tenant's current run quotas, with their usage.
    package var quotas: [Reason] = []
    /// For a downstream job, its chain's first job, and whether that ran or will run this time.
    package var chainRoot: (name: String, isExpected: Bool)?
    /// For a downstream job, why its chain's first job skipped this time.
    package var chainSkip: SkipReason?
    /// Whether the caller may learn that reason; an app's token may read only the app's own jobs.
    package var mayReadFirstJob = true
    /// The job's progress in its chain for this scheduled time.
    package var step: FlowStep?
    /// The reason why the open run's Pod is waiting.
    package var podWait: Reason?
    /// The usage of the job's pool.
    package var pool: Reason?
    /// The runs that hold the slots of that pool, oldest first, if the job has to wait.
    package var poolHolders: [RunRecord] = []
    /// What decides whether the job's work can start now; `nil` if it is deleted.
    package var waits: JobWaits?
    /// The job's timer summary, if it takes timers and the query names no time.
    package var timers: TimerSummary.Job?
    package var placement = Placement([])
}

extension WhyFacts {
    /// Whether a job that has handled its times up to `cursor` has yet to claim this one.
    package func isUnclaimed(after cursor: Instant?) -> Bool {
        dueStatus == .due && !effective.isPaused && at > (cursor ?? .startOfTime)
    }

    /// The pending start for the time in question.
    var start: PendingStart? { waiting.first { $0.key.scheduledTime == at } }

    /// Why the time in question has not started: its pending start's reason, if it has one.
    var diagnosis: Diagnosis? {
        waits?.diagnosis(of: start.map { .start($0) } ?? .scheduledTime(at))
    }

    /// The job's oldest run for another time, if its overlap policy allows no further one.
    var blockingRun: RunRecord? {
        guard diagnosis?.obstacle == .refused(.overlap) else { return nil }
        return openRuns.filter { $0.key.scheduledTime != at }.min { $0.id < $1.id }
    }

    /// Says that the job's times are decided far into the future, if they are.
    var decidedAhead: Reason? {
        cursor.flatMap { job.decided(by: $0, aheadOf: now) }.map {
            Reasons.warnings.decidedAhead($0, name)
        }
    }

    /// Sets ``overlappingRun`` to a run that was running at the time, or else waiting to start.
    package mutating func findOverlappingRun(among runs: some Sequence<RunRecord>) {
        let (time, isPooled) = (at, job.spec.flow.pool != nil)
        let unfinished = runs.filter { run in
            let hadFinished = run.finishedAt.map { $0 <= time } ?? false
            return run.key.scheduledTime < time && !hadFinished
        }.sorted { $0.id > $1.id }
        // A run claimed after `time` counts as having waited then if it was claimed within a
        // minute, or if it was a scheduled run of a job with a pool.
        overlappingRun =
            unfinished.first { $0.claimedAt <= time }
            ?? unfinished.first {
                $0.claimedAt <= time + .seconds(60) || isPooled && $0.cause.isOfSchedule
            }
    }

    /// Initializes the facts that come from the job itself; the rest are filled in later.
    package init(
        of record: ObjectRecord,
        _ job: Job,
        at time: Instant,
        by effective: EffectiveSchedule,
        now: Instant
    ) {
        (self.now, at, name) = (now, time, record.key.name)
        (self.job, self.effective) = (job, effective)
        (createdAt, updatedAt) = (record.createdAt, record.updatedAt)
        (author, isDeleted) = (record.author, record.isDeleted)
    }
}
