internal import Vocabulary

/// Parses one JSON text into a `Value` by recursive descent.
///
/// `JSONDecoder` is not used because it accepts `[1,]`, silently takes the last of duplicate
/// fields, rounds 18446744073709551616, and reports no position.
struct JSONReader {
    private let bytes: [UInt8]
    /// Whether an out-of-range number is read as a string, and an unpaired surrogate as U+FFFD.
    var isLenient = false
    var readsNumbersAsText = false
    /// The key paths of the members that are validated and kept as raw JSON.
    var verbatimPaths: [[String]] = []
    /// Whether a number that cannot be held exactly is rounded to the nearest `Double`.
    var roundsNumbers = false
    /// The fields whose numbers and Booleans are read as strings, as written.
    private let textFields: TextFields
    /// The member names from the root to the current value; tracked only for `verbatimPaths`.
    private var path: [String] = []
    private var position = 0
    private var depth = 0
    private var count = 0

    init(_ bytes: [UInt8], textFields: TextFields = .none) {
        self.bytes = bytes
        self.textFields = textFields
    }

    /// Parses the whole input; `context` says whether the root's scalars are read as strings.
    mutating func document(as context: TextFields.Place = .other) throws(DocumentError) -> Value {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { position = 3 }  // Skips a byte order mark.
        skipSpace()
        guard position < bytes.count else { throw DocumentError(.empty) }
        let value = try value(context)
        skipSpace()
        guard position == bytes.count else { throw unexpected(expected: "nothing after the value") }
        return value
    }

    private mutating func value(_ context: TextFields.Place) throws(DocumentError) -> Value {
        count += 1
        guard count <= DocumentLimits.values else {
            throw makeError(.tooManyValues(limit: DocumentLimits.values))
        }
        switch current ?? 0 {
        case UInt8(ascii: "\""): return .string(try text())
        case UInt8(ascii: "{"): return try object(context)
        case UInt8(ascii: "["): return try array(context)
        case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return try number(context)
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"):
            return try literal(context)
        default: throw unexpected(expected: "a value")
        }
    }

    /// Steps over the opening bracket.
    private mutating func enter() throws(DocumentError) {
        depth += 1
        guard depth <= DocumentLimits.depth else {
            throw makeError(.tooDeep(limit: DocumentLimits.depth))
        }
        position += 1
        skipSpace()
    }

    private mutating func object(_ context: TextFields.Place) throws(DocumentError) -> Value {
        try enter()
        defer { depth -= 1 }
        var fields: [String: Value] = [:]
        if accept("}") { return .object(fields) }
        // Reserve room to avoid rehashing; inner objects get less, since there may be many.
        fields = Dictionary(minimumCapacity: depth == 1 ? 12 : 3)
        while true {
            let start = position
            guard current == UInt8(ascii: "\"") else {
                throw unexpected(expected: "a name in double quotes")
            }
            let name = try text()
            skipSpace()
            guard accept(":") else { throw unexpected(expected: "`:` after a name") }
            skipSpace()
            let value = try member(name, textFields.context(of: name, in: context))
            guard fields.updateValue(value, forKey: name) == nil else {
                throw makeError(.duplicateKey(name, firstLine: nil), at: start)
            }
            skipSpace()
            if accept("}") { return .object(fields) }
            try expectComma(before: "}")
        }
    }

    /// Parses the value of the member `name`, keeping it as raw JSON if it is in `verbatimPaths`.
    private mutating func member(
        _ name: String,
        _ context: TextFields.Place
    ) throws(DocumentError) -> Value {
        guard !verbatimPaths.isEmpty else { return try value(context) }
        path.append(name)
        defer { path.removeLast() }
        guard verbatimPaths.contains(path) else { return try value(context) }
        let start = position
        let wasLenient = exchange(&isLenient, with: true)
        defer { isLenient = wasLenient }
        guard try value(context) != .null else { return .null }
        return .verbatim(String(decoding: bytes[start..<position], as: UTF8.self))
    }

