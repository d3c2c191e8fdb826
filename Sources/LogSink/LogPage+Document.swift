package import Vocabulary

/// The JSON form of a page on the wire, compatible with members of release 0.1.0.
///
/// That release does not support lines without a newline (open lines), and counts each line as one
/// byte longer than its text. So an open line is sent with its last byte in a separate field. If
/// the log ends with an open line, its end is instead reported one byte later, and `unended` lets
/// newer readers subtract that byte.
extension LogPage {
    /// The page as a document; text that is not valid UTF-8 is encoded in hexadecimal.
    package var value: Value {
        let lines = lines
        var items = lines.map { Self.value($0.offset, $0.line) }
        var extraByte: Int64 = 0
        if let (offset, last) = lines.last, last.isOpen, offset + Int64(last.size) == end {
            extraByte = 1
            items[items.count - 1] = Self.value(offset, last, text: last.text)
        }
        var members: [String: Value] = [
            "lines": .array(items), "next": .integer(next + extraByte),
            "end": .integer(end + extraByte), "complete": .bool(isComplete),
        ]
        if extraByte > 0 { members["unended"] = true }
        if hasFailed { members["failed"] = true }
        if !missing.isEmpty {
            members["missing"] = [.integer(missing.lowerBound), .integer(missing.upperBound)]
        }
        return .object(members)
    }

    /// Parses the output of ``value``; returns `nil` if it is malformed or inconsistent.
    package init?(_ value: Value) {
        guard let items = value["lines"]?.array, let next = value["next"]?.integer,
            let end = value["end"]?.integer, let isComplete = value["complete"]?.bool
        else { return nil }
        var lines = items.compactMap(Self.line)
        guard lines.count == items.count else { return nil }
        let bounds = value["missing"]?.array?.compactMap(\.integer) ?? [0, 0]
        guard bounds.count == 2, bounds[0] <= bounds[1] else { return nil }
        var extraByte: Int64 = 0
        if value["unended"]?.bool == true, let (offset, line) = lines.popLast() {
            extraByte = 1
            let open = LogLine(stream: line.stream, at: line.at, text: line.text, isOpen: true)
            lines.append((offset, open))
        }
        self.init(
            lines: lines,
            next: next &- extraByte,
            end: end &- extraByte,
            isComplete: isComplete,
            missing: bounds[0]..<bounds[1]
        )
        hasFailed = value["failed"]?.bool == true
        guard isValid else { return nil }
    }

    private static func value(_ offset: Int64, _ line: LogLine) -> Value {
        guard line.isOpen, let last = line.text.last else {
            return value(offset, line, text: line.text)
        }
        return value(offset, line, text: line.text.dropLast()).with(["z": .integer(Int64(last))])
    }

    private static func value(_ offset: Int64, _ line: LogLine, text: [UInt8]) -> Value {
        var members: [String: Value] = [
            "o": .integer(offset), "t": .integer(line.at.unixMilliseconds),
            "s": .string(line.stream.rawValue),
        ]
        if let string = String(validating: text, as: UTF8.self) {
            members["l"] = .string(string)
        } else {
            members["x"] = .string(text.map { $0.padded(to: 2, radix: 16) }.joined().lowercased())
        }
        return .object(members)
    }

    /// Parses a line: offset `o`, time `t`, stream `s`, text `l` or hexadecimal `x`, last byte `z`.
    private static func line(_ value: Value) -> (offset: Int64, line: LogLine)? {
        guard let offset = value["o"]?.integer, let time = value["t"]?.integer,
            let stream = value["s"]?.string.flatMap(LogStream.init(rawValue:)),
            let text = value["l"]?.string.map({ Array($0.utf8) })
                ?? value["x"]?.string.flatMap(bytes(ofHexadecimal:))
        else { return nil }
        let last = value["z"]?.integer.flatMap { UInt8(exactly: $0) }
        // A newline inside a line would shift everything after it.
        guard !text.contains(LogLine.newline), last != LogLine.newline else { return nil }
        let (at, whole) = (Instant(unixMilliseconds: time), text + (last.map { [$0] } ?? []))
        return (offset, LogLine(stream: stream, at: at, text: whole, isOpen: last != nil))
    }

    private static func bytes(ofHexadecimal text: String) -> [UInt8]? {
        let digits = Array(text.utf8)
        guard digits.count.isMultiple(of: 2) else { return nil }
        let bytes = stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(decoding: digits[$0...$0 + 1], as: UTF8.self), radix: 16)
        }
        return bytes.count == digits.count / 2 ? bytes : nil
    }
}
