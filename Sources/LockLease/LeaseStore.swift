package import Vocabulary
internal import Platform

/// The shared, linearizable store of objects, sessions, cursors, claims, pending starts and kills.
///
/// A session's beat counts its renewals.
///
/// Every call is atomic, and may be retried with the same ``RequestID`` if its outcome is unknown.
/// No decision depends on a caller's wall clock. Every back end follows these rules, which the
/// conformance suite checks:
///
/// 1. Each call is linearizable; ``claim(_:id:items:)`` decides every item separately in one
///    commit.
/// 2. ``StoreError/unknown(_:)`` is not ``StoreError/unavailable(_:)``: a retry with the same
///    request id returns the first outcome.
/// 3. A claim fails with ``StoreError/sessionLost`` unless the session is live at the commit. A
///    finish is accepted under the run's own fencing token and session only.
/// 4. A job's fencing tokens strictly increase in commit order, even across deletion and
///    re-creation.
/// 5. ``expire(_:observed:)`` succeeds only on the observed beat; a renewal in between defeats it.
/// 6. Once ``commit(_:id:author:)`` has returned, no claim under an older revision commits.
/// 7. No claim of scheduled times based on an outdated calendar commits: it names the digest of
///    every calendar used to compute them, and each must match the store's.
/// 8. After a call fails to reach the store (``StoreError/unavailable(_:)`` or
///    ``StoreError/unknown(_:)``), all calls except ``identify()`` fail with `unavailable` without
///    being sent, until ``identify()`` succeeds. The store may have been restored meanwhile, so
///    ``WitnessedStore`` checks its history before relying on it. A store whose file cannot be
///    replaced while in use is exempt.
///
/// A call with `posting` makes those ledger writes in the same commit, but only if the call itself
/// changes something. A repeated call therefore posts nothing.
///
/// Requests are remembered for 15 minutes. A claim that won nothing has changed nothing, so its
/// retry is decided afresh.
///
/// Overlap in claims: a scheduled run whose job is busy is skipped. Under `queue`, one such run
/// waits as a pending start instead, and nothing overtakes it. Under `replace`, the open runs are
/// killed and the run waits as a pending start, replacing any that already waits. Catch-up runs
/// blocked only by runs of the same item wait as pending starts of cause `catchUp`; under `queue`
/// all catch-up runs do, so none is lost. Under `replace` only the newest planned run counts.
package protocol LeaseStore: Sendable {
    // MARK: History

    /// Returns the store's identity and the extent of its history.
    func identify() async throws(StoreError) -> StoreIdentity
    /// Returns the store's change indicators; cheap enough to call several times a second.
    func pulse() async throws(StoreError) -> StorePulse
    /// Waits up to about `limit` for the pulse to differ from `seen`.
    ///
    /// This is only a hint: it may return early, late, or with an unchanged pulse.
    func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse
    /// Accepts the store's current state as authoritative, after a restore or lost writes.
    ///
    /// Starts a new epoch of the job list, so that every replica reloads it. Runs since the
    /// restored state are unknown, and a skip is better than a duplicate. So every session ends,
    /// open runs are lost without a retry, waiting starts are dropped, and every cursor advances to
    /// the store's clock with a skip of reason `history`.
    ///
    /// The new epoch is greater than both the store's own and `past`.
    func acceptHistory(beyond past: UInt32) async throws(StoreError) -> StoreIdentity
    /// Records the runs and skips of a backup, before their jobs are committed.
    ///
    /// A run that was open becomes lost and is not retried. Existing runs are left unchanged, so a
    /// failed, possibly partial call can be repeated. No events are emitted. Until its job arrives,
    /// a record is retained like that of a deleted job.
    func restore(past: [RunEvent]) async throws(StoreError)

    /// Checks the store's own health, and returns findings for operators.
    ///
    /// Call it every few minutes; it limits expensive checks to once a day.
    ///
    /// - Throws: ``StoreError/corrupt(_:)`` if the store is damaged.
    func examine() async throws(StoreError) -> [Reason]

    /// The connection limits of the store's server, or `nil` if connections are not scarce.
    func connectionBudget() async throws(StoreError) -> ConnectionBudget?

    // MARK: Sessions

    /// Opens a session; at most one lives per node name.
    ///
    /// A session whose process is known to be gone is replaced at once; its runs wait for
    /// ``takeOver(_:by:limit:)``.
    ///
    /// - Throws: ``StoreError/nodeNameInUse(_:)`` while another session of that name lives.
    func openSession(_ node: NodeIdentity, term: Duration) async throws(StoreError) -> SessionID
    /// Resumes the session of this node's previous process, keeping its runs open.
    ///
    /// The caller must be sure that the previous process is gone.
    ///
    /// - Throws: ``StoreError/sessionLost`` if the session has ended or is another node's.
    func resumeSession(_ session: SessionID, of node: NodeName) async throws(StoreError)
    /// A file that any process may lock to signal that the runs of `session` are still supervised.
    ///
    /// While it is locked, the session expires only by its beat, even if the node's process is
    /// known to be gone. `nil` means that this store always relies on the beat alone.
    func holdFile(of session: SessionID) async -> String?
    /// Renews the session, and returns its beat, the job list's head and this node's pending kills.
    ///
    /// Does not queue behind other calls of the same process. Every renewal returns a kill order
    /// again until its run is closed.
    ///
    /// - Throws: ``StoreError/sessionLost``, permanently, once the session has ended.
    func renew(_ session: SessionID) async throws(StoreError) -> Renewal
    /// Returns all sessions, oldest first, including dead ones that ended within the last hour or
    /// still have open runs.
    func sessions() async throws(StoreError) -> [SessionView]
    /// Declares a session dead if its beat is still `observed`; returns whether this call did so.
    func expire(_ session: SessionID, observed: Beat) async throws(StoreError) -> Bool
    /// Ends the caller's session; its open runs become `lost`, and are retried as their jobs allow.
    ///
    /// Does nothing if the session is already dead.
    func closeSession(_ session: SessionID) async throws(StoreError)
    /// Closes up to `limit` open runs of the session `dead` as `lost`, oldest first, and creates
    /// pending starts for those whose job retries after node loss.
    ///
    /// Leaves the runs in `spared` open, and returns no runs while `dead` is still live.
    ///
    /// - Throws: ``StoreError/sessionLost`` if `session` is itself dead.
    func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) async throws(StoreError) -> [RunRecord]

    // MARK: The job list

    /// Commits `edits` atomically as one revision; each edit sees the earlier ones.
    ///
    /// A re-created name gets a new uid, but its versions and fencing tokens keep counting. A new
    /// job's cursor starts at the store's clock. Deleting a job removes its pending starts.
    /// Deleting a missing object is a conflict. An edit that puts a job must carry its
    /// ``ClaimPolicy``.
    ///
    /// - Throws: ``StoreError/conflict(_:)`` naming the first edit whose expectation does not hold.
    func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> ChangeBatch
    /// Returns an object's current record, even if deleted, as long as its tombstone is retained.
    func object(_ key: ObjectKey) async throws(StoreError) -> ObjectRecord?
    /// The batches after `revision`, oldest first, at most `limit`.
    ///
    /// - Throws: ``StoreError/compacted(oldest:)`` if the history no longer goes back that far.
    func changes(after revision: Revision, limit: Int) async throws(StoreError) -> [ChangeBatch]
    /// Returns objects and tombstones in key order after `key`, and the position they were read at.
    func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) async throws(StoreError) -> (records: [ObjectRecord], position: Position)

    // MARK: The ledger

    /// Where readers record entries that they cannot decode; `nil` if nothing would report them.
    var unreadableEntries: UnreadableEntries? { get }

    /// Returns the values of the existing `keys`, from one consistent snapshot.
    func ledger(keys: [String]) async throws(StoreError) -> [String: [UInt8]]

    /// The first `limit` entries in `range`, in order.
    func ledger(in range: LedgerRange, limit: Int) async throws(StoreError) -> [LedgerEntry]

    /// Applies `writes` in one commit; after an unknown outcome, read the ledger to find out.
    ///
    /// - Throws: ``StoreError/ledgerChanged(_:)``.
    func post(_ writes: [LedgerWrite]) async throws(StoreError)

    // MARK: Runs

    /// Claims scheduled times and pending starts, and returns one outcome per item, in order.
    ///
    /// A claim that wins anything also renews the session. Traps if a plan's scheduled times are
    /// out of order, or outside the range that its cursor advances over.
    func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome]
    /// Returns the cursors of `jobs`, omitting jobs that are not in the store.
    func cursors(of jobs: [UID]) async throws(StoreError) -> [UID: Instant]
    /// Closes runs, and writes their outcomes and the resulting pending starts in one commit.
    ///
    /// Repeating a report returns the same result. Failures and losses count against separate
    /// limits. A run with a kill order is never retried, however it ended. The report of a run that
    /// was taken over replaces the loss, unless another attempt or job has acted on that.
    func finish(
        _ session: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome]
    /// Adds a pending start for a manual run.
    ///
    /// This works even for a paused job, since the user asks explicitly after the pause; all its
    /// other pending starts except shards wait until it is resumed. The run waits for capacity
    /// under `queue` and `allow(limit)`; under `replace` the open runs are killed. Its scheduled
    /// time is the store's clock, advanced to a value that no schedule or other run can have.
    /// A repeated `id` returns its pending start, even if `job` is gone.
    ///
    /// - Throws: ``StoreError/jobBusy(_:)`` if the job forbids overlap and a run is in progress, or
    ///   ``StoreError/noSuchJob(_:)``.
    func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart
    /// The pending start that the request `id` of `author` has created, if the store remembers one.
    func recordedStart(of id: RequestID, author: String) async throws(StoreError) -> PendingStart?
    /// Retries, kills or otherwise changes a job's runs as `order` says, in one commit.
    func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome
    /// Creates one pending start for each past scheduled time, in order and in one commit, and
    /// returns a verdict for each time in the same order.
    ///
    /// A time is left out if it has run, is running or waiting, is not yet decided, or is unknown
    /// because its records were pruned. `isRerun` includes times that ran or may have, as their
    /// next attempt. The pending starts wait for capacity like any others, and while the job is
    /// paused. In a chain they also wait until the previous time has finished in all jobs, unless
    /// they are parallel. A dry run writes nothing.
    ///
    /// Traps if the times are out of order or number more than ``BackfillOrder/limit``.
    ///
    /// - Throws: ``StoreError/noSuchJob(_:)``.
    func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> [BackfillVerdict]
    /// Each job's first pending starts that may be claimed now, and when the next one comes due.
    func startOutlook(perJob limit: Int) async throws(StoreError) -> PendingStartOutlook
    /// Returns all unclaimed starts of `job`, due or not, oldest scheduled time first.
    func pendingStarts(of job: UID) async throws(StoreError) -> [PendingStart]
    /// Returns the first unclaimed starts that match `filter`, and whether there are more.
    func pendingStarts(
        _ filter: PendingStartFilter,
        limit: Int
    ) async throws(StoreError) -> PendingStartPage
    /// Says why claims would be refused now, by the rules of ``claim(_:id:items:)`` and of timers.
    ///
    /// It reads one consistent snapshot, and takes no lock.
    func dryRunClaims(_ query: ClaimQuery) async throws(StoreError) -> ClaimDryRun
    /// Cancels and returns an unclaimed start of `job`, or returns `nil` if there is none.
    ///
    /// A waiting scheduled time is recorded as cancelled by `author`. Members before 0.5.0 cannot
    /// read that; for them, pass `nil`, which records an overlap.
    func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart?

    // MARK: Timers

    /// Executes `order` on the timers of one job.
    ///
    /// Each timer is linearizable, so cancelling and claiming it are mutually exclusive. Rules 3, 4
    /// and 6 hold for each key. Any order except a claim may be retried after an unknown outcome;
    /// the timers that such a claim won are found among the running ones by its nonce. A large
    /// order is split into several commits; if one is blocked, the results cover only the first
    /// items. Only etcd splits a batch of changes; the other stores apply or refuse it whole.
    ///
    /// - Throws: ``StoreError/sessionLost`` for a claim.
    func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome
    /// Reads timers up to about `bytes`, and at least one; a read by hash is never cut.
    func timerPage(_ query: TimerQuery, bytes: Int) async throws(StoreError) -> TimerPage
    /// Summarizes timers, at a cost that grows with their jobs, and on etcd also with the timers.
    func timerSummary() async throws(StoreError) -> TimerSummary
    /// How many timers a tenant may keep unless its quota says otherwise; `nil`: any number.
    var timerLimit: Int? { get }
    /// How many more bytes the store has room for; `nil` if it cannot tell.
    var spareBytes: Int64? { get }
    /// How many changes of timers this process can usefully commit at the same time.
    var concurrentTimerChanges: Int { get }

    // MARK: Kills and records

    /// Resolves the job names in the runs, starts, timers and events that reads return.
    var jobNames: JobNames { get }

    /// Records an order to kill a run, and removes any pending start waiting to retry it.
    ///
    /// The call is idempotent. It returns the run's current record, or `nil` if there is none.
    func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> RunRecord?
    func run(_ id: RunID) async throws(StoreError) -> RunRecord?
    /// Run records, newest first.
    func runs(_ filter: RunFilter) async throws(StoreError) -> [RunRecord]
    /// Returns each job's open runs and latest `count` closed ones, in one request.
    func recentRuns(of jobs: [UID], count: Int) async throws(StoreError) -> RecentRuns

    /// Returns the latest finished run of each job of `tenant` if its state is in
    /// ``RunState/failures``, newest first and excluding deleted jobs.
    ///
    /// Runs of any age are found, and the cost grows with the number of jobs, not of runs.
    func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord]
    /// Skip ranges of one job that touch `[from, through]`, oldest first.
    ///
    /// A single skipped scheduled time is a range of one millisecond.
    func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange]
    /// The skip ranges of one job that end at or before `end`, newest first.
    func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange]
    /// The position after the newest event, from which ``events(after:limit:)`` can continue.
    func eventHead() async throws(StoreError) -> EventPosition
    /// The run and skip events of up to `limit` commits after `position`, each once and in order.
    ///
    /// Events are written in the transaction that causes them. A run is claimed once and ends once,
    /// in this order; only a lost run can end again, when its node's report replaces the loss.
    /// Returns `nil` if the events right after `position` were pruned, or a restored
    /// store has been accepted since; in that case list the runs and resume from ``eventHead()``.
    func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]?

    /// A handle to this store for periodic maintenance, whose calls do not queue with claims.
    var forUpkeep: any LeaseStore { get }

    /// Removes closed runs, skips, dead sessions, tombstones and commits beyond `retention`.
    ///
    /// Never removes an open run, reopens a scheduled time or lowers a fencing token. Returns the
    /// approximate number of items removed.
    func prune(_ retention: StoreRetention) async throws(StoreError) -> Int
}

