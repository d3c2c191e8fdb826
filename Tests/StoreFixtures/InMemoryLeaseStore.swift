// A `LeaseStore` backed by the model, for tests and simulations of the layers above the store.

package import LockLease
package import Vocabulary

/// An in-memory store with the same rules as every other, and a caller-supplied clock.
///
/// It never blocks, fails or persists. Users of one instance act as nodes of one cluster, and
/// ``loseProcess(of:)`` simulates the kernel reporting that one of them has exited.
package actor InMemoryLeaseStore: LeaseStore {
    private var model: StoreModel
    private let clock: @Sendable () -> Instant
    private var losesClaimResponse = false
    private var lostTimerResponses = 0

    /// Creates an empty store.
    ///
    /// - Parameters:
    ///   - id: The store's identifier.
    ///   - tolerance: How far ahead of the clock a claimed scheduled time may be.
    ///   - requestMemory: How long the outcome of a request is remembered.
    ///   - clock: The store's clock.
    package init(
        id: String = "model",
        tolerance: Duration = .milliseconds(500),
        requestMemory: Duration = .seconds(900),
        clock: @escaping @Sendable () -> Instant
    ) {
        model = StoreModel(storeID: id, tolerance: tolerance, requestMemory: requestMemory)
        self.clock = clock
    }

    /// A snapshot of the store's state, for ``restore(_:)``.
    package struct Backup: Sendable {
        fileprivate let model: StoreModel
    }

    /// Returns a snapshot of the current state.
    package func backUp() -> Backup { Backup(model: model) }

    /// Rolls the store back to `backup`, as a restored file or lost writes would.
    package func restore(_ backup: Backup) {
        model = backup.model
    }

    /// Makes the next claim take effect but lose its response.
    package func loseNextClaimResponse() {
        losesClaimResponse = true
    }

    /// Makes the next `count` orders for timers take effect but lose their responses.
    package func loseTimerResponses(_ count: Int) { lostTimerResponses = count }

    /// Marks the process that owns `session` as known to be gone.
    package func loseProcess(of session: SessionID) {
        model.gone.insert(session)
    }

    package func identify() -> StoreIdentity { model.identity(at: clock()) }

    package func pulse() -> StorePulse {
        StorePulse(
            head: model.head,
            pendingStarts: model.counters.startPulse,
            kills: model.counters.killPulse
        )
    }

    package func acceptHistory(beyond past: UInt32 = 0) -> StoreIdentity {
        model.acceptHistory(beyond: past, at: clock())
    }

    package func restore(past: [RunEvent]) {
        model.restore(past: past, at: clock())
    }

    package func openSession(
        _ node: NodeIdentity,
        term: Duration
    ) throws(StoreError) -> SessionID {
        try model.openSession(node, term: term, at: clock())
    }

    package func renew(_ session: SessionID) throws(StoreError) -> Renewal {
        try model.renew(session)
    }

    package func sessions() -> [SessionView] { model.views() }

    package func expire(_ session: SessionID, observed: Beat) -> Bool {
        model.expire(session, observed: observed, at: clock())
    }

    package func closeSession(_ session: SessionID) throws(StoreError) {
        try model.closeSession(session, at: clock())
    }

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) throws(StoreError) -> [RunRecord] {
        try model.takeOver(dead, by: session, limit: limit, sparing: spared, at: clock())
    }

    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> ChangeBatch {
        try model.posting(writes, at: clock()) { model throws(StoreError) in
            try model.commit(edits, id: id, author: author, at: clock())
        }
    }

    package func object(_ key: ObjectKey) -> ObjectRecord? { model.objects[key] }

    package func changes(
        after revision: Revision,
        limit: Int
    ) throws(StoreError) -> [ChangeBatch] {
        try model.changes(after: revision, limit: limit)
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) -> (records: [ObjectRecord], position: Position) {
        model.snapshot(after: key, limit: limit)
    }

    package func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) throws(StoreError) -> [ClaimOutcome] {
        let outcomes = try model.claim(session, id: id, items: items, at: clock())
        guard !losesClaimResponse else {
            losesClaimResponse = false
            throw .unknown("the response was dropped on purpose")
        }
        return outcomes
    }

    package func cursors(of jobs: [UID]) -> [UID: Instant] {
        var cursors: [UID: Instant] = [:]
        for uid in jobs {
            guard let job = model.jobs[uid]?.cursor, !job.isDeleted else { continue }
            cursors[uid] = job.at
        }
        return cursors
    }

    package func finish(_ session: SessionID, completions: [Completion]) -> [FinishOutcome] {
        model.finish(session, completions: completions, at: clock())
    }

    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart {
        try model.posting(writes, at: clock()) { model throws(StoreError) in
            try model.addManualStart(job, id: id, author: author, inputs: inputs, at: clock())
        }
    }

    package func recordedStart(of id: RequestID, author: String) throws(StoreError) -> PendingStart?
    {
        guard case .pendingStart(let start) = model.requests[id] else { return nil }
        return start
    }

    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> [BackfillVerdict] {
        order.check()
        return try model.posting(writes, at: clock()) { model throws(StoreError) in
            try model.backfill(order, id: id, author: author, at: clock())
        }
    }

    package func startOutlook(perJob limit: Int) -> PendingStartOutlook {
        model.startOutlook(perJob: limit, at: clock())
    }

    package func pendingStarts(of job: UID) -> [PendingStart] {
        model.pending.values.map(\.pendingStart).filter { $0.key.job == job }
            .sorted { ($0.key.scheduledTime, $0.id) < ($1.key.scheduledTime, $1.id) }
    }

    package func pendingStarts(_ filter: PendingStartFilter, limit: Int) -> PendingStartPage {
        model.pendingStarts(filter, limit: limit)
    }

    /// The first waiting starts of `tenant`, or of all tenants for `nil`.
    package func pendingStarts(in tenant: String?, limit: Int) -> [PendingStart] {
        pendingStarts(.tenant(tenant), limit: limit).pendingStarts
    }

    package func dryRunClaims(_ query: ClaimQuery) -> ClaimDryRun {
        model.dryRunClaims(query, at: clock())
    }

    package func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> TimerOutcome {
        let now = clock()
        let outcome = try model.posting(writes, at: now) { model throws(StoreError) in
            try model.execute(order, at: now)
        }
        guard lostTimerResponses > 0 else { return outcome }
        lostTimerResponses -= 1
        throw .unknown("the response was lost")
    }

    package func timerPage(_ query: TimerQuery, bytes: Int) -> TimerPage {
        model.timerPage(query, bytes: bytes)
    }
    package func timerSummary() -> TimerSummary { model.timerSummary(at: clock()) }

    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> FlowOutcome {
        try model.posting(writes, at: clock()) { $0.applyFlowOrder(order, at: clock()) }
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart? {
        try model.posting(writes, at: clock()) { model throws(StoreError) in
            model.cancel(start, of: job, by: author, at: clock())
        }
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> RunRecord? {
        try model.posting(writes, at: clock()) { model throws(StoreError) in
            model.kill(order)
        }
    }

    package func run(_ id: RunID) -> RunRecord? { model.runs[id]?.record }

    package func runs(_ filter: RunFilter) -> [RunRecord] { model.runs(filter) }

    package func lastFailures(in tenant: String) -> [RunRecord] { model.lastFailures(in: tenant) }

    package func newestSkips(of job: UID, through end: Instant, limit: Int) -> [SkipRange] {
        let all = model.skips(of: job, from: .startOfTime, through: end, limit: .max)
        return all.filter { $0.through <= end }.suffix(max(0, limit)).reversed()
    }

    package func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) -> [SkipRange] {
        model.skips(of: job, from: from, through: through, limit: limit)
    }

    package func eventHead() -> EventPosition { model.eventHead }

    package func events(after position: EventPosition, limit: Int) -> [RunEventBatch]? {
        model.events(after: position, limit: limit)
    }

    package func prune(_ retention: StoreRetention) -> Int {
        model.prune(retention, at: clock())
    }

    package func recentRuns(of jobs: [UID], count: Int) -> RecentRuns {
        let found = jobs.flatMap { job in
            let all = model.runs.values.map(\.record).filter { $0.key.job == job }.sorted {
                $0.id > $1.id
            }
            return all.filter(\.state.isOpen) + all.filter { !$0.state.isOpen }.prefix(count)
        }
        return RecentRuns(found, sessions: model.views())
    }

    package func ledger(keys: [String]) -> [String: [UInt8]] {
        keys.reduce(into: [:]) { $0[$1] = model.ledger[$1] }
    }

    package func ledger(in range: LedgerRange, limit: Int) -> [LedgerEntry] {
        model.ledger.filter { range.after < $0.key && $0.key < range.before }
            .sorted { $0.key < $1.key }.prefix(limit).map { LedgerEntry(key: $0, value: $1) }
    }

    package func post(_ writes: [LedgerWrite]) throws(StoreError) {
        try model.apply(writes, at: clock())
        model.countWrite()
    }
}
