// The networked store on PostgreSQL: lanes, transactions, and how a call is decided.

package import LockLease
internal import Platform
internal import Postgres
internal import Synchronization
package import Vocabulary

/// A store on a PostgreSQL server, for any number of hosts.
///
/// Every call that changes anything reads the slice of the store that it needs, lets ``StoreModel``
/// decide, and writes the difference in one transaction: two round trips. READ COMMITTED is enough,
/// because whatever a decision was made by is the same when its difference is written:
/// - the `cursor` row of a job stands for all that is the job's (its runs, triggers and skips). Who
///   changes any of it moves the row's turn; a claim or a finish writes only if the turn is still
///   the one it has seen, and is otherwise decided again, this time under locks, which all others
///   take from the start. Rows are locked in the order of their uids;
/// - the row of a session is locked by whoever ends it, and a claim's last statement but one counts
///   only on a live one. Renewals lock nothing else, so no claim holds up a heartbeat;
/// - an advisory lock of the list: edits take it for themselves, and whoever decides by calendars
///   or names shares it.
///
/// In this order: tenants' flows, list, cursors or timers, ledger or quotas, session, the store's
/// own row.
///
/// Runs on a thread of its own, since it waits for the server; renewals and notifications have one
/// each, and so has each of the ``FlowLanes``. They share a small pool of connections. Between
/// BEGIN and COMMIT nothing suspends. The server is reached at the first call.
package actor PostgresLeaseStore: LeaseStore {
    let link: ServerLink
    let settings: PostgresStoreSettings
    let pulses: PulseLane
    var memory = JobMemory()
    var runUpkeep = RunUpkeep()
    /// The transaction that the feed of events is waiting for.
    var eventHoldUp: (writer: EventWriter, since: MonotonicInstant)?
    private let renewals: PostgresRenewalLane
    private let loop: EventLoop
    private let line: ConnectionState
    private let flowLanes = FlowLanes<PostgresLeaseStore>(limit: 4)
    private let timerLanes = FlowLanes<PostgresLeaseStore>(limit: 3)
    private let upkeepLane = Mutex<PostgresLeaseStore?>(nil)
    /// The jobs whose timers this lane has found in a pool or under a quota, with their tenants.
    var limitedTimers: [UID: String] = [:]

    /// A store at `url`: `postgres://user@host:port,host:port/database?schema=rota`.
    ///
    /// `reread` is asked for the present URL at each new connection, for its credentials.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` for a URL that makes no sense.
    package init(
        url text: String,
        reread: (@Sendable () -> String?)? = nil,
        settings: PostgresStoreSettings = PostgresStoreSettings()
    ) throws(StoreError) {
        var url = try SchemaAddress(store: text)
        url.reread = reread
        let line = ConnectionState(url, settings)
        self.line = line
        self.settings = settings
        link = ServerLink(line, priority: .normal)
        renewals = PostgresRenewalLane(ServerLink(line, priority: .urgent))
        pulses = PulseLane(line)
        loop = EventLoop(name: "store")
    }

    /// The same store with a thread of its own, and all else in common.
    private init(beside other: PostgresLeaseStore) {
        line = other.line
        settings = other.settings
        link = ServerLink(other.line, priority: .background)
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

    /// Closes the connections, as the end of the process would; the next call opens them again.
    package func disconnect() async {
        line.pool.closeAll()
    }

    /// The value that stands in for the server's clock, if there is one.
    var clock: Parameter { .instant(settings.clock?()) }
    var lockSpace: Parameter { .integer(link.lockSpace) }

    // MARK: What has a thread of its own

    /// Makes `call` here, or, if it has to do with flows of `tenants`, where its wait for their
    /// locks holds up no plain job.
    nonisolated func inLane<Answer>(
        of tenants: Set<String>,
        _ call: (PostgresLeaseStore) async throws(StoreError) -> Answer
    ) async throws(StoreError) -> Answer {
        guard let tenant = tenants.min() else { return try await call(self) }
        let (place, lane) = flowLanes.enter(for: tenant) { PostgresLeaseStore(beside: self) }
        defer { flowLanes.leave(place, for: tenant) }
        return try await call(lane)
    }

    /// Makes `call` in a lane for timers; calls of the same `kind` share one.
    nonisolated func inTimerLane<Answer>(
        for kind: String,
        _ call: (PostgresLeaseStore) async throws(StoreError) -> Answer
    ) async throws(StoreError) -> Answer {
        let (place, lane) = timerLanes.enter(for: kind) { PostgresLeaseStore(beside: self) }
        defer { timerLanes.leave(place, for: kind) }
        return try await call(lane)
    }

    package nonisolated var forUpkeep: any LeaseStore {
        upkeepLane.withLock { kept in
            let lane = kept ?? PostgresLeaseStore(beside: self)
            kept = lane
            return lane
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