    private mutating func array(_ context: TextFields.Place) throws(DocumentError) -> Value {
        try enter()
        defer { depth -= 1 }
        var items: [Value] = []
        if accept("]") { return .array(items) }
        items.reserveCapacity(4)
        while true {
            items.append(try value(textFields.context(ofElementsIn: context)))
            skipSpace()
            if accept("]") { return .array(items) }
            try expectComma(before: "]")
        }
    }

    private mutating func expectComma(before close: Unicode.Scalar) throws(DocumentError) {
        let comma = position
        guard accept(",") else { throw unexpected(expected: "`,` or `\(close)`") }
        skipSpace()
        guard current != UInt8(ascii: close) else { throw makeError(.trailingComma, at: comma) }
    }

    private mutating func literal(_ context: TextFields.Place) throws(DocumentError) -> Value {
        let start = position
        while let byte = current, byte.isLetterOrDigit || byte == UInt8(ascii: "_") {
            position += 1
        }
        let literal = String(decoding: bytes[start..<position], as: UTF8.self)
        switch literal {
        case "true", "false": return context.isText ? .string(literal) : .bool(literal == "true")
        case "null": return .null
        default: throw makeError(.unknownLiteral(literal), at: start)
        }
    }

    // MARK: Numbers

    private mutating func number(_ context: TextFields.Place) throws(DocumentError) -> Value {
        let start = position
        _ = accept("-")
        let digits = position
        try requireDigits()
        let hasLeadingZero = bytes[digits] == UInt8(ascii: "0") && position > digits + 1
        var isWhole = true
        if accept(".") {
            isWhole = false
            try requireDigits()
        }
        if accept("e") || accept("E") {
            isWhole = false
            if !accept("+") { _ = accept("-") }
            try requireDigits()
        }
        let text = String(decoding: bytes[start..<position], as: UTF8.self)
        guard !hasLeadingZero else { throw makeError(.leadingZero(text), at: start) }
        if context.isText || readsNumbersAsText { return .string(text) }
        if isWhole, let number = Int64(text) { return .integer(number) }
        // An integer beyond `Int64` is out of range, unless `roundsNumbers` allows a `Double`.
        guard !isWhole || roundsNumbers, let number = Double(text), number.isFinite else {
            if isLenient { return .string(text) }
            throw makeError(.numberOutOfRange(text), at: start)
        }
        return roundsNumbers ? .number(number) : Value(decimal: text, nearest: number)
    }

