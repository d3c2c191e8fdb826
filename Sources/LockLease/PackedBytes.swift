// The fixed-width format of digest columns and of outcomes stored for retried requests.

package import Vocabulary

/// A digest or a request's outcome, encoded with eight bytes for each number and length.
package struct PackedBytes {
    var writer = ByteWriter(capacity: 16)

    init() {}
    package init(_ digest: Digest) { put(digest) }

    package var bytes: [UInt8] { writer.bytes }

    mutating func put(_ digest: Digest) { writer.put(digest) }
    mutating func put(_ number: Int64) { writer.put(fixed: UInt64(bitPattern: number)) }
    mutating func put(_ text: String) { writer.put(fixed: text) }

    mutating func put(_ revision: Revision) {
        put(Int64(revision.epoch))
        writer.put(fixed: revision.sequence)
    }
}

/// Decodes ``PackedBytes``, returning `nil` past the end.
package struct PackedReader {
    private var reader: ByteReader

    package init(_ bytes: [UInt8]) { reader = ByteReader(bytes) }

    var isAtEnd: Bool { reader.isAtEnd }

    package mutating func digest() -> Digest? { ifValid { try reader.digest() } }
    package mutating func number() -> Int64? { ifValid { Int64(bitPattern: try reader.fixed()) } }
    mutating func text() -> String? { ifValid { try reader.text(length: reader.fixed()) } }

    mutating func revision() -> Revision? {
        guard let epoch = number().flatMap({ UInt32(exactly: $0) }) else { return nil }
        return ifValid { Revision(epoch: epoch, sequence: try reader.fixed()) }
    }
}
