// Decoding of text files, whichever editor or operating system saved them.

/// Decodes all user-written text files: rules, keys, lists, manifests and crontabs.
///
/// The result is the same however a file was saved. Files that members write do not need this, and
/// raw data, such as a task's output, must not pass through it.
package enum TextFileDecoder {
    /// Decodes `bytes` to a string with LF line endings and no byte order mark.
    ///
    /// UTF-16 is detected by its mark. CR LF counts as one line ending, and so does CR in a file
    /// without any LF, as some spreadsheets write it; otherwise a lone CR is kept.
    ///
    /// - Throws: ``TextFileError`` if the bytes are not text, or in an unknown encoding.
    /// - Complexity: O(bytes).
    /// - SeeAlso: The Unicode Standard 15.0, sections 2.6 and 23.8.
    package static func read(_ bytes: some Collection<UInt8>) throws(TextFileError) -> String {
        let clean = try cleaned(bytes)
        if let offset = clean.firstIndex(of: 0) { throw .hasNUL(line: line(of: offset, in: clean)) }
        guard let text = String(validating: clean, as: UTF8.self) else {
            throw .notUTF8(line: line(of: firstInvalidOffset(in: clean), in: clean))
        }
        return text
    }

    /// Returns the lines of ``read(_:)`` without endings, keeping empty ones to preserve numbering.
    package static func lines(
        of bytes: some Collection<UInt8>
    ) throws(TextFileError) -> [Substring] {
        lines(in: try read(bytes))
    }

    /// Decodes each line separately, so that a damaged line does not invalidate the others.
    ///
    /// - Throws: Only ``TextFileError/invalidUTF16``; other errors are returned with their lines.
    /// - Complexity: O(bytes).
    package static func eachLine(
        of bytes: some Collection<UInt8>
    ) throws(TextFileError) -> [DecodedLine] {
        var lines = try cleaned(bytes).split(separator: 0x0A, omittingEmptySubsequences: false)
        if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
        return lines.enumerated().map { index, line in
            var decodingError: TextFileError?
            if line.contains(0) { decodingError = .hasNUL(line: index + 1) }
            let text = String(validating: line, as: UTF8.self)
            if text == nil { decodingError = .notUTF8(line: index + 1) }
            return DecodedLine(
                number: index + 1,
                text: text ?? String(decoding: line, as: UTF8.self),
                decodingError: decodingError
            )
        }
    }

    /// Splits an already decoded string into lines at LF or CR LF.
    ///
    /// Swift treats CR LF as one `Character` that differs from LF, so splitting a `String` at LF
    /// finds no line breaks in a file from Windows.
    package static func lines(in text: String) -> [Substring] {
        var lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
        if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
        return lines
    }

    /// Returns the value of a file that holds just one, such as a token or a store's URL.
    ///
    /// Surrounding whitespace, empty lines and lines that begin with `#` are ignored; whitespace
    /// within the value is kept.
    ///
    /// - Throws: ``TextFileError`` if the file is not text, or has more than one value.
    package static func oneLine(_ bytes: some Collection<UInt8>) throws(TextFileError) -> String {
        var found: String?
        for (index, line) in try lines(of: bytes).enumerated() {
            let content = line.trimmed
            guard !content.isEmpty, !content.hasPrefix("#") else { continue }
            guard found == nil else { throw .extraLine(index + 1) }
            found = String(content)
        }
        return found ?? ""
    }

    /// Returns the bytes as unvalidated UTF-8, with LF line endings and no byte order mark.
    private static func cleaned(_ bytes: some Collection<UInt8>) throws(TextFileError) -> [UInt8] {
        let utf8 = try utf8(bytes)
        let start = utf8.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0  // Skips UTF-8's mark.
        guard utf8.contains(0x0A) else { return utf8[start...].map { $0 == 0x0D ? 0x0A : $0 } }
        var clean: [UInt8] = []
        clean.reserveCapacity(utf8.count)
        for index in start..<utf8.count {
            let isLineEnd = utf8[index] == 0x0D && index + 1 < utf8.count && utf8[index + 1] == 0x0A
            if !isLineEnd { clean.append(utf8[index]) }
        }
        return clean
    }

    /// Converts `bytes` to UTF-8 if they begin with a UTF-16 byte order mark; else returns them.
    ///
    /// This is for parsers that handle lines and damage themselves, such as the iCalendar parser.
    package static func utf8(_ bytes: some Collection<UInt8>) throws(TextFileError) -> [UInt8] {
        let isBigEndian = bytes.starts(with: [0xFE, 0xFF])
        guard isBigEndian || bytes.starts(with: [0xFF, 0xFE]) else { return Array(bytes) }
        let rest = Array(bytes.dropFirst(2))  // Two zero bytes after the mark suggest UTF-32.
        guard rest.count.isMultiple(of: 2), !rest.starts(with: [0, 0]) else { throw .invalidUTF16 }
        let units = stride(from: 0, to: rest.count, by: 2).map { index in
            let (first, second) = (UInt16(rest[index]), UInt16(rest[index + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        guard let text = String(validating: units, as: UTF16.self) else { throw .invalidUTF16 }
        return Array(text.utf8)
    }

    private static func firstInvalidOffset(in bytes: [UInt8]) -> Int {
        var decoder = Unicode.UTF8.ForwardParser()
        var rest = bytes.makeIterator()
        var offset = 0
        while case .valid(let scalar) = decoder.parseScalar(from: &rest) { offset += scalar.count }
        return offset
    }

    private static func line(of offset: Int, in bytes: [UInt8]) -> Int {
        bytes[..<min(offset, bytes.count)].count { $0 == 0x0A } + 1
    }
}

/// One line of a file, with its decoding error if it has one.
package struct DecodedLine: Equatable, Sendable {
    /// The line number, from 1.
    package let number: Int
    /// The line without its ending; invalid bytes appear as U+FFFD.
    package let text: String
    package let decodingError: TextFileError?
}

/// Why a file is not read as text, and what to do about it.
package enum TextFileError: Error, Equatable, Sendable {
    /// A line, numbered from 1, is not valid UTF-8.
    case notUTF8(line: Int)
    case hasNUL(line: Int)
    case invalidUTF16
    /// A file that must hold a single value has a second one on this line.
    case extraLine(Int)
}

extension TextFileError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .notUTF8(let line):
            "line \(line) is not UTF-8. Save the file as UTF-8, "
                + "or convert it: iconv -f latin1 -t utf-8 FILE"
        case .hasNUL(let line):
            "line \(line) contains a NUL, so the file is binary, or UTF-16 without a byte order "
                + "mark. Save the file as UTF-8"
        case .invalidUTF16:
            "the file has a UTF-16 byte order mark but is not valid UTF-16. Save the file as UTF-8"
        case .extraLine(let line):
            "line \(line) has a second value. Write one line; comments begin with #"
        }
    }
}

extension StringProtocol {
    /// The text without the blanks and line ends around it.
    package var trimmed: SubSequence {
        let rest = drop { $0.isWhitespace }
        guard let last = rest.lastIndex(where: { !$0.isWhitespace }) else { return rest }
        return rest[...last]
    }

    /// The string in quotation marks, as error messages show user input.
    package var quoted: String { "\"\(escapingInvisibles)\"" }

    /// The string with invisible characters replaced by their code points, for error messages.
    ///
    /// Ordinary spaces are kept. Characters such as `U+00A0` and `U+FEFF` make invalid input look
    /// valid.
    package var escapingInvisibles: String {
        String(self).replacingScalars {
            $0 != " " && $0.isInvisible ? "U+" + $0.value.padded(to: 4, radix: 16) : nil
        }
    }
}

extension Unicode.Scalar {
    /// Whether the character renders as nothing or as whitespace.
    package var isInvisible: Bool {
        switch properties.generalCategory {
        case .control, .format, .spaceSeparator, .lineSeparator, .paragraphSeparator: true
        default: false
        }
    }
}
