/// The byte ranges of a stored JSON object's members, found without decoding them.
///
/// A reconnecting watcher may be sent a hundred thousand bodies, and re-encoding them takes fifty
/// times as long as copying. This type checks that the bytes are in the JSON writer's own format,
/// so that they can be copied. Anything else is left to the full parser.
///
/// - SeeAlso: RFC 8259.
struct BodyMembers {
    /// The maximum nesting depth, the same as the document parser's.
    private static let depthLimit = 64

    private let bytes: [UInt8]
    private var offset = 0
    private var found: [(name: Range<Int>, value: Range<Int>)] = []

    /// Returns `nil` unless `bytes` are one JSON object without whitespace between tokens.
    init?(_ bytes: [UInt8]) {
        self.bytes = bytes
        guard bytes.allSatisfy({ $0 < 0x80 }) || String(validating: bytes, as: UTF8.self) != nil,
            object(depth: 0, keeping: true), offset == bytes.count
        else { return nil }
    }

    /// The bytes of the value of member `name`, which must need no escaping.
    subscript(name: String) -> ArraySlice<UInt8>? {
        let member = found.first { bytes[$0.name].elementsEqual(name.utf8) }
        return member.map { bytes[$0.value] }
    }

    /// Whether all names are unique, so that copying gives the same result as parsing.
    var hasUniqueNames: Bool {
        found.indices.allSatisfy { index in
            !found[..<index].contains { bytes[$0.name] == bytes[found[index].name] }
        }
    }

    private var next: UInt8? { offset < bytes.count ? bytes[offset] : nil }

    private mutating func accept(_ byte: UInt8) -> Bool {
        guard next == byte else { return false }
        offset += 1
        return true
    }

    private mutating func value(depth: Int) -> Bool {
        guard depth < Self.depthLimit, let next else { return false }
        switch next {
        case UInt8(ascii: "{"): return object(depth: depth, keeping: false)
        case UInt8(ascii: "["): return array(depth: depth)
        case UInt8(ascii: "\""): return string()
        case UInt8(ascii: "t"): return literal("true")
        case UInt8(ascii: "f"): return literal("false")
        case UInt8(ascii: "n"): return literal("null")
        default: return number()
        }
    }

    private mutating func object(depth: Int, keeping isKept: Bool) -> Bool {
        guard accept(UInt8(ascii: "{")) else { return false }
        if accept(UInt8(ascii: "}")) { return true }
        repeat {
            let start = offset + 1
            guard string() else { return false }
            let name = start..<offset - 1
            guard accept(UInt8(ascii: ":")) else { return false }
            let from = offset
            guard value(depth: depth + 1) else { return false }
            if isKept { found.append((name, from..<offset)) }
        } while accept(UInt8(ascii: ","))
        return accept(UInt8(ascii: "}"))
    }

    private mutating func array(depth: Int) -> Bool {
        guard accept(UInt8(ascii: "[")) else { return false }
        if accept(UInt8(ascii: "]")) { return true }
        repeat {
            guard value(depth: depth + 1) else { return false }
        } while accept(UInt8(ascii: ","))
        return accept(UInt8(ascii: "]"))
    }

    private mutating func string() -> Bool {
        guard accept(UInt8(ascii: "\"")) else { return false }
        while let byte = next {
            offset += 1
            if byte == UInt8(ascii: "\"") { return true }
            guard byte >= 0x20 else { return false }  // Control characters must be escaped.
            guard byte == UInt8(ascii: "\\") else { continue }
            // Accept only escapes that the writer emits; leave surrogates to the full parser.
            guard let escaped = next, #""\nrt"#.utf8.contains(escaped) else { return false }
            offset += 1
        }
        return false
    }

    /// Scans an integer; other numbers are left to the full writer to format.
    private mutating func number() -> Bool {
        _ = accept(UInt8(ascii: "-"))
        let start = offset
        while let byte = next, (0x30...0x39).contains(byte) { offset += 1 }
        let count = offset - start
        // Up to 18 digits always fit an `Int64`. JSON allows no leading zero.
        guard (1...18).contains(count), bytes[start] != UInt8(ascii: "0") || count == 1 else {
            return false
        }
        let isMinusZero = bytes[start] == UInt8(ascii: "0") && bytes[start - 1] == UInt8(ascii: "-")
        let hasFractionOrExponent = next.map { ".eE".utf8.contains($0) } ?? false
        return !isMinusZero && !hasFractionOrExponent
    }

    private mutating func literal(_ literal: String) -> Bool {
        for byte in literal.utf8 where !accept(byte) { return false }
        return true
    }
}
