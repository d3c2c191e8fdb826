// Installs a job list snapshot: first its chunks of rows, then the changes made meanwhile.
//
// The chunks of a snapshot may be read at different positions.

package import Gossip
internal import LockLease
internal import Sealing
package import Vocabulary

/// The progress of a snapshot installation, and its next step.
package struct InstallProgress: Equatable, Sendable {
    package enum Step: Equatable, Sendable {
        /// Fetch the rows after the key `after`, from a replica whose history includes `base`.
        ///
        /// Both are `nil` for the first chunk, which any replica may supply.
        case chunk(after: ObjectKey?, base: Position?)
        /// The changes after `revision`, which bring all chunks to one position.
        case changes(after: Revision)
        case finished(Position)
    }

    /// The position at which the first chunk was read, from which changes are replayed.
    package private(set) var base: Position?
    package private(set) var lastKey: ObjectKey?
    /// Whether the last chunk has been loaded.
    package private(set) var isListed = false
    /// The highest revision of any chunk; the rows are inconsistent until replay reaches it.
    package private(set) var goal = Revision.zero
    /// The position up to which changes have been replayed.
    package private(set) var reached = Position.start
    /// The revision up to which the chunks may lack records of deleted objects.
    package private(set) var tombstoneHorizon = Revision.zero
    package private(set) var count = 0

    package init() {}

    package var next: Step {
        guard isListed, let base else { return .chunk(after: lastKey, base: base) }
        let latest = base.revision < reached.revision ? reached : base
        return latest.revision >= goal ? .finished(latest) : .changes(after: latest.revision)
    }

    /// Records a loaded chunk; `key` is its last key, or `nil` if it had no rows.
    ///
    /// - Throws: ``ReplicaError/refused(_:)`` if the chunk is older than the first, because
    ///   replaying the changes since the first would not bring it up to date.
    package mutating func recordChunk(
        _ chunk: SnapshotChunk,
        lastKey key: ObjectKey?
    ) throws(ReplicaError) {
        let start = base ?? chunk.position
        guard chunk.position.revision >= start.revision else {
            throw .refused(
                """
                inconsistent job list snapshot: a chunk at \(chunk.position) is older than the \
                first chunk, at \(start)
                """
            )
        }
        guard chunk.isLast || key != nil else {
            throw .refused("the job list snapshot has a chunk without rows before its end")
        }
        base = start
        goal = max(goal, chunk.position.revision)
        tombstoneHorizon = max(tombstoneHorizon, chunk.tombstoneCutoff)
        lastKey = key ?? lastKey
        isListed = chunk.isLast
        count += chunk.count
    }

    package mutating func recordReplay(to position: Position) {
        reached = position
    }
}

/// A snapshot being installed while the current replica keeps serving.
package protocol ListInstallation: Sendable {
    func progress() async -> InstallProgress
    /// Adds the chunk that ``InstallProgress/next`` asks for.
    ///
    /// - Throws: ``ReplicaError/refused(_:)`` if the chunk does not match its digests or is out of
    ///   order; earlier chunks are kept.
    func add(_ chunk: SnapshotChunk) async throws(ReplicaError)
    /// Adds a chunk that was already verified while the previous one was being written.
    func add(_ checked: CheckedChunk) async throws(ReplicaError)
    /// Applies the changes that follow the position reached so far.
    ///
    /// - Throws: ``ReplicaError/refused(_:)`` if they do not continue this history; start over with
    ///   ``ReplicatedList/dropInstallation()``.
    func replay(_ batches: [ChangeBatch]) async throws(ReplicaError)
}

extension SnapshotChunk {
    /// A chunk of `records`, which are in key order.
    package init(
        _ records: [ObjectRecord],
        at position: Position,
        tombstoneHorizon: Revision = .zero,
        isLast: Bool
    ) {
        var rows = ByteWriter()
        for record in records { RowCodec.append(record, to: &rows) }
        self.init(
            position: position,
            tombstoneCutoff: tombstoneHorizon,
            count: records.count,
            isLast: isLast,
            digest: Hashing.digest(rows.bytes),
            rows: rows.bytes
        )
    }

    /// Calls `body` for each row in key order, after verifying the chunk's digest and the row's.
    func forEachRow(_ body: (RawRow, ObjectKey) -> Void) throws(ReplicaError) {
        func corrupt(_ why: String) -> ReplicaError {
            .refused("corrupt job list snapshot: \(why)")
        }
        guard Hashing.digest(rows) == digest else {
            throw corrupt("the digest of a chunk of \(count) rows does not match")
        }
        var offset = 0
        var last: RawRow?
        for _ in 0..<count {
            guard let row = ifValid({ try RawRow(rows, at: &offset) }), let key = row.key(in: rows)
            else { throw corrupt("a chunk has an invalid row at byte \(offset)") }
            if let last, !row.follows(last, in: rows) { throw corrupt("\(key) is out of order") }
            guard !row.isDeleted || row.body.isEmpty else {
                throw .refused(
                    "the record of \(key) is corrupt: it is marked deleted but has a body"
                )
            }
            let digest = ChainDigest.digest(ofBody: rows[row.body])
            guard rows[row.digest].elementsEqual(digest.bytes) else {
                throw corrupt("the body of \(key) does not match its digest")
            }
            guard row.revision <= position.revision else {
                throw corrupt("\(key) is newer than its chunk's revision \(position.revision)")
            }
            body(row, key)
            last = row
        }
        guard offset == rows.count else { throw corrupt("a chunk has extra bytes after its rows") }
    }
}
