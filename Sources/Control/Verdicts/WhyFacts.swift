// What a verdict is told from.

package import LockLease
package import Vocabulary

/// All that is known of one instant of one job.
package struct WhyFacts: Sendable {
    /// How the instant stands to the job's schedule of the time.
    package enum Calling: Equatable, Sendable {
        case due
        /// Calendars took it out, or moved it away.
        case takenOut
        /// An edit took it off the schedule while it was waiting out its jitter.
        case withdrawn(editedAt: Instant)
        /// Nothing was due then.
        case notDue
        /// The job runs only by hand or by triggers.
        case noSchedule
    }

    /// The schedule in force at the instant.
    package struct Clock: Equatable, Sendable {
        package var schedule: String?
        package var zone: String
        package var words: String
        /// When an edit ended it; `nil`: it is the present one.
        package var until: Instant?
        /// Whether an older edit may have come in between that is not kept.
        package var isGuessed: Bool
        package var isPaused: Bool

        package init(
            schedule: String?,
            zone: String,
            words: String,
            until: Instant? = nil,
            isGuessed: Bool = false,
            isPaused: Bool = false
        ) {
            self.schedule = schedule
            self.zone = zone
            self.words = words
            self.until = until
            self.isGuessed = isGuessed
            self.isPaused = isPaused
        }
    }

    package var now: Instant
    package var at: Instant
    package var name: String
    package var job: Job
    package var createdAt: Instant
    /// The last edit, and by whom.
    package var updatedAt: Instant
    package var author: String
    package var isDeleted = false
    package var calling = Calling.due
    package var clock: Clock
    /// What the calendars in force then say of it.
    package var calendars: [Reason] = []
    /// The nearest instants around it that were or are due.
    package var before: Instant?
    package var after: Instant?
    /// The next one from now on, pauses left out.
    package var next: Instant?
    /// Every attempt at it, oldest first.
    package var runs: [RunRecord] = []
    package var skip: SkipRange?
    /// A run that was under way when the instant was skipped for overlap.
    package var rival: RunRecord?
    /// The oldest of its timers that is at a further attempt, and how the last one has ended.
    package var timerRetry: Reason?
    /// What was refused to its webhook, its pings or its app.
    package var refusals: [Reason] = []
    package var cursor: Instant?
    /// How many records of later runs there are, where nothing is known of this instant.
    package var newerRuns: Int?
    /// Whether it has no run, but may have had one in a backfill.
    package var mayBeBackfilled = false
    /// The id of the window that will catch it up, if a pause takes it out.
    package var window: String?
    /// Triggers that wait for this job.
    package var waiting: [Trigger] = []
    /// Sessions that are alive; an open run of any other is lost.
    package var living: Set<SessionID> = []
    /// The quotas of runs that its tenant has now, with their use.
    package var quotas: [Reason] = []
    /// Of a job that follows others: its first job, and whether that has begun this instant.
    package var first: (name: String, hasBegun: Bool)?
    package var step: FlowStep?
    /// What the Pod of its open run waits for.
    package var podWait: Reason?
    /// How full its pool is.
    package var pool: Reason?
    /// What keeps all nodes from a start of it that is due.
    package var blocker: Blocker?
    /// Its timers, if it takes any and the question names no time.
    package var timers: TimerSummary.Job?
    /// What those of them wait for that are due.
    package var timerWait: Reason?
    package var placement = Placement([])
}

extension WhyFacts {
    /// What the job itself tells; the rest is filled in as it is found.
    package init(
        of record: ObjectRecord,
        _ job: Job,
        at instant: Instant,
        by clock: Clock,
        now: Instant
    ) {
        (self.now, at, name, self.job, self.clock) = (now, instant, record.key.name, job, clock)
        (createdAt, updatedAt) = (record.createdAt, record.updatedAt)
        (author, isDeleted) = (record.author, record.isDeleted)
    }
}
