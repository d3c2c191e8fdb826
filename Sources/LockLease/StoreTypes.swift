// The request and response types of the store.

package import Vocabulary

/// A store's id and the position that its history has reached.
package struct StoreIdentity: Equatable, Sendable {
    /// A random id, chosen when the store was created.
    package let id: String
    package let schema: Int
    package let head: Position
    /// The number of writes so far; if it decreases, the store has lost history.
    package let writes: Int64
    /// The store's clock, where it has one.
    package let clock: Instant?

    package init(id: String, schema: Int, head: Position, writes: Int64, clock: Instant?) {
        self.id = id
        self.schema = schema
        self.head = head
        self.writes = writes
        self.clock = clock
    }
}

/// Counters that advance when the store has something new to read.
package struct StorePulse: Equatable, Sendable {
    package let head: Position
    /// Advances whenever a pending start is added or unblocked.
    package let pendingStarts: Int64
    /// Advances with every kill order.
    package let kills: Int64

    package init(head: Position, pendingStarts: Int64, kills: Int64) {
        self.head = head
        self.pendingStarts = pendingStarts
        self.kills = kills
    }
}

/// The node process that opens a session.
package struct NodeIdentity: Equatable, Sendable {
    package let name: NodeName
    /// The value of `/proc/sys/kernel/random/boot_id`; if it changes, every old process is gone.
    package let bootID: String
    package let processID: Int32
    /// Where this node serves HTTP, as `host:port`.
    package let address: String

    package init(name: NodeName, bootID: String, processID: Int32, address: String) {
        self.name = name
        self.bootID = bootID
        self.processID = processID
        self.address = address
    }
}

/// A node's lease in the store; `beat` counts its renewals, which must come within `term`.
package struct SessionView: Equatable, Sendable {
    package let id: SessionID
    package let node: NodeIdentity
    package internal(set) var beat: Beat
    package let term: Duration
    package var isLive: Bool
    /// Whether the session's process is certainly gone; only a single-host store can detect this.
    package var isGone: Bool
    package var openRuns: Int

    package init(
        id: SessionID,
        node: NodeIdentity,
        beat: Beat,
        term: Duration,
        isLive: Bool,
        isGone: Bool,
        openRuns: Int
    ) {
        self.id = id
        self.node = node
        self.beat = beat
        self.term = term
        self.isLive = isLive
        self.isGone = isGone
        self.openRuns = openRuns
    }
}

package struct Renewal: Equatable, Sendable {
    package let beat: Beat
    package let head: Position
    /// ``StoreIdentity/writes`` after the renewal.
    package let writes: Int64
    /// The kill orders for this session's open runs: the reliable fallback for gossip's fast path.
    package let kills: [KillOrder]

    package init(beat: Beat, head: Position, writes: Int64, kills: [KillOrder]) {
        self.beat = beat
        self.head = head
        self.writes = writes
        self.kills = kills
    }
}

/// What an edit expects to find.
package enum EditExpectation: Equatable, Sendable, CustomStringConvertible {
    /// No live object has this key.
    case absent
    case version(Version)
    case any
    /// No live object has this key, and the job `from`, which is being renamed, has this version.
    case renaming(from: String, Version)

    package var description: String {
        switch self {
        case .absent: "it not to exist"
        case .renaming(let name, let version): "version \(version) of \(name)"
        case .version(let version): "version \(version)"
        case .any: "it to exist"
        }
    }
}

/// One change to one object.
package struct ObjectEdit: Equatable, Sendable {
    package enum Change: Equatable, Sendable {
        /// Writes canonical JSON and, for a job, the settings that the store enforces.
        case put(body: [UInt8], policy: ClaimPolicy?)
        case delete
    }

    package let key: ObjectKey
    package let expecting: EditExpectation
    /// The uid for a new object; an existing object keeps its own.
    package let uid: UID
    package let change: Change
    /// For a restore, the object's state in the original cluster; `nil` for any other edit.
    var origin: ObjectOrigin?
    /// For a job whose cursor is ahead of the clock, how the edit moves it back.
    package var reopening: Reopening?

    package init(key: ObjectKey, expecting: EditExpectation, uid: UID, change: Change) {
        self.key = key
        self.expecting = expecting
        self.uid = uid
        self.change = change
    }
}