extension LeaseStore {
    package func acceptHistory() async throws(StoreError) -> StoreIdentity {
        try await acceptHistory(beyond: 0)
    }

    package func openRuns(of session: SessionID) async throws(StoreError) -> [RunRecord] {
        try await openRuns { $0.session = session }
    }

    /// All open runs, except those of timers, that pass the filter of `narrow`; newest first.
    package func openRuns(
        _ narrow: (inout RunFilter) -> Void
    ) async throws(StoreError) -> [RunRecord] {
        var page = modified(RunFilter(), narrow)
        (page.states, page.limit) = ([.open], 1_000)
        var found: [RunRecord] = []
        while true {
            let runs = try await runs(page)
            found += runs
            guard runs.count == page.limit, let last = runs.last else { return found }
            page.before = last.id
        }
    }

    /// Closes up to `limit` open runs of `dead` as lost, even those still within `outage_grace`.
    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int
    ) async throws(StoreError) -> [RunRecord] {
        try await takeOver(dead, by: session, limit: limit, sparing: [])
    }

    /// Checks and renews the session, which suffices if a session is only a row with a beat.
    package func resumeSession(_ session: SessionID, of node: NodeName) async throws(StoreError) {
        let views = try await sessions()
        guard views.contains(where: { $0.id == session && $0.isLive && $0.node.name == node })
        else { throw .sessionLost }
        _ = try await renew(session)
    }

    /// No limit, the default for a store that is bounded only by its disk.
    package var timerLimit: Int? { nil }
    package var spareBytes: Int64? { nil }

    package var jobNames: JobNames { .stored }

    /// The store itself, the default if maintenance already stays out of the way of claims.
    package var forUpkeep: any LeaseStore { self }

    /// Returns `nil`, the default for a store that does not track processes.
    package func holdFile(of session: SessionID) async -> String? { nil }

    /// Returns no findings, the default for a store whose health is monitored externally.
    package func examine() async throws(StoreError) -> [Reason] { [] }

    package func connectionBudget() async throws(StoreError) -> ConnectionBudget? { nil }

    /// Polls for a change, the default for a store without change notifications.
    package func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        try await poll(after: seen, within: limit) { await Task.pause(for: $0) }
    }

    /// Polls until the pulse changes or `limit` elapses; a shorter `limit` polls more often.
    package func poll(
        after seen: StorePulse,
        within limit: Duration,
        sleep: (Duration) async -> Void
    ) async throws(StoreError) -> StorePulse {
        let interval = max(.milliseconds(5), min(.milliseconds(200), limit / 5))
        var left = limit
        var pulse = try await pulse()
        while pulse == seen, left > .zero, !Task.isCancelled {
            await sleep(min(left, interval))
            left -= interval
            pulse = try await self.pulse()
        }
        return pulse
    }
}

// MARK: - The same calls, with nothing to post

extension LeaseStore {
    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String
    ) async throws(StoreError) -> ChangeBatch {
        try await commit(edits, id: id, author: author, posting: [])
    }

    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String
    ) async throws(StoreError) -> PendingStart {
        try await addManualStart(job, id: id, author: author, inputs: [:], posting: [])
    }

    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String
    ) async throws(StoreError) -> [BackfillVerdict] {
        try await backfill(order, id: id, author: author, posting: [])
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String
    ) async throws(StoreError) -> PendingStart? {
        try await cancel(start, of: job, by: author, posting: [])
    }

    package func kill(_ order: KillOrder) async throws(StoreError) -> RunRecord? {
        try await kill(order, posting: [])
    }
}
