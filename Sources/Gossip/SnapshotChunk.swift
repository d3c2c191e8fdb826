package import Vocabulary

/// A range of a replica's objects in key order, for a member that needs the whole job list.
///
/// Only the replica code reads `rows`. The digest covers them, and is verified before their use.
package struct SnapshotChunk: Equatable, Sendable {
    /// The position of the sender's replica when the chunk was read.
    package var position: Position
    /// The revision up to which the sender has dropped tombstones.
    package var tombstoneCutoff: Revision
    /// The number of objects encoded in `rows`.
    package var count: Int
    /// Whether this is the last chunk in key order.
    package var isLast: Bool
    package var digest: Digest
    package var rows: [UInt8]

    package init(
        position: Position,
        tombstoneCutoff: Revision,
        count: Int,
        isLast: Bool,
        digest: Digest,
        rows: [UInt8]
    ) {
        self.position = position
        self.tombstoneCutoff = tombstoneCutoff
        self.count = count
        self.isLast = isLast
        self.digest = digest
        self.rows = rows
    }
}
