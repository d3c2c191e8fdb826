// The binary encoding of a batch (the records that one commit changed) in the replica's log.

internal import Vocabulary

/// Writes and reads the records of one batch: lengths and numbers as base-128 varints.
enum BatchCodec {
    private static let format: UInt8 = 1

    static func bytes(_ records: [ObjectRecord]) -> [UInt8] {
        var writer = ByteWriter(capacity: 16 + records.estimatedBytes)
        writer.put(byte: format)
        writer.put(each: records) { writer, record in
            writer.put(record.key)
            writer.put(record.uid.text)
            writer.put(UInt64(bitPattern: record.version.rawValue))
            writer.put(record.isDeleted)
            writer.put(record.body)
            writer.put(record.digest)
            writer.put(UInt64(bitPattern: record.createdAt.unixMilliseconds))
            writer.put(UInt64(bitPattern: record.updatedAt.unixMilliseconds))
            writer.put(record.author)
        }
        return writer.bytes
    }

    /// Decodes the records of the batch at `revision`; returns `nil` if `bytes` are malformed.
    static func records(_ bytes: [UInt8], revision: Revision) -> [ObjectRecord]? {
        ifValid {
            var reader = ByteReader(bytes)
            guard try reader.byte() == format else { return nil }
            let records = try reader.items(reader.count("records")) {
                try record(&$0, revision: revision)
            }
            return reader.isAtEnd ? records : nil
        }
    }

    private static func record(
        _ reader: inout ByteReader,
        revision: Revision
    ) throws -> ObjectRecord {
        let tenant = try reader.text("a tenant")
        guard let kind = ObjectKind(rawValue: try reader.text("a kind")) else {
            throw UnreadableValue()
        }
        return try ObjectRecord(
            key: ObjectKey(tenant: tenant, kind: kind, name: reader.text("a name")),
            uid: UID(reader.text("a uid")),
            version: Version(Int64(bitPattern: reader.unsigned("a version"))),
            revision: revision,
            isDeleted: reader.unsigned("a flag", upTo: 1) == 1,
            body: reader.data("a body"),
            digest: reader.digest(),
            createdAt: Instant(unixMilliseconds: Int64(bitPattern: reader.unsigned("a time"))),
            updatedAt: Instant(unixMilliseconds: Int64(bitPattern: reader.unsigned("a time"))),
            author: reader.text("an author")
        )
    }
}

extension [ObjectRecord] {
    /// The size of the bodies, plus a typical 160 bytes for the other fields of each record.
    var estimatedBytes: Int { reduce(0) { $0 + $1.body.count + 160 } }
}

extension Digest {
    /// 16 bytes, the high half first.
    var bytes: [UInt8] {
        var writer = ByteWriter(capacity: 16)
        writer.put(self)
        return writer.bytes
    }

    init?(bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        guard let digest = ifValid({ try reader.digest() }), reader.isAtEnd else { return nil }
        self = digest
    }
}
