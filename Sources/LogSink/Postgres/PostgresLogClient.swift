// One thread's access to the server that keeps logs.

internal import Postgres

/// Borrows a connection for each call.
///
/// Confine it to one thread: it blocks, for no longer than ``callTimeout``.
final class PostgresLogClient {
    private static let callTimeout = Duration.seconds(5)
    private static let connectTimeout = Duration.seconds(2)
    /// How long a failure to connect is cached, so that queued calls do not each await a timeout.
    private static let failureCacheTime = Duration.milliseconds(250)

    let url: SchemaAddress
    private let pool: ConnectionPool
    private var failure: (error: LogQueryFailure, until: Connection.Deadline)?

    init(_ url: SchemaAddress, pool: ConnectionPool) {
        self.url = url
        self.pool = pool
    }

    /// A pool for the clients of one process, which holds no connection while nothing is logged.
    static func pool(for url: SchemaAddress) -> ConnectionPool {
        ConnectionPool(limit: url.connections ?? 1, keeping: 0, idleTimeout: .seconds(3))
    }

    /// Runs the idempotent `steps` atomically; after a lost connection, it retries once.
    ///
    /// - Throws: After ``LogError/unavailable(_:)``, it is unknown whether the steps were applied.
    func runWithRetry(_ steps: [Step]) throws(LogError) -> [Rows] {
        do { return try runOnce(steps) } catch {
            guard error.isLost else { throw error.cause }
        }
        do { return try runOnce(steps) } catch { throw error.cause }
    }

    /// Runs one idempotent statement, with the same retry.
    func query(_ sql: String, _ values: Parameter...) throws(LogError) -> Rows {
        try runWithRetry([Step(sql, values)])[0]
    }

    /// Runs `steps` atomically, without retrying.
    func runOnce(_ steps: [Step]) throws(LogQueryFailure) -> [Rows] {
        let deadline = ContinuousClock.now + Self.callTimeout
        let entry = try pool.borrow(.normal, until: deadline) { () throws(LogQueryFailure) in
            try connect(until: deadline)
        }
        guard let entry else {
            let why = "\(url.address): timed out waiting for a free connection"
            throw LogQueryFailure(cause: .unavailable(why))
        }
        defer { pool.giveBack(entry) }
        let connection = entry.connection
        do throws(PostgresError) {
            return try connection.run(steps, until: deadline)
        } catch {
            if error.kind == .refused, error.code == .undefinedTable {
                // The schema was dropped; the next connection recreates it.
                connection.close()
            }
            throw LogQueryFailure(cause: LogError(error, at: url), isLost: !connection.isOpen)
        }
    }

    private func connect(until deadline: Connection.Deadline) throws(LogQueryFailure) -> Connection
    {
        if let failure, ContinuousClock.now < failure.until { throw failure.error }
        do throws(PostgresError) {
            let address = try url.currentAddress()
            let opened = try Connection(to: address, within: Self.connectTimeout, until: deadline)
            try PostgresLogSchema(of: url, on: opened, until: deadline).prepare()
            failure = nil
            return opened
        } catch {
            let refusal = LogQueryFailure(cause: LogError(error, at: url))
            failure = (refusal, ContinuousClock.now + Self.failureCacheTime)
            throw refusal
        }
    }
}

struct LogQueryFailure: Error {
    let cause: LogError
    /// Whether the connection was lost, so that the request may have been applied.
    var isLost = false
}

extension LogError {
    /// Converts an error from the server at `url`, leaving out any secrets in the URL.
    init(_ error: PostgresError, at url: SchemaAddress) {
        let detail = "\(url.address): \(error.message)\(error.code.map { " (\($0.text))" } ?? "")"
        let user = url.address.user.map { "the user \($0)" } ?? "this user"
        switch error.code {
        case .tooManyConnections: self = .tooManyConnections(detail)
        case .diskFull: self = .full(detail)
        case .invalidPassword, .invalidAuthorization:
            self = .misconfigured(
                """
                log: \(detail): the server rejected \(user). Correct the password in the URL or in \
                PGPASSFILE, or allow the user in the server's pg_hba.conf
                """
            )
        case .invalidDatabase:
            self = .misconfigured(
                "log: \(detail). Create it with CREATE DATABASE, or use another database in the URL"
            )
        case .insufficientPrivilege:
            self = .misconfigured("log: \(detail); \(user) \(url.requiredPrivileges)")
        case PostgresLogSchema.foreignSchema: self = .misconfigured("log: \(detail)")
        case _ where error.kind == .misconfigured: self = .misconfigured("log: \(detail)")
        default: self = .unavailable(detail)
        }
    }
}
