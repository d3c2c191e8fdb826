// Decodes binary values. Every length is checked before use, and nothing here can trap.

/// Reads what ``ByteWriter`` wrote; never past the end, whatever the bytes are.
///
/// Methods that take the name of `what` they read are strict, for data from other members. The
/// others are for stored values: they repair invalid UTF-8, and ignore a number's bits beyond 64.
@usableFromInline
package struct ByteReader {
    @usableFromInline let bytes: [UInt8]
    @usableFromInline let end: Int
    @usableFromInline package internal(set) var offset: Int

    package init(_ bytes: [UInt8], in range: Range<Int>? = nil) {
        self.bytes = bytes
        offset = range?.lowerBound ?? 0
        end = range?.upperBound ?? bytes.count
    }

    package var isAtEnd: Bool { offset == end }

    @usableFromInline package func makeError(_ kind: UnreadableValue.Kind) -> UnreadableValue {
        UnreadableValue(offset: offset, kind: kind)
    }

    // MARK: Fixed lengths

    @inlinable package mutating func byte() throws(UnreadableValue) -> UInt8 {
        guard offset < end else { throw makeError(.truncated) }
        defer { offset += 1 }
        return bytes[offset]
    }

    @inlinable package mutating func flag() throws(UnreadableValue) -> Bool {
        switch try byte() {
        case 0: false
        case 1: true
        default: throw makeError(.malformed)
        }
    }

    /// Advances by `length` bytes, and returns their range.
    @inlinable package mutating func skip(_ length: UInt64) throws(UnreadableValue) -> Range<Int> {
        let start = offset
        offset += try available(length)
        return start..<offset
    }

    /// Reads an eight-byte big-endian number.
    @inlinable package mutating func fixed() throws(UnreadableValue) -> UInt64 {
        var value: UInt64 = 0
        for index in try skip(8) { value = value << 8 | UInt64(bytes[index]) }
        return value
    }

    package mutating func digest() throws(UnreadableValue) -> Digest {
        Digest(high: try fixed(), low: try fixed())
    }

    @inlinable package mutating func text(length: UInt64) throws(UnreadableValue) -> String {
        String(decoding: bytes[try skip(length)], as: UTF8.self)
    }

    /// Checks a length, or a count of items of at least one byte each, against the remaining bytes.
    @inlinable func available(_ count: UInt64) throws(UnreadableValue) -> Int {
        guard count <= UInt64(end - offset) else { throw makeError(.truncated) }
        return Int(count)
    }

    // MARK: Lenient reading

    /// Reads an unsigned number in LEB128 encoding.
    @inlinable package mutating func unsigned() throws(UnreadableValue) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while shift < 64 {
            let next = try byte()
            value |= UInt64(next & 0x7F) << shift
            if next < 0x80 { return value }
            shift += 7
        }
        throw makeError(.malformed)
    }

    /// Reads a signed number in zigzag and LEB128 encoding.
    @inlinable package mutating func number() throws(UnreadableValue) -> Int64 {
        Int64(zigzag: try unsigned())
    }

    @inlinable package mutating func data() throws(UnreadableValue) -> [UInt8] {
        Array(bytes[try skip(unsigned())])
    }

    @inlinable package mutating func text() throws(UnreadableValue) -> String {
        try text(length: unsigned())
    }

    @inlinable
    package mutating func optional<Item>(
        _ read: (inout Self) throws -> Item
    ) throws(UnreadableValue) -> Item? {
        guard try flag() else { return nil }
        do { return try read(&self) } catch { throw unreadable(error) }
    }

    @inlinable
    package mutating func list<Item>(
        _ read: (inout Self) throws -> Item
    ) throws(UnreadableValue) -> [Item] {
        let count = try unsigned()
        return try items(available(count), read)
    }

    /// Reads `count` items; an untrusted count reserves only a little memory.
    @inlinable
    package mutating func items<Item>(
        _ count: Int,
        _ read: (inout Self) throws -> Item
    ) throws(UnreadableValue) -> [Item] {
        var items: [Item] = []
        items.reserveCapacity(min(count, 1_024))
        for _ in 0..<count {
            do { items.append(try read(&self)) } catch { throw unreadable(error) }
        }
        return items
    }

    @usableFromInline func unreadable(_ error: any Error) -> UnreadableValue {
        error as? UnreadableValue ?? makeError(.malformed)
    }

    // MARK: Strict reading

    @inlinable package mutating func unsigned(
        _ what: StaticString,
        upTo limit: UInt64 = .max
    ) throws(UnreadableValue) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            let next = try byte()
            let part = UInt64(next & 0x7F)
            guard shift < 64, (part << shift) >> shift == part else {
                throw makeError(.outOfRange("\(what)", value: "more than 64 bits"))
            }
            value |= part << shift
            if next < 0x80 { break }
            shift += 7
        }
        guard value <= limit else { throw makeError(.outOfRange("\(what)", value: "\(value)")) }
        return value
    }

    @inlinable package mutating func number(
        _ what: StaticString,
        within bound: Int64 = .max
    ) throws(UnreadableValue) -> Int64 {
        let value = Int64(zigzag: try unsigned(what))
        guard value <= bound, value >= -bound else {
            throw makeError(.outOfRange("\(what)", value: "\(value)"))
        }
        return value
    }

    /// Reads the number of items in a list, which must not exceed `limit` or the remaining bytes.
    @inlinable package mutating func count(
        _ what: StaticString,
        upTo limit: Int = .max
    ) throws(UnreadableValue) -> Int {
        let count = try unsigned(what, upTo: UInt64(limit))
        return try available(count)
    }

    /// Skips a length-prefixed block, and returns its range.
    @inlinable package mutating func range(
        _ what: StaticString,
        upTo limit: Int = .max
    ) throws(UnreadableValue) -> Range<Int> {
        let length = try unsigned(what)
        guard length <= UInt64(limit) else {
            throw makeError(.outOfRange("\(what)", value: "\(length) bytes"))
        }
        return try skip(length)
    }

    /// Skips a length-prefixed block and returns a reader for it, without copying.
    package mutating func nestedReader(
        _ what: StaticString,
        upTo limit: Int
    ) throws(UnreadableValue) -> Self {
        Self(bytes, in: try range(what, upTo: limit))
    }

    @inlinable package mutating func data(
        _ what: StaticString,
        upTo limit: Int = .max
    ) throws(UnreadableValue) -> [UInt8] {
        Array(bytes[try range(what, upTo: limit)])
    }

    @inlinable package mutating func text(
        _ what: StaticString,
        upTo limit: Int = .max
    ) throws(UnreadableValue) -> String {
        let range = try range(what, upTo: limit)
        guard let text = String(validating: bytes[range], as: UTF8.self) else {
            throw makeError(.outOfRange("\(what)", value: "not valid UTF-8"))
        }
        return text
    }
}

extension Int64 {
    @inlinable init(zigzag raw: UInt64) {
        self = Int64(bitPattern: raw >> 1) ^ -Int64(bitPattern: raw & 1)
    }
}
