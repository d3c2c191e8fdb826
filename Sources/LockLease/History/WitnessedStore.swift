// A store wrapper that detects rollbacks of the store's history.

package import Platform
package import Vocabulary

/// Wraps a store, and refuses writes once it has lost commits that this member has already seen.
///
/// The history is checked before the first call, after any call that did not reach the store, and
/// with every session renewal. A refused store still serves reads, so that users can inspect it.
package struct WitnessedStore: LeaseStore {
    package let unreadableEntries: UnreadableEntries? = UnreadableEntries()
    package fileprivate(set) var jobNames = JobNames.stored
    private var store: any LeaseStore
    private let witness: HistoryWitness
    private let monitor: ActivityMonitor?

    /// Wraps `store`, and reports the outcome of each call to `monitor`.
    package init(_ store: any LeaseStore, witness: HistoryWitness, monitor: ActivityMonitor? = nil)
    {
        self.monitor = monitor
        self.store = store
        self.witness = witness
    }

    package var forUpkeep: any LeaseStore { modified(self) { $0.store = store.forUpkeep } }

    /// Makes a call that changes nothing.
    private func reading<Answer>(
        _ method: StoreCall,
        _ call: (any LeaseStore) async throws -> Answer
    ) async throws(StoreError) -> Answer {
        try ReadRequest.check()
        if witness.needsCheck {
            do throws(StoreError) {
                _ = try await checkHistory()
            } catch {
                if error.isConnectivityFailure { throw error }  // A refused store can be read.
            }
        }
        return try await monitoring(method, call)
    }

    /// Makes a read-only call, and updates the returned records to their jobs' current names.
    private func readingNamed<Answer: HasJobNames>(
        _ method: StoreCall,
        _ call: (any LeaseStore) async throws -> Answer
    ) async throws(StoreError) -> Answer {
        try await jobNames.applied(to: reading(method, call))
    }

    /// Makes a call that changes the store, or throws if the store is refused for lost commits.
    private func writing<Answer>(
        _ method: StoreCall,
        jobs: () -> [UID] = { [] },
        _ call: (any LeaseStore) async throws -> Answer
    ) async throws(StoreError) -> Answer {
        ReadRequest.recordWrite()
        try await requireAccepted()
        return try await monitoring(method, jobs: jobs, call)
    }

    /// Makes a call, reports it to the monitor, and requires a history check after an outage.
    ///
    /// A call that fails for some `jobs` counts as failing until it has succeeded for those.
    private func monitoring<Answer>(
        _ method: StoreCall,
        isFlowCall: Bool = false,
        request: RequestID? = nil,
        jobs: () -> [UID] = { [] },
        _ call: (any LeaseStore) async throws -> Answer
    ) async throws(StoreError) -> Answer {
        let name = method.rawValue
        // Calls for chains, shards and pools may use other connections, so track them apart.
        let activity = Activity.storeCall(
            isFlowCall ? "\(name.prefix { $0 != "(" }) of flows" : name
        )
        let ticket = monitor?.begin(activity, isSlow: method.isSlow) ?? 0
        do {
            if InjectedFault.isEnabled { try await InjectedFault.check(name) }
            let response = try await call(store)
            monitor?.end(ticket, jobs: jobs)
            return response
        } catch {
            let error = StoreError(converting: error)
            monitor?.end(ticket, error: error.isStoreFailure ? "\(error)" : nil, jobs: jobs)
            if error.isConnectivityFailure { witness.requireCheck(request) }
            throw error
        }
    }

    private func requireAccepted() async throws(StoreError) {
        if witness.needsCheck { _ = try await checkHistory() }
        try witness.check()
    }

    private func checkHistory() async throws(StoreError) -> StoreIdentity {
        let view = witness.view
        let identity = try await monitoring(.identify) { try await $0.identify() }
        try witness.verify(HistoryCheckpoint(identity), since: view)
        return identity
    }
}

extension LeaseStore {
    /// Wraps this store so that records it returns carry the current job names from `names`.
    ///
    /// Claims, finishes and ``startOutlook(perJob:)`` use uids, and never wait for a name lookup.
    package func namingJobs(by names: JobNames) -> any LeaseStore {
        var store = self as? WitnessedStore ?? WitnessedStore(self, witness: HistoryWitness())
        store.jobNames = names
        return store
    }
}

extension StoreError {
    /// Whether the store does not work, as opposed to refusing a request by its rules.
    fileprivate var isStoreFailure: Bool {
        switch self {
        case .full, .corrupt, .incompatible: true
        default: isConnectivityFailure
        }
    }

    /// Whether the store was unreachable, in which case it may have been replaced when it returns.
    fileprivate var isConnectivityFailure: Bool { outageReason != nil && self != .abandoned }

    /// Why the store could not be reached; `nil` for an error with which it responded.
    package var outageReason: String? {
        switch self {
        case .unavailable(let why), .refused(let why), .unknown(let why): why
        default: nil
        }
    }
}

// MARK: - Forwarded calls, documented in `LeaseStore`

extension WitnessedStore {
    package func identify() async throws(StoreError) -> StoreIdentity {
        let identity = try await checkHistory()
        // A store that went backwards stays refused, however far it has come since.
        try witness.check()
        return identity
    }

    package func acceptHistory(beyond past: UInt32) async throws(StoreError) -> StoreIdentity {
        let view = witness.view
        // Accepting a history must not accept an entirely different store.
        let found = HistoryCheckpoint(try await store.identify())
        if let seen = view.seen, seen.storeID != found.storeID {
            throw .anotherStore(seen: seen, found: found)
        }
        let identity = try await monitoring(.acceptHistory) {
            try await $0.acceptHistory(beyond: past)
        }
        try witness.verify(HistoryCheckpoint(identity), since: view)
        return identity
    }

    package func restore(past: [RunEvent]) async throws(StoreError) {
        try await writing(.restore) { try await $0.restore(past: past) }
    }

    package func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try await requireAccepted()
        let view = witness.view
        let renewal = try await monitoring(.renew) { try await $0.renew(session) }
        if var checkpoint = view.seen {
            checkpoint.revision = renewal.head.revision
            checkpoint.writes = renewal.writes
            try witness.verify(checkpoint, since: view, after: 1)  // The renewal is one write.
        }
        return renewal
    }

    package func pulse() async throws(StoreError) -> StorePulse {
        recording(try await reading(.pulse) { try await $0.pulse() })
    }

    package func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        recording(try await reading(.nextPulse) { try await $0.pulse(after: seen, within: limit) })
    }

    private func recording(_ pulse: StorePulse) -> StorePulse {
        witness.record(pulse.head.revision)
        return pulse
    }

    package func openSession(
        _ node: NodeIdentity,
        term: Duration
    ) async throws(StoreError) -> SessionID {
        try await writing(.openSession) { try await $0.openSession(node, term: term) }
    }

    package func resumeSession(_ session: SessionID, of node: NodeName) async throws(StoreError) {
        try await writing(.resumeSession) { try await $0.resumeSession(session, of: node) }
    }

    package func holdFile(of session: SessionID) async -> String? {
        await store.holdFile(of: session)
    }

    package func connectionBudget() async throws(StoreError) -> ConnectionBudget? {
        try await reading(.connectionBudget) { try await $0.connectionBudget() }
    }

    package func examine() async throws(StoreError) -> [Reason] {
        try await reading(.examine) { try await $0.examine() }
    }

    package func sessions() async throws(StoreError) -> [SessionView] {
        try await reading(.sessions) { try await $0.sessions() }
    }

    package func expire(_ session: SessionID, observed: Beat) async throws(StoreError) -> Bool {
        try await writing(.expire) { try await $0.expire(session, observed: observed) }
    }

    package func closeSession(_ session: SessionID) async throws(StoreError) {
        try await writing(.closeSession) { try await $0.closeSession(session) }
    }

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) async throws(StoreError) -> [RunRecord] {
        try await writing(.takeOver) {
            try await $0.takeOver(dead, by: session, limit: limit, sparing: spared)
        }
    }

    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> ChangeBatch {
        let batch = try await writing(.commit) {
            try await $0.commit(edits, id: id, author: author, posting: writes)
        }
        witness.record(batch.position.revision)
        return batch
    }

    package func object(_ key: ObjectKey) async throws(StoreError) -> ObjectRecord? {
        try await reading(.object) { try await $0.object(key) }
    }

    package func changes(
        after revision: Revision,
        limit: Int
    ) async throws(StoreError) -> [ChangeBatch] {
        try await reading(.changes) { try await $0.changes(after: revision, limit: limit) }
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) async throws(StoreError) -> (records: [ObjectRecord], position: Position) {
        try await reading(.snapshot) { try await $0.snapshot(after: key, limit: limit) }
    }

    package func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        try await requireAccepted()
        let view = witness.view
        let isFlowCall = items.first?.lane.tenant != nil
        let jobs = { items.map(\.job) }
        let outcomes = try await monitoring(.claim, isFlowCall: isFlowCall, request: id, jobs: jobs)
        {
            try await $0.claim(session, id: id, items: items)
        }
        // A won claim is a write; count it, so that a store that loses it is detected.
        if outcomes.contains(where: \.isWon) { witness.recordWrite(id, since: view) }
        return outcomes
    }

    package func cursors(of jobs: [UID]) async throws(StoreError) -> [UID: Instant] {
        try await reading(.cursors) { try await $0.cursors(of: jobs) }
    }

    package func finish(
        _ session: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] {
        try await writing(.finish) { try await $0.finish(session, completions: completions) }
    }

    package func addManualStart(
        _ job: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart {
        try await writing(.addManualStart) {
            try await $0.addManualStart(
                job,
                id: id,
                author: author,
                inputs: inputs,
                posting: writes
            )
        }
    }

    package func recordedStart(
        of id: RequestID,
        author: String
    ) async throws(StoreError) -> PendingStart? {
        try await reading(.recordedStart) { try await $0.recordedStart(of: id, author: author) }
    }

    package func backfill(
        _ order: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> [BackfillVerdict] {
        try await writing(.backfill) {
            try await $0.backfill(order, id: id, author: author, posting: writes)
        }
    }

    package func startOutlook(perJob limit: Int) async throws(StoreError) -> PendingStartOutlook {
        try await reading(.startOutlook) { try await $0.startOutlook(perJob: limit) }
    }

    package func pendingStarts(of job: UID) async throws(StoreError) -> [PendingStart] {
        try await readingNamed(.pendingStarts) { try await $0.pendingStarts(of: job) }
    }

    package func pendingStarts(
        _ filter: PendingStartFilter,
        limit: Int
    ) async throws(StoreError) -> PendingStartPage {
        try await readingNamed(.filteredPendingStarts) {
            try await $0.pendingStarts(filter, limit: limit)
        }
    }

    package func dryRunClaims(_ query: ClaimQuery) async throws(StoreError) -> ClaimDryRun {
        try await reading(.dryRunClaims) { try await $0.dryRunClaims(query) }
    }

    package var timerLimit: Int? { store.timerLimit }
    package var spareBytes: Int64? { store.spareBytes }
    package var concurrentTimerChanges: Int { store.concurrentTimerChanges }

    package func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome {
        let jobs = { [order.job] }
        return try await writing(.timers, jobs: jobs) {
            try await $0.timers(order, posting: writes)
        }
    }

    package func timerPage(_ query: TimerQuery, bytes: Int) async throws(StoreError) -> TimerPage {
        var isCut = false
        let timers: [TimerRecord] = try await readingNamed(.timerPage) { store in
            let page = try await store.timerPage(query, bytes: bytes)
            isCut = page.isCut
            return page.timers
        }
        return TimerPage(timers, isCut: isCut)
    }

    package func timerSummary() async throws(StoreError) -> TimerSummary {
        try await reading(.timerSummary) { try await $0.timerSummary() }
    }

    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome {
        try await writing(.applyFlowOrder) { try await $0.applyFlowOrder(order, posting: writes) }
    }

    package func cancel(
        _ start: PendingStartID,
        of job: UID,
        by author: String?,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart? {
        let cancelled = try await writing(.cancel) {
            try await $0.cancel(start, of: job, by: author, posting: writes)
        }
        return await jobNames.applied(to: cancelled)
    }

    package func kill(
        _ order: KillOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> RunRecord? {
        let run = try await writing(.kill) { try await $0.kill(order, posting: writes) }
        return await jobNames.applied(to: run)
    }

    package func run(_ id: RunID) async throws(StoreError) -> RunRecord? {
        try await readingNamed(.run) { try await $0.run(id) }
    }

    package func runs(_ filter: RunFilter) async throws(StoreError) -> [RunRecord] {
        try await readingNamed(.runs) { try await $0.runs(filter) }
    }

    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        try await readingNamed(.lastFailures) { try await $0.lastFailures(in: tenant) }
    }

    package func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] {
        try await reading(.newestSkips) {
            try await $0.newestSkips(of: job, through: end, limit: limit)
        }
    }

    package func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] {
        try await reading(.skips) {
            try await $0.skips(of: job, from: from, through: through, limit: limit)
        }
    }

    package func eventHead() async throws(StoreError) -> EventPosition {
        try await reading(.eventHead) { try await $0.eventHead() }
    }

    package func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]? {
        try await readingNamed(.events) { try await $0.events(after: position, limit: limit) }
    }

    package func prune(_ retention: StoreRetention) async throws(StoreError) -> Int {
        try await writing(.prune) { try await $0.prune(retention) }
    }

    package func recentRuns(of jobs: [UID], count: Int) async throws(StoreError) -> RecentRuns {
        try await readingNamed(.recentRuns) { try await $0.recentRuns(of: jobs, count: count) }
    }

    package func ledger(keys: [String]) async throws(StoreError) -> [String: [UInt8]] {
        try await reading(.ledger) { try await $0.ledger(keys: keys) }
    }

    package func ledger(in range: LedgerRange, limit: Int) async throws(StoreError) -> [LedgerEntry]
    {
        try await reading(.ledgerRange) { try await $0.ledger(in: range, limit: limit) }
    }

    package func post(_ writes: [LedgerWrite]) async throws(StoreError) {
        try await writing(.post) { try await $0.post(writes) }
    }
}
