// Verifies and preprocesses a chunk (one page of a job list snapshot) without any file access.

package import Gossip
internal import Manifests
internal import Sealing
internal import Vocabulary

/// A snapshot chunk with verified row digests, and the data that a replica derives from each row.
///
/// Creating one takes about as long as writing it, and can be done on any thread.
package struct CheckedChunk: Sendable {
    struct Row: Sendable {
        let fields: RawRow
        /// The checksum bucket that the row's key hashes to.
        let bucket: Int
        /// The digest that the row contributes to its bucket's checksum.
        let digest: Digest
        /// The uid, if the row is a job that is not deleted.
        let job: UID?
        /// The scheduling fields, if the row is a live job that this release can parse.
        let outline: EncodedOutline?
    }

    package let chunk: SnapshotChunk
    private(set) var rows: [Row] = []
    private(set) var firstKey: ObjectKey?
    private(set) var lastKey: ObjectKey?

    /// Verifies `chunk`, and computes the derived data for each of its rows.
    ///
    /// - Throws: ``ReplicaError/refused(_:)`` if the chunk does not match its digests.
    package init(_ chunk: SnapshotChunk) throws(ReplicaError) {
        self.chunk = chunk
        let bytes = chunk.rows
        try chunk.forEachRow { row, key in
            let isJob = key.kind == .job && !row.isDeleted
            rows.append(
                Row(
                    fields: row,
                    bucket: BucketSums.bucket(of: row, in: bytes),
                    digest: Hashing.digest(bytes[row.head]),
                    job: isJob ? UID(String(decoding: bytes[row.uid], as: UTF8.self)) : nil,
                    outline: isJob ? EncodedOutline(of: bytes[row.body], in: key.tenant) : nil
                )
            )
            (firstKey, lastKey) = (firstKey ?? key, key)
        }
    }
}

/// The encoded fields of a job that the scheduler uses, and a digest to deduplicate them.
struct EncodedOutline: Sendable {
    let bytes: [UInt8]
    let digest: Digest

    /// `nil` for a job that this release cannot read.
    init?(of body: ArraySlice<UInt8>, in tenant: String) {
        guard let bytes = OutlineCodec.bytes(of: body, in: tenant) else { return nil }
        self.bytes = bytes
        digest = Hashing.digest(bytes)
    }
}
