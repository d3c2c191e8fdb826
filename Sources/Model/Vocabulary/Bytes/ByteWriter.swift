/// Writes stored values, messages and digests: variable-length numbers and length-prefixed strings.
///
/// Size matters because etcd keeps every version of every key until it is compacted.
@usableFromInline
package struct ByteWriter {
    @usableFromInline package var bytes: [UInt8] = []

    /// Creates a writer; the default capacity holds one run, the most common content.
    package init(capacity: Int = 224) { bytes.reserveCapacity(capacity) }

    @inlinable package mutating func put(byte: UInt8) { bytes.append(byte) }
    @inlinable package mutating func put(_ flag: Bool) { bytes.append(flag ? 1 : 0) }

    /// LEB128: seven bits a byte, the lowest first.
    @inlinable package mutating func put(_ number: UInt64) {
        var rest = number
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    /// Small numbers of either sign take one byte (zigzag, then LEB128 as in protobuf).
    @inlinable package mutating func put(_ number: Int64) {
        put(UInt64(bitPattern: (number << 1) ^ (number >> 63)))
    }

    /// Writes `number` in LEB128 encoding; a negative number is written as 0.
    @inlinable package mutating func put(unsigned number: Int) { put(UInt64(max(0, number))) }

    /// Eight bytes, the highest first.
    @inlinable package mutating func put(fixed number: UInt64) {
        unsafe withUnsafeBytes(of: number.bigEndian) { unsafe bytes.append(contentsOf: $0) }
    }

    /// A string whose length takes eight bytes.
    package mutating func put(fixed text: String) {
        put(fixed: UInt64(text.utf8.count))
        bytes += text.utf8
    }

    @inlinable package mutating func put(_ data: [UInt8]) {
        put(unsigned: data.count)
        bytes += data
    }

    @inlinable package mutating func put(_ text: String) {
        put(unsigned: text.utf8.count)
        bytes += text.utf8
    }

    /// A flag for presence, and then the value if there is one.
    @inlinable package mutating func put<Item>(_ item: Item?, _ write: (inout Self, Item) -> Void) {
        put(item != nil)
        if let item { write(&self, item) }
    }

    @inlinable
    package mutating func put<Item>(each items: [Item], _ write: (inout Self, Item) -> Void) {
        put(unsigned: items.count)
        for item in items { write(&self, item) }
    }

    @inlinable
    package mutating func put<Item>(
        named items: [String: Item],
        _ write: (inout Self, Item) -> Void
    ) {
        put(each: items.sorted { $0.key < $1.key }) { writer, pair in
            writer.put(pair.key)
            write(&writer, pair.value)
        }
    }

    package mutating func put(_ instant: Instant) { put(instant.unixMilliseconds) }
    package mutating func put(_ duration: Duration) { put(duration.milliseconds) }

    package mutating func put(_ digest: Digest) {
        put(fixed: digest.high)
        put(fixed: digest.low)
    }

    package mutating func put(_ revision: Revision) {
        put(UInt64(revision.epoch))
        put(revision.sequence)
    }

    /// Writes every field of `record` except its key.
    package mutating func put(stateOf record: ObjectRecord) {
        put(record.uid.text)
        put(record.version.rawValue)
        put(record.revision)
        put(record.isDeleted)
        put(record.body)
        put(record.digest)
        put(record.createdAt)
        put(record.updatedAt)
        put(record.author)
    }

    package mutating func put(_ key: ObjectKey) {
        put(key.tenant)
        put(key.kind.rawValue)
        put(key.name)
    }

    package mutating func put(_ position: Position) {
        put(position.revision)
        put(position.digest)
    }
}
