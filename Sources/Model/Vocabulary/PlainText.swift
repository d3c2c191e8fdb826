// Sanitizing of untrusted text for display on a terminal.

extension String {
    /// The string with control characters replaced, so that it cannot control the terminal.
    package var sanitized: String {
        guard unicodeScalars.contains(where: \.isControl) else { return self }
        return replacingScalars { $0.isControl ? "·" : nil }
    }

    /// Returns the string with each scalar's `replacement`; `nil` keeps the scalar.
    package func replacingScalars(_ replacement: (Unicode.Scalar) -> String?) -> String {
        unicodeScalars.reduce(into: "") { $0 += replacement($1) ?? String($1) }
    }
}

extension Unicode.Scalar {
    /// Whether this is a C0 or C1 control character, or changes the text direction.
    ///
    /// - SeeAlso: ECMA-48, section 5; Unicode Standard Annex 9, section 2.
    package var isControl: Bool {
        value < 0x20 || (0x7F...0x9F).contains(value)
            || (0x202A...0x202E).contains(value) || (0x2066...0x2069).contains(value)
    }
}
