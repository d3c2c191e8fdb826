// The compact binary encoding of numbers and strings that stored values are built from.

package import Vocabulary

/// Writes variable-length numbers and length-prefixed strings.
///
/// Size matters because etcd keeps every version of every key until it is compacted.
package struct CompactWriter {
    package private(set) var bytes: [UInt8] = []

    /// Creates a writer with capacity for one run, the most common content.
    package init() { bytes.reserveCapacity(224) }

    /// Small numbers of either sign take one byte (zigzag, then LEB128 as in protobuf).
    package mutating func put(_ number: Int64) {
        put(UInt64(bitPattern: (number << 1) ^ (number >> 63)))
    }

    package mutating func put(_ number: UInt64) {
        var rest = number
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    package mutating func put(_ flag: Bool) {
        bytes.append(flag ? 1 : 0)
    }

    package mutating func put(_ data: [UInt8]) {
        put(UInt64(data.count))
        bytes += data
    }

    package mutating func put(_ text: String) {
        put(UInt64(text.utf8.count))
        bytes += text.utf8
    }

    package mutating func put(_ instant: Instant) { put(instant.unixMilliseconds) }
    package mutating func put(_ duration: Duration) { put(duration.milliseconds) }

    package mutating func put(_ digest: Digest) {
        for half in [digest.high, digest.low] {
            for shift in stride(from: UInt64(56), through: 0, by: -8) {
                bytes.append(UInt8(truncatingIfNeeded: half >> shift))
            }
        }
    }

    package mutating func put(_ revision: Revision) {
        put(UInt64(revision.epoch))
        put(revision.sequence)
    }

    /// A flag for presence, and then the value if there is one.
    package mutating func put<Value>(_ value: Value?, _ put: (inout Self, Value) -> Void) {
        self.put(value != nil)
        if let value { put(&self, value) }
    }

    package mutating func put<Value>(each values: [Value], _ put: (inout Self, Value) -> Void) {
        self.put(UInt64(values.count))
        for value in values { put(&self, value) }
    }
}

/// The bytes cannot be decoded: they are too short, too long, or in a foreign format.
package struct UnreadableValue: Error, Equatable {
    package init() {}
}

/// Reads what ``CompactWriter`` wrote; never past the end, whatever the bytes are.
package struct CompactReader {
    private let bytes: [UInt8]
    private var offset = 0

    package init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    package var isAtEnd: Bool { offset == bytes.count }

    package mutating func number() throws(UnreadableValue) -> Int64 {
        let raw = try unsigned()
        return Int64(bitPattern: raw >> 1) ^ -Int64(bitPattern: raw & 1)
    }

    package mutating func unsigned() throws(UnreadableValue) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while shift < 64 {
            let byte = try next()
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
            shift += 7
        }
        throw UnreadableValue()
    }

    mutating func count() throws(UnreadableValue) -> Int {
        // Everything counted takes at least a byte.
        guard let count = Int(exactly: try unsigned()), count <= bytes.count - offset else {
            throw UnreadableValue()
        }
        return count
    }

    package mutating func flag() throws(UnreadableValue) -> Bool {
        switch try next() {
        case 0: false
        case 1: true
        default: throw UnreadableValue()
        }
    }

    package mutating func data() throws(UnreadableValue) -> [UInt8] {
        let count = try count()
        defer { offset += count }
        return Array(bytes[offset..<offset + count])
    }

    package mutating func text() throws(UnreadableValue) -> String {
        let count = try count()
        defer { offset += count }
        return String(decoding: bytes[offset..<offset + count], as: UTF8.self)
    }

    package mutating func instant() throws(UnreadableValue) -> Instant {
        Instant(unixMilliseconds: try number())
    }

    package mutating func duration() throws(UnreadableValue) -> Duration {
        .milliseconds(try number())
    }

    package mutating func digest() throws(UnreadableValue) -> Digest {
        Digest(high: try uint64(), low: try uint64())
    }

    package mutating func revision() throws(UnreadableValue) -> Revision {
        guard let epoch = UInt32(exactly: try unsigned()) else { throw UnreadableValue() }
        return Revision(epoch: epoch, sequence: try unsigned())
    }

    package mutating func optional<Value>(
        _ read: (inout Self) throws(UnreadableValue) -> Value
    ) throws(UnreadableValue) -> Value? {
        try flag() ? try read(&self) : nil
    }

    package mutating func list<Value>(
        _ read: (inout Self) throws(UnreadableValue) -> Value
    ) throws(UnreadableValue) -> [Value] {
        let count = try count()
        var values: [Value] = []
        values.reserveCapacity(count)
        for _ in 0..<count { values.append(try read(&self)) }
        return values
    }

    private mutating func uint64() throws(UnreadableValue) -> UInt64 {
        var uint64: UInt64 = 0
        for _ in 0..<8 { uint64 = uint64 << 8 | UInt64(try next()) }
        return uint64
    }

    private mutating func next() throws(UnreadableValue) -> UInt8 {
        guard offset < bytes.count else { throw UnreadableValue() }
        defer { offset += 1 }
        return bytes[offset]
    }
}

extension CompactWriter {
    mutating func put<Value>(named values: [String: Value], _ put: (inout Self, Value) -> Void) {
        self.put(each: values.sorted { $0.key < $1.key }) { writer, pair in
            writer.put(pair.key)
            put(&writer, pair.value)
        }
    }
}

extension CompactReader {
    mutating func named<Value>(
        _ read: (inout Self) throws(UnreadableValue) -> Value
    ) throws(UnreadableValue) -> [String: Value] {
        Dictionary(
            try list { reader throws(UnreadableValue) in (try reader.text(), try read(&reader)) }
        ) { $1 }
    }

    package mutating func texts() throws(UnreadableValue) -> [String] {
        try list { reader throws(UnreadableValue) in try reader.text() }
    }

    mutating func numbers() throws(UnreadableValue) -> [Int] {
        try list { reader throws(UnreadableValue) in Int(try reader.number()) }
    }

    mutating func choice<Choice: RawRepresentable<String>>() throws(UnreadableValue) -> Choice {
        guard let choice = Choice(rawValue: try text()) else { throw UnreadableValue() }
        return choice
    }
}
