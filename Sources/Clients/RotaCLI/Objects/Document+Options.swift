// What the command line takes from the tables of fields.

internal import Fields
internal import Manifests
internal import Vocabulary

extension Document {
    /// What the table says of the field that the property at `path` holds.
    static func field(_ path: PartialKeyPath<Self>) -> FieldDescription? {
        let name = name(of: path)
        return table.descriptions.first { $0.name == name }
    }

    /// The words that a field takes, with `allow(N)` as `allow:N`, which no shell takes apart.
    static func words(of path: PartialKeyPath<Self>) -> [String] {
        (field(path)?.shape.forms ?? []).map { $0.replacing(Shape.numberMark, with: ":N") }
    }

    /// The same for a line of help.
    static func listedWords(of path: PartialKeyPath<Self>) -> String {
        words(of: path).joined(separator: ", ")
    }

    /// A field's default for a line of help: "10s if not given".
    static func ifNotGiven(_ path: PartialKeyPath<Self>) -> String {
        "\(field(path)?.standard?.scalarText ?? "none") if not given"
    }

    /// The numbers that a field takes.
    static func range(of path: PartialKeyPath<Self>) -> ClosedRange<Int> {
        guard case .integer(let range)? = field(path)?.shape else { return .min ... .max }
        return range
    }
}

extension Shape {
    fileprivate static let numberMark = "(N)"

    /// Its words, and the forms of its phrases.
    fileprivate var forms: [String] {
        choices.flatMap { choice -> [String] in
            if case .word(let words) = choice { return words }
            if case .phrase(let forms, pattern: _) = choice { return forms }
            return []
        }
    }

    /// The word that `text` is, as manifests spell it; `nil` if it is none.
    ///
    /// `allow:3` and `allow=3` are `allow(3)`.
    func word(typedAs text: String) -> String? {
        if forms.contains(text), !text.hasSuffix(Self.numberMark) { return text }
        var parts = text.split(omittingEmptySubsequences: false) { ":=(".contains($0) }
        guard parts.count == 2, forms.contains(parts[0] + Self.numberMark) else { return nil }
        if parts[1].hasSuffix(")") { parts[1].removeLast() }
        guard let number = Int(parts[1]), number > 0 else { return nil }
        return "\(parts[0])(\(number))"
    }
}

/// The mapping of an `Owner`, whose members are named by their properties.
struct WrittenFields<Owner: Document> {
    var members: [String: Value] = [:]

    subscript(path: PartialKeyPath<Owner>) -> Value? {
        get { members[Owner.name(of: path)] }
        set { members[Owner.name(of: path)] = newValue }
    }

    /// `nil` if it has no member.
    var value: Value? { members.isEmpty ? nil : .object(members) }
}
