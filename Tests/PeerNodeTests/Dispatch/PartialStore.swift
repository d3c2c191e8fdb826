// A store of which a test needs only a few calls.

import LockLease
import Vocabulary

/// A store that reports itself unavailable for calls that a test does not implement.
///
/// The exceptions are `timerPage` and `timerSummary`, which report that there are no timers.
protocol PartialStore: LeaseStore {}

extension PartialStore {
    private var nothing: StoreError { .unavailable("this store has only what its test needs") }

    func identify() async throws(StoreError) -> StoreIdentity { throw nothing }
    func pulse() async throws(StoreError) -> StorePulse { throw nothing }
    func restore(past: [RunEvent]) async throws(StoreError) { throw nothing }
    func acceptHistory(beyond: UInt32) async throws(StoreError) -> StoreIdentity { throw nothing }
    func openSession(_: NodeIdentity, term: Duration) async throws(StoreError) -> SessionID {
        throw nothing
    }
    func renew(_: SessionID) async throws(StoreError) -> Renewal { throw nothing }
    func sessions() async throws(StoreError) -> [SessionView] { throw nothing }
    func expire(_: SessionID, observed: Beat) async throws(StoreError) -> Bool { throw nothing }
    func closeSession(_: SessionID) async throws(StoreError) { throw nothing }
    func takeOver(
        _: SessionID,
        by: SessionID,
        limit: Int,
        sparing: Set<RunID>
    ) async throws(StoreError) -> [RunRecord] { throw nothing }
    func commit(
        _: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> ChangeBatch { throw nothing }
    func object(_: ObjectKey) async throws(StoreError) -> ObjectRecord? { throw nothing }
    func changes(after: Revision, limit: Int) async throws(StoreError) -> [ChangeBatch] {
        throw nothing
    }
    func snapshot(
        after: ObjectKey?,
        limit: Int
    ) async throws(StoreError) -> (records: [ObjectRecord], position: Position) { throw nothing }
    func claim(
        _: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] { throw nothing }
    func cursors(of: [UID]) async throws(StoreError) -> [UID: Instant] { throw nothing }
    func finish(
        _: SessionID,
        completions: [Completion]
    ) async throws(StoreError) -> [FinishOutcome] { throw nothing }
    func addManualStart(
        _: ObjectKey,
        id: RequestID,
        author: String,
        inputs: [String: String],
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart { throw nothing }

    func recordedStart(of id: RequestID, author: String) async throws(StoreError) -> PendingStart? {
        throw nothing
    }
    func backfill(
        _: BackfillOrder,
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> [BackfillVerdict] { throw nothing }
    func startOutlook(perJob limit: Int) async throws(StoreError) -> PendingStartOutlook {
        throw nothing
    }
    func pendingStarts(of _: UID) async throws(StoreError) -> [PendingStart] { throw nothing }
    func pendingStarts(
        _: PendingStartFilter,
        limit _: Int
    ) async throws(StoreError) -> PendingStartPage { throw nothing }
    func dryRunClaims(_: ClaimQuery) async throws(StoreError) -> ClaimDryRun { throw nothing }
    func timers(
        _ order: TimerOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> TimerOutcome { throw .unavailable("no timers here") }
    func timerPage(_ query: TimerQuery, bytes: Int) async throws(StoreError) -> TimerPage {
        TimerPage([], isCut: false)
    }
    func timerSummary() async throws(StoreError) -> TimerSummary { TimerSummary(at: .epoch) }
    func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome { throw .unavailable("no flows here") }

    func cancel(
        _: PendingStartID,
        of _: UID,
        by _: String?,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> PendingStart? { throw nothing }
    func recentRuns(of jobs: [UID], count: Int) async throws(StoreError) -> RecentRuns {
        throw nothing
    }
    func ledger(keys: [String]) async throws(StoreError) -> [String: [UInt8]] { throw nothing }
    func ledger(in range: LedgerRange, limit: Int) async throws(StoreError) -> [LedgerEntry] {
        throw nothing
    }
    func post(_ writes: [LedgerWrite]) async throws(StoreError) { throw nothing }
    func eventHead() async throws(StoreError) -> EventPosition { throw nothing }
    func events(
        after position: EventPosition,
        limit: Int
    ) async throws(StoreError) -> [RunEventBatch]? {
        throw nothing
    }
    func kill(_: KillOrder, posting writes: [LedgerWrite]) async throws(StoreError) -> RunRecord? {
        throw nothing
    }
    func run(_: RunID) async throws(StoreError) -> RunRecord? { throw nothing }
    func runs(_: RunFilter) async throws(StoreError) -> [RunRecord] { throw nothing }
    func lastFailures(in _: String) async throws(StoreError) -> [RunRecord] { throw nothing }
    func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] { throw nothing }
    func skips(
        of: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] { throw nothing }
    func prune(_: StoreRetention) async throws(StoreError) -> Int { throw nothing }
}
