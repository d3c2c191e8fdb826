// The lines of an iCalendar file, unfolded, and the properties they hold.

/// Iterates over unfolded lines: RFC 5545, section 3.1.
struct ICalendarLines {
    struct Line {
        /// The 1-based number of the first physical line.
        let number: Int
        let bytes: [UInt8]
    }

    private let bytes: [UInt8]
    private var position: Int
    private var number = 1

    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    init(bytes: [UInt8]) {
        self.bytes = bytes
        position = bytes.starts(with: Self.byteOrderMark) ? Self.byteOrderMark.count : 0
    }

    /// The next line, or `nil` at the end; lines end with LF, CRLF or, in some files, CR CR LF.
    mutating func next() throws(ICalendarError) -> Line? {
        guard position < bytes.count else { return nil }
        let first = number
        var content: [UInt8] = []
        var begin = position
        repeat {
            let end = bytes[begin...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count
            var last = end
            while last > begin, bytes[last - 1] == UInt8(ascii: "\r") { last -= 1 }
            guard content.count + last - begin <= ICalendar.Limits.lineBytes else {
                throw .lineTooLong(line: first)
            }
            content += bytes[begin..<last]
            position = end + 1
            // A continuation line begins with a blank, which is not part of its content.
            begin = end + 2
            number += 1
        } while position < bytes.count && bytes[position].isBlank
        return Line(number: first, bytes: content)
    }
}

/// A `NAME;PARAMETERS:VALUE` line, with its name in capitals and the rest parsed on demand.
struct ICalendarProperty {
    let line: Int
    let name: String
    /// The rest of the line after the name, beginning with `;` or `:`.
    private let rest: ArraySlice<UInt8>

    /// - Returns: `nil` if the line does not begin with a property name.
    init?(_ line: ICalendarLines.Line) {
        let end = line.bytes.firstIndex { !$0.isLetter && !$0.isDigit && $0 != UInt8(ascii: "-") }
        guard let end, end > 0, ":;".utf8.contains(line.bytes[end]) else { return nil }
        self.line = line.number
        name = line.bytes[..<end].uppercased
        rest = line.bytes[end...]
    }

    func error(_ code: ICalendarError.Code, _ problem: String, fix: String) -> ICalendarError {
        ICalendarError(code, line: line, "\(problem). \(fix)")
    }

    func invalidDate(_ value: [UInt8]) -> ICalendarError {
        let problem = "\(name) value \(value.quoted) is not a date"
        return error(.invalidDate, problem, fix: "Write year, month and day, as in 20260217")
    }

    /// The raw value that follows the parameters.
    func value() throws(ICalendarError) -> [UInt8] {
        try Array(rest[(colonIndex() + 1)...])
    }

    /// The trimmed value of a non-text property.
    ///
    /// Unquoted time zone names that contain colons are common, so everything up to the last colon
    /// is skipped. Dates and rules never contain one.
    func plainValue() throws(ICalendarError) -> [UInt8] {
        let value = rest[(try colonIndex() + 1)...]
        let start = value.lastIndex(of: UInt8(ascii: ":")).map { $0 + 1 } ?? value.startIndex
        return value[start...].trimmed
    }

    /// The value of the parameter `name`, in capitals and without quotes, or `nil`.
    func parameter(_ name: String) throws(ICalendarError) -> String? {
        var rest = rest[..<(try colonIndex())]
        while !rest.isEmpty {
            rest = rest.dropFirst()
            let part = rest.prefix(Self.lengthOutsideQuotes(of: rest, before: UInt8(ascii: ";")))
            rest = rest[part.endIndex...]
            let pair = part.split(separator: UInt8(ascii: "="), maxSplits: 1)
            guard pair.count == 2, pair[0].uppercased == name else { continue }
            return pair[1].filter { $0 != UInt8(ascii: "\"") }.uppercased
        }
        return nil
    }

    /// The index of the colon before the value, which is the first one outside quotes.
    private func colonIndex() throws(ICalendarError) -> Int {
        let length = Self.lengthOutsideQuotes(of: rest, before: UInt8(ascii: ":"))
        guard length < rest.count else {
            let problem = "\(name) lacks a colon and value, or has an unclosed quote"
            let fix = "Write it as in DTSTART;VALUE=DATE:20260217"
            throw error(.malformedProperty, problem, fix: fix)
        }
        return rest.startIndex + length
    }

    /// The number of bytes before the first unquoted `marker`.
    private static func lengthOutsideQuotes(of text: ArraySlice<UInt8>, before marker: UInt8) -> Int
    {
        var isQuoted = false
        for index in text.indices {
            if text[index] == UInt8(ascii: "\"") { isQuoted.toggle() }
            if text[index] == marker, !isQuoted { return index - text.startIndex }
        }
        return text.count
    }
}

// MARK: - Text

extension ICalendarProperty {
    /// The value as text, its escapes resolved: RFC 5545, section 3.3.11.
    func text() throws(ICalendarError) -> [UInt8] {
        try texts(separator: nil)[0]
    }

    /// The value as a list of strings, omitting empty ones.
    func textList() throws(ICalendarError) -> [[UInt8]] {
        try texts(separator: UInt8(ascii: ",")).map(\.trimmed).filter { !$0.isEmpty }
    }

    private func texts(separator: UInt8?) throws(ICalendarError) -> [[UInt8]] {
        var texts: [[UInt8]] = []
        var text: [UInt8] = []
        var isEscaped = false
        for byte in rest[(try colonIndex() + 1)...] {
            if isEscaped {
                isEscaped = false
                text.append(byte | 0x20 == UInt8(ascii: "n") ? 0x0A : byte)  // `\n` or `\N`.
            } else if byte == UInt8(ascii: "\\") {
                isEscaped = true
            } else if byte == separator {
                texts.append(exchange(&text, with: []))
            } else {
                text.append(byte)
            }
        }
        return texts + [text]
    }
}

extension Collection<UInt8> {
    var uppercased: String { String(decoding: self, as: UTF8.self).uppercased() }

    /// The bytes without leading and trailing blanks.
    var trimmed: [UInt8] {
        let tail = drop { $0.isBlank }
        let count = tail.reversed().drop { $0.isBlank }.count
        return Array(tail.prefix(count))
    }
}
