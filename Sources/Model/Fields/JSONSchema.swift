// Conversion of shapes (Rota's own descriptions of field types) to JSON Schema.

package import Vocabulary

/// Writes the JSON Schema of a shape.
///
/// A schema accepts everything that the shape's decoder accepts, and `null` for an optional field.
/// It avoids `oneOf`, whose errors list every branch. Each keyword applies to only one type of
/// value, so the keywords of a shape's choices can be merged instead.
///
/// - SeeAlso: <https://json-schema.org/draft-07/json-schema-validation>
package struct JSONSchema: Sendable {
    package enum Use: Sendable {
        /// Checking whole documents that people write: nothing may be unknown or missing.
        case checking
        /// Describing fields to programs.
        ///
        /// The schema also accepts a merge patch, and the fields of a later release. It has no
        /// `default`, which generated clients would put into their patches.
        case describing
    }

    typealias Keywords = [String: Value]

    /// The schema of one of the alternative forms (choices) that a shape allows.
    private struct Part {
        let types: [String]
        var keywords: Keywords = [:]

        var schema: Keywords {
            keywords.merging(["type": types.count == 1 ? .of(types.first) : .of(types)]) { $1 }
        }
    }

    let use: Use
    /// The fields in which a number or a Boolean is read as a string, as written.
    let texts: TextFields

    package init(for use: Use, texts: TextFields) {
        self.use = use
        self.texts = texts
    }

    /// Returns the schema of a whole document; for `describing`, it is valid in draft 2020-12 too.
    package func value(of shape: Shape) -> Value { .object(schema(of: shape, at: .other)) }

    func schema(of shape: Shape, at context: TextFields.Place) -> Keywords {
        let branches = shape.choices.compactMap { branch(of: $0, at: context) }
        let acceptsAnyValue = branches.count < shape.choices.count
        if acceptsAnyValue { return [:] }
        let types = branches.flatMap(\.types)
        // Choices can be merged only if no value has two of their types; an integer is a number.
        let hasDistinctTypes =
            Set(types.map { $0 == "integer" ? "number" : $0 }).count == types.count
        guard hasDistinctTypes else {
            return ["anyOf": .array(branches.map { .object($0.schema) })]
        }
        var merged = Part(types: types)
        for branch in branches { merged.keywords.merge(branch.keywords) { $1 } }
        // Unlike the other keywords, `enum` applies to every type, so it is limited to strings.
        if let values = merged.keywords.removeValue(forKey: "enum")?.array {
            if Set(types).isSubset(of: ["string", "null"]) {
                merged.keywords["enum"] = .array(values + (types.contains("null") ? [.null] : []))
            } else {
                merged.keywords["if"] = ["type": "string"]
                merged.keywords["then"] = ["enum": .array(values)]
            }
        }
        return merged.schema
    }

    /// Returns the types and keywords of one choice, or `nil` if it accepts any value.
    private func branch(of shape: Shape, at context: TextFields.Place) -> Part? {
        let scalars = ["string", "number", "boolean"]
        let text = context.isText ? scalars : ["string"]
        switch shape {
        case .text(let bytes): return Part(types: text, keywords: Self.limit("maxLength", bytes))
        case .scalar(let bytes):
            return Part(types: scalars, keywords: Self.limit("maxLength", bytes))
        case .word(let values): return Part(types: ["string"], keywords: ["enum": .of(values)])
        case .phrase(let forms, let pattern):
            let advice = forms.joined(separator: ", ")
            return Part(types: text, keywords: matching(pattern, write: advice))
        case .flag: return Part(types: ["boolean"])
        case .integer(let range): return Part(types: ["integer"], keywords: Self.bounds(range))
        case .number: return Part(types: ["number"])
        case .duration:
            let keywords = matching(Self.duration, write: "a duration such as 90s or 1h30m")
            return Part(types: ["string"], keywords: keywords.merging(["minLength": 2]) { $1 })
        case .size(let range):
            var keywords = matching(Self.size, write: "a size such as 512MB")
            keywords.merge(Self.bounds(range)) { $1 }
            return Part(types: ["string", "integer"], keywords: keywords)
        case .instant:
            let keywords = matching(Self.instant, write: "a time such as 2026-11-21T05:00:00Z")
            return Part(types: ["string"], keywords: keywords)
        case .null: return Part(types: ["null"])
        case .list(let entry, let count):
            var keywords = Self.limit("maxItems", count)
            keywords["items"] = .object(schema(of: entry, at: texts.context(ofElementsIn: context)))
            return Part(types: ["array"], keywords: keywords)
        case .map(let entry, let count):
            // A patch may remove any number of entries with `null`, so it has no size limit.
            var keywords = use == .checking ? Self.limit("maxProperties", count) : [:]
            let entry = use == .checking ? entry : entry.orNull
            let inner = texts.context(of: "", in: context)  // An entry is no known field.
            keywords["additionalProperties"] = .object(schema(of: entry, at: inner))
            return Part(types: ["object"], keywords: keywords)
        case .mapping(let fields):
            return Part(types: ["object"], keywords: mapping(of: fields, at: context))
        case .variants(let key, let variants):
            return Part(types: ["object"], keywords: mapping(by: key, of: variants, at: context))
        // `.data` accepts any value. The others never occur here, since `choices` unwraps them.
        case .data, .oneOf, .named, .patch: return nil
        }
    }

    // MARK: Keywords

    private static let duration = "^([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?([0-9]+ms)?$"
    private static let size = "^[0-9]+([KMG]i?)?B$"
    private static let instant = "^[0-9]{4}-[0-9]{2}-[0-9]{2}[Tt ][0-9]{2}:[0-9]{2}:[0-9]{2}.+$"

    /// Returns the keywords for `pattern`; editors show `advice` instead of the pattern.
    private func matching(_ pattern: String, write advice: String) -> Keywords {
        guard use == .checking else { return ["pattern": .string(pattern)] }
        return ["pattern": .string(pattern), "patternErrorMessage": .of("Write \(advice).")]
    }

    private static func limit(_ keyword: String, _ number: Int) -> Keywords {
        number == .max || number == .min ? [:] : [keyword: .of(number)]
    }

    private static func bounds(_ range: ClosedRange<Int>) -> Keywords {
        limit("minimum", range.lowerBound).merging(limit("maximum", range.upperBound)) { $1 }
    }
}

extension Shape {
    /// This shape, extended to accept `null`.
    package var orNull: Self {
        for case .null in choices { return self }
        return .oneOf([self, .null])
    }
}
