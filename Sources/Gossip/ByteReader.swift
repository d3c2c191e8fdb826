// Decodes the wire format. Every length is checked before use, and nothing here can trap.

internal import Vocabulary

/// Reads values in the wire format, in order.
struct ByteReader {
    private let bytes: [UInt8]
    private let end: Int
    private(set) var offset: Int

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        offset = 0
        end = bytes.count
    }

    /// Reads only `range` of the same bytes.
    private init(_ bytes: [UInt8], _ range: Range<Int>) {
        self.bytes = bytes
        offset = range.lowerBound
        end = range.upperBound
    }

    /// Skips a length-prefixed block and returns a reader for it, without copying.
    mutating func nestedReader(
        _ what: StaticString,
        upTo limit: Int
    ) throws(GossipCodecError) -> ByteReader {
        ByteReader(bytes, try range(what, upTo: limit))
    }

    private mutating func range(
        _ what: StaticString,
        upTo limit: Int
    ) throws(GossipCodecError) -> Range<Int> {
        let length = try number(what)
        guard length <= UInt64(limit) else {
            throw makeError(.outOfRange("\(what)", value: "\(length) bytes"))
        }
        guard length <= UInt64(remaining) else { throw makeError(.truncated) }
        defer { offset += Int(length) }
        return offset..<offset + Int(length)
    }

    var remaining: Int { end - offset }

    mutating func byte() throws(GossipCodecError) -> UInt8 {
        guard offset < end else { throw makeError(.truncated) }
        defer { offset += 1 }
        return bytes[offset]
    }

    /// A LEB128 number of at most `limit`.
    mutating func number(
        _ what: StaticString,
        upTo limit: UInt64 = .max
    ) throws(GossipCodecError) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            let next = try byte()
            let part = UInt64(next & 0x7F)
            guard shift < 64, (part << shift) >> shift == part else {
                throw makeError(.outOfRange("\(what)", value: "more than 64 bits"))
            }
            value |= part << shift
            if next & 0x80 == 0 { break }
            shift += 7
        }
        guard value <= limit else { throw makeError(.outOfRange("\(what)", value: "\(value)")) }
        return value
    }

    /// Reads a count of items of at least one byte each, so it cannot exceed the remaining bytes.
    mutating func count(_ what: StaticString, upTo limit: Int) throws(GossipCodecError) -> Int {
        let value = try number(what, upTo: UInt64(limit))
        guard value <= UInt64(remaining) else { throw makeError(.truncated) }
        return Int(value)
    }

    mutating func signed(
        _ what: StaticString,
        within bound: Int64 = .max
    ) throws(GossipCodecError) -> Int64 {
        let raw = try number(what)
        let value = Int64(bitPattern: raw >> 1) ^ -Int64(bitPattern: raw & 1)
        guard value <= bound, value >= -bound else {
            throw makeError(.outOfRange("\(what)", value: "\(value)"))
        }
        return value
    }

    mutating func uint64() throws(GossipCodecError) -> UInt64 {
        guard remaining >= 8 else { throw makeError(.truncated) }
        defer { offset += 8 }
        var value: UInt64 = 0
        for index in offset..<offset + 8 { value = value << 8 | UInt64(bytes[index]) }
        return value
    }

    mutating func block(
        _ what: StaticString,
        upTo limit: Int
    ) throws(GossipCodecError) -> [UInt8] {
        Array(bytes[try range(what, upTo: limit)])
    }

    mutating func text(
        _ what: StaticString,
        upTo limit: Int
    ) throws(GossipCodecError) -> String {
        let range = try range(what, upTo: limit)
        guard let text = String(validating: bytes[range], as: UTF8.self) else {
            throw makeError(.outOfRange("\(what)", value: "not valid UTF-8"))
        }
        return text
    }

    func makeError(_ kind: GossipCodecError.Kind) -> GossipCodecError {
        GossipCodecError(offset: offset, kind: kind)
    }
}

/// An error in decoding a peer's message.
package struct GossipCodecError: Error, Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        case truncated
        case outOfRange(String, value: String)
        case unknownVersion(UInt8)
        /// A frame that must not be skipped is of a type this release does not know.
        case unknownFrame(UInt8)
    }

    /// Where reading stopped, in bytes from the start of the message.
    package let offset: Int
    package let kind: Kind
}

extension GossipCodecError: CustomStringConvertible {
    package var description: String {
        switch kind {
        case .truncated: "message, byte \(offset): unexpected end of data"
        case .outOfRange(let what, let value): "message, byte \(offset): \(what) is \(value)"
        case .unknownVersion(let version):
            """
            message: wire version \(version) is unknown. Keep all members within one release of \
            each other
            """
        case .unknownFrame(let type): "message, byte \(offset): unknown critical frame \(type)"
        }
    }
}
