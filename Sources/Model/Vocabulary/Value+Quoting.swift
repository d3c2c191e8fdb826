// Formatting of values and their locations for error messages.

extension Value {
    /// The value for an error message: a string shortened and quoted, a non-scalar as its kind.
    package var forDisplay: String {
        switch self {
        case .string(let text): "\"\(text.forDisplay)\""
        case .integer, .number, .verbatim, .bool, .null, .array, .object:
            scalarText ?? kindDescription
        }
    }

    /// A text, number or flag as text; `nil` for the other kinds.
    package var scalarText: String? {
        switch self {
        case .string(let text), .verbatim(let text): text
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .bool(let flag): "\(flag)"
        case .null, .array, .object: nil
        }
    }
}

extension String {
    /// How many scalars of untrusted input an error message quotes.
    package static let quotedLength = 40

    /// The string escaped as one component of a JSON pointer.
    ///
    /// - SeeAlso: RFC 6901, section 3.
    package var pointerEscaped: String {
        guard utf8.contains(UInt8(ascii: "~")) || utf8.contains(UInt8(ascii: "/")) else {
            return self
        }
        return map { $0 == "~" ? "~0" : $0 == "/" ? "~1" : String($0) }.joined()
    }

    /// The text as a refusal shows it between quotes: shortened, and in one line.
    package var forDisplay: String {
        let start = String(unicodeScalars.prefix(Self.quotedLength))
        let line = start.map { $0.isNewline ? " " : String($0) }.joined()
        return line.escapingInvisibles + (start == self ? "" : "…")
    }
}
