/// A JSON value, which is also the model of YAML documents.
package enum Value: Hashable, Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    case number(Double)
    case string(String)
    case array([Value])
    case object([String: Value])
    /// Validated JSON text that is written unchanged: a decimal with more digits than a `Double`
    /// holds, or a member that the parser was asked to keep raw.
    case verbatim(String)

    /// The kind of value in words, for messages.
    package var kindDescription: String {
        switch self {
        case .null: "null"
        case .bool: "true or false"
        case .integer, .number, .verbatim: "a number"
        case .string: "text"
        case .array: "a list"
        case .object: "a mapping"
        }
    }

    package var string: String? { if case .string(let text) = self { text } else { nil } }

    package var integer: Int64? { if case .integer(let number) = self { number } else { nil } }

    /// The nearest `Double` to a number that was not written as a whole one.
    package var fraction: Double? {
        if case .verbatim(let text) = self { return Double(text) }
        guard case .number(let number) = self else { return nil }
        return number
    }

    package var bool: Bool? { if case .bool(let flag) = self { flag } else { nil } }

    package var array: [Value]? { if case .array(let items) = self { items } else { nil } }

    package var object: [String: Value]? {
        if case .object(let fields) = self { fields } else { nil }
    }

    /// The field called `name`, or `nil` if this is not an object or lacks that field.
    package subscript(name: String) -> Value? {
        object?[name]
    }
}

extension Value: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral,
    ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
    package init(stringLiteral text: String) { self = .string(text) }
    package init(integerLiteral number: Int64) { self = .integer(number) }
    package init(booleanLiteral flag: Bool) { self = .bool(flag) }
    package init(arrayLiteral items: Value...) { self = .array(items) }

    package init(dictionaryLiteral fields: (String, Value)...) {
        self = .object(Dictionary(fields) { _, last in last })
    }
}

// MARK: - Plain values, or null for what is not there

extension Value {
    package static func of(_ text: String?) -> Self { text.map(Self.string) ?? .null }
    package static func of(_ number: Int?) -> Self { number.map { .integer(Int64($0)) } ?? .null }
    package static func of(_ instant: Instant?) -> Self { .of(instant?.description) }
    package static func of(_ texts: [String]) -> Self { .array(texts.map(Self.string)) }

    /// The RFC 3339 instant in this text.
    package var instant: Instant? { string.flatMap { Instant(rfc3339: $0) } }

    /// Every string in this value, at any depth and in no particular order.
    package var allStrings: [String] {
        string.map { [$0] }
            ?? (array ?? object.map { Array($0.values) } ?? []).flatMap(\.allStrings)
    }

    /// Returns the string value of the member `name`, or an empty string.
    package func text(_ name: String) -> String { self[name]?.string ?? "" }

    /// Returns this mapping with `members` added, replacing any with the same names.
    package func with(_ members: [String: Value]) -> Self {
        .object((object ?? [:]).merging(members) { $1 })
    }
}