    private mutating func requireDigits() throws(DocumentError) {
        let start = position
        while let byte = current, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) {
            position += 1
        }
        guard position > start else { throw unexpected(expected: "a digit") }
    }

    // MARK: Text

    private mutating func text() throws(DocumentError) -> String {
        let open = position
        position += 1
        var start = position
        skipPlainASCII()
        if accept("\"") { return String(decoding: bytes[start..<position - 1], as: UTF8.self) }
        var unescaped: [UInt8] = []
        // Only non-ASCII bytes outside escapes need validating, as escapes yield valid UTF-8.
        var isASCII = true
        let quote = UInt8(ascii: "\"")
        let backslash = UInt8(ascii: "\\")
        let end = bytes.count
        while position < end {
            let byte = bytes[position]
            if byte == quote {
                let rest = bytes[start..<position]
                let whole = unescaped.isEmpty ? rest : (unescaped + rest)[...]
                position += 1
                if isASCII { return String(decoding: whole, as: UTF8.self) }
                if let text = String(validating: whole, as: UTF8.self) { return text }
                throw makeError(.notUTF8, at: open)
            } else if byte == backslash {
                unescaped += bytes[start..<position]
                UTF8.encode(try escape()) { unescaped.append($0) }
                start = position
                skipPlainASCII()
            } else {
                guard byte >= 0x20 else { throw makeError(.controlCharacter(UInt32(byte))) }
                if byte >= 0x80 { isASCII = false }
                position += 1
            }
        }
        throw makeError(.unexpectedEnd(expected: "the closing quote of this string"), at: open)
    }

    /// Steps over the ASCII characters that stand for themselves in a string.
    private mutating func skipPlainASCII() {
        var index = position
        while index < bytes.count {
            let byte = bytes[index]
            guard byte >= 0x20, byte < 0x80, byte != UInt8(ascii: "\""), byte != UInt8(ascii: "\\")
            else { break }
            index += 1
        }
        position = index
    }

    private mutating func escape() throws(DocumentError) -> Unicode.Scalar {
        let start = position
        position += 2
        switch start + 1 < bytes.count ? bytes[start + 1] : 0 {
        case UInt8(ascii: "\""): return "\""
        case UInt8(ascii: "\\"): return "\\"
        case UInt8(ascii: "/"): return "/"
        case UInt8(ascii: "b"): return "\u{8}"
        case UInt8(ascii: "f"): return "\u{C}"
        case UInt8(ascii: "n"): return "\n"
        case UInt8(ascii: "r"): return "\r"
        case UInt8(ascii: "t"): return "\t"
        case UInt8(ascii: "u"):
            if let scalar = unicodeEscape() { return scalar }
            if isLenient, codeUnit(at: start + 2) != nil { return "\u{FFFD}" }
        default: break
        }
        let isUnicode = bytes[start...].starts(with: "\\u".utf8)
        let escape = String(decoding: bytes[start...].prefix(isUnicode ? 6 : 2), as: UTF8.self)
        throw makeError(.invalidEscape(escape), at: start)
    }

    /// Parses the four digits after `\u`, or a surrogate pair for a character beyond U+FFFF.
    private mutating func unicodeEscape() -> Unicode.Scalar? {
        guard let high = codeUnit(at: position) else { return nil }
        position += 4
        guard UTF16.isLeadSurrogate(high) else { return Unicode.Scalar(high) }
        guard position + 6 <= bytes.count, bytes[position] == UInt8(ascii: "\\"),
            bytes[position + 1] == UInt8(ascii: "u"), let low = codeUnit(at: position + 2),
            UTF16.isTrailSurrogate(low)
        else { return nil }
        position += 6
        return Unicode.Scalar(0x1_0000 + (UInt32(high) - 0xD800) << 10 + (UInt32(low) - 0xDC00))
    }

    private func codeUnit(at start: Int) -> UInt16? {
        guard start + 4 <= bytes.count else { return nil }
        var code: UInt16 = 0
        for byte in bytes[start..<(start + 4)] {
            guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else { return nil }
            code = code << 4 | UInt16(digit)
        }
        return code
    }

    // MARK: Scanning and errors

    private var current: UInt8? { position < bytes.count ? bytes[position] : nil }

    private mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard current == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    private mutating func skipSpace() {
        while let byte = current, Self.isSpace(byte) { position += 1 }
    }

    private static func isSpace(_ byte: UInt8) -> Bool {
        byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09
    }

    private func unexpected(expected: String) -> DocumentError {
        guard let byte = current else { return makeError(.unexpectedEnd(expected: expected)) }
        let rest = String(decoding: bytes[position...].prefix(4), as: UTF8.self)
        let first = String(rest.unicodeScalars.first ?? "?").escapingInvisibles
        let found = byte < 0x20 ? "byte \(byte)" : "`\(first)`"
        let advice =
            switch byte {
            case UInt8(ascii: "'"): "\(expected) (JSON quotes with \")"
            case UInt8(ascii: "/"), UInt8(ascii: "#"): "\(expected) (JSON has no comments)"
            default: expected
            }
        return makeError(.unexpected(found, expected: advice))
    }

    private func makeError(_ kind: DocumentError.Kind, at offset: Int? = nil) -> DocumentError {
        let before = bytes[..<min(offset ?? position, bytes.count)]
        let line = before.count { $0 == UInt8(ascii: "\n") } + 1
        let lineStart = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        let column = String(decoding: before[lineStart...], as: UTF8.self).unicodeScalars.count + 1
        return DocumentError(kind, line: line, column: column)
    }
}
