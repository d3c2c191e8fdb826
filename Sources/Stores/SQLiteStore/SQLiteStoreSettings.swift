internal import Platform
package import Vocabulary

/// The settings of the embedded store that an operator or a test can change.
package struct SQLiteStoreSettings: Sendable {
    /// The store's clock, which is the same for all users of a file since they share a machine.
    package var clock: @Sendable () -> Instant = { SystemClock.wall }
    /// How far ahead of the store's clock a claimed scheduled time may be.
    package var tolerance = Duration.milliseconds(500)
    /// How long a call waits for the write lock before it throws `unavailable`.
    ///
    /// It must be shorter than the time a node may work without renewing its session, or a held
    /// lock would make nodes lose their sessions.
    package var lockTimeout = Duration.seconds(3)
    /// How long a request's outcome is kept in case the request is retried.
    package var requestRetention = Duration.seconds(900)
    /// Size of the write-ahead log, in bytes, beyond which it is copied into the file.
    package var checkpointBytes: Int64 = 16 << 20
    /// The largest file that is checked for corruption on opening; larger ones are checked later.
    ///
    /// A longer check could keep a restarting node from renewing its session in time.
    package var checkedBytes: Int64 = 64 << 20
    /// The maximum file size in 4 KiB pages, or `nil` for no limit but the disk.
    package var pageLimit: Int?
    /// The current boot id; sessions from another boot are gone, unless either id is empty.
    package var bootID = BootIdentity.current
    /// Whether to create the store if it does not exist.
    package var createsStore = true
    /// The maximum number of rows that a single call returns.
    package var rowLimit = 10_000

    package init() {}
}
