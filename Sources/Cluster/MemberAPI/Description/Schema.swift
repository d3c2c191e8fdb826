// The shapes of documents, as JSON Schema says them.

internal import Vocabulary

/// A JSON Schema 2020-12; a dictionary literal is a mapping, in which `name?` may be left out.
package struct Schema: Sendable, ExpressibleByDictionaryLiteral {
    private(set) var value: Vocabulary.Value
    /// The named schemas that it refers to.
    private(set) var components: [String: Vocabulary.Value] = [:]

    package init(_ value: Vocabulary.Value, using parts: [Self] = []) {
        self.value = value
        for part in parts { components.merge(part.components) { $1 } }
    }

    package init(dictionaryLiteral fields: (String, Self)...) { self.init(fields: fields) }

    package init(fields: [(String, Self)]) {
        let properties = fields.map { name, schema in
            (String(name.prefix { $0 != "?" }), schema.value)
        }
        self.init(
            [
                "type": "object", "properties": .object(Dictionary(properties) { $1 }),
                "required": .of(fields.map(\.0).filter { !$0.hasSuffix("?") }),
            ],
            using: fields.map(\.1)
        )
    }

    package static let text = Self(["type": "string"])
    package static let integer = Self(["type": "integer"])
    package static let flag = Self(["type": "boolean"])
    package static let mapping = Self(["type": "object"])
    package static let instant = Self(["type": "string", "format": "date-time"])
    package static let duration = text.saying("A duration.", as: "1h30m")
    package static let role = words(Role.ofTokens.map(\.word))

    package static func words(_ words: [String]) -> Self {
        Self(["type": "string", "enum": .of(words)])
    }

    package static func number(_ range: ClosedRange<Int>) -> Self {
        Self([
            "type": "integer", "minimum": .of(range.lowerBound), "maximum": .of(range.upperBound),
        ])
    }

    package static func list(_ item: Self) -> Self {
        Self(["type": "array", "items": item.value], using: [item])
    }

    package static func map(_ item: Self) -> Self {
        Self(["type": "object", "additionalProperties": item.value], using: [item])
    }

    /// A page of a list, with `more` beside its items.
    package static func page(_ item: Self, _ more: KeyValuePairs<String, Self> = [:]) -> Self {
        Self(
            fields: [
                ("items", list(item)), ("next", text.orNull.saying("The cursor of the next page.")),
            ] + more.map { ($0, $1) }
        )
    }

    package static func any(of choices: [Self]) -> Self {
        Self(["anyOf": .array(choices.map(\.value))], using: choices)
    }

    package func or(_ other: Self) -> Self { .any(of: [self, other]) }

    package var orNull: Self { or(Self(["type": "null"])) }

    /// The same with a description, and perhaps an example.
    package func saying(_ description: String, as example: Vocabulary.Value? = nil) -> Self {
        Self(
            value.with(["description": .string(description)]).with(
                example.map { ["examples": [$0]] } ?? [:]
            ),
            using: [self]
        )
    }

    /// A reference to `schema`, which the description lists once under `name`.
    package static func named(_ name: String, _ schema: Self) -> Self {
        var reference = Self(["$ref": .string("#/components/schemas/\(name)")], using: [schema])
        reference.components[name] = schema.value
        return reference
    }
}
