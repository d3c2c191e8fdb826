// The interface through which gossip and the change feed use a member's replica.
//
// A batch is the changes of one commit, and a position is a commit's revision with a digest of the
// history up to it.

package import Gossip
package import Vocabulary

/// A replica of the job list that follows the store commit by commit.
package protocol ReplicatedList: Sendable {
    /// The position of the last commit applied to this replica.
    func position() async -> Position
    /// How many objects are not deleted.
    var count: Int { get async }
    /// Whether a snapshot is being installed.
    var isInstalling: Bool { get async }
    /// Applies `batches`, oldest first, stopping at the first that does not continue the history.
    ///
    /// - Throws: ``ReplicaError/refused(_:)`` at a batch that does not match its own digests. Only
    ///   the batches before it are applied.
    func apply(_ batches: [ChangeBatch]) async throws(ReplicaError) -> ApplyOutcome
    /// The batches after `revision`, oldest first, at most `limit`; fewer if they are large.
    ///
    /// Only an empty result means that there are no more.
    ///
    /// - Throws: ``ReplicaError/compacted(horizon:)`` if `revision` is not in the kept history.
    func changes(after revision: Revision, limit: Int) async throws(ReplicaError) -> [ChangeBatch]
    /// Returns the rows after `key`, tombstones included, encoded for another replica.
    ///
    /// Only an empty page marks the end. Positions differ if the replica advances between pages.
    func chunk(
        after key: ObjectKey?,
        limit: Int
    ) async throws(ReplicaError) -> (chunk: SnapshotChunk, lastKey: ObjectKey?)
    /// Applies other members' batches, which may be invalid, in call order and without waiting.
    ///
    /// `report` is called once, on a thread of the replica, with the outcome and the new position.
    /// It gets ``ReplicaError/quarantined(_:why:isNew:)`` at a batch set aside now or earlier.
    func applyFromPeer(
        _ batches: [ChangeBatch],
        report: @escaping @Sendable (Result<ApplyOutcome, ReplicaError>, Position) -> Void
    )
    /// Like ``changes(after:limit:)``, but returns `nil` unless the batches are cached in memory.
    func recent(after revision: Revision, limit: Int) -> [ChangeBatch]?

    /// Starts installing a snapshot to replace this replica, or resumes an interrupted one.
    ///
    /// - Throws: ``ReplicaError/installing`` while another caller is installing one.
    func beginInstallation() async throws(ReplicaError) -> any ListInstallation
    /// Releases the installation so that any caller can resume it later.
    func pauseInstallation() async
    /// Discards the partly installed snapshot.
    func dropInstallation() async
    /// Replaces this replica with the finished installation.
    ///
    /// Until then the replica stays intact and in use; a crash leaves one or the other. If the
    /// replica has meanwhile advanced past the snapshot, it stays. The installation then ends,
    /// unless it could not be swapped in yet: in that case it is kept, and the next caller of
    /// ``beginInstallation()`` need only finish it.
    ///
    /// - Returns: The replica's current position.
    func finishInstallation() async throws(ReplicaError) -> Position
}

package enum ApplyOutcome: Equatable, Sendable {
    /// Every batch was applied, now or earlier.
    case applied(Position)
    /// The next batch starts later, at `next`: fetch the missing batches.
    case gap(have: Position, next: Position)
    /// The batch contradicts this copy's history: start from a snapshot.
    case diverged(have: Position)
}

/// Why a replica could not be read or written.
package enum ReplicaError: Error, Equatable, Sendable {
    /// The changes before `horizon` are no longer kept.
    case compacted(horizon: Revision)
    case full(String)
    case corrupt(String)
    case unavailable(String)
    /// Another caller is installing a snapshot; this is not a failure.
    case installing
    /// The input does not match its own digests: it was corrupted or forged in transit.
    case refused(String)
    /// A peer sent an invalid batch for this revision, so it is now accepted only from the store.
    ///
    /// `isNew` is `false` if that happened in an earlier call.
    case quarantined(Revision, why: String, isNew: Bool)
}

extension ReplicaError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .compacted(let horizon): "changes before \(horizon) are no longer kept; list again"
        case .full(let why): "the disk with this member's job list is full: \(why). Free space"
        case .corrupt(let why):
            "this member's copy of the job list is damaged and will be fetched again: \(why)"
        case .unavailable(let why): "this member's copy of the job list is unavailable: \(why)"
        case .installing: "a snapshot of the job list is already being installed"
        case .quarantined(let revision, let why, _):
            """
            another member sent invalid job list changes for revision \(revision), so they must be \
            fetched from the store: \(why)
            """
        case .refused(let why):
            "changes were rejected and must be fetched from another source: \(why)"
        }
    }
}
