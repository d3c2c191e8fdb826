// Descriptions of field types as data, for schemas, the manual, forms and the order of keys.

package import Vocabulary

/// The schema of a value.
///
/// A decoder may reject more than its shape does, such as a schedule that is never due, but it
/// never accepts what its shape excludes. In a mapping, `null` is treated as absent.
package indirect enum Shape: Sendable {
    /// Any string of at most `bytes` bytes.
    case text(bytes: Int)
    /// One of these strings.
    case word([String])
    /// Text of a small grammar, with samples for people (`forms`) and a regular expression.
    case phrase(forms: [String], pattern: String)
    case flag
    case integer(ClosedRange<Int>)
    /// Any number, whole or not.
    case number
    /// Text such as `1h30m`.
    case duration(ClosedRange<Duration>)
    /// Bytes, as a number or as text such as `512MB`.
    case size(ClosedRange<Int>)
    /// A timestamp in RFC 3339 format.
    case instant
    /// A string, number or Boolean, read as a string of at most `bytes` bytes.
    case scalar(bytes: Int)
    case null
    /// An arbitrary document, which is passed through unchanged.
    case data
    case list(of: Shape, count: Int)
    /// A mapping with arbitrary keys.
    case map(of: Shape, count: Int)
    case mapping([FieldDescription])
    /// A mapping whose fields depend on the value of the discriminator field `key`.
    case variants(key: String, [Variant])
    case oneOf([Shape])
    /// A shape that descriptions list once, and refer to by its name.
    case named(String, Shape)
    /// A merge patch of a shape: nothing is required, and `null` removes a field.
    case patch(of: Shape)

    /// The fields that belong to one value of the discriminator.
    package struct Variant: Sendable {
        package let word: String
        package let fields: [FieldDescription]

        package init(word: String, fields: [FieldDescription]) {
            self.word = word
            self.fields = fields
        }
    }

    /// The fields of every mapping that this shape allows, each name once; empty for other shapes.
    package var fields: [FieldDescription] {
        let all: [FieldDescription] =
            switch self {
            case .mapping(let fields): fields
            case .variants(key: _, let variants): variants.flatMap(\.fields)
            case .oneOf(let shapes): shapes.flatMap(\.fields)
            case .named(_, let shape), .patch(of: let shape): shape.fields
            case .text, .word, .phrase, .flag, .integer, .number, .duration, .size, .instant,
                .scalar, .null, .data, .list, .map:
                []
            }
        var seen: Set<String> = []
        return all.filter { seen.insert($0.name).inserted }
    }

    /// The shape's alternatives, flattened and unwrapped; the shape itself if it is not a choice.
    package var choices: [Shape] {
        if case .named(_, let shape) = self { return shape.choices }
        if case .patch(of: let shape) = self { return shape.choices }
        guard case .oneOf(let shapes) = self else { return [self] }
        return shapes.flatMap(\.choices)
    }

    /// The entry shapes of every list or map that this shape allows.
    package var entries: [Shape] {
        choices.flatMap { choice -> [Shape] in
            if case .list(let entry, count: _) = choice { return entry.choices }
            if case .map(let entry, count: _) = choice { return entry.choices }
            return []
        }
    }

    /// All fields at every depth, each before the fields nested in it.
    package var allFields: [FieldDescription] {
        fields.flatMap { [$0] + $0.shape.allFields } + entries.flatMap(\.allFields)
    }
}

/// A field's metadata, independent of the property that holds it.
package struct FieldDescription: Sendable {
    /// Whether a field may be left out.
    package enum Presence: Equatable, Sendable {
        case optional
        case required
        /// Exactly one of a mapping's alternatives must be present.
        ///
        /// If the field `unless` is present, this one may accompany it and does not count as an
        /// alternative.
        case alternative(unless: String?)
    }

    package let name: String
    package let shape: Shape
    /// Whole sentences for the manual, editors and forms; they may have Markdown's backticks.
    package let help: String
    package internal(set) var traits: Set<FieldTrait>
    /// The default value, if it can be written in a document.
    package internal(set) var defaultValue: Value?
    package let example: Value?
    package internal(set) var presence = Presence.optional
    /// How a value written in place of the field's mapping is expanded.
    package internal(set) var shortForm: ShortForm?
    /// The names that other schedulers use for this field.
    package internal(set) var synonyms: [String] = []
}

extension FieldDescription {
    var isAlternative: Bool { if case .alternative = presence { true } else { false } }

    /// Describes a field without a default.
    package init(
        _ name: String,
        _ shape: Shape,
        _ presence: Presence = .optional,
        traits: Set<FieldTrait> = [],
        help: String,
        example: Value? = nil
    ) {
        self.init(name: name, shape: shape, help: help, traits: traits, example: example)
        self.presence = presence
    }
}

/// A marker on a field, by which other code finds the fields that need special handling.
package enum FieldTrait: CaseIterable, Sendable {
    /// The field affects scheduling, so it is kept in the scheduler's reduced copy of a job.
    case scheduling
    /// A tenant may give a default for it.
    case tenantDefault
    /// An application's code may set the field in jobs it declares; implies ``writableInApp``.
    case declarableByCode
    /// A person's token that is restricted to one app may write the field.
    case writableInApp
    /// The field's value may name a file on the nodes, or else is stored encrypted.
    case secret
    /// The field does not affect where a secret is sent, so changing it keeps encrypted values.
    case keepsEncryptedValues
}
