// A reason, readable by programs and people, why something was refused, skipped or is waiting.

/// A stable code, named values, and the English sentence that they make.
///
/// A ``Sentence`` or a ``ProblemType`` declares one, and is called to make it.
package struct Reason: Hashable, Sendable, CustomStringConvertible {
    /// A stable code, such as `no-such-object`; releases add codes but never change their meaning.
    package let code: String
    /// The values in the message, each limited to ``Problem/textBytes``.
    package let values: [String: Value]
    package let text: String

    package init(code: String, values: [String: Value], text: String) {
        self.code = code
        self.values = values.mapValues(\.bounded)
        self.text = text
    }

    /// Wraps a message that has no code of its own, such as a database error.
    package static func relaying(_ text: String) -> Self { Reasons.general.relayed(text) }

    package var description: String { text }

    /// Returns this reason with `note` appended after any existing notes.
    package func adding(note: Self) -> Self {
        let withNote = Reasons.general.withNote
        guard let (first, rest) = splittingNote else { return withNote(self, note) }
        // The values nest as (first, (rest, note)), so that the main reason stays at the top.
        let joined = withNote(first, rest.adding(note: note))
        return Self(code: code, values: joined.values, text: withNote(self, note).text)
    }

    /// The codes of the reason and of the notes that were added to it.
    package var codes: [String] { splittingNote.map { $0.reason.codes + $0.note.codes } ?? [code] }

    /// Applies `mask` to the reason and each of its notes; only those that change lose their code.
    func masked(by mask: (String) -> String) -> Self {
        let maskedText = mask(text)
        guard maskedText != text else { return self }
        guard let (first, note) = splittingNote else { return .relaying(maskedText) }
        let joined = first.masked(by: mask).adding(note: note.masked(by: mask))
        // The texts differ if a secret extends from one part into the next.
        return joined.text == maskedText ? joined : .relaying(maskedText)
    }

    /// The main reason and the notes after it; `nil` if there are no notes.
    private var splittingNote: (reason: Self, note: Self)? {
        guard code == Reasons.general.withNote.code,
            let first = values["reason"].flatMap(Self.init(decoding:))
        else { return nil }
        return values["note"].flatMap(Self.init(decoding:)).map { (first, $0) }
    }

    /// Returns what this reason says beyond the run's `exit` status; `nil` if that is nothing.
    package func omitting(_ exit: ExitStatus?) -> Self? {
        if let (first, note) = splittingNote {
            let rest = first.omitting(exit)
            return rest == first ? self : rest?.adding(note: note) ?? note  // Notes always stay.
        }
        guard code == Reasons.endings.exited.code, case .code(let status) = exit else {
            return omitting(exit: exit?.description)
        }
        return values["status"] == .integer(Int64(status)) ? nil : self
    }

    /// Like ``omitting(_:)``, for a relayed message, which has the status only as text: `exit 1`.
    package func omitting(exit: String?) -> Self? {
        guard let exit else { return self }
        guard text != exit else { return nil }
        guard text.hasPrefix(exit + ": ") || text.hasPrefix(exit + "; ") else { return self }
        return Self(code: code, values: values, text: String(text.dropFirst(exit.count + 2)))
    }

    package func truncated(to limit: Int) -> Self {
        text.utf8.count > limit
            ? Self(code: code, values: values, text: text.truncated(to: limit)) : self
    }

    /// Returns a copy with `change` applied to its message and to every string in its values.
    package func mappingTexts(_ change: (String) -> String) -> Self {
        Self(code: code, values: values.mapValues { $0.mappingTexts(change) }, text: change(text))
    }

    /// The texts among its values, at any depth.
    package var valueTexts: [String] { values.values.flatMap(\.allStrings) }
}

extension Reason: ReasonValue {
    package static let typeName = "reason"

    /// The member of ``asValue`` that has the sentence.
    static let textKey = "text"

    /// Reads ``asValue``.
    package init?(decoding value: Value) {
        guard let code = value["code"]?.string, let text = value[Self.textKey]?.string else {
            return nil
        }
        self.init(code: code, values: value["values"]?.object ?? [:], text: text)
    }

    package var asValue: Value {
        ["code": .string(code), "values": .object(values), Self.textKey: .string(text)]
    }
}

extension Value {
    /// This value with its strings and lists cut to about ``Problem/textBytes`` bytes each.
    fileprivate var bounded: Value {
        switch self {
        case .string(let text): return .string(text.truncated(to: Problem.textBytes))
        case .object(let members): return .object(members.mapValues(\.bounded))
        case .array(let entries):
            var remainingBytes = Problem.textBytes
            let first = entries.prefix { entry in
                defer { remainingBytes -= entry.formatted().utf8.count + 1 }
                return remainingBytes > 0
            }
            return .array(first.map(\.bounded))
        case .null, .bool, .integer, .number, .verbatim: return self
        }
    }

    func mappingTexts(_ change: (String) -> String) -> Value {
        switch self {
        case .string(let text): .string(change(text))
        case .object(let members): .object(members.mapValues { $0.mappingTexts(change) })
        case .array(let entries): .array(entries.map { $0.mappingTexts(change) })
        case .null, .bool, .integer, .number, .verbatim: self
        }
    }
}
