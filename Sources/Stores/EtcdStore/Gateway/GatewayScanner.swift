// Parses the gateway's JSON directly into typed results, without building a value tree.

internal import Vocabulary

/// A parse error in a response that does not have etcd's format.
struct GatewayParseError: Error, Equatable {
    let offset: Int
    let expected: String
}

/// A single-pass JSON parser.
///
/// It is meant for input of a known shape, and skips members that are not read. No input can make
/// it trap or recurse without bound.
struct GatewayScanner {
    /// How deep objects and lists may nest; responses to Rota's transactions need about 12.
    private static let depthLimit = 48

    private let bytes: [UInt8]
    private var position = 0
    private var depth = 0

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// Reads one object; `member` must read each value, or leave it to be skipped.
    mutating func object(_ member: (inout Self, String) throws -> Void) throws {
        try enter(UInt8(ascii: "{"), "an object")
        defer { depth -= 1 }
        if accept(UInt8(ascii: "}")) { return }
        while true {
            let name = String(decoding: try rawText(), as: UTF8.self)
            try require(UInt8(ascii: ":"))
            skipSpace()
            let before = position
            try member(&self, name)
            if position == before { try skipValue() }
            if accept(UInt8(ascii: "}")) { return }
            try require(UInt8(ascii: ","))
        }
    }

    /// Reads one object, and returns the result of `read` for its member `name`, if it has one.
    mutating func member<Value>(
        _ name: String,
        _ read: (inout Self) throws -> Value
    ) throws -> Value? {
        var value: Value?
        try object { if $1 == name { value = try read(&$0) } }
        return value
    }

    /// Reads one list; `item` must read each item.
    mutating func list(_ item: (inout Self) throws -> Void) throws {
        try enter(UInt8(ascii: "["), "a list")
        defer { depth -= 1 }
        if accept(UInt8(ascii: "]")) { return }
        while true {
            try item(&self)
            if accept(UInt8(ascii: "]")) { return }
            try require(UInt8(ascii: ","))
        }
    }

    /// Parses a signed 64-bit integer, quoted or not.
    mutating func integer() throws -> Int64 {
        Int64(bitPattern: try unsigned())
    }

    /// Parses a 64-bit integer, quoted or not; a negative one is returned in two's complement.
    mutating func unsigned() throws -> UInt64 {
        let isQuoted = accept(UInt8(ascii: "\""))
        let isNegative = accept(UInt8(ascii: "-"))
        let start = position
        var value: UInt64 = 0
        while position < bytes.count, bytes[position] &- UInt8(ascii: "0") < 10 {
            let (product, productOverflows) = value.multipliedReportingOverflow(by: 10)
            let digit = UInt64(bytes[position] - UInt8(ascii: "0"))
            let (sum, sumOverflows) = product.addingReportingOverflow(digit)
            guard !productOverflows, !sumOverflows else { throw parseError("a 64-bit number") }
            value = sum
            position += 1
        }
        guard position > start else { throw parseError("a number") }
        guard !isQuoted || accept(UInt8(ascii: "\"")) else {
            throw parseError("the end of a number")
        }
        guard isNegative else { return value }
        guard value <= UInt64(Int64.max) else { throw parseError("a 64-bit number") }
        return UInt64(bitPattern: -Int64(value))
    }

    mutating func flag() throws -> Bool {
        skipSpace()
        if accept(word: "true") { return true }
        if accept(word: "false") { return false }
        throw parseError("true or false")
    }

    /// Parses a quoted Base64 string.
    mutating func data() throws -> [UInt8] {
        guard let data = Base64Codec.bytes(try rawText()) else { throw parseError("base64") }
        return data
    }

    /// Parses a string for display; escapes are not decoded, but just lose their backslash.
    mutating func text() throws -> String {
        // Go's JSON encoder escapes the `>` of `local->remote` in network errors.
        String(decoding: try rawText(), as: UTF8.self).replacing("\\u003e", with: ">").filter {
            $0 != "\\"
        }
    }

    /// Returns the bytes between the quotes, without decoding escapes.
    private mutating func rawText() throws -> ArraySlice<UInt8> {
        try require(UInt8(ascii: "\""))
        let start = position
        while position < bytes.count {
            switch bytes[position] {
            case UInt8(ascii: "\""):
                defer { position += 1 }
                return bytes[start..<position]
            case UInt8(ascii: "\\"): position += 2
            default: position += 1
            }
        }
        position = bytes.count
        throw parseError("the end of a string")
    }

    // MARK: Skipping

    private mutating func skipValue() throws {
        skipSpace()
        guard position < bytes.count else { throw parseError("a value") }
        switch bytes[position] {
        case UInt8(ascii: "{"): try object { _, _ in }
        case UInt8(ascii: "["): try list { try $0.skipValue() }
        case UInt8(ascii: "\""): _ = try rawText()
        default:
            let start = position
            while position < bytes.count, !Self.endsWord(bytes[position]) { position += 1 }
            guard position > start else { throw parseError("a value") }
        }
    }

    private static func endsWord(_ byte: UInt8) -> Bool { ",}] \n\r\t".utf8.contains(byte) }

    // MARK: Tokens

    private mutating func enter(_ byte: UInt8, _ what: String) throws {
        guard accept(byte) else { throw parseError(what) }
        depth += 1
        guard depth <= Self.depthLimit else {
            throw parseError("less than \(Self.depthLimit) levels")
        }
    }

    private mutating func require(_ byte: UInt8) throws {
        guard accept(byte) else { throw parseError("`\(Character(Unicode.Scalar(byte)))`") }
    }

    private mutating func accept(_ byte: UInt8) -> Bool {
        skipSpace()
        guard position < bytes.count, bytes[position] == byte else { return false }
        position += 1
        return true
    }

    private mutating func accept(word: String) -> Bool {
        guard bytes[position...].starts(with: word.utf8) else { return false }
        position += word.utf8.count
        return true
    }

    private mutating func skipSpace() {
        while position < bytes.count {
            switch bytes[position] {
            case 0x20, 0x0A, 0x0D, 0x09: position += 1
            default: return
            }
        }
    }

    private func parseError(_ expected: String) -> GatewayParseError {
        GatewayParseError(offset: min(position, bytes.count), expected: expected)
    }
}
