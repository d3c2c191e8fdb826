// Quoting of strings for a shell's command line.

extension String {
    /// The text as one word of a POSIX shell.
    package var shellQuoted: String {
        let plain = Set("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@%+=:,./-_")
        if !isEmpty, allSatisfy({ plain.contains($0) }) { return self }
        // Compare bytes, as the shell does: a quote with a combining accent is another `Character`.
        let bytes = Array(utf8).replacing("'".utf8, with: "'\\''".utf8)
        return "'" + String(decoding: bytes, as: UTF8.self) + "'"
    }
}
