// The messages with which two members compare their replicas.

package import Vocabulary

/// The fields of one live row that are needed for comparison.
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

package enum ReplicaAuditRequest: Equatable, Sendable {
    /// Asks whether the peer's replica has this root digest at this position.
    case root(Digest, at: Position)
    /// Asks for the peer's row digests in these buckets.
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
            byte(1)
            digest(root)
            self.position(position)
        case .rowDigests(let buckets):
            byte(2)
            number(buckets.count)
            for bucket in buckets { number(bucket) }
        }
    }

    mutating func auditResponse(_ value: ReplicaAuditResponse) {
        switch value {
        case .same: byte(1)
        case .otherPosition(let position):
            byte(2)
            self.position(position)
        case .checksums(let bytes):
            byte(3)
            block(bytes)
        case .rowDigests(let rowDigests, let position):
            byte(4)
            self.position(position)
            number(rowDigests.count)
            for row in rowDigests {
                key(row.key)
                revision(row.revision)
                digest(row.digest)
            }
        }
    }

    mutating func chunk(_ value: SnapshotChunk) {
        position(value.position)
        revision(value.tombstoneCutoff)
        byte(value.isLast ? 1 : 0)
        number(value.count)
        digest(value.digest)
        block(value.rows)
    }

    private mutating func digest(_ value: Digest) {
        uint64(value.high)
        uint64(value.low)
    }
}

extension ByteReader {
    mutating func auditRequest() throws(GossipCodecError) -> ReplicaAuditRequest {
        let code = try byte()
        switch code {
        case 1: return .root(try digest(), at: try position())
        case 2:
            var buckets: [Int] = []
            for _ in 0..<(try count("buckets", upTo: WireLimit.buckets)) {
                buckets.append(Int(try number("a bucket", upTo: UInt64(WireLimit.buckets - 1))))
            }
            return .rowDigests(buckets)
        default: throw makeError(.outOfRange("the request type", value: "\(code)"))
        }
    }

    mutating func auditResponse() throws(GossipCodecError) -> ReplicaAuditResponse {
        let code = try byte()
        switch code {
        case 1: return .same
        case 2: return .otherPosition(try position())
        case 3: return .checksums(try block("sums", upTo: WireLimit.buckets * 24))
        case 4:
            let position = try position()
            var rowDigests: [RowDigest] = []
            for _ in 0..<(try count("rows", upTo: WireLimit.records)) {
                rowDigests.append(
                    RowDigest(key: try key(), revision: try revision(), digest: try digest())
                )
            }
            return .rowDigests(rowDigests, at: position)
        default: throw makeError(.outOfRange("the response type", value: "\(code)"))
        }
    }

    mutating func chunk() throws(GossipCodecError) -> SnapshotChunk {
        let position = try position()
        let tombFloor = try revision()
        let isLast = try byte() & 1 != 0
        let count = Int(try number("rows", upTo: UInt64(WireLimit.records)))
        let digest = try digest()
        return SnapshotChunk(
            position: position,
            tombstoneCutoff: tombFloor,
            count: count,
            isLast: isLast,
            digest: digest,
            rows: try block("rows", upTo: StreamCodec.messageLimit)
        )
    }
}
