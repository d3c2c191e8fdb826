// Fits lines of prose to the width of a terminal.

internal import Platform

extension String {
    /// Breaks each line between words to fit `width` columns, and indents the further lines.
    ///
    /// Colors take no space. A `rota` command is never broken, so that it can be copied.
    package func wrapped(to width: Int?, indent: Int) -> String {
        guard let width else { return self }
        return split(separator: "\n", omittingEmptySubsequences: false)
            .map { String($0).wrappedLine(to: width, indent: indent) }.joined(separator: "\n")
    }

    private func wrappedLine(to width: Int, indent: Int) -> String {
        var text = ""
        var column = 0
        // A word is a run of non-spaces, or a whole `rota` command up to `: ` or the line's end.
        for match in matches(of: /( *)((?:\u{1B}\[\d+m)?rota .*?(?::(?= )|$)|[^ ]+)/) {
            let (whole, spaces, word) = match.output
            let length = String(word).withoutColours.displayWidth
            let fits = column <= indent || column + spaces.count + length <= width
            text += fits ? String(whole) : "\n\(String(repeating: " ", count: indent))\(word)"
            column = (fits ? column + spaces.count : indent) + length
        }
        return text
    }
}

extension Session {
    /// The width of standard output, or `nil` if that is not a terminal.
    var outputWidth: Int? { system.width(of: .output) }

    /// Prints a note, and on a terminal wraps it with a hanging `indent`.
    func printWrappedNote(_ text: String, indent: Int) {
        printNote(text.wrapped(to: system.width(of: .errors), indent: indent))
    }

    /// Prints `text`, and on a terminal wraps each of its lines with a hanging `indent`.
    func printWrapped(_ text: String, indent: Int) {
        print(text.wrapped(to: outputWidth, indent: indent))
    }
}
