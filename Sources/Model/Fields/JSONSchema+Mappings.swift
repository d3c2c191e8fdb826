// The JSON Schema of mappings: their fields, the valid combinations, and the descriptions.

package import Vocabulary

extension JSONSchema {
    /// The schema of one field of a whole document, with its help.
    package func value(of field: FieldDescription) -> Value { schema(of: field, in: .other) }

    func mapping(of fields: [FieldDescription], at context: TextFields.Place) -> Keywords {
        var keywords: Keywords = ["properties": .object(properties(fields, in: context))]
        guard use == .checking else { return keywords }
        keywords["additionalProperties"] = false
        keywords["required"] = Self.required(among: fields)
        return keywords.merging(Self.exactlyOneAlternative(among: fields)) { $1 }
    }

    /// Returns the keywords common to all variants, and an `if` with the rest for each variant.
    func mapping(
        by key: String,
        of variants: [Shape.Variant],
        at context: TextFields.Place
    ) -> Keywords {
        let merged = Shape.variants(key: key, variants).mergedFields
        guard use == .checking else { return mapping(of: merged, at: context) }
        let byVariant = variants.map { properties($0.fields, in: context) }
        let discriminator = merged.filter { $0.name == key }
        let sameInAll = (byVariant.first ?? [:]).filter { name, schema in
            byVariant.allSatisfy { $0[name] == schema }
        }
        let common = sameInAll.merging(properties(discriminator, in: context)) { $1 }
        let rules = zip(variants, byVariant).map { variant, properties -> Value in
            var rest = Self.exactlyOneAlternative(among: variant.fields)
            rest["properties"] = .object(properties.filter { common[$0.key] == nil })
            rest["propertyNames"] = ["enum": .of(variant.fields.map(\.name))]
            rest["required"] = Self.required(among: variant.fields)
            return ["if": Self.condition(of: variant, key: key), "then": .object(rest)]
        }
        var keywords: Keywords = ["properties": .object(common), "allOf": .array(rules)]
        keywords["required"] = Self.required(among: discriminator)
        return keywords
    }

    /// Returns the condition for `variant`; if its `key` is optional, a mapping without it matches.
    private static func condition(of variant: Shape.Variant, key: String) -> Value {
        let word = Value.string(variant.word)
        return variant.fields.contains { $0.name == key && $0.presence == .required }
            ? ["properties": .object([key: ["const": word]]), "required": .of([key])]
            : ["properties": .object([key: ["enum": [word, .null]]])]
    }

    // MARK: Required fields and alternatives

    private static func required(among fields: [FieldDescription]) -> Value? {
        let names = fields.filter { $0.presence == .required }.map(\.name)
        return names.isEmpty ? nil : .of(names)
    }

    /// Returns the keywords that require exactly one of the mutually exclusive `fields`.
    private static func exactlyOneAlternative(among fields: [FieldDescription]) -> Keywords {
        let alternatives = fields.filter(\.isAlternative)
        guard !alternatives.isEmpty else { return [:] }
        let rules = alternatives.enumerated().compactMap { index, field -> Value? in
            // A field conflicts with each later one, unless either names the other in `unless`.
            let conflicting = alternatives.dropFirst(index + 1).filter {
                $0.presence != .alternative(unless: field.name)
                    && field.presence != .alternative(unless: $0.name)
            }
            guard !conflicting.isEmpty else { return nil }
            // Rejects any value but null. Validators print the `not` schema, so it has the advice.
            let advice = Value.string("\(field.name) is also set; write one of the two")
            let rejection: Value = [
                "if": ["type": "null"], "else": ["not": ["description": advice]],
            ]
            let names = "^(\(conflicting.map(\.name).joined(separator: "|")))$"
            return [
                "if": presenceSchema(field),
                "then": ["patternProperties": .object([names: rejection])],
            ]
        }
        var keywords: Keywords = ["anyOf": .array(alternatives.map(presenceSchema))]
        keywords["allOf"] = rules.isEmpty ? nil : .array(rules)
        return keywords
    }

    /// Returns a schema that matches an object in which `field` is present and not null.
    private static func presenceSchema(_ field: FieldDescription) -> Value {
        [
            "required": .of([field.name]),
            "properties": .object([field.name: ["not": ["type": "null"]]]),
        ]
    }

    // MARK: Descriptions

    private func properties(_ fields: [FieldDescription], in parent: TextFields.Place) -> Keywords {
        Dictionary(fields.map { ($0.name, schema(of: $0, in: parent)) }) { first, _ in first }
    }

    private func schema(of field: FieldDescription, in parent: TextFields.Place) -> Value {
        let rejectsNull = use == .checking && field.presence == .required
        var keywords = schema(
            of: rejectsNull ? field.shape : field.shape.orNull,
            at: texts.context(of: field.name, in: parent)
        )
        var sentences = [field.help] + field.shape.choices.compactMap(\.boundsDescription)
        switch use {
        case .checking: keywords["default"] = field.defaultValue
        case .describing:
            if let text = field.defaultValue?.scalarText { sentences.append("Default: `\(text)`.") }
        }
        keywords["description"] = .string(sentences.joined(separator: " "))
        // Editors offer examples as completions, and cannot extract them from a pattern.
        let forms = field.shape.choices.flatMap(\.plainForms).map(Value.string)
        let examples = forms + [field.example].compactMap(\.self).filter { !forms.contains($0) }
        keywords["examples"] = examples.isEmpty ? nil : .array(examples)
        return .object(keywords)
    }
}

extension Shape {
    /// The ``fields`` of all variants, merged into one mapping.
    ///
    /// The key accepts the name of any variant, and a field is required only if every variant
    /// requires it.
    package var mergedFields: [FieldDescription] {
        guard case .variants(let key, let variants) = self else { return fields }
        return fields.map { field in
            let isNeeded = variants.allSatisfy { variant in
                variant.fields.contains { $0.name == field.name && $0.presence == .required }
            }
            return FieldDescription(
                name: field.name,
                shape: field.name == key ? .word(variants.map(\.word)) : field.shape,
                help: field.help,
                traits: field.traits,
                defaultValue: field.defaultValue,
                example: field.example,
                presence: isNeeded ? .required : .optional
            )
        }
    }

    /// A sentence with the bounds of a duration or size, which no schema keyword can express.
    fileprivate var boundsDescription: String? {
        if case .duration(let range) = self {
            let least = DurationText.format(range.lowerBound)
            return "From \(least) to \(DurationText.format(range.upperBound))."
        }
        guard case .size(let range) = self else { return nil }
        return "From \(SizeText.format(range.lowerBound)) to \(SizeText.format(range.upperBound))."
    }

    /// The sample spellings without a placeholder: `allow`, but not `allow(N)`.
    fileprivate var plainForms: [String] {
        guard case .phrase(let forms, pattern: _) = self else { return [] }
        return forms.filter { !$0.contains(where: \.isUppercase) }
    }
}
