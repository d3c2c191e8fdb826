internal import LockLease
internal import Postgres
internal import Synchronization
internal import Vocabulary

/// The connection pool and server state shared by a store's threads.
///
/// Once any thread loses the server, none is used until the store has been identified again,
/// because it may have been restored from a backup. A thread only ever works with the server that
/// was identified.
final class ConnectionState: Sendable {
    private struct State {
        var suspendReason: String?
        var server: ServerIdentity?
        /// The number of connection losses; data read before a loss is not valid after it.
        var generation = 0
        var isUnconfirmed = false
        /// How many writes the store had counted when it was last asked.
        var writes: Int64 = 0
        var failures = 0
        var lastFailure: (error: StoreError, retryAt: Connection.Deadline)?
    }

    private static let defaultConnectionLimit = 3
    /// How long a failure to connect is still reported after its backoff.
    private static let failureMemory = Duration.seconds(120)

    let url: SchemaAddress
    let settings: PostgresStoreSettings
    let connectionLimit: Int
    let pool: ConnectionPool
    let stuckLock = StuckLock()
    private let state = Mutex(State())

    init(_ url: SchemaAddress, _ settings: PostgresStoreSettings) {
        self.url = url
        self.settings = settings
        connectionLimit = url.connections ?? Self.defaultConnectionLimit
        // Keep two open, so that a claim that coincides with a renewal need not connect first.
        pool = ConnectionPool(limit: connectionLimit, keeping: min(2, connectionLimit))
    }

    var server: ServerIdentity? { state.withLock { $0.server } }
    var generation: Int { state.withLock { $0.generation } }

    /// Why the last attempt to connect has failed, if that was within the last minutes.
    var recentConnectError: StoreError? {
        state.withLock {
            $0.lastFailure.flatMap { .now < $0.retryAt + Self.failureMemory ? $0.error : nil }
        }
    }

    /// Throws unless the store may be used by a call that began in `generation`.
    func check(_ generation: Int) throws(StoreError) {
        let reason = state.withLock {
            $0.suspendReason ?? ($0.generation == generation ? nil : "the connection was lost")
        }
        if let reason { throw .unavailable(reason) }
    }

    /// Blocks all threads from using the store until it has been identified again.
    func suspend(_ reason: String) {
        state.withLock { state in
            state.suspendReason = reason
            state.generation += 1
            // From here on, `HistoryWitness` detects lost writes.
            state.writes = 0
        }
        pool.closeAll()
    }

    func resume() {
        state.withLock { $0.suspendReason = nil }
    }

    /// Whether an earlier commit may not have reached every standby that it was meant to.
    var isUnconfirmed: Bool { state.withLock { $0.isUnconfirmed } }

    func setUnconfirmed(_ flag: Bool) {
        state.withLock { $0.isUnconfirmed = flag }
    }

    func record(writes: Int64) {
        state.withLock { $0.writes = writes }
    }

    // MARK: Connecting

    /// Opens a connection, and blocks all threads if it reaches a different server than before.
    ///
    /// - Throws: The last failure, immediately, until its backoff has passed.
    func connect(until deadline: Connection.Deadline) throws(StoreError) -> Connection {
        if let last = state.withLock({ $0.lastFailure }), ContinuousClock.now < last.retryAt {
            throw last.error
        }
        do throws(StoreError) {
            let writes = state.withLock { $0.writes }
            var settings = settings
            if server != nil { settings.createsStore = false }
            let setup = try ConnectionSetup(url, settings, until: deadline)
            let found = try setup.identify()
            // A machine restored from a live snapshot keeps its identity, so check the writes too.
            if try setup.writes() < writes || !server.isNil(or: found) {
                suspend(
                    "the server at \(setup.connection.endpoint) was restarted, restored or replaced"
                )
            }
            state.withLock { state in
                state.server = found
                state.failures = 0
                state.lastFailure = nil
            }
            return setup.connection
        } catch {
            backOff(after: error)
            throw error
        }
    }

    /// Throws if this member already has a connection and the database user is near its limit.
    ///
    /// Three connections are reserved for processes without one: a master, runner and log reader.
    func requireSpareConnections(
        beside connection: Connection,
        until deadline: Connection.Deadline
    ) throws(StoreError) {
        guard !pool.isEmpty, !connection.isPooled else { return }
        let query = Step.once(
            """
            SELECT FROM pg_roles WHERE rolname = session_user AND rolconnlimit >= 0 AND NOT rolsuper
            AND rolconnlimit < 3 + (SELECT count(*) FROM pg_stat_activity WHERE usename = rolname)
            """
        )
        do throws(PostgresError) {
            if try connection.run([query], until: deadline)[0].first == nil { return }
        } catch { throw StoreError(error, at: url, isCommitSent: false) }
        throw .unavailable(
            """
            \(connection.endpoint) has few connections left for this user, so Rota opens no more. \
            Raise the database user's CONNECTION LIMIT
            """
        )
    }

    /// Backs off with full jitter, so that nodes that lost a server do not all reconnect at once.
    private func backOff(after failure: StoreError) {
        let (first, longest) = settings.reconnectBackoff
        state.withLock { state in
            let most = min(longest, first * (1 << min(state.failures, 12)))
            state.failures += 1
            state.lastFailure = (failure, .now + most * Double.random(in: 0...1))
        }
    }
}
