/// Settings of a ``Replica``, a member's copy of the job list with a log of change batches.
package struct ReplicaSettings: Equatable, Sendable {
    /// The SQLite file, which is created if missing; its directory must exist.
    package var path: String
    /// How many batches the log keeps for lagging peers and watchers; at least 1.
    ///
    /// The strictest of this, `keptAge` and `keptBytes` applies. Twice as much is kept for members
    /// that still need it.
    package var keptBatches: Int
    /// The maximum age of a kept batch relative to the newest one, by the store's clock.
    package var keptAge = Duration.seconds(24 * 3_600)
    package var keptBytes = 512 << 20
    /// How much older than the newest batch a tombstone must be before it may be removed.
    package var tombstonesKept = Duration.seconds(7 * 24 * 3_600)
    /// The size limit for a page of batches or records, unless a single item is larger.
    package var pageBytes: Int

    package init(path: String, keptBatches: Int = 1_000_000, pageBytes: Int = 1 << 20) {
        self.path = path
        self.keptBatches = max(1, keptBatches)
        self.pageBytes = max(1, pageBytes)
    }
}
