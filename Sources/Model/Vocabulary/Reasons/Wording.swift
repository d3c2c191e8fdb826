// A message template with placeholders for values.

/// English with the names of values in braces.
///
/// | written | says |
/// |---|---|
/// | `{job}` | the value; a list with commas, a reason by its sentence, a flag as nothing |
/// | `{jobs/ or }` | a list with another separator |
/// | `{count/run/runs}` | the first word if the number is 1, else the second |
/// | `[[ until {end}]]` | all of it if its values are there, else nothing |
/// | `[[by {user}\|\|by hand]]` | the first choice whose values are there |
///
/// A value is not there if it is left out, false or empty. Any other brace is literal text. The
/// console fills its translations by the same rules.
package struct Wording: Sendable, ExpressibleByStringLiteral {
    /// Literal text, optionally followed by a placeholder.
    struct Step: Sendable {
        let literal: String
        var name: String?
        /// The options after the name: a list separator, or a singular and a plural word.
        var forms: [String] = []
    }

    package let text: String
    /// The template split at `[[` and `]]`.
    ///
    /// A bracketed segment is optional and has one choice for each `||` alternative. Any other
    /// segment has a single choice and is always included.
    private let segments: [(choices: [[Step]], isOptional: Bool)]

    package init(stringLiteral text: String) {
        self.text = text
        let parts = text.parts(between: "[[").flatMap { $0.parts(between: "]]") }
        // Brackets do not nest, so the parts at odd indices are those inside them.
        segments = parts.enumerated().map { slot, part in
            (part.parts(between: "||").map(Self.steps), !slot.isMultiple(of: 2))
        }
    }

    /// The placeholder names in order of appearance, including duplicates.
    var names: [String] { segments.flatMap(\.choices).joined().compactMap(\.name) }

    /// The template's steps; `nil` if it has bracketed alternatives.
    var plainSteps: [Step]? { segments.count == 1 ? segments[0].choices[0] : nil }

    func filled(with values: [String: Value]) -> String {
        let steps = segments.flatMap { choices, isOptional in
            choices.first { choice in
                !isOptional
                    || choice.compactMap(\.name).allSatisfy { values[$0]?.isPresent == true }
            } ?? []
        }
        return steps.map { step in
            step.literal + (step.name.flatMap { values[$0] }?.formatted(step.forms) ?? "")
        }.joined()
    }

    private static func steps(of text: String) -> [Step] {
        let pieces = text.parts(between: "{")
        var steps: [Step] = []
        var literal = pieces[0]
        for piece in pieces.dropFirst() {
            let slot = piece.prefix { $0 != "}" }
            let parts = String(slot).parts(between: "/")
            let isName = !parts[0].isEmpty && parts[0].allSatisfy { $0.isLowercase || $0 == "_" }
            guard isName, slot.endIndex < piece.endIndex else {
                literal += "{" + piece
                continue
            }
            steps.append(Step(literal: literal, name: parts[0], forms: Array(parts.dropFirst())))
            literal = String(piece[slot.endIndex...].dropFirst())
        }
        return steps + [Step(literal: literal)]
    }
}

extension Value {
    /// Formats this value for a message; `forms` are the options after the placeholder's name.
    func formatted(_ forms: [String] = []) -> String {
        switch self {
        case .null, .bool: ""
        case .integer(let count) where forms.count == 2: forms[count == 1 ? 0 : 1]
        case .integer, .number, .string, .verbatim: scalarText ?? ""
        case .array(let entries):
            entries.map { $0.formatted() }.joined(separator: forms.first ?? ", ")
        case .object: text(Reason.textKey)
        }
    }

    fileprivate var isPresent: Bool { ![.null, false, "", []].contains(self) }
}

extension String {
    fileprivate func parts(between separator: String) -> [String] {
        split(separator: separator, omittingEmptySubsequences: false).map(String.init)
    }
}
