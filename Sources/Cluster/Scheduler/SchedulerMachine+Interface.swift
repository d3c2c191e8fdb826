// The events and actions of the scheduler's core.

package import CronEval
package import LockLease
package import Vocabulary

/// A reading of both clocks: wall time for schedules, monotonic time for delays and timeouts.
package struct Moment: Equatable, Sendable {
    package var wall: Instant
    package var monotonic: MonotonicInstant

    package init(wall: Instant, monotonic: MonotonicInstant) {
        self.wall = wall
        self.monotonic = monotonic
    }
}

/// A job as the scheduler needs it.
package struct JobEntry: Equatable, Sendable {
    package var uid: UID
    package var name: ObjectKey
    package var revision: Revision
    package var job: Job
    /// When the job was created; only later scheduled times can be due.
    package var createdAt: Instant

    package init(uid: UID, name: ObjectKey, revision: Revision, job: Job, createdAt: Instant) {
        self.uid = uid
        self.name = name
        self.revision = revision
        self.job = job
        self.createdAt = createdAt
    }
}

/// One page of the full job list, with only the fields that the index holds.
package struct JobPage: Equatable, Sendable {
    package struct Row: Equatable, Sendable {
        package var uid: UIDBits
        /// The zero-based index among the outlines of this page and all earlier ones.
        package var outline: Int
        package var revision: Revision
        /// When the job was created; only later scheduled times can be due.
        package var createdAt: Instant

        package init(uid: UIDBits, outline: Int, revision: Revision, createdAt: Instant) {
            self.uid = uid
            self.outline = outline
            self.revision = revision
            self.createdAt = createdAt
        }
    }

    /// The distinct scheduling settings (outlines) that first appear on this page.
    package var outlines: [JobOutline]
    package var rows: [Row]
    /// Jobs whose uid is not 32 hexadecimal digits, and so does not fit into a row.
    package var others: [JobEntry]
    /// About how many jobs the whole list has.
    package var total: Int
    package var isFirst: Bool
    /// Whether this is the last page, after which jobs that were on no page are removed.
    package var isLast: Bool

    package init(
        outlines: [JobOutline],
        rows: [Row],
        others: [JobEntry] = [],
        total: Int,
        isFirst: Bool,
        isLast: Bool
    ) {
        self.outlines = outlines
        self.rows = rows
        self.others = others
        self.total = total
        self.isFirst = isFirst
        self.isLast = isLast
    }
}

/// A calendar as the scheduler needs it.
package struct CalendarEntry: Equatable, Sendable {
    package var name: ObjectKey
    package var revision: Revision
    /// The digest of the calendar's body, which claims include.
    package var digest: Digest
    package var calendar: DatedCalendar

    package init(name: ObjectKey, revision: Revision, digest: Digest, calendar: DatedCalendar) {
        self.name = name
        self.revision = revision
        self.digest = digest
        self.calendar = calendar
    }
}

/// A report that a job group's runs up to `through` are claimed, skipped or left to other nodes.
package struct VirtualShardProgressReport: Hashable, Sendable {
    package let shard: VirtualShard
    package let through: Instant

    package init(shard: VirtualShard, through: Instant) {
        self.shard = shard
        self.through = through
    }
}

package enum SchedulerEvent: Equatable, Sendable {
    /// Jobs that are new or changed; an older revision than the known one is ignored.
    case put([JobEntry])
    case removed([UID])
    /// One page of the full job list; other changes may arrive between pages.
    case load(JobPage)
    /// Calendars that are new or changed; an older revision than the known one is ignored.
    case calendars([CalendarEntry])
    /// The calendars of a full load, which replace any that differ, even at a newer revision.
    case loadCalendars([CalendarEntry])
    case calendarsRemoved([ObjectKey])
    /// The zones of the catalog have new rules.
    case zonesRenewed
    /// Alive members, this node included.
    case members([Candidate])
    /// This node may rely on its store session until then; `nil` if it has no session.
    case trusted(until: MonotonicInstant?)
    /// The number of additional runs this node can take.
    case slots(free: Int)
    /// The free capacity of the workers that poll this node, after deducting the runs started.
    case workers([WorkerSlots])
    /// The pending starts that no schedule caused, such as retries and manual starts.
    case pendingStarts([PendingStart])
    /// The stored cursors: for each job, the time up to which all runs are claimed or skipped.
    case cursors([UID: Instant])
    case cursorsUnavailable([UID])
    case claimed(RequestID, [ClaimOutcome])
    /// This attempt to send the claim definitely had no effect.
    case claimRefused(RequestID)
    /// The claim may have happened: the same request is sent again.
    case claimUnknown(RequestID)
    /// The caller cannot read these jobs' definitions, and leaves them out of the claim.
    ///
    /// The caller must report this only once, before the claim reaches the store.
    case withdrawn(RequestID, [UID])
    /// The store has refused these jobs of a claim, whose other outcomes follow.
    case setAside(RequestID, [UID])
    /// Another node reports that all due runs of these job groups are claimed or skipped.
    case settled([VirtualShardProgressReport])
    /// A node has no slot for the runs in these reports, so the next node may claim at once.
    case passed([VirtualShardProgressReport], by: NodeName)
    /// The nodes on which jobs last ran, as reported by peers or the store.
    case ran([LastNode])
    /// A wake-up asked for earlier, or a stale one.
    case deadlineReached
}

/// An action for the shell, which is the code that does the scheduler's I/O.
package enum SchedulerAction: Equatable, Sendable {
    case claim(RequestID, [ClaimItem])
    /// Start the claimed run, if the session is still valid and the job's digest matches.
    case start(Grant)
    case readCursors([UID])
    /// Notify the other nodes that all due runs of these job groups are claimed or skipped.
    case settle([VirtualShardProgressReport])
    /// Notify the other nodes that this node has no slot for the runs in these reports.
    case pass([VirtualShardProgressReport])
    /// Notify the other nodes where jobs with a sticky route have started.
    case ran([LastNode])
    /// Ask to be woken at this wall time, with ``SchedulerEvent/deadlineReached``.
    case wake(at: Instant)
    /// Reread these jobs from the store, because this node's copies are out of date.
    case refresh([UID])
}
