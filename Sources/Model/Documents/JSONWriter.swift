internal import Vocabulary

/// Encodes values as JSON into a byte buffer.
///
/// Foundation's encoder writes the same bytes, but would account for a quarter of the code that a
/// program has to load.
struct JSONWriter {
    private(set) var bytes: [UInt8] = []
    private let isPretty: Bool
    private var depth = 0

    /// With `isPretty`, each field or item is on its own line, indented two spaces per level.
    init(isPretty: Bool) {
        self.isPretty = isPretty
        bytes.reserveCapacity(96)
    }

    mutating func write(_ value: Value) {
        switch value {
        case .null: write("null")
        case .bool(let flag): write(flag ? "true" : "false")
        case .integer(let number): write(String(number))
        case .number(let number): write(number)
        case .verbatim(let text): write(text)
        case .string(let text): quote(text)
        case .array(let items):
            write(items, between: "[", "]") { writer, item in writer.write(item) }
        case .object(let fields):
            // Sorts by bytes, which any program can reproduce; `<` on strings normalizes Unicode.
            let sorted = fields.sorted { $0.key.precedesByBytes($1.key) }
            write(sorted, between: "{", "}") { writer, field in
                writer.quote(field.key)
                if writer.isPretty { writer.write(" : ") } else { writer.put(":") }
                writer.write(field.value)
            }
        }
    }

    private mutating func write<Item>(
        _ items: [Item],
        between opening: Unicode.Scalar,
        _ closing: Unicode.Scalar,
        _ write: (inout Self, Item) -> Void
    ) {
        put(opening)
        depth += 1
        for (index, item) in items.enumerated() {
            if index > 0 { put(",") }
            startLine()
            write(&self, item)
        }
        depth -= 1
        if items.isEmpty, isPretty { put("\n") }  // Foundation puts a blank line here.
        startLine()
        put(closing)
    }

    private mutating func startLine() {
        guard isPretty else { return }
        put("\n")
        bytes.append(contentsOf: repeatElement(UInt8(ascii: " "), count: depth * 2))
    }

    /// Writes the shortest digits that round-trip, or `null` for a number that is not finite.
    private mutating func write(_ number: Double) {
        guard number.isFinite else { return write("null") }
        // `-0` would be parsed as the integer 0, and then be written differently.
        guard number != 0 else { return write("0") }
        let text = number.description
        write(text.hasSuffix(".0") ? String(text.dropLast(2)) : text)
    }

    /// Writes a quoted string, escaping only what must be escaped.
    ///
    /// - SeeAlso: RFC 8259, section 7.
    private mutating func quote(_ text: String) {
        var text = text
        put("\"")
        text.withUTF8 { plain in
            var start = 0
            // Copies the bytes between escapes in bulk; most strings need no escape at all.
            for index in 0..<plain.count where Self.needsEscape(unsafe plain[index]) {
                unsafe bytes.append(contentsOf: plain.extracting(start..<index))
                escape(unsafe plain[index])
                start = index + 1
            }
            unsafe bytes.append(contentsOf: plain.extracting(start...))
        }
        put("\"")
    }

    private static func needsEscape(_ byte: UInt8) -> Bool {
        byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
    }

    private mutating func escape(_ byte: UInt8) {
        switch byte {
        case UInt8(ascii: "\""): write("\\\"")
        case UInt8(ascii: "\\"): write("\\\\")
        case 0x08: write("\\b")
        case 0x0C: write("\\f")
        case UInt8(ascii: "\n"): write("\\n")
        case UInt8(ascii: "\r"): write("\\r")
        case UInt8(ascii: "\t"): write("\\t")
        default: write((byte < 0x10 ? "\\u000" : "\\u00") + String(byte, radix: 16))
        }
    }

    private mutating func put(_ character: Unicode.Scalar) {
        bytes.append(UInt8(ascii: character))
    }

    private mutating func write(_ text: String) {
        bytes.append(contentsOf: text.utf8)
    }
}
