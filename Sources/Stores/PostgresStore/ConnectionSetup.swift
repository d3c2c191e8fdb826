// The settings and checks at the start of every connection.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// Identifies the server and tables that a connection has reached.
struct ServerIdentity: Equatable, Sendable {
    /// A value that changes on a restart, failover, or restore of the server, database or tables.
    let fingerprint: String
    /// The first half of this store's advisory lock keys: the schema's OID.
    let lockSpace: Int64
    let types: RowTypes
    /// Whether the connection goes through a pooler such as PgBouncer.
    let isPooled: Bool

    static let fingerprintQuery = Step.once(
        "SELECT concat_ws(' ', \(Connection.serverFingerprint), 'meta'::regclass::oid)"
    )
}

/// A new connection, while it is checked and its schema is prepared.
struct ConnectionSetup {
    /// The oldest server whose behaviour is known to be what the store needs.
    private static let oldestVersion = 130_000

    let url: SchemaAddress
    let settings: PostgresStoreSettings
    let connection: Connection
    private let deadline: Connection.Deadline

    /// Connects with the settings that the store relies on.
    ///
    /// A stopped process's transaction must not hold its locks forever, commits must be durable,
    /// and query plans must use indexes even if a table is empty when they are planned.
    init(
        _ url: SchemaAddress,
        _ settings: PostgresStoreSettings,
        until deadline: Connection.Deadline
    ) throws(StoreError) {
        self.url = url
        self.settings = settings
        self.deadline = deadline
        let values = [
            "lock_timeout": "'\(settings.lockTimeout.milliseconds)ms'",
            "idle_in_transaction_session_timeout": "'\(settings.idleTimeout.milliseconds)ms'",
            "statement_timeout": "'0'",
            "jit": "'off'",
            "enable_seqscan": "'off'",
            "plan_cache_mode": "'force_generic_plan'",
            "synchronous_commit": """
            CASE current_setting('synchronous_commit')
            WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END
            """,
        ]
        do throws(PostgresError) {
            connection = try Connection(
                to: url.currentAddress(),
                within: settings.connectTimeout,
                until: deadline
            )
            try connection.configure(schema: url.schema, settings: values, until: deadline)
        } catch { throw StoreError(error, at: url, isCommitSent: false) }
    }

    /// Migrates the schema to this release, and returns the server's identity.
    func identify() throws(StoreError) -> ServerIdentity {
        try checkServer()
        let lockSpace = try StoreTables(server: self).prepare()
        return ServerIdentity(
            fingerprint: try query(ServerIdentity.fingerprintQuery).first?.text(0) ?? "",
            lockSpace: lockSpace,
            types: try RowTypes(query(.once(RowTypes.query, [.text(url.schema)]))),
            isPooled: connection.isPooled
        )
    }

    /// Reads the store's write counter, which goes down only if data was lost.
    func writes() throws(StoreError) -> Int64 {
        try query(.once("SELECT \(PostgresLeaseStore.total("writes")) FROM meta")).first?.integer(0)
            ?? 0
    }

    @discardableResult
    func query(_ step: Step) throws(StoreError) -> Rows {
        do { return try connection.run([step], until: deadline)[0] } catch {
            throw StoreError(error, at: url, isCommitSent: false)
        }
    }

    func execute(_ script: String) throws(StoreError) {
        do { try connection.execute(script, until: deadline) } catch {
            throw StoreError(error, at: url, isCommitSent: false)
        }
    }

    /// Throws if the server is too old, or nothing makes its commits durable.
    private func checkServer() throws(StoreError) {
        let (endpoint, version) = (connection.endpoint, connection.serverVersion)
        guard version >= Self.oldestVersion else {
            throw .incompatible(
                "\(endpoint) is PostgreSQL \(version / 10_000); a store needs 13 or newer"
            )
        }
        guard !url.isDurableByProvider else { return }
        guard try query(.once("SELECT current_setting('fsync') = 'on'")).first?.flag(0) == true
        else {
            throw .incompatible(
                """
                \(endpoint) runs with fsync = off: a power loss could erase run records, and those \
                runs would start again. Set fsync = on in postgresql.conf. If your provider makes \
                commits durable in another way, as Neon does, add durability=provider to the URL
                """
            )
        }
    }
}
