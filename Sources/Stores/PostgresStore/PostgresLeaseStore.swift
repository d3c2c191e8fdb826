package import LockLease
internal import Platform
internal import Postgres
internal import Synchronization
package import Vocabulary

/// A store on a PostgreSQL server, for any number of hosts.
///
/// Every call that changes anything reads the slice of the store that it needs, lets ``StoreModel``
/// decide, and writes the difference in one transaction: two round trips, or one if the slice is
/// cached. READ COMMITTED is enough, because the data behind a decision is still unchanged when it
/// is written:
/// - A job's `cursor` row guards its runs, pending starts and skips, and any change to them
///   increments the row's `turn`. A claim or finish writes only if `turn` is unchanged, and
///   otherwise decides again under locks. All other calls lock from the start. Rows are locked in
///   uid order.
/// - Ending a session locks its row, and a claim's second-to-last statement succeeds only for a
///   live session. Renewals lock nothing else, so no claim delays a heartbeat.
/// - The job list has an advisory lock. Edits take it exclusively, and calls that depend on
///   calendars or names take it shared.
///
/// Lock order: tenants' flows (chains, shards, pools), job list, cursors or timers, groups,
/// ledger or quotas, session, the store's row.
///
/// The actor has its own thread, since it blocks on the server. So do renewals, notifications and
/// the further instances of this actor that take calls which may block. They share a small
/// connection pool. Nothing suspends between BEGIN and COMMIT. The first call connects.
package actor PostgresLeaseStore: LeaseStore {
    let client: ThreadClient
    let settings: PostgresStoreSettings
    let pulses: PulseThread
    var cache = ClaimCache()
    var pruneSchedule = RunPruneSchedule()
    /// The transaction that the feed of events is waiting for.
    var eventBlocker: (writer: EventWriter, since: MonotonicInstant)?
    private let renewals: PostgresRenewalThread
    private let loop: EventLoop
    private let shared: ConnectionState
    private let flowThreads = ThreadPool<PostgresLeaseStore>(limit: 4)
    private let timerThreads = ThreadPool<PostgresLeaseStore>(limit: 4)
    private let upkeepThread = Mutex<PostgresLeaseStore?>(nil)
    /// The tenant of each job that was in a pool, a chain or a quota when its timers were read.
    ///
    /// The next claim or finish of its timers takes that tenant's lock at once, saving a retry.
    var tenantToLock: [UID: String] = [:]
    /// The jobs whose last read found a large timer, and whose orders therefore share no commit.
    var jobsWithLargeTimers: Set<UID> = []
    var newTimerBases: [UID: NewTimerBasis] = [:]
    /// Gathers the claims of timers by session, and their ends under `nil`.
    nonisolated let timerCommits = SharedCommits<SessionID?, TimerOrder, TimerResult>()

    /// Creates a store at `url`: `postgres://user@host:port,host:port/database?schema=rota`.
    ///
    /// `currentURL` returns the URL for each new connection, to pick up its credentials.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` for an invalid URL.
    package init(
        url text: String,
        currentURL: (@Sendable () -> String?)? = nil,
        settings: PostgresStoreSettings = PostgresStoreSettings()
    ) throws(StoreError) {
        var url = try SchemaAddress(store: text)
        url.currentURL = currentURL
        let shared = ConnectionState(url, settings)
        self.shared = shared
        self.settings = settings
        client = ThreadClient(shared, priority: .normal)
        renewals = PostgresRenewalThread(ThreadClient(shared, priority: .urgent))
        pulses = PulseThread(shared)
        loop = EventLoop(name: "store")
    }

    /// Creates an instance with its own thread, but the connections and settings of `other`.
    private init(beside other: PostgresLeaseStore) {
        shared = other.shared
        settings = other.settings
        client = ThreadClient(other.shared, priority: .background)
        renewals = other.renewals
        pulses = other.pulses
        loop = EventLoop(name: "store-flows")
    }

    deinit {
        loop.stop()
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// The time that overrides the server's clock, or NULL if there is no override.
    var clock: Parameter { .instant(settings.clock?()) }
    /// The first half of this store's advisory lock keys: the schema's OID.
    var lockSpace: Parameter { .integer(client.lockSpace) }

    // MARK: Calls on other threads

    /// Runs `call` here or, if it involves flows of `tenants`, on a thread where waiting for their
    /// locks delays no other job.
    nonisolated func onThread<Answer>(
        of tenants: Set<String>,
        _ call: (PostgresLeaseStore) async throws(StoreError) -> Answer
    ) async throws(StoreError) -> Answer {
        guard let tenant = tenants.min() else { return try await call(self) }
        let (index, thread) = flowThreads.enter(for: tenant) { PostgresLeaseStore(beside: self) }
        defer { flowThreads.leave(index, for: tenant) }
        return try await call(thread)
    }

    /// Two, if that many connections are available to background work.
    package nonisolated var concurrentTimerChanges: Int { shared.connectionLimit > 2 ? 2 : 1 }

    /// Makes `call` on a thread for timers; calls of the same `kind` share `width` threads.
    nonisolated func onTimerThread<Answer, Failure: Error>(
        for kind: String,
        width: Int,
        _ call: (PostgresLeaseStore) async throws(Failure) -> Answer
    ) async throws(Failure) -> Answer {
        let (index, thread) = timerThreads.enter(for: kind, width: width) {
            PostgresLeaseStore(beside: self)
        }
        defer { timerThreads.leave(index, for: kind) }
        return try await call(thread)
    }

    /// A thread for periodic maintenance, so that it does not delay claims.
    package nonisolated var forUpkeep: any LeaseStore {
        upkeepThread.withLock { kept in
            let thread = kept ?? PostgresLeaseStore(beside: self)
            kept = thread
            return thread
        }
    }

    package nonisolated func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try await renewals.renew(session)
    }

    package nonisolated func pulse() async throws(StoreError) -> StorePulse {
        try await pulses.pulse()
    }

    package nonisolated func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        try await pulses.pulse(after: seen, within: limit)
    }
}
