// Shapes and values in the words of the reference.

import Documents
import Fields
import Vocabulary

extension Shape {
    /// What it takes, with its bounds; `link` answers the address of a mapping's fields.
    func words(link: ([FieldDescription]) -> String) -> String {
        switch self {
        case .text(let bytes), .scalar(let bytes):
            bytes == .max ? "text" : "text of up to \(Self.amount(bytes: bytes))"
        case .word(let forms), .phrase(let forms, pattern: _): forms.map(\.code).listed(with: "or")
        case .flag: "`true` or `false`"
        case .integer(let range): Self.words(of: range)
        case .duration(let range):
            "a duration from \(DurationText.format(range.lowerBound)) to "
                + DurationText.format(range.upperBound)
        case .size(let range):
            "a size from \(SizeText.format(range.lowerBound)) to "
                + SizeText.format(range.upperBound)
        case .instant: "a time by RFC 3339"
        case .null: "`null`"
        case .data: "anything"
        case .number: "a number"
        case .named(_, let shape), .patch(of: let shape): shape.words(link: link)
        case .list(let entry, let count):
            "a list\(count == .max ? "" : " of up to \(count.grouped)"), each "
                + entry.words(link: link)
        case .map(let entry, let count):
            "\(count == .max ? "" : "up to \(count.grouped) ")names, each with "
                + entry.words(link: link)
        case .mapping, .variants: "[a mapping](\(link(fields)))"
        case .oneOf: wordsOfChoices(link: link)
        }
    }

    /// Joins the choices, and abbreviates a last one that is a list of all the others.
    private func wordsOfChoices(link: ([FieldDescription]) -> String) -> String {
        let all = choices.map { $0.words(link: link) }
        let others = all.dropLast().joined(separator: ", or ")
        guard case .list(let entry, let count)? = choices.last, entry.words(link: link) == others
        else { return all.joined(separator: ", or ") }
        return "\(others); or a list of \(count == .max ? "" : "up to \(count.grouped) of ")these"
    }

    private static func words(of range: ClosedRange<Int>) -> String {
        if range.lowerBound == .min { return "a whole number" }
        let from = "a whole number from \(range.lowerBound.grouped)"
        // An upper bound of 2^53 or more is treated as no bound.
        return range.upperBound >= 1 << 53 ? "\(from) on" : "\(from) to \(range.upperBound.grouped)"
    }

    private static func amount(bytes: Int) -> String {
        if bytes.isMultiple(of: 1 << 20) { return "\(bytes >> 20) MiB" }
        return bytes.isMultiple(of: 1 << 10) ? "\(bytes >> 10) KiB" : "\(bytes.grouped) bytes"
    }
}

extension Value {
    /// As YAML on one line, with quotes only where the reader needs them.
    var inline: String {
        if let items = array { return "[\(items.map(\.inline).joined(separator: ", "))]" }
        if let members = object {
            let pairs = members.sorted { $0.key < $1.key }.map { "\($0): \($1.inline)" }
            return "{\(pairs.joined(separator: ", "))}"
        }
        var forms: [String] = []
        // Other readers take `027` for a number.
        if let text = string, Int(text) == nil { forms.append(text) }
        if let text = string, text.contains("\"") { forms.append("'\(text)'") }
        // Use the first form that YAML reads back as this value, and otherwise JSON.
        return forms.first { (try? YAML.parse(Array("[\($0)]".utf8))) == [[self]] }
            ?? String(decoding: JSON.bytes(self), as: UTF8.self)
    }
}

extension String {
    /// As code in Markdown.
    var code: String { "`\(self)`" }
}

extension [String] {
    /// Such as `a, b or c`.
    func listed(with word: String) -> String {
        count < 2 ? joined() : "\(dropLast().joined(separator: ", ")) \(word) \(last ?? "")"
    }
}

extension Int {
    /// With commas between thousands.
    fileprivate var grouped: String {
        guard magnitude >= 1_000 else { return "\(self)" }
        // Adding 1,000 and dropping its first digit pads the last group with zeros.
        return "\((self / 1_000).grouped),\(String(1_000 + magnitude % 1_000).dropFirst())"
    }
}
