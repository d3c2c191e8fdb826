// Writes values as readable YAML: block style, with quotes only where they are needed.

internal import Vocabulary

struct YAMLWriter {
    /// Beyond 1,024 characters a key needs a `?` before it (YAML 1.2.2, section 7.4.2).
    private static let longestPlainKey = 1_000

    private var text = ""

    mutating func document(_ value: Value, order: KeyOrder) -> String {
        switch value {
        case .array(let items) where !items.isEmpty: write(items, order, indent: 0)
        case .object(let fields) where !fields.isEmpty: write(fields, order, indent: 0)
        default: text += "\(scalar(value))\n"
        }
        return text
    }

    private mutating func write(_ items: [Value], _ order: KeyOrder, indent: Int) {
        for (index, item) in items.enumerated() {
            if index > 0 { text += spaces(indent) }
            text += "-"
            write(nested: item, order, after: " ", indent: indent + 2)
        }
    }

    private mutating func write(_ fields: [String: Value], _ order: KeyOrder, indent: Int) {
        for (index, (key, value, order)) in order.members(of: fields).enumerated() {
            if index > 0 { text += spaces(indent) }
            let written = quotedIfNeeded(key)
            let isLong = written.utf8.count > Self.longestPlainKey
            text += isLong ? "? \(written)\n\(spaces(indent)):" : "\(written):"
            write(nested: value, order, after: "\n" + spaces(indent + 2), indent: indent + 2)
        }
    }

    /// Writes the value that follows `key:` or `-`; `gap` precedes a list or mapping.
    private mutating func write(
        nested value: Value,
        _ order: KeyOrder,
        after gap: String,
        indent: Int
    ) {
        switch value {
        case .array(let items) where !items.isEmpty:
            text += gap
            write(items, order, indent: indent)
        case .object(let fields) where !fields.isEmpty:
            text += gap
            write(fields, order, indent: indent)
        case .string(let string) where Self.fitsBlock(string):
            text += " \(Self.blockHeader(of: string))\n"
            let body = string.hasSuffix("\n") ? string.dropLast() : string[...]
            for line in body.split(separator: "\n", omittingEmptySubsequences: false) {
                text += line.isEmpty ? "\n" : "\(spaces(indent))\(line)\n"
            }
        default: text += " \(scalar(value))\n"
        }
    }

    private func spaces(_ count: Int) -> String {
        String(repeating: " ", count: count)
    }

    private func scalar(_ value: Value) -> String {
        switch value {
        case .null: "null"
        case .bool(let flag): "\(flag)"
        case .integer(let number): "\(number)"
        case .number(let number): number.isFinite ? "\(number)" : "null"
        case .string(let text): quotedIfNeeded(text)
        case .verbatim(let text): text
        case .array: "[]"
        case .object: "{}"
        }
    }

    // MARK: Quotes

    /// Whether `text` without quotes reads back as itself, here and in YAML 1.1.
    private static func isPlain(_ text: String) -> Bool {
        guard PlainScalar(text) == .value(.string(text)), !isAmbiguousInOldYAML(text),
            let first = text.unicodeScalars.first, let last = text.unicodeScalars.last
        else { return false }
        let opensPlain =
            first.properties.isAlphabetic || "0123456789/._+($".unicodeScalars.contains(first)
        return opensPlain && last != ":" && last != " " && !text.utf8.contains(": ".utf8)
            && !text.utf8.contains(" #".utf8) && !text.hasPrefix("...")
            && text.unicodeScalars.allSatisfy { $0 == " " || isVisible($0) }
    }

    /// Whether YAML 1.1 parsers such as PyYAML may read `text` as something other than a string.
    private static func isAmbiguousInOldYAML(_ text: String) -> Bool {
        if ["y", "n", "yes", "no", "on", "off"].contains(text.lowercased()) { return true }
        guard let first = text.first, first.isNumber || first == "+" || first == "." else {
            return false
        }
        // Numbers in any base, such as `0x1F` and `12:30`, and timestamps use these characters.
        return text.allSatisfy { $0.isHexDigit || ":-_+.TZtzxo ".contains($0) }
    }

    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x21...0x7E: true
        case 0xA1...0xD7FF: !(0x2028...0x2029).contains(scalar.value) && !scalar.isControl
        case 0xE000...0xFFFD: scalar.value != 0xFEFF
        case 0x1_0000...0x10_FFFF: true
        default: false
        }
    }

    /// Whether `text` can be written as a `|` block, the preferred style for multi-line scripts.
    private static func fitsBlock(_ text: String) -> Bool {
        let scalars = text.unicodeScalars
        return scalars.contains("\n")
            && scalars.allSatisfy { "\n \t\u{A0}".unicodeScalars.contains($0) || isVisible($0) }
    }

    /// Returns `|` with the indicators that preserve outer white space (YAML 1.2.2, section 8.1.1).
    private static func blockHeader(of text: String) -> String {
        // A parser would mistake leading blanks for indentation, so `2` states its width.
        let startsVisibly = text.unicodeScalars.first.map(isVisible) ?? false
        let indentation = startsVisibly ? "" : "2"
        guard text.hasSuffix("\n") else { return "|\(indentation)-" }
        let endsInEmptyLine = text == "\n" || text.hasSuffix("\n\n")
        return "|\(indentation)\(endsInEmptyLine ? "+" : "")"
    }

    private func quotedIfNeeded(_ text: String) -> String {
        guard !Self.isPlain(text) else { return text }
        let escaped = text.replacingScalars { scalar in
            switch scalar {
            case "\"": "\\\""
            case "\\": "\\\\"
            case "\n": "\\n"
            case "\t": "\\t"
            case _ where scalar == " " || Self.isVisible(scalar): nil
            default: "\\U" + scalar.value.padded(to: 8, radix: 16)
            }
        }
        return "\"\(escaped)\""
    }
}
