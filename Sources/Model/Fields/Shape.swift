// What fields may hold, as data: for schemas, the manual, forms and the order of keys.

package import Vocabulary

/// What a value may be.
///
/// A reader may refuse more than its shape says, such as a schedule that is never due, but it never
/// takes what its shape excludes. In a mapping, `null` counts as left out.
package indirect enum Shape: Sendable {
    /// Free text of at most so many bytes.
    case text(bytes: Int)
    case word([String])
    /// Text of a small grammar: `forms` show it to people, the regular expression to programs.
    case phrase(forms: [String], pattern: String)
    case flag
    case integer(ClosedRange<Int>)
    /// Any number, whole or not.
    case number
    /// Text such as `1h30m`.
    case duration(ClosedRange<Duration>)
    /// Bytes, as a number or as text such as `512MB`.
    case size(ClosedRange<Int>)
    /// Text by RFC 3339.
    case instant
    /// A text, number or flag, taken as text of at most so many bytes.
    case scalar(bytes: Int)
    case null
    /// Somebody else's document, which is passed on as it is.
    case data
    case list(of: Shape, count: Int)
    /// A mapping with names that its writer chooses.
    case map(of: Shape, count: Int)
    case mapping([FieldDescription])
    /// A mapping whose fields depend on the word in the field called `key`.
    case variants(key: String, [Variant])
    case oneOf([Shape])
    /// A shape that descriptions list once, and refer to by its name.
    case named(String, Shape)
    /// Any part of a shape, as a merge patch has it: nothing is required, and `null` removes.
    case patch(of: Shape)

    /// The fields that go with one word.
    package struct Variant: Sendable {
        package let word: String
        package let fields: [FieldDescription]

        package init(word: String, fields: [FieldDescription]) {
            self.word = word
            self.fields = fields
        }
    }

    /// The fields of the mapping that it is or may be, each name once; else none.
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

    /// The shapes that it is one of, without their names; itself, if it is no choice.
    package var choices: [Shape] {
        if case .named(_, let shape) = self { return shape.choices }
        if case .patch(of: let shape) = self { return shape.choices }
        guard case .oneOf(let shapes) = self else { return [self] }
        return shapes.flatMap(\.choices)
    }

    /// The shapes of the entries of the list or map that it is or may be.
    package var entries: [Shape] {
        choices.flatMap { choice -> [Shape] in
            if case .list(let entry, count: _) = choice { return entry.choices }
            if case .map(let entry, count: _) = choice { return entry.choices }
            return []
        }
    }

    /// Its fields and all that stand in them, each before those that it holds.
    package var allFields: [FieldDescription] {
        fields.flatMap { [$0] + $0.shape.allFields } + entries.flatMap(\.allFields)
    }
}

/// All that is said of a field, apart from the property that holds it.
package struct FieldDescription: Sendable {
    /// Whether a field may be left out.
    package enum Presence: Equatable, Sendable {
        case optional
        case required
        /// Exactly one of a mapping's alternatives is written; beside the field `unless`, this one
        /// may stand too, and is none of them.
        case alternative(unless: String?)
    }

    package let name: String
    package let shape: Shape
    /// Whole sentences for the manual, editors and forms; they may have Markdown's backticks.
    package let help: String
    package let traits: Set<Trait>
    /// What leaving it out comes to, if that can be written.
    package internal(set) var standard: Value?
    package let example: Value?
    package internal(set) var presence = Presence.optional
    /// What it means if it is a mapping, and something else is written.
    package internal(set) var shortForm: ShortForm?
    /// What other schedulers call it.
    package internal(set) var synonyms: [String] = []
}

extension FieldDescription {
    /// A field that no table reads.
    package init(
        _ name: String,
        _ shape: Shape,
        _ presence: Presence = .optional,
        help: String,
        example: Value? = nil
    ) {
        self.init(name: name, shape: shape, help: help, traits: [], example: example)
        self.presence = presence
    }
}

/// What other code has to know of a field, and would else keep in a list of names.
package enum Trait: CaseIterable, Sendable {
    /// Schedulers go by it, so it is part of a job's outline.
    case scheduling
    /// A tenant may give a default for it.
    case tenantDefault
    /// An application's code may declare it; so may all who have ``writableInApp``.
    case declarableByCode
    /// A person's token that is held to one app may write it.
    case writableInApp
    /// It may name a file on the nodes, or is kept sealed.
    case secret
    /// It has no say in where a secret is sent, so it may change while sealed values are kept.
    case keepsSealed
}
