// The store's rules on plain values: used by every back end, and as a fake in tests.

package import Vocabulary

/// A store without disk, threads or clocks, holding all data or only what one call needs (a slice).
///
/// Calls are atomic: each either throws before changing anything or completes. The current time is
/// passed to each call. A back end loads the data that the call reads, guards it against concurrent
/// changes, makes the call, and writes the ``StoreDelta``.
package struct StoreModel {
    /// A node's lease, and when it ended.
    package struct Session: Equatable, Sendable {
        package var view: SessionView
        package var endedAt: Instant?

        package init(view: SessionView, endedAt: Instant? = nil) {
            self.view = view
            self.endedAt = endedAt
        }
    }

    package struct Job {
        package var cursor: JobCursor
        /// The job's skips, keyed by the last scheduled time that each covers.
        package var skips: [Instant: StoredSkip] = [:]
    }

    package enum RequestOutcome: Equatable {
        case claim([ClaimOutcome])
        /// An edit of the job list, with the sequence number of its revision.
        case commit(UInt64)
        case pendingStart(PendingStart)
        case backfill([BackfillVerdict])
        /// An outcome moved from another store, as ``PackedBytes`` that do not record its kind.
        case moved([UInt8])

        /// Whether this is a claim in which every item won runs.
        ///
        /// The store then needs to keep only those runs, because the caller chose their ids.
        package var isRecoverableFromRuns: Bool {
            guard case .claim(let outcomes) = self else { return false }
            return outcomes.allSatisfy { outcome in
                if case .won(let grants) = outcome { !grants.isEmpty } else { false }
            }
        }
    }

    let storeID: String
    /// How far a claimed time may be ahead of the store's clock.
    let tolerance: Duration
    /// How long a request's outcome is kept, so that a retry gets the same one.
    let requestMemory: Duration

    /// The generation of the store's history, raised when the store is restored or moved.
    package var epoch: UInt32 = 1
    /// The revision and digest of the newest commit to the job list.
    package var head = Position.start
    package var counters = StoreCounters()
    /// The sequence number up to which the job list's commits are no longer kept in `batches`.
    package var compactedThrough: UInt64 = 0

    package var objects: [ObjectKey: ObjectRecord] = [:]
    package var batches: [ChangeBatch] = []
    package var jobs: [UID: Job] = [:]

    package var sessions: [SessionID: Session] = [:]
    /// Sessions whose process is known to be gone.
    package var gone: Set<SessionID> = []

    package var runs: [RunID: StoredRun] = [:]
    package var openRuns: Set<RunID> = []
    /// The starts that wait for a node to claim them.
    package var pending: [PendingStartID: StoredStart] = [:]

    package var timers: [TimerID: TimerRecord] = [:]
    /// For each group that may have a timer to start, a time before which it has none.
    ///
    /// If a back end has not loaded a group's time, it must keep the stored one if that is earlier.
    package var groupTurns: [TimerID: Instant] = [:]
    /// What the back end has found out about timers for the current call, beyond those in `timers`.
    package var timerFacts = TimerFacts()

    /// The run events, in one batch per call, oldest first.
    package var events: [RunEventBatch] = []
    /// The position up to which events have been discarded.
    package var eventsPrunedThrough = EventPosition(epoch: 1, commit: 0)

    /// A general key-value table, for users, quotas, the state of chains and the like.
    package var ledger: [String: [UInt8]] = [:]
    /// The number of open runs of each tenant with a quota, for a slice that lacks some runs.
    package var runningByTenant: [String: Int] = [:]
    /// Tracks the data loaded into a slice; `nil` if the model holds the whole store.
    package var facts: SliceFacts?
    /// Whether the current call involves a chain, shards or a pool, so pending starts may be due.
    var isInFlow = false
    /// The store's clock during the current call; each call that depends on the time sets it first.
    var now = Instant.epoch
    /// What the node sent with the claim item that is being decided.
    var claimContext: ClaimContext?
    /// The pools that the current claim or dry run has found full, by ``PoolName/text``.
    var fullPools: [String: ClaimRefusal] = [:]
    /// The ranges whose skips this model's commits have removed, for a back end to remove too.
    var reopened: [Reopening.Removal] = []
    package var requests: [RequestID: RequestOutcome] = [:]
    var requestAges: [(id: RequestID, at: Instant)] = []

    package init(storeID: String, tolerance: Duration, requestMemory: Duration) {
        self.storeID = storeID
        self.tolerance = tolerance
        self.requestMemory = requestMemory
    }

    /// Creates an empty slice, which records the data that a call needs but has not loaded.
    package static func slice(tolerance: Duration, requestMemory: Duration) -> Self {
        var model = Self(storeID: "", tolerance: tolerance, requestMemory: requestMemory)
        model.facts = SliceFacts()
        return model
    }

    /// Counts one write, and whether it changed `pendingStarts` or `kills`.
    package mutating func countWrite(pendingStarts: Bool = false, kills: Bool = false) {
        counters.writes += 1
        if pendingStarts || isInFlow { counters.startPulse += 1 }
        isInFlow = false
        if kills { counters.killPulse += 1 }
    }

    /// Keeps a request's outcome for retries, and discards up to two expired ones.
    mutating func remember(_ id: RequestID, _ outcome: RequestOutcome) {
        let oldest = now - requestMemory
        for old in requestAges.prefix(2).prefix(while: { $0.at < oldest }) {
            requests[old.id] = nil
            requestAges.removeFirst()
        }
        requests[id] = outcome
        requestAges.append((id, now))
    }

    /// The open runs that satisfy `condition`, oldest first.
    package func open(where condition: (RunRecord) -> Bool) -> [StoredRun] {
        let found = openRuns.filter { runs[$0].map { condition($0.record) } == true }
        return found.sorted().compactMap { runs[$0] }
    }

    /// The state of a job that is loaded and not deleted.
    func liveJob(_ uid: UID) -> JobCursor? {
        guard let job = jobs[uid]?.cursor, !job.isDeleted else { return nil }
        return job
    }

    func hasPending(_ job: UID) -> Bool {
        pending.values.contains { $0.pendingStart.key.job == job }
    }

    /// Queues a pending start for `key`, and registers the job as waiting in its pool.
    @discardableResult
    mutating func add(
        _ key: RunKey,
        of name: ObjectKey,
        _ cause: Cause,
        _ lineage: Lineage = Lineage(),
        notBefore: Instant
    ) -> PendingStart {
        usePool(of: key.job)
        counters.pendingStarts += 1
        let id = PendingStartID(counters.pendingStarts)
        let pendingStart = PendingStart(
            id: id,
            key: key,
            name: name,
            cause: cause,
            notBefore: notBefore
        )
        pending[id] = StoredStart(pendingStart: pendingStart, lineage: lineage)
        return pendingStart
    }
}

/// Counters that cover a store's whole lifetime and never decrease.
package struct StoreCounters: Equatable, Sendable {
    /// The number of calls that changed anything.
    package var writes: Int64 = 0
    /// Advances when pending starts change, so that nodes read them again.
    package var startPulse: Int64 = 0
    /// Advances with every kill order.
    package var killPulse: Int64 = 0
    /// The id of the newest pending start.
    package var pendingStarts: Int64 = 0
    /// The id of the newest session.
    package var sessions: Int64 = 0
    /// The highest fencing token of any job that pruning removed.
    package var minimumFence = FencingToken(0)
}
