internal import Vocabulary

/// Infers the likely mistake behind a libyaml error, and suggests a fix.
struct YAMLAdvice {
    let bytes: [UInt8]

    func error(for failure: YAMLParseFailure) -> DocumentError {
        DocumentError(kind(of: failure), line: failure.line, column: failure.column)
    }

    private func kind(of failure: YAMLParseFailure) -> DocumentError.Kind {
        if failure.isEncoding {
            guard failure.message.contains("control characters") else { return .notUTF8 }
            return .syntax(
                "there is a control character on this line",
                advice: "remove it, or write it as an escape in double quotes"
            )
        }
        if let (code, line) = invisibleCharacter(nearLine: failure.line) {
            return .syntax(
                "line \(line) has \(code), which only looks like a space",
                advice: "write a space instead"
            )
        }
        let text = line(failure.line)
        let indent = text.prefix { $0 == " " || $0 == "\t" }
        let rest = text.unicodeScalars.dropFirst(failure.column - 1)
        let value = String(rest.prefix { $0 != "\r" })
        // Decide by the character at the error's position, and by libyaml's message.
        switch (rest.first, failure.message) {
        case ("\t", _): return .tab
        case (_?, "found character that cannot start any token"),
            (_?, "did not find expected alphabetic or numeric character"):
            return .reservedStart(value)
        case (_, let message) where indent.contains("\t") && !message.isEmpty: return .tab
        default: return .syntax(sentence(for: failure), advice: advice(for: failure))
        }
    }

    private func sentence(for failure: YAMLParseFailure) -> String {
        switch failure.message {
        case "mapping values are not allowed in this context":
            "expected a value, found a second `: `"
        case "could not find expected ':'": "a key without `:` ends here"
        case "did not find expected key": "this line does not belong to any mapping above it"
        case "did not find expected '-' indicator": "this line does not belong to any list above it"
        case "found unexpected end of stream": "the quote that opens here is never closed"
        case "did not find expected ',' or ']'":
            "a list opened with `[` lacks a comma or its closing bracket here"
        case "did not find expected ',' or '}'":
            "a mapping opened with `{` lacks a comma or its closing brace here"
        case "found unknown escape character": "this is not a valid escape"
        case "did not find expected <document start>": "a second value starts here"
        case "found unexpected document indicator":
            "a line starts with `---` or `...` inside a quoted string"
        case "block sequence entries are not allowed in this context":
            "a list cannot start on the line of its key"
        case "found incompatible YAML document": "this YAML version is not supported"
        case "did not find expected node content": "expected a value here"
        case "did not find expected comment or line break":
            "text cannot follow `|` or `>` on the same line"
        case let message: message
        }
    }

    private func advice(for failure: YAMLParseFailure) -> String {
        switch failure.message {
        case "mapping values are not allowed in this context":
            "put the value in quotes, or align this line with the keys above"
        case "could not find expected ':'":
            "write `key: value`, or indent the line if it continues a string"
        case "did not find expected key":
            "align it with the other keys, and remove anything after a closing quote"
        case "did not find expected '-' indicator":
            "start it with `- `, aligned with the other items"
        case "found unexpected end of stream": "write the closing quote"
        case "did not find expected ',' or ']'": "write `,` or `]`"
        case "did not find expected ',' or '}'": "write `,` or `}`"
        case "found unknown escape character":
            "write two backslashes, or put the text in single quotes"
        case "did not find expected <document start>":
            "separate documents by a line with `---`"
        case "found unexpected document indicator": "close the quote, or indent the line"
        case "block sequence entries are not allowed in this context":
            "write each `- ` on a line of its own"
        case "found incompatible YAML document": "remove the line, or write `%YAML 1.2`"
        case "did not find expected comment or line break": "start it on the next line, indented"
        default: ""
        }
    }

    /// Finds an invisible character on the error's line or the one before, its most likely cause.
    private func invisibleCharacter(nearLine number: Int) -> (code: String, line: Int)? {
        for lineNumber in [number - 1, number] where lineNumber > 0 {
            let invisible = line(lineNumber).unicodeScalars.first {
                $0.value > 0x7F && $0.isInvisible
            }
            if let invisible { return (String(invisible).escapingInvisibles, lineNumber) }
        }
        return nil
    }

    private func line(_ number: Int) -> String {
        let lines = bytes.split(
            separator: UInt8(ascii: "\n"),
            maxSplits: number,
            omittingEmptySubsequences: false
        )
        return number <= lines.count ? String(decoding: lines[number - 1], as: UTF8.self) : ""
    }
}
