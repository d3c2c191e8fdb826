// Creates a busy job's timers in one round trip, on the assumption that their keys are new.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// What a recent call has read about a job, none of whose keys had a timer.
struct NewTimerBasis {
    fileprivate static let lifetime = Duration.seconds(1)
    fileprivate static let jobLimit = 64
    /// How far the estimate of the store's clock may be off.
    fileprivate static let toleranceMilliseconds = 20

    fileprivate let slice: Slice
    fileprivate let generation: Int
    /// A time before the slice's clock was read, so that estimates of that clock are never behind.
    fileprivate let requestedAt: ContinuousClock.Instant
}

extension PostgresLeaseStore {
    /// SQL that inserts all timers and returns a row, or does neither if an assumption is wrong.
    ///
    /// It raises no error then, because the server would log one for each repeated key. It assumes
    /// the job's turn `$7`, the last accepted restore `$8`, a clock near `$10`, and unused hashes.
    private static let insertIfNew = """
        WITH added AS (
            \(StoreDelta.insertTimers)
            WHERE EXISTS(SELECT 1 FROM cursor WHERE uid=$1 AND turn=$7)
            AND (SELECT value FROM ledger WHERE key='\(HistoryAcceptance.key)')
                IS NOT DISTINCT FROM $8
            AND (SELECT abs(\(SliceQuery.clock(9)) - $10)<=\(NewTimerBasis.toleranceMilliseconds))
            AND (SELECT count(*) FROM unnest($2) AS hash, LATERAL (
                SELECT FROM timer WHERE mark=hash ORDER BY mark, job, key LIMIT 1) AS taken)=0
            RETURNING state)
        INSERT INTO timer_count(job, stripe, state, count)
        SELECT $1, \(StoreDelta.ownStripe), state, count(*) FROM added GROUP BY state
        ON CONFLICT (job, state, stripe) DO UPDATE SET count=timer_count.count+excluded.count
        RETURNING state
        """

    /// Keeps `slice` for the job's next changes, unless `order` has named existing timers.
    func keepAsBasis(_ slice: Slice, for order: TimerOrder, requestedAt: ContinuousClock.Instant) {
        guard case .change = order.action else { return }
        if newTimerBases.count >= NewTimerBasis.jobLimit { newTimerBases = [:] }
        newTimerBases[order.job] =
            slice.model.timers.isEmpty
            ? NewTimerBasis(slice: slice, generation: client.generation, requestedAt: requestedAt)
            : nil
    }

    /// Carries out an order that only creates timers, or returns `nil` with nothing changed.
    func createTimers(
        _ order: TimerOrder,
        until deadline: Connection.Deadline
    ) throws(StoreError) -> TimerOutcome? {
        guard case .change(let changes, _, _) = order.action, order.aliasTokens.isEmpty,
            order.namedGroups.isEmpty,
            let basis = newTimerBases[order.job], !client.shared.isUnconfirmed
        else { return nil }
        try client.withStoreErrors { try client.prepare(until: deadline) }
        let age = basis.requestedAt.duration(to: .now)
        // The extra millisecond makes up for rounding down.
        let now = settings.clock?() ?? basis.slice.now + (age + .milliseconds(1))
        guard basis.generation == client.generation, now < basis.slice.now + NewTimerBasis.lifetime
        else { return nil }
        var model = basis.slice.model
        let outcome = try model.execute(order, at: now)
        let timers = model.timers.values.sorted { $0.id < $1.id }
        // The server verifies no refusal, and a timer that is due at once needs the exact clock.
        guard !timers.isEmpty, outcome.added == changes.count,
            model.ledger == basis.slice.model.ledger,
            timers.allSatisfy({ $0.state == .waiting && $0.at > now + .seconds(1) })
        else { return nil }
        let assumptions: [Parameter] = [
            .integer(basis.slice.turns[order.job]), .bytes(model.ledger[HistoryAcceptance.key]),
            clock, .instant(now),
        ]
        let values = StoreDelta.parameters(for: timers, of: order.job) + assumptions
        do throws(QueryFailure) {
            let steps = [sharedListLock, Step(Self.insertIfNew, values)]
            let results = try client.commit(steps, mayWriteNothing: true)
            return results[1].count > 0 ? outcome : nil
        } catch {
            client.rollBack()
            guard case .conflict = error else { throw client.storeError(error) }
            return nil
        }
    }
}
