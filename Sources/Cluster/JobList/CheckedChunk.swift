// All the work on a chunk of the list that needs no file.

package import Gossip
internal import Manifests
internal import Sealing
internal import Vocabulary

/// A chunk whose rows agree with their digests, with what a copy derives from each.
///
/// Making one takes about as long as writing it, and any thread may do it.
package struct CheckedChunk: Sendable {
    struct Row: Sendable {
        let fields: RawRow
        let bucket: Int
        /// What it counts as in its bucket.
        let digest: Digest
        /// The uid of a living job.
        let job: UID?
        /// Of a living job that this release can read.
        let outline: CutOutline?
    }

    package let chunk: SnapshotChunk
    private(set) var rows: [Row] = []
    private(set) var firstKey: ObjectKey?
    private(set) var lastKey: ObjectKey?

    /// - Throws: ``ReplicaError/refused(_:)`` for a chunk that contradicts its digests.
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
                    outline: isJob ? CutOutline(of: bytes[row.body], in: key.tenant) : nil
                )
            )
            (firstKey, lastKey) = (firstKey ?? key, key)
        }
    }
}

/// The bytes of a job's outline, and the digest by which equal ones are found.
struct CutOutline: Sendable {
    let bytes: [UInt8]
    let digest: Digest

    /// `nil` for a job that this release cannot read.
    init?(of body: ArraySlice<UInt8>, in tenant: String) {
        guard let bytes = OutlineForm.bytes(of: body, in: tenant) else { return nil }
        self.bytes = bytes
        digest = Hashing.digest(bytes)
    }
}