/// The job settings that the store uses to decide claims, finishes and takeovers.
package struct ClaimPolicy: Equatable, Sendable {
    /// The node loss policy of pings and approvals, which do no work and are safe to repeat.
    private static let alwaysRepeated = NodeLossPolicy.retry(limit: 100)

    package var isEnabled: Bool
    package var overlap: OverlapPolicy
    package var retries: RetryPolicy
    package var nodeLoss: NodeLossPolicy
    package var keep: Retention
    package var flow: JobFlow?

    package init(
        isEnabled: Bool,
        overlap: OverlapPolicy = .forbid,
        retries: RetryPolicy = RetryPolicy(),
        nodeLoss: NodeLossPolicy = .lost,
        keep: Retention = Retention()
    ) {
        self.isEnabled = isEnabled
        self.overlap = overlap
        self.retries = retries
        self.nodeLoss = nodeLoss
        self.keep = keep
    }

    package init(_ job: Job) {
        // A timed pause expires by itself, so only an indefinite one disables the job.
        isEnabled = job.pause == nil || job.pause?.until != nil
        overlap = job.spec.overlap
        retries = job.spec.retries
        nodeLoss = job.spec.nodeLoss
        keep = job.spec.keep
        flow = JobFlow(job)
        // A rejected approval is not retried, but one whose node was lost can safely wait again.
        // Pings are queued, so that each is recorded once, in order.
        if case .ping = job.spec.task {
            (overlap, retries, nodeLoss) = (.queue, RetryPolicy(), Self.alwaysRepeated)
        }
        if case .approval = job.spec.task {
            (retries, nodeLoss) = (RetryPolicy(), Self.alwaysRepeated)
        }
    }
}

/// A node's request for the sole right to run some scheduled times of a job, or one pending start.
package struct ClaimItem: Equatable, Sendable {
    package enum Subject: Equatable, Sendable {
        /// Moves the cursor `from → to`; `runs` and `skips` cover every scheduled time in between.
        case scheduledTimes(from: Instant, to: Instant, runs: [PlannedRun], skips: [SkipRange])
        case pendingStart(PendingStartID, run: RunID)
    }

    package let job: UID
    /// The job's revision as the claimant knows it.
    package let revision: Revision
    package internal(set) var subject: Subject
    /// The calendars used to compute the scheduled times; empty for a pending start.
    package let calendars: [CalendarVersion]
    /// For a job with a ``JobFlow``, what only the node knows, such as which nodes are eligible.
    package var snapshot: ClaimContext?
    /// The claiming node's clock time, if the node used it to decide that times were missed.
    ///
    /// On a clock that is ahead, a time that has only just become due appears long missed.
    package var judgedAt: Instant?
    /// Set while missed times are caught up under `misfire: all(N)`.
    package var catchUp: CatchUpLimit?
    /// How many times may wait under `overlap: queue`: the N of `misfire: all(N)`, or one.
    package var queueLimit = 1

    package init(
        job: UID,
        revision: Revision,
        subject: Subject,
        calendars: [CalendarVersion] = []
    ) {
        self.job = job
        self.revision = revision
        self.subject = subject
        self.calendars = calendars
    }
}

/// Identifies one version of a calendar in the job's tenant.
package struct CalendarVersion: Hashable, Sendable {
    package let name: String
    /// The digest of its body.
    package let digest: Digest

    package init(name: String, digest: Digest) {
        self.name = name
        self.digest = digest
    }
}

/// A run that a claim requests; the claimant chooses the id, so a retried claim uses the same one.
package struct PlannedRun: Equatable, Sendable {
    package let scheduledTime: Instant
    package let run: RunID
    package let cause: Cause

    package init(scheduledTime: Instant, run: RunID, cause: Cause) {
        self.scheduledTime = scheduledTime
        self.run = run
        self.cause = cause
    }
}

/// The result of one claim item.
package enum ClaimOutcome: Equatable, Sendable {
    /// The cursor moved; these runs are the claimant's. Empty if all were skipped or queued.
    case won([Grant])
    /// Another claimant moved the cursor or took the pending start, or the run has no room yet.
    case taken(cursor: Instant)
    /// The claimant's copy of the job or of one of its calendars is out of date.
    ///
    /// For a calendar, `current` is the calendar's revision, or zero if it is gone.
    case stale(current: Revision)
    /// The job is paused: nothing starts, the cursor did not move.
    case disabled
    /// The claim should be repeated later.
    ///
    /// Either a claimed time or ``ClaimItem/judgedAt`` is too far ahead of the store's clock, or
    /// the start must wait, as for a cooldown or a pool's rate. In that case `clock` may be shifted
    /// so that the pending start appears due when the wait ends.
    case early(clock: Instant)
    /// The job is deleted or was never there.
    case gone
    /// The runs would exceed the tenant's ``RunQuota``: nothing starts, the cursor did not move.
    case overQuota
}

/// Permission to start one run.
package struct Grant: Equatable, Sendable {
    package let run: RunID
    package let key: RunKey
    package let cause: Cause
    package let fence: FencingToken
    /// The digest of the only job definition that may be run.
    package let digest: Digest
    /// Parameters and results, by ``InputName``.
    package var inputs: [String: String] = [:]
    /// The results of upstream jobs that could not be passed to this run, each with the reason.
    package var withheld: [String: ResultLoss] = [:]
    /// For a job that runs after others, the first job of its chain.
    package var firstJob: UID?
    /// For an approval that has already waited on another node, when its wait began.
    package var waitStart: Instant?
    /// For a timer, the lowest build of the app that may run it, besides what its job requires.
    package var lowestBuild = 0
    /// How many earlier attempts have not counted against the job's `retries`.
    package var freeAttempts = 0

    package init(run: RunID, key: RunKey, cause: Cause, fence: FencingToken, digest: Digest) {
        self.run = run
        self.key = key
        self.cause = cause
        self.fence = fence
        self.digest = digest
    }
}

