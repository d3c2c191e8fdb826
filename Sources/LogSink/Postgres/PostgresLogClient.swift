// One thread's access to the server that keeps logs.

internal import Postgres

/// Borrows a connection for each call.
///
/// Confine it to one thread: it blocks, for no longer than ``callTimeout``.
final class PostgresLogClient {
    /// The timeouts for one call and for connecting.
    private static let callTimeout = Duration.seconds(5)
    private static let connectTimeout = Duration.seconds(2)
    /// How long a connection failure is cached, so that queued calls do not each wait for a
    /// timeout.
    private static let failureCacheTime = Duration.milliseconds(250)

    let url: SchemaAddress
    private let pool: ConnectionPool
    private var failure: (error: LogError, until: Connection.Deadline)?

    init(_ url: SchemaAddress, pool: ConnectionPool) {
        self.url = url
        self.pool = pool
    }

    /// A pool for the clients of one process, which holds no connection while nothing is logged.
    static func pool(for url: SchemaAddress) -> ConnectionPool {
        ConnectionPool(limit: url.connections ?? 1, keeping: 0, idleTimeout: .seconds(3))
    }

    /// Runs the idempotent `steps` atomically.
    ///
    /// If the connection is lost, it reconnects and retries once.
    ///
    /// - Throws: After ``LogError/unavailable(_:)``, it is unknown whether the steps were applied.
    func runWithRetry(_ steps: [Step]) throws(LogError) -> [Rows] {
        do throws(LogQueryFailure) {
            return try runOnce(steps)
        } catch {
            guard case .lost = error else { throw error.logError }
        }
        do throws(LogQueryFailure) {
            return try runOnce(steps)
        } catch {
            throw error.logError
        }
    }

    /// Runs `steps` atomically, without retrying.
    func runOnce(_ steps: [Step]) throws(LogQueryFailure) -> [Rows] {
        let deadline = ContinuousClock.now + Self.callTimeout
        let entry = try pool.borrow(.normal, until: deadline) { () throws(LogQueryFailure) in
            try connect(until: deadline)
        }
        guard let entry else {
            throw .refused(.unavailable("\(url.address): timed out waiting for a free connection"))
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
            let detail = LogError(error, at: url)
            throw connection.isOpen ? .refused(detail) : .lost(detail)
        }
    }

    private func connect(until deadline: Connection.Deadline) throws(LogQueryFailure) -> Connection
    {
        if let failure, ContinuousClock.now < failure.until { throw .refused(failure.error) }
        do throws(LogError) {
            let opened = try open(until: deadline)
            failure = nil
            return opened
        } catch {
            failure = (error, ContinuousClock.now + Self.failureCacheTime)
            throw .refused(error)
        }
    }

    private func open(until deadline: Connection.Deadline) throws(LogError) -> Connection {
        do throws(PostgresError) {
            let opened = try Connection(
                to: url.currentAddress(),
                within: Self.connectTimeout,
                until: deadline
            )
            try PostgresLogSchema(connection: opened, schema: url.schema, deadline: deadline)
                .prepare()
            return opened
        } catch {
            throw LogError(error, at: url)
        }
    }
}

/// The reason that a request to the server failed.
enum LogQueryFailure: Error {
    /// The request was not applied.
    case refused(LogError)
    /// The connection was lost, so the request may have been applied.
    case lost(LogError)

    var logError: LogError {
        switch self {
        case .refused(let error), .lost(let error): error
        }
    }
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
            self = .misconfigured(
                """
                log: \(detail); \(user) must own the schema \(url.schema), or be allowed to create \
                it: GRANT CREATE ON DATABASE \(url.address.database ?? "") TO <user>
                """
            )
        case PostgresLogSchema.foreignSchema: self = .misconfigured("log: \(detail)")
        default: self = .unavailable(detail)
        }
    }
}
