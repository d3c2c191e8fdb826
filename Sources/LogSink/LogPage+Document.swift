// A page of a log on the wire between members.

package import Vocabulary

/// The JSON form of a page, compatible with members of release 0.1.0.
///
/// That release does not support lines without a newline (open lines), and counts each line as one
/// byte longer than its text. So an open line is sent with its last byte in a separate field. If
/// the log ends with an open line, its end is instead reported one byte later, and `unended` lets
/// newer readers subtract that byte.
extension LogPage {
    /// The page as a document; text that is not valid UTF-8 is encoded in hexadecimal.
    package var value: Value {
        let lines = lines
        let last = lines.last.flatMap { offset, line in
            line.isOpen && offset + Int64(line.size) == end ? line : nil
        }
        let surplus: Int64 = last == nil ? 0 : 1
        var items = lines.map { Self.value($0.offset, $0.line) }
        if let last, let offset = lines.last?.offset {
            items[items.count - 1] = Self.value(offset, last, text: last.text)
        }
        var members: [String: Value] = [
            "lines": .array(items), "next": .integer(next + surplus),
            "end": .integer(end + surplus), "complete": .bool(isComplete),
        ]
        if last != nil { members["unended"] = true }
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
        var surplus: Int64 = 0
        if value["unended"]?.bool == true, let (offset, line) = lines.popLast() {
            surplus = 1
            let open = LogLine(stream: line.stream, at: line.at, text: line.text, isOpen: true)
            lines.append((offset, open))
        }
        self.init(
            lines: lines,
            next: next &- surplus,
            end: end &- surplus,
            isComplete: isComplete,
            missing: bounds[0]..<bounds[1]
        )
        guard isValid else { return nil }
    }

    private static func value(_ offset: Int64, _ line: LogLine) -> Value {
        guard line.isOpen, let last = line.text.last else {
            return value(offset, line, text: line.text)
        }
        var members = value(offset, line, text: line.text.dropLast()).object ?? [:]
        members["z"] = .integer(Int64(last))
        return .object(members)
    }

    private static func value(_ offset: Int64, _ line: LogLine, text: [UInt8]) -> Value {
        var members: [String: Value] = [
            "o": .integer(offset), "t": .integer(line.at.unixMilliseconds),
            "s": .string(line.stream.rawValue),
        ]
        if let string = String(validating: text, as: UTF8.self) {
            members["l"] = .string(string)
        } else {
            members["x"] = .string(
                text.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
            )
        }
        return .object(members)
    }

    private static func line(_ value: Value) -> (offset: Int64, line: LogLine)? {
        guard let offset = value["o"]?.integer, let time = value["t"]?.integer,
            let stream = value["s"]?.string.flatMap(LogStream.init(rawValue:)),
            let text = value["l"]?.string.map({ Array($0.utf8) })
                ?? value["x"]?.string.flatMap(bytes(ofHexadecimal:))
        else { return nil }
        let last = value["z"]?.integer.flatMap { UInt8(exactly: $0) }
        // A newline inside a line would shift everything after it.
        guard !text.contains(LogLine.newline), last != LogLine.newline else { return nil }
        let line = LogLine(
            stream: stream,
            at: Instant(unixMilliseconds: time),
            text: text + (last.map { [$0] } ?? []),
            isOpen: last != nil
        )
        return (offset, line)
    }

    private static func bytes(ofHexadecimal text: String) -> [UInt8]? {
        let digits = Array(text.utf8)
        guard digits.count.isMultiple(of: 2) else { return nil }
        var bytes: [UInt8] = []
        for index in stride(from: 0, to: digits.count, by: 2) {
            guard
                let byte = UInt8(
                    String(decoding: digits[index...index + 1], as: UTF8.self),
                    radix: 16
                )
            else { return nil }
            bytes.append(byte)
        }
        return bytes
    }
}
