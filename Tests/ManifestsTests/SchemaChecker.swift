// As much of JSON Schema, draft 7, as Rota's schemas use. A trial asks a real checker, too.

import Testing
import Vocabulary

/// Validates values against a schema.
final class SchemaChecker {
    /// Keywords that require nothing, or that are checked with another one.
    private static let silent: Set = [
        "$comment", "$schema", "title", "description", "default", "examples", "definitions",
        "patternErrorMessage", "then", "else",
    ]

    private let root: Value
    private var expressions: [String: Regex<AnyRegexOutput>] = [:]

    init(_ root: Value) {
        self.root = root
    }

    /// Each as its pointer and its keyword, such as `/spec/overlap pattern`.
    func faults(of value: Value) -> [String] { faults(of: value, root, at: "").sorted() }

    private func faults(of value: Value, _ schema: Value, at path: String) -> [String] {
        // A schema may be a Boolean: `true` accepts every value, and `false` none.
        guard let keywords = schema.object else { return schema == true ? [] : ["\(path) unknown"] }
        return keywords.filter { !Self.silent.contains($0.key) }.flatMap { keyword, argument in
            inner(faultsOf: value, keyword, argument, in: schema, at: path)
                ?? (holds(keyword, argument, for: value) ? [] : ["\(path) \(keyword)"])
        }
    }

    /// `nil` unless the keyword passes on the faults of other schemas.
    private func inner(
        faultsOf value: Value,
        _ keyword: String,
        _ argument: Value,
        in schema: Value,
        at path: String
    ) -> [String]? {
        // Checks each member of `value` against the schemas that apply to its name.
        func members(_ schemas: (String) -> [Value]) -> [String] {
            (value.object ?? [:]).flatMap { name, member in
                schemas(name).flatMap { faults(of: member, $0, at: "\(path)/\(name)") }
            }
        }
        switch keyword {
        case "$ref":
            // Follow a pointer such as `#/definitions/job`; a missing target accepts nothing.
            let steps = (argument.string ?? "").split(separator: "/").dropFirst()
            return faults(of: value, steps.reduce(root) { $0[String($1)] ?? false }, at: path)
        case "allOf": return argument.array?.flatMap { faults(of: value, $0, at: path) }
        case "if":
            return faults(
                of: value,
                schema[fits(value, argument) ? "then" : "else"] ?? true,
                at: path
            )
        case "items":
            return (value.array ?? []).enumerated()
                .flatMap { faults(of: $1, argument, at: "\(path)/\($0)") }
        case "properties": return members { [argument[$0] ?? true] }
        case "additionalProperties":
            return members { schema["properties"]?[$0] == nil ? [argument] : [] }
        case "patternProperties":
            return members { name in
                (argument.object ?? [:]).filter { matches(name, $0.key) }.map(\.value)
            }
        case "propertyNames": return members { [.bool(fits(.string($0), argument))] }
        default: return nil
        }
    }

    /// Whether `value` satisfies a keyword; a bound holds for any value of another type.
    private func holds(_ keyword: String, _ argument: Value, for value: Value) -> Bool {
        let bound = argument.integer ?? 0
        let length = value.string?.unicodeScalars.count
        switch keyword {
        case "type":
            return (argument.array ?? [argument]).contains(where: types(of: value).contains)
        case "const": return value == argument
        case "enum": return argument.array?.contains(value) == true
        case "not": return !fits(value, argument)
        case "anyOf": return argument.array?.contains { fits(value, $0) } == true
        case "required":
            return value.object == nil || argument.allStrings.allSatisfy { value[$0] != nil }
        case "pattern": return value.string.map { matches($0, argument.string ?? "") } ?? true
        case "minimum": return value.integer.map { $0 >= bound } ?? true
        case "maximum": return value.integer.map { $0 <= bound } ?? true
        case "minLength": return length.map { $0 >= bound } ?? true
        case "maxLength": return (length ?? 0) <= bound
        case "maxItems": return (value.array?.count ?? 0) <= bound
        case "maxProperties": return (value.object?.count ?? 0) <= bound
        default:
            Issue.record("the checker does not know the keyword \(keyword)")
            return false
        }
    }

    private func fits(_ value: Value, _ schema: Value) -> Bool {
        faults(of: value, schema, at: "").isEmpty
    }

    private func types(of value: Value) -> [Value] {
        switch value {
        case .null: ["null"]
        case .bool: ["boolean"]
        case .integer: ["integer", "number"]
        case .number, .verbatim: ["number"]
        case .string: ["string"]
        case .array: ["array"]
        case .object: ["object"]
        }
    }

    private func matches(_ text: String, _ pattern: String) -> Bool {
        guard let expression = expressions[pattern] ?? (try? Regex(pattern)) else {
            Issue.record("\(pattern) is no regular expression")
            return false
        }
        expressions[pattern] = expression
        return text.contains(expression)
    }
}
