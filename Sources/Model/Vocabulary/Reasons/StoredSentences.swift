// Parsing of stored messages back into the reasons that produced them.

/// Parses the messages of one catalogue, which members of every release store as plain text.
///
/// The catalogue's messages must not use `[[…]]` alternatives.
package struct StoredSentences: Sendable {
    private static let separator = "; "
    /// The most notes parsed from one message, so that untrusted text cannot cause deep nesting.
    private static let noteLimit = 4

    private let forms: [(stored: Wording, declaration: Declaration)]

    /// Creates a parser for `catalogue`; if two declarations match a message, the earlier one wins.
    ///
    /// `formerly` has the wording that earlier releases stored, by reason code.
    package init(of catalogue: some Catalogue, formerly: [String: Wording] = [:]) {
        forms = catalogue.declarations.flatMap { declaration in
            let wordings = [declaration.wording, formerly[declaration.code]].compactMap(\.self)
            return wordings.map { ($0, declaration) }
        }
    }

    /// Returns the reason whose message is `text`, or a relayed reason if no declaration matches.
    ///
    /// Notes may follow a message, each after a semicolon.
    package func reason(parsing text: String) -> Reason {
        reason(parsing: text, notes: Self.noteLimit)
    }

    private func reason(parsing text: String, notes: Int) -> Reason {
        // Split off the notes first, or a message that ends in a value would absorb them into it.
        if notes > 0, let separatorRange = text.firstRange(of: Self.separator),
            let first = declared(String(text[..<separatorRange.lowerBound]))
        {
            let rest = reason(parsing: String(text[separatorRange.upperBound...]), notes: notes - 1)
            return Reasons.general.withNote(first, rest)
        }
        return declared(text) ?? .relaying(text)
    }

    /// Returns the catalogue's reason whose wording matches the whole of `text`, if any.
    private func declared(_ text: String) -> Reason? {
        for (wording, declaration) in forms {
            guard let values = declaration.values(in: text, writtenAs: wording) else { continue }
            // Check the round trip: `007` parses as a number, but no declaration would write it.
            if wording.filled(with: values) == text { return declaration.reason(with: values) }
        }
        return nil
    }
}

extension Declaration {
    /// Extracts the values from `text`; each ends where the literal after it first matches.
    fileprivate func values(in text: String, writtenAs wording: Wording) -> [String: Value]? {
        guard let steps = wording.plainSteps else { return nil }
        var rest = text[...]
        var found: [String: Value] = [:]
        for (index, step) in steps.enumerated() {
            guard rest.hasPrefix(step.literal) else { return nil }
            rest = rest.dropFirst(step.literal.count)
            guard let (name, type) = values.first(where: { $0.name == step.name }) else { break }
            let next = steps[index + 1].literal  // The last step has no value, so one follows.
            guard let end = next.isEmpty ? rest.endIndex : rest.firstRange(of: next)?.lowerBound,
                let value = type.value(parsing: String(rest[..<end]))
            else { return nil }
            found[name] = value
            rest = rest[end...]
        }
        return rest.isEmpty ? found : nil
    }
}
