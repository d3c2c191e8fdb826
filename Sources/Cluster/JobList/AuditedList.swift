// The interface for checking a replica against other replicas and against its own disk.

package import Gossip
package import Vocabulary

/// The operations for finding and fixing bad rows in a replica, a member's copy of the job list.
///
/// Rows are hashed by key into buckets, each with a checksum, so that replicas compare cheaply.
package protocol AuditedList: ReplicatedList {
    /// Returns the replica's revision and history digest, and the checksums of its undeleted rows.
    func audit() async -> (position: Position, sums: BucketSums)
    /// Returns the digests of the live rows in `buckets`, as read from disk.
    ///
    /// - Complexity: One scan of all rows, on the reader's thread: about 2 s for a million.
    func rowDigests(
        in buckets: [Int]
    ) async throws(ReplicaError) -> (marks: [RowDigest], position: Position)
    /// Replaces local rows with the store's; a `nil` record means that the object does not exist.
    ///
    /// Rows newer than the replica are skipped, because their changes will arrive normally.
    ///
    /// - Returns: The keys of the rows that differed.
    func fix(
        _ rows: [(key: ObjectKey, record: ObjectRecord?)]
    ) async throws(ReplicaError) -> [ObjectKey]
    /// Reads the next `limit` rows and verifies their digests and checksums.
    ///
    /// - Returns: The report if this completes a pass over all rows, or else `nil`.
    func scrub(limit: Int) async throws(ReplicaError) -> ScrubReport?
    /// Retains the changes after `revision` for lagging members (``ReplicaSettings/keptBatches``).
    func keep(neededAfter revision: Revision?) async throws(ReplicaError)
}

/// The result of a scrub, which rereads all rows from disk to detect corruption.
package struct ScrubReport: Equatable, Sendable {
    /// Rows whose bodies do not match their digests.
    package var damaged: [ObjectKey]
    /// Buckets whose rows on disk do not match the recorded checksum.
    package var changedBuckets: [Int]

    package var isClean: Bool { damaged.isEmpty && changedBuckets.isEmpty }
}

/// The state of a scrub pass in progress.
struct ScrubPass {
    /// The key of the last row included in ``sums``.
    var lastKey: ObjectKey?
    private(set) var sums = BucketSums()
    var damaged: [ObjectKey] = []

    /// Applies `change` to the running checksum of `bucket`.
    mutating func count(_ bucket: Int, _ change: (inout BucketSum) -> Void) {
        change(&sums[bucket])
    }
}
