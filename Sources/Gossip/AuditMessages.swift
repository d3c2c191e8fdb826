// Audit messages, with which two members compare their replicas (local copies of the job list).

package import Vocabulary

/// The version and checksum of one object in the job list, such as a job or a calendar.
package struct RowDigest: Equatable, Sendable {
    package var key: ObjectKey
    package var revision: Revision
    package var digest: Digest

    package init(key: ObjectKey, revision: Revision, digest: Digest) {
        self.key = key
        self.revision = revision
        self.digest = digest
    }
}

/// A step of a comparison, which needs both replicas at one position in the history of edits.
package enum ReplicaAuditRequest: Equatable, Sendable {
    /// Asks whether the checksum of the peer's whole replica is this one, at this position.
    case root(Digest, at: Position)
    /// Asks for the peer's row digests in these buckets (groups of rows, by the hash of their key).
    case rowDigests([Int])
}

package enum ReplicaAuditResponse: Equatable, Sendable {
    case same
    /// The replica is at another position, or changed during the read; retry when both are idle.
    case otherPosition(Position)
    /// The digests differ; carries all bucket checksums, which only replica managers decode.
    case checksums([UInt8])
    case rowDigests([RowDigest], at: Position)
}

extension ByteWriter {
    mutating func auditRequest(_ value: ReplicaAuditRequest) {
        switch value {
        case .root(let root, let position):
            put(byte: 1)
            put(root)
            put(position)
        case .rowDigests(let buckets):
            put(byte: 2)
            put(each: buckets) { $0.put(unsigned: $1) }
        }
    }

    mutating func auditResponse(_ value: ReplicaAuditResponse) {
        switch value {
        case .same: put(byte: 1)
        case .otherPosition(let position):
            put(byte: 2)
            put(position)
        case .checksums(let bytes):
            put(byte: 3)
            put(bytes)
        case .rowDigests(let rowDigests, let position):
            put(byte: 4)
            put(position)
            put(each: rowDigests) { writer, row in
                writer.put(row.key)
                writer.put(row.revision)
                writer.put(row.digest)
            }
        }
    }

    /// Writes one part of a snapshot of the replica.
    mutating func chunk(_ value: SnapshotChunk) {
        put(value.position)
        put(value.tombstoneCutoff)
        put(value.isLast)
        put(unsigned: value.count)
        put(value.digest)
        put(value.rows)
    }
}

extension ByteReader {
    mutating func auditRequest() throws(UnreadableValue) -> ReplicaAuditRequest {
        let code = try byte()
        switch code {
        case 1: return .root(try digest(), at: try position())
        case 2:
            let buckets = try items(count("buckets", upTo: WireLimit.buckets)) {
                Int(try $0.unsigned("a bucket", upTo: UInt64(WireLimit.buckets - 1)))
            }
            return .rowDigests(buckets)
        default: throw makeError(.outOfRange("the request type", value: "\(code)"))
        }
    }

    mutating func auditResponse() throws(UnreadableValue) -> ReplicaAuditResponse {
        let code = try byte()
        switch code {
        case 1: return .same
        case 2: return .otherPosition(try position())
        // Each bucket takes 24 bytes: its row count and its checksum.
        case 3: return .checksums(try data("sums", upTo: WireLimit.buckets * 24))
        case 4:
            let position = try position()
            let rowDigests = try items(count("rows", upTo: WireLimit.records)) {
                RowDigest(key: try $0.key(), revision: try $0.revision(), digest: try $0.digest())
            }
            return .rowDigests(rowDigests, at: position)
        default: throw makeError(.outOfRange("the response type", value: "\(code)"))
        }
    }

    mutating func chunk() throws(UnreadableValue) -> SnapshotChunk {
        let position = try position()
        let tombstoneCutoff = try revision()
        let isLast = try byte() & 1 != 0
        let count = Int(try unsigned("rows", upTo: UInt64(WireLimit.records)))
        return SnapshotChunk(
            position: position,
            tombstoneCutoff: tombstoneCutoff,
            count: count,
            isLast: isLast,
            digest: try digest(),
            rows: try data("rows", upTo: StreamCodec.messageLimit)
        )
    }
}
