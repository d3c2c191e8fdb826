// The types that can fill the placeholders of a reason, a message with a code and named values.

/// A type whose values a reason carries as data.
package protocol ReasonValue: Sendable {
    /// The type's name in the reference documentation, such as `instant` or `list of text`.
    static var typeName: String { get }
    /// The value's API representation; `null` if it is omitted.
    var asValue: Value { get }
    /// Parses `text` from a stored message as this type; returns `nil` if it is invalid.
    static func value(parsing text: String) -> Value?
}

extension ReasonValue {
    package static func value(parsing text: String) -> Value? { .string(text) }
}

extension String: ReasonValue {
    package static var typeName: String { "text" }
    package var asValue: Value { .string(self) }
}

extension Int: ReasonValue {
    package static var typeName: String { "number" }
    package var asValue: Value { .of(self) }

    package static func value(parsing text: String) -> Value? { Int(text)?.asValue }
}

extension Bool: ReasonValue {
    package static var typeName: String { "flag" }
    package var asValue: Value { .bool(self) }
}

extension Instant: ReasonValue {
    package static var typeName: String { "instant" }
    package var asValue: Value { .of(self) }
}

extension Duration: ReasonValue {
    package static var typeName: String { "duration" }
    package var asValue: Value { .string(DurationText.format(self)) }

    package static func value(parsing text: String) -> Value? {
        DurationText.parse(text)?.asValue
    }
}

extension CivilDate: ReasonValue {
    package static var typeName: String { "day" }
    package var asValue: Value { .string(description) }
}

extension RunID: ReasonValue {
    package static var typeName: String { "run" }
    package var asValue: Value { .string(text) }
}

extension NodeName: ReasonValue {
    package static var typeName: String { "member" }
    package var asValue: Value { .string(text) }
}

extension Optional: ReasonValue where Wrapped: ReasonValue {
    package static var typeName: String { "optional \(Wrapped.typeName)" }
    package var asValue: Value { self?.asValue ?? .null }
}

extension Array: ReasonValue where Element: ReasonValue {
    package static var typeName: String { "list of \(Element.typeName)" }
    package var asValue: Value { .array(map(\.asValue)) }
}