/// How a run ended.
package struct Completion: Equatable, Sendable {
    /// The name of the result that records which interpreter replaced the one in the `#!` line.
    ///
    /// It is stored even without downstream jobs, since an older runner does not log it.
    package static let interpreterResult = "rota_interpreter"

    package let run: RunID
    package let fence: FencingToken
    package var state: RunState
    package let exit: ExitStatus?
    package var ending: RunEnding
    /// How long to wait before the next attempt, if the job's policy allows one.
    ///
    /// The node picks the random delay; the store decides whether there is a next attempt.
    package let retryDelay: Duration
    /// Whether further attempts are ruled out, regardless of the job's policy.
    package var isFinal = false
    /// Whether `store_loss: skip` forbids another start, should the task never have begun.
    package var isSkippedIfUnstarted = false
    /// Whether the run's Pod is gone or can never start, so that there is none to take over.
    package var hasNoPod = false
    /// The values that the task printed with `::set`, for downstream jobs.
    package var results: [String: String] = [:]
    /// The results that the task set but that were not kept, each with the reason.
    package var dropped: [String: ResultLoss] = [:]
    package var lane = CommitLane.plain

    package init(
        run: RunID,
        fence: FencingToken,
        state: RunState,
        exit: ExitStatus? = nil,
        ending: RunEnding,
        retryDelay: Duration = .zero
    ) {
        self.run = run
        self.fence = fence
        self.state = state
        self.exit = exit
        self.ending = ending
        self.retryDelay = retryDelay
    }
}

/// The result of reporting one completion.
package enum FinishOutcome: Equatable, Sendable {
    /// Recorded; `retry` is the pending start it caused.
    case recorded(retry: PendingStartID?)
    /// The run is already closed in a different state, or has a different fencing token.
    case stale(RunState)
    case noSuchRun
}

/// Which run records to list.
package struct RunFilter: Equatable, Sendable {
    package var tenant: String?
    package var job: UID?
    package var node: NodeName?
    package var session: SessionID?
    package var states: Set<RunState> = []
    /// Selects runs whose scheduled time is in `[from, through]`.
    package var from: Instant?
    package var through: Instant?
    /// The pagination cursor: selects only runs with a smaller id.
    package var before: RunID?
    package var limit = 50
    /// Whether the result is only displayed, so that a store may use a faster, approximate search.
    package var isForDisplay = false
    /// Whether to return the runs of the latest scheduled times, in any order within one time.
    ///
    /// It needs `job`, and can be combined only with `through` and `limit`.
    package var isByScheduledTime = false

    /// Whether `run` comes before `other` in the result.
    package func orders(_ run: RunRecord, before other: RunRecord) -> Bool {
        guard isByScheduledTime else { return run.id > other.id }
        return (run.key.scheduledTime, run.id) > (other.key.scheduledTime, other.id)
    }

    package init() {}
}

/// The latest runs of some jobs.
package struct RecentRuns: Equatable, Sendable {
    /// The runs of each job, newest first.
    package internal(set) var runs: [UID: [RunRecord]]
    /// The open runs in `runs` whose session has ended.
    package let lost: Set<RunID>

    package init(_ found: [RunRecord], sessions: [SessionView]) {
        let living = Set(sessions.filter { $0.isLive && !$0.isGone }.map(\.id))
        runs = Dictionary(grouping: found, by: \.key.job).mapValues {
            $0.count == 1 ? $0 : $0.sorted { $0.id > $1.id }
        }
        lost = Set(found.filter { $0.state.isOpen && !living.contains($0.session) }.map(\.id))
    }
}

extension LeaseStore {
    /// ``recentRuns(of:count:)`` without the ended runs that a wrong clock has dated after `now`.
    package func recentRuns(
        of jobs: [UID],
        count: Int,
        at now: Instant
    ) async throws(StoreError) -> RecentRuns {
        var recent = try await recentRuns(of: jobs, count: count)
        for (job, found) in recent.runs
        where found.contains(where: { !$0.state.isOpen && $0.claimedAt.isAhead(of: now) }) {
            var filter = RunFilter()
            (filter.job, filter.limit, filter.before) = (job, count, .bound(after: now))
            filter.states = Set(RunState.allCases.filter { !$0.isOpen })
            recent.runs[job] = try await (found.filter(\.state.isOpen) + runs(filter))
                .sorted { $0.id > $1.id }
        }
        return recent
    }
}

extension RunID {
    /// An id above those of all runs so far, except those that a wrong clock has dated ahead.
    package static func bound(after now: Instant) -> Self {
        RunID(first(at: now + Instant.aheadTolerance))
    }
}

/// The retention limits for skips, tombstones, change batches and events.
package struct StoreRetention: Equatable, Sendable {
    /// How long skips are kept; rows beyond each job's own ``Retention`` are removed as well.
    package var skips = Duration.seconds(30 * 86_400)
    package var tombstones = Duration.seconds(7 * 86_400)
    package var batches = 100_000
    /// How far back ``LeaseStore/events(after:limit:)`` goes.
    package var events = Duration.seconds(900)

    package init() {}
}
