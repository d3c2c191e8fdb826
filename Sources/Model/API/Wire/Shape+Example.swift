// Examples of bodies, put together from those of their fields.

package import Fields
package import Vocabulary

extension Shape {
    /// A value of this shape; `nil` if it has free text for which no field gives an example.
    ///
    /// A mapping's example shows all of its fields. A spec's example has only the required ones.
    package var example: Value? { example(withOptionalFields: true) }

    private func example(withOptionalFields isFull: Bool) -> Value? {
        switch self {
        case .text, .scalar: nil
        case .word(let words): words.first.map(Value.string)
        case .phrase(let forms, pattern: _): forms.first.map(Value.string)
        case .flag: false
        case .integer(let range): .of(min(max(1, range.lowerBound), range.upperBound))
        case .number: .number(0.5)
        case .duration(let range):
            .of(DurationText.format(min(max(.seconds(30), range.lowerBound), range.upperBound)))
        case .size(let range): .of(range.lowerBound)
        case .instant: "2026-12-01T06:00:00Z"
        case .null: .null
        case .data: [:]
        case .list(let entry, count: _): entry.example(withOptionalFields: isFull).map { [$0] }
        case .map: nil
        case .mapping(let fields): Self.example(of: fields, withOptionalFields: isFull)
        case .variants(key: _, let variants):
            Self.example(of: variants.first?.fields ?? [], withOptionalFields: isFull)
        case .oneOf(let shapes): shapes.first?.example(withOptionalFields: isFull)
        case .named(_, let shape): shape.example(withOptionalFields: isFull)
        case .patch(of: let shape): shape.example(withOptionalFields: false)
        }
    }

    private static func example(
        of fields: [FieldDescription],
        withOptionalFields isFull: Bool
    )
        -> Value?
    {
        // One of the alternative fields is required, so a short example includes the first.
        let alternative = fields.first {
            if case .alternative = $0.presence { true } else { false }
        }
        var members: [String: Value] = [:]
        for field in fields
        where isFull || field.presence == .required || field.name == alternative?.name {
            guard let value = field.example ?? field.shape.example(withOptionalFields: isFull)
            else { return nil }
            members[field.name] = value
        }
        return .object(members)
    }
}
