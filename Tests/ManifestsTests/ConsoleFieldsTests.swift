import Documents
import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite struct `The console's list of fields` {
    @Test func `is what the tables of a job say`() throws {
        let fields = ConsoleField.all(of: JobSpec.table.descriptions)
        let text = """
            // Generated from the tables of a job's fields; do not edit. To renew it:
            // RECORD_GOLDEN=1 scripts/test --filter ConsoleFieldsTests

            /** @type {Record<string, Described>} */
            // prettier-ignore
            export default {
            \(fields.map(\.line).joined(separator: "\n"))
            };

            """
        try expectGolden(text, named: "../../../console/editor/described.js")
    }

    @Test func `is what the tables of the other objects with a form say`() throws {
        let kinds = [ManifestKind.channel, .policy, .template, .pool].map { kind in
            // `choices` unwraps the named shape, which leaves a mapping or its variants.
            let shape = kind.shape.choices[0]
            let lines = ConsoleField.all(of: shape.mergedFields).map { field in
                var field = field
                if case .variants(key: _, let variants) = shape { field.variants = variants }
                return "  " + field.line
            }
            return "  \(kind.rawValue): {\n\(lines.joined(separator: "\n"))\n  },"
        }
        let text = """
            // Generated from the tables of fields; do not edit. To renew it: make generated

            /** @type {Record<string, Record<string, Described>>} */
            // prettier-ignore
            export default {
            \(kinds.joined(separator: "\n"))
            };

            """
        try expectGolden(text, named: "../../../console/editor/described-objects.js")
    }
}

/// A field as `Described` in `console/page.d.ts` has it.
private struct ConsoleField {
    /// Texts that may be this long get a box of several lines.
    private static let longTextBytes = 16_384
    /// Entries that may be this long stand one a line, since they may have commas.
    private static let longEntryBytes = 1_024

    /// With dots, and `*` for any entry of a list or map.
    let path: String
    let field: FieldDescription
    /// The variants of the mapping that contains the field, such as the types of channel.
    var variants: [Shape.Variant] = []

    /// These fields and all that stand in them, each before those that it holds.
    static func all(of fields: [FieldDescription], below prefix: String = "") -> [Self] {
        fields.flatMap { field in
            let path = prefix + field.name
            let shape = field.shape.withoutFileReferences
            return [Self(path: path, field: field)]
                + all(of: shape.fields, below: "\(path).")
                + all(of: Shape.oneOf(shape.entries).fields, below: "\(path).*.")
        }
    }

    /// The field as one JavaScript property; members that are `nil` are left out.
    var line: String {
        let short: String? = if case .field(let name) = field.shortForm { name } else { nil }
        // `types` has the variants with this field, and `needing` those that require it.
        let types = types { _ in true }
        let needing = self.types { $0.presence == .required }
        let isChoice = field.shape.choices.allSatisfy { if case .word = $0 { true } else { false } }
        let members: KeyValuePairs<String, Value?> = [
            "form": .string(
                short == nil ? Self.form(of: field.shape.withoutFileReferences) : "group"
            ),
            "short": short.map(Value.string),
            "isTask": TaskKind(rawValue: path).map { _ in true },
            "isTenantDefault": field.traits.contains(.tenantDefault) ? true : nil,
            "words": words.isEmpty ? nil : .of(words),
            "isChoice": isChoice ? true : nil,
            "types": types.count == variants.count ? nil : .of(types),
            "neededBy": needing.isEmpty ? nil : .of(needing),
            "standard": field.defaultValue,
            "example": field.example,
            "help": .string(field.help),
        ]
        let written = members.compactMap { name, value in
            value.map { "\(name): \(JSON.printable($0))" }
        }
        return "  '\(path)': { \(written.joined(separator: ", ")) },"
    }

    /// The names of the variants that have this field in a form that satisfies `holds`.
    private func types(where holds: (FieldDescription) -> Bool) -> [String] {
        variants.filter { $0.fields.contains { $0.name == path && holds($0) } }.map(\.word)
    }

    /// The literal values that the console can suggest.
    ///
    /// A form with a placeholder, such as `allow(N)`, is left out. If the phrase also has literal
    /// forms, the field's example is added to them.
    private var words: [String] {
        field.shape.choices.flatMap { choice -> [String] in
            if case .word(let words) = choice { return words }
            guard case .phrase(let forms, pattern: _) = choice else { return [] }
            let words = forms.filter { !$0.contains(where: \.isUppercase) }
            guard let example = field.example?.string, !words.isEmpty, !words.contains(example)
            else { return words }
            return words + [example]
        }
    }

    /// The control for a shape, as `console/editor/form.js` calls it.
    private static func form(of shape: Shape) -> String {
        switch shape {
        case .text(let bytes), .scalar(let bytes): bytes < longTextBytes ? "text" : "code"
        case .word, .phrase, .duration, .size, .instant: "text"
        case .flag: "flag"
        case .integer, .number: "number"
        case .null, .data: "yaml"
        case .named(_, let shape), .patch(of: let shape): form(of: shape)
        case .mapping, .variants: "group"
        case .list(let entry, count: _): form(ofListOf: entry)
        case .map(let entry, count: _): form(ofMapOf: entry)
        case .oneOf(let choices):
            // One text or a list of them is typed as the list.
            choices.map(form(of:)).first { $0 == "list" } ?? form(of: choices.first ?? .null)
        }
    }

    private static func form(ofListOf entry: Shape) -> String {
        guard entry.fields.isEmpty, entry.entries.isEmpty else { return "yaml" }
        switch entry.choices.first {
        case .integer: return "numbers"
        case .text(let bytes), .scalar(let bytes): return bytes < longEntryBytes ? "list" : "lines"
        default: return "list"
        }
    }

    private static func form(ofMapOf entry: Shape) -> String {
        if !entry.fields.isEmpty { return "entries" }
        // Free text may have several lines, which `NAME=VALUE` could not hold.
        if case .text = entry.choices.first { return "texts" }
        return "map"
    }
}
