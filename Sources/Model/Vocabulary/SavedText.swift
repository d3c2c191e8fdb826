// Text files as people, editors and other systems save them.

/// Reads every text file that a person may have written: rules, keys, lists, manifests, crontabs.
///
/// A file means the same however it was saved. Members' own files need none of this, and bytes that
/// are data, such as what a task prints, must not come through here.
package enum SavedText {
    /// The text of `bytes` with lines that end in LF, without a byte order mark.
    ///
    /// UTF-16 is known by its mark. CR LF counts as one line end, and so does CR in a file without
    /// any LF, as some spreadsheets write it; else a CR by itself stays what it is.
    ///
    /// - Throws: ``SavedTextError`` if the bytes are no text, or in an unknown encoding.
    /// - Complexity: O(bytes).
    /// - SeeAlso: The Unicode Standard 15.0, sections 2.6 and 23.8.
    package static func read(_ bytes: some Collection<UInt8>) throws(SavedTextError) -> String {
        let clean = try cleaned(bytes)
        if let place = clean.firstIndex(of: 0) { throw .hasNUL(line: line(of: place, in: clean)) }
        guard let text = String(validating: clean, as: UTF8.self) else {
            throw .notUTF8(line: line(of: firstFault(in: clean), in: clean))
        }
        return text
    }

    /// The lines of ``read(_:)``, without their ends; empty ones count, so line 3 is the third.
    package static func lines(
        of bytes: some Collection<UInt8>
    ) throws(SavedTextError) -> [Substring] {
        lines(in: try read(bytes))
    }

    /// The lines each by itself, for files of which a damaged line must not take the others along.
    ///
    /// - Throws: ``SavedTextError/cutUTF16`` alone; what is wrong with a line stands beside it.
    /// - Complexity: O(bytes).
    package static func eachLine(
        of bytes: some Collection<UInt8>
    ) throws(SavedTextError) -> [SavedLine] {
        var lines = try cleaned(bytes).split(separator: 0x0A, omittingEmptySubsequences: false)
        if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
        return lines.enumerated().map { index, line in
            var fault: SavedTextError?
            if line.contains(0) { fault = .hasNUL(line: index + 1) }
            let text = String(validating: line, as: UTF8.self)
            if text == nil { fault = .notUTF8(line: index + 1) }
            return SavedLine(
                number: index + 1,
                text: text ?? String(decoding: line, as: UTF8.self),
                fault: fault
            )
        }
    }

    /// The lines of a text that has been read already, whatever ends them.
    ///
    /// Swift counts CR LF as one `Character` that is no LF, so that splitting a `String` at `"\n"`
    /// finds no line in a file from Windows.
    package static func lines(in text: String) -> [Substring] {
        var lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
        if lines.count > 1, lines.last?.isEmpty == true { lines.removeLast() }
        return lines
    }

    /// What a file says that holds one word or address, such as a token or a store's URL.
    ///
    /// Blanks and empty lines around it are no part of it, and lines that begin with `#` are
    /// comments; blanks within it are its own.
    ///
    /// - Throws: ``SavedTextError`` if it is no text, or says more than one thing.
    package static func oneLine(_ bytes: some Collection<UInt8>) throws(SavedTextError) -> String {
        var found: String?
        for (index, line) in try lines(of: bytes).enumerated() {
            let words = line.trimmed
            guard !words.isEmpty, !words.hasPrefix("#") else { continue }
            guard found == nil else { throw .anotherLine(index + 1) }
            found = String(words)
        }
        return found ?? ""
    }

    /// The bytes with lines that end in LF, without a mark, in what should be UTF-8.
    private static func cleaned(
        _ bytes: some Collection<UInt8>
    ) throws(SavedTextError) -> [UInt8] {
        let utf8 = try utf8(bytes)
        let start = utf8.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
        guard utf8.contains(0x0A) else { return utf8[start...].map { $0 == 0x0D ? 0x0A : $0 } }
        var clean: [UInt8] = []
        clean.reserveCapacity(utf8.count)
        for index in start..<utf8.count {
            let isLineEnd = utf8[index] == 0x0D && index + 1 < utf8.count && utf8[index + 1] == 0x0A
            if !isLineEnd { clean.append(utf8[index]) }
        }
        return clean
    }

    /// The bytes themselves, or what they are in UTF-8 if they begin with the mark of UTF-16.
    ///
    /// For readers that have their own way with lines and damage, such as that of iCalendar.
    package static func utf8(
        _ bytes: some Collection<UInt8>
    ) throws(SavedTextError) -> [UInt8] {
        let isBigEndian = bytes.starts(with: [0xFE, 0xFF])
        guard isBigEndian || bytes.starts(with: [0xFF, 0xFE]) else { return Array(bytes) }
        let rest = Array(bytes.dropFirst(2))
        guard rest.count.isMultiple(of: 2), !rest.starts(with: [0, 0]) else { throw .cutUTF16 }
        let units = stride(from: 0, to: rest.count, by: 2).map { index in
            let (first, second) = (UInt16(rest[index]), UInt16(rest[index + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        guard let text = String(validating: units, as: UTF16.self) else { throw .cutUTF16 }
        return Array(text.utf8)
    }

    /// Where the first bytes stand that are no UTF-8.
    private static func firstFault(in bytes: [UInt8]) -> Int {
        var decoder = Unicode.UTF8.ForwardParser()
        var rest = bytes.makeIterator()
        var place = 0
        while case .valid(let scalar) = decoder.parseScalar(from: &rest) { place += scalar.count }
        return place
    }

    private static func line(of place: Int, in bytes: [UInt8]) -> Int {
        bytes[..<min(place, bytes.count)].count { $0 == 0x0A } + 1
    }
}

/// One line of a file, and what is wrong with it.
package struct SavedLine: Equatable, Sendable {
    /// From 1.
    package let number: Int
    /// Without its end; damage is shown as U+FFFD.
    package let text: String
    package let fault: SavedTextError?
}

/// Why a file is not read as text, and what to do about it.
package enum SavedTextError: Error, Equatable, Sendable {
    /// Lines are counted from 1.
    case notUTF8(line: Int)
    case hasNUL(line: Int)
    case cutUTF16
    /// A file that says one thing says another in this line.
    case anotherLine(Int)
}

extension SavedTextError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .notUTF8(let line):
            "line \(line) is not UTF-8. Save the file as UTF-8, "
                + "or convert it: iconv -f latin1 -t utf-8 FILE"
        case .hasNUL(let line):
            "line \(line) has a NUL in it, so this is no text, or UTF-16 without its mark. "
                + "Save the file as UTF-8"
        case .cutUTF16: "this begins as UTF-16 and does not go on so. Save the file as UTF-8"
        case .anotherLine(let line):
            "line \(line) says a second thing. Write one line; comments begin with #"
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

    /// The text between quotation marks, as errors show what somebody wrote.
    package var quoted: String { "\"\(showingTheInvisible)\"" }

    /// The text as an error quotes it: what cannot be seen is written as its number.
    ///
    /// Ordinary blanks stay; `U+00A0`, `U+FEFF` and their kin are why what looks right is not.
    package var showingTheInvisible: String {
        var shown = ""
        for scalar in unicodeScalars {
            if scalar == " " || !scalar.isInvisible {
                shown.unicodeScalars.append(scalar)
            } else {
                let digits = String(scalar.value, radix: 16, uppercase: true)
                shown += "U+" + String(repeating: "0", count: Swift.max(0, 4 - digits.count))
                shown += digits
            }
        }
        return shown
    }
}

extension Unicode.Scalar {
    /// Whether nothing, or nothing but room, is seen where it stands.
    package var isInvisible: Bool {
        switch properties.generalCategory {
        case .control, .format, .spaceSeparator, .lineSeparator, .paragraphSeparator: true
        case _: false
        }
    }
}
