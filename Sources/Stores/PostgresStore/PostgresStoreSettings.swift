package import Vocabulary

/// The settings of the PostgreSQL store that an operator or a test can change.
package struct PostgresStoreSettings: Sendable {
    /// The store's clock, or `nil` to use the server's, which is the same for all nodes.
    package var clock: (@Sendable () -> Instant)?
    /// How far ahead of the store's clock a claimed scheduled time may be.
    package var tolerance = Duration.milliseconds(500)
    /// How long a request's outcome is kept in case the request is retried.
    package var requestRetention = Duration.seconds(900)
    /// How long a call waits for the server before it gives up and closes the connection.
    ///
    /// This is shorter than the time a node may work without renewing its session.
    package var callTimeout = Duration.seconds(4)
    /// The timeout for bulk work: pruning, and putting a restored store back into service.
    package var sweepTimeout = Duration.seconds(60)
    /// How long to try one host, unless the URL says `connect_timeout`.
    package var connectTimeout = Duration.seconds(3)
    /// How long a statement waits for a lock that another process holds.
    package var lockTimeout = Duration.seconds(2)
    /// How long the server lets a process stay idle in a transaction, holding its locks.
    package var idleTimeout = Duration.seconds(5)
    /// The initial and maximum reconnect backoff; each actual wait is random between zero and that.
    package var reconnectBackoff = (first: Duration.milliseconds(50), longest: Duration.seconds(5))
    /// How often to poll for changes that no notification reported.
    package var pulseInterval = Duration.seconds(1)
    /// The maximum number of rows that a single call returns.
    package var rowLimit = 10_000
    /// Whether to create the tables in an empty schema.
    ///
    /// It is off for a member that has used a store before, for which an empty schema means a wrong
    /// URL or lost data.
    package var createsStore = true

    package init() {}
}
