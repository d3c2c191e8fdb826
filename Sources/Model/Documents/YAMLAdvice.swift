// Translation of libyaml's errors into messages that suggest a fix.

internal import Vocabulary

/// Infers the likely mistake behind a libyaml error.
struct YAMLAdvice {
    private let bytes: [UInt8]

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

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
                "line \(line) has \(code), which looks like a blank and is none",
                advice: "write a space instead"
            )
        }
        let rest = line(failure.line).unicodeScalars.dropFirst(failure.column - 1)
        let value = String(rest.prefix { $0 != "\r" })
        switch (rest.first, failure.message) {
        case ("\t", _): return .tab
        case (_?, "found character that cannot start any token"),
            (_?, "did not find expected alphabetic or numeric character"):
            return .reservedStart(value)
        case (_, let message) where indentHasTab(line: failure.line) && !message.isEmpty:
            return .tab
        default: return .syntax(sentence(for: failure), advice: advice(for: failure))
        }
    }

    private func sentence(for failure: YAMLParseFailure) -> String {
        switch failure.message {
        case "mapping values are not allowed in this context":
            "a second `: ` stands where a value was expected"
        case "could not find expected ':'": "a key without `:` ends here"
        case "did not find expected key": "this line fits no mapping above it"
        case "did not find expected '-' indicator": "this line fits no list above it"
        case "found unexpected end of stream": "the quote that opens here is never closed"
        case "did not find expected ',' or ']'": "a list that opens with `[` is not continued here"
        case "did not find expected ',' or '}'":
            "a mapping that opens with `{` is not continued here"
        case "found unknown escape character": "this is no escape"
        case "did not find expected <document start>": "a second value starts here"
        case "found unexpected document indicator": "a document starts within a quoted text"
        case "block sequence entries are not allowed in this context":
            "a list cannot start on the line of its key"
        case "found incompatible YAML document": "this asks for another version of YAML"
        case "did not find expected node content": "a value should stand here"
        case "did not find expected comment or line break":
            "text stands on the line of its `|` or `>`"
        case let message: message
        }
    }

    private func advice(for failure: YAMLParseFailure) -> String {
        switch failure.message {
        case "mapping values are not allowed in this context":
            "put the value in quotes, or align this line with the keys above"
        case "could not find expected ':'":
            "write `key: value`, or indent a text that goes on below its key"
        case "did not find expected key":
            "indent it exactly as the keys it belongs to; what follows a closing quote must go"
        case "did not find expected '-' indicator": "start it with `- ` in the column of the others"
        case "found unexpected end of stream": "write the closing quote"
        case "did not find expected ',' or ']'": "write `,` or `]`"
        case "did not find expected ',' or '}'": "write `,` or `}`"
        case "found unknown escape character":
            "write two backslashes, or put the text in single quotes"
        case "did not find expected <document start>":
            "separate documents by a line with `---`"
        case "found unexpected document indicator": "close the quote before it"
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

    private func indentHasTab(line number: Int) -> Bool {
        line(number).prefix { $0 == " " || $0 == "\t" }.contains("\t")
    }
}
