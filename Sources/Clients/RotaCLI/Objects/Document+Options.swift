// Derives the help, choices and ranges of command-line options from the fields of manifests.
//
// A `Document`, such as a job's spec, lists its fields in a table. Each field has a `Shape`, which
// describes the values that it accepts.

internal import CommandTable
internal import Fields
internal import Vocabulary

extension Document {
    /// Returns the description of the field stored in the property at `path`.
    static func field(_ path: PartialKeyPath<Self>) -> FieldDescription? {
        let name = name(of: path)
        return table.descriptions.first { $0.name == name }
    }

    /// Returns a field's allowed values, writing `allow(N)` as the shell-safe `allow:N`.
    static func allowedValues(of path: PartialKeyPath<Self>) -> [String] {
        (field(path)?.shape.forms ?? []).map { $0.replacing(Shape.numberPlaceholder, with: ":N") }
    }

    /// Returns a field's allowed values as a comma-separated list for help.
    static func listedValues(of path: PartialKeyPath<Self>) -> String {
        allowedValues(of: path).joined(separator: ", ")
    }

    /// A field's default for a line of help: "10s if not given".
    static func ifNotGiven(_ path: PartialKeyPath<Self>) -> String {
        "\(field(path)?.defaultValue?.scalarText ?? "none") if not given"
    }

    /// Returns the option that has a field's name, choices and default.
    static func option(_ path: PartialKeyPath<Self>, _ value: String, _ summary: String) -> Option {
        let choices = ValueSource.choices(allowedValues(of: path))
        return .text(name(of: path), value, "\(summary); \(ifNotGiven(path))", from: choices)
    }

    /// Returns the allowed range of an integer field.
    static func range(of path: PartialKeyPath<Self>) -> ClosedRange<Int> {
        guard case .integer(let range)? = field(path)?.shape else { return .min ... .max }
        return range
    }
}

extension Shape {
    fileprivate static let numberPlaceholder = "(N)"

    /// The allowed keywords and phrase forms.
    fileprivate var forms: [String] {
        choices.flatMap { choice -> [String] in
            if case .word(let words) = choice { return words }
            if case .phrase(let forms, pattern: _) = choice { return forms }
            return []
        }
    }

    /// Returns the manifest spelling of `text`, or `nil` if it is not an allowed value.
    ///
    /// `allow:3` and `allow=3` become `allow(3)`.
    func word(typedAs text: String) -> String? {
        if forms.contains(text), !text.hasSuffix(Self.numberPlaceholder) { return text }
        var parts = text.split(omittingEmptySubsequences: false) { ":=(".contains($0) }
        guard parts.count == 2, forms.contains(parts[0] + Self.numberPlaceholder) else {
            return nil
        }
        if parts[1].hasSuffix(")") { parts[1].removeLast() }
        guard let number = Int(parts[1]), number > 0 else { return nil }
        return "\(parts[0])(\(number))"
    }
}

/// Builds the document mapping for an `Owner`, addressing its fields by key path.
struct WrittenFields<Owner: Document> {
    var members: [String: Value] = [:]

    subscript(path: PartialKeyPath<Owner>) -> Value? {
        get { members[Owner.name(of: path)] }
        set { members[Owner.name(of: path)] = newValue }
    }

    /// The mapping, or `nil` if it is empty.
    var value: Value? { members.isEmpty ? nil : .object(members) }
}
