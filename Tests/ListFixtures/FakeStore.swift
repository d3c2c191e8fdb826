// A store that has only a job list, with responses that the test controls.

package import LockLease
package import Synchronization
package import Vocabulary

package final class FakeStore: LeaseStore {
    package struct State {
        package var history = History()
        /// The oldest revision after which changes can be read; older ones count as compacted.
        package var floor = Revision.zero
        /// If set, every read of the job list throws it.
        package var failure: StoreError?
        package var calls: [String] = []
        /// Run before each page of a snapshot is read.
        package var betweenPages: (@Sendable (inout History) -> Void)?
    }

    package let state = Mutex(State())

    package init() {}

    package var head: Position { state.withLock { $0.history.head } }

    package func edit(_ change: (inout State) -> Void) {
        state.withLock { change(&$0) }
    }

    private func read<Result>(
        _ call: String,
        _ work: (inout State) throws(StoreError) -> Result
    ) throws(StoreError) -> Result {
        // `withLock` does not carry a typed error of a generic result everywhere; this does.
        let answer = state.withLock { state -> Swift.Result<Result, StoreError> in
            state.calls.append(call)
            if let failure = state.failure { return .failure(failure) }
            do throws(StoreError) { return .success(try work(&state)) } catch {
                return .failure(error)
            }
        }
        return try answer.get()
    }

    package func object(_ key: ObjectKey) throws(StoreError) -> ObjectRecord? {
        try read("object \(key.name)") { $0.history.objects[key] }
    }

    package func identify() throws(StoreError) -> StoreIdentity {
        try read("identify") {
            StoreIdentity(id: "fake", schema: 1, head: $0.history.head, writes: 0, clock: nil)
        }
    }

    package func pulse() throws(StoreError) -> StorePulse {
        try read("pulse") { StorePulse(head: $0.history.head, pendingStarts: 0, kills: 0) }
    }

    package func changes(after revision: Revision, limit: Int) throws(StoreError) -> [ChangeBatch] {
        try read("changes \(revision)") { state throws(StoreError) in
            guard revision >= state.floor else { throw .compacted(oldest: state.floor) }
            let later = state.history.batches.filter { $0.position.revision > revision }
            return Array(later.prefix(limit))
        }
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) throws(StoreError) -> (records: [ObjectRecord], position: Position) {
        try read("snapshot \(key?.name ?? "")") { state in
            state.betweenPages?(&state.history)
            let records = state.history.records.filter { record in
                key.map { record.key > $0 } ?? true
            }
            return (Array(records.prefix(limit)), state.history.head)
        }
    }
}

/// The rest of `LeaseStore`, which the job list does not use.
extension FakeStore {
    private var nothing: StoreError { .unavailable("this store only has a list") }

    package func restore(past: [RunEvent]) throws(StoreError) { throw nothing }
    package func acceptHistory(beyond: UInt32) throws(StoreError) -> StoreIdentity { throw nothing }
    package func openSession(_: NodeIdentity, term: Duration) throws(StoreError) -> SessionID {
        throw nothing
    }
    package func renew(_: SessionID) throws(StoreError) -> Renewal { throw nothing }
    package func sessions() throws(StoreError) -> [SessionView] { throw nothing }
    package func expire(_: SessionID, observed: Beat) throws(StoreError) -> Bool { throw nothing }
    package func closeSession(_: SessionID) throws(StoreError) { throw nothing }
    package func takeOver(
        _: SessionID,
        by: SessionID,
        limit: Int,
        sparing: Set<RunID>
    ) throws(StoreError) -> [RunRecord] {
        throw nothing
    }
    package func commit(
        _: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> ChangeBatch {
        throw nothing
    }
    package func claim(
        _: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) throws(StoreError) -> [ClaimOutcome] { throw nothing }
    package func cursors(of: [UID]) throws(StoreError) -> [UID: Instant] { throw nothing }
    package func finish(
        _: SessionID,
        completions: [Completion]
    ) throws(StoreError) -> [FinishOutcome] {
        throw nothing
    }
    package func addManualStart(
        _: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart {
        throw nothing
    }

    package func recordedStart(of id: RequestID, author: String) throws(StoreError) -> PendingStart?
    {
        throw nothing
    }
    package func backfill(
        _: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> [BackfillVerdict] { throw nothing }
    package func startOutlook(perJob limit: Int) throws(StoreError) -> PendingStartOutlook {
        throw nothing
    }
    package func pendingStarts(of _: UID) throws(StoreError) -> [PendingStart] { throw nothing }
    package func pendingStarts(
        _: PendingStartFilter,
        limit _: Int
    ) throws(StoreError) -> PendingStartPage {
        throw nothing
    }
    package func dryRunClaims(_: ClaimQuery) throws(StoreError) -> ClaimDryRun { throw nothing }
    package func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome { throw .unavailable("no timers here") }
    package func timerPage(_ query: TimerQuery, bytes: Int) async throws(StoreError) -> TimerPage {
        TimerPage([], isCut: false)
    }
    package func timerSummary() async throws(StoreError) -> TimerSummary {
        TimerSummary(at: .epoch)
    }
    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome { throw .unavailable("no flows here") }

    package func cancel(
        _: PendingStartID,
        of _: UID,
        by _: String?,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> PendingStart? { throw nothing }
    package func recentRuns(of jobs: [UID], count: Int) throws(StoreError) -> RecentRuns {
        throw nothing
    }
    package func ledger(keys: [String]) throws(StoreError) -> [String: [UInt8]] { throw nothing }
    package func ledger(in range: LedgerRange, limit: Int) throws(StoreError) -> [LedgerEntry] {
        throw nothing
    }
    package func post(_ writes: [LedgerWrite]) throws(StoreError) { throw nothing }
    package func eventHead() throws(StoreError) -> EventPosition { throw nothing }
    package func events(
        after position: EventPosition,
        limit: Int
    ) throws(StoreError) -> [RunEventBatch]? {
        throw nothing
    }
    package func kill(_: KillOrder, posting writes: [LedgerWrite]) throws(StoreError) -> RunRecord?
    { throw nothing }
    package func run(_: RunID) throws(StoreError) -> RunRecord? { throw nothing }
    package func runs(_: RunFilter) throws(StoreError) -> [RunRecord] { throw nothing }
    package func lastFailures(in _: String) throws(StoreError) -> [RunRecord] { throw nothing }
    package func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        throw nothing
    }

    package func skips(
        of: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] { throw nothing }
    package func prune(_: StoreRetention) throws(StoreError) -> Int { throw nothing }
}
