// The binary encoding of a replica row, used in snapshot chunks and audit digests.

internal import SQLite
internal import Sealing
internal import Vocabulary

/// Encodes a row as a head with all fields but the body, then the body, each length-prefixed.
///
/// The head includes the body's digest, so two rows are equal exactly if their heads are. The
/// head's digest is therefore the row's, and a chunk can be hashed without re-encoding.
enum RowCodec {
    /// The SQL columns that the functions taking a `Row` expect, in order.
    static let columns = """
        tenant, kind, name, uid, version, epoch, sequence, deleted, body, digest, created, \
        updated, author
        """

    static func append(_ record: ObjectRecord, to rows: inout ByteWriter) {
        rows.put(head(of: record))
        rows.put(record.body)
    }

    static func head(of record: ObjectRecord) -> [UInt8] {
        var head = ByteWriter()
        head.put(record.key)
        head.put(record.uid.text)
        head.put(UInt64(bitPattern: record.version.rawValue))
        head.put(record.revision)
        head.put(record.isDeleted)
        head.put(record.digest)
        head.put(UInt64(bitPattern: record.createdAt.unixMilliseconds))
        head.put(UInt64(bitPattern: record.updatedAt.unixMilliseconds))
        head.put(record.author)
        return head.bytes
    }

    /// The digest that a row adds to the checksums by which replicas are compared.
    static func digest(of record: ObjectRecord) -> Digest { Hashing.digest(head(of: record)) }

    /// The digest of a SQL row selected with ``columns``, computed without reading its body.
    static func digest(of row: borrowing Row) -> Digest {
        var writer = ByteWriter()
        head(of: row, into: &writer)
        return Hashing.digest(writer.bytes)
    }

    /// Encodes a row of `object` directly, without building a record.
    ///
    /// `head` is a scratch buffer that is reused across rows.
    static func append(_ row: borrowing Row, to rows: inout ByteWriter, by head: inout ByteWriter) {
        self.head(of: row, into: &head)
        rows.put(head.bytes)
        rows.put(column: 8, of: row)  // The body.
    }

    /// Replaces `head` with the head of `row`; the numbers are positions in ``columns``, from 0.
    static func head(of row: borrowing Row, into head: inout ByteWriter) {
        head.bytes.removeAll(keepingCapacity: true)
        for column in 0..<4 as Range<Int32> { head.put(column: column, of: row) }
        for column in 4..<7 as Range<Int32> {
            head.put(UInt64(bitPattern: row.integer(column)))
        }
        head.put(row.integer(7) != 0)
        row.append(9, to: &head.bytes)  // The digest is always 16 bytes, so it has no length.
        head.put(UInt64(bitPattern: row.integer(10)))
        head.put(UInt64(bitPattern: row.integer(11)))
        head.put(column: 12, of: row)
    }
}

/// Where the fields of one row are in a chunk's bytes; all of them lie within the chunk.
struct RawRow {
    let head: Range<Int>
    let tenant: Range<Int>
    let kind: Range<Int>
    let name: Range<Int>
    let uid: Range<Int>
    let version: Int64
    let revision: Revision
    let isDeleted: Bool
    let digest: Range<Int>
    let created: Int64
    let updated: Int64
    let author: Range<Int>
    let body: Range<Int>

    /// Parses the row at `offset` and advances past it.
    init(_ bytes: [UInt8], at offset: inout Int) throws(UnreadableValue) {
        var reader = ByteReader(bytes, in: offset..<bytes.count)
        head = try reader.range("a head")
        body = try reader.range("a body")
        offset = reader.offset
        reader = ByteReader(bytes, in: head)
        tenant = try reader.range("a tenant")
        kind = try reader.range("a kind")
        name = try reader.range("a name")
        uid = try reader.range("a uid")
        version = Int64(bitPattern: try reader.unsigned("a version"))
        revision = Revision(
            epoch: UInt32(try reader.unsigned("an epoch", upTo: UInt64(UInt32.max))),
            sequence: try reader.unsigned("a sequence", upTo: UInt64(Int64.max))
        )
        isDeleted = try reader.unsigned("a flag", upTo: 1) == 1
        digest = try reader.skip(16)
        created = Int64(bitPattern: try reader.unsigned("a time"))
        updated = Int64(bitPattern: try reader.unsigned("a time"))
        author = try reader.range("an author")
        let isUTF8 = [tenant, kind, name, uid, author].allSatisfy { bytes[$0].isUTF8 }
        guard isUTF8, reader.isAtEnd else { throw UnreadableValue() }
    }

    /// The name of the object; `nil` for a kind that this release does not know.
    func key(in bytes: [UInt8]) -> ObjectKey? {
        ObjectKind(rawValue: String(decoding: bytes[kind], as: UTF8.self)).map {
            ObjectKey(
                tenant: String(decoding: bytes[tenant], as: UTF8.self),
                kind: $0,
                name: String(decoding: bytes[name], as: UTF8.self)
            )
        }
    }

    /// Whether this row's key comes after the other's, byte by byte as SQLite orders them.
    func follows(_ other: RawRow, in bytes: [UInt8]) -> Bool {
        for (mine, theirs) in [(tenant, other.tenant), (kind, other.kind)]
        where bytes[mine] != bytes[theirs] {
            return bytes[theirs].lexicographicallyPrecedes(bytes[mine])
        }
        return bytes[other.name].lexicographicallyPrecedes(bytes[name])
    }
}

extension ArraySlice<UInt8> {
    fileprivate var isUTF8: Bool {
        allSatisfy { $0 < 0x80 } || String(validating: self, as: UTF8.self) != nil
    }
}

extension ByteWriter {
    fileprivate mutating func put(column: Int32, of row: borrowing Row) {
        put(unsigned: row.byteCount(column))
        row.append(column, to: &bytes)
    }
}
