// The JSON form of a log line, and page sizes for reading logs.

package import Vocabulary

extension LogPage {
    /// The page size in bytes for reading through a whole log.
    package static let readingBytes = 65_536
    /// The page size in bytes for copying a log without splitting it into lines.
    package static let copyingBytes = 1 << 20
}

extension LogLine {
    /// Returns the line as `{"o":offset,"t":time,"s":"out","l":"text"}`.
    ///
    /// Text that is not valid UTF-8 is also included in base64 as `"b"`; `"open":true` means that
    /// no newline followed.
    package func value(at offset: Int64) -> Value { value(at: offset, time: at.description) }

    /// Returns the line's JSON form, given its timestamp already formatted as `time`.
    package func value(at offset: Int64, time: String) -> Value {
        var members: [String: Value] = [
            "o": .integer(offset), "t": .string(time),
            "s": .string(stream.rawValue),
        ]
        if let text = String(validating: text, as: UTF8.self) {
            members["l"] = .string(text)
        } else {
            members["l"] = .string(String(decoding: text, as: UTF8.self))
            members["b"] = .string(Base64Codec.text(text))
        }
        if isOpen { members["open"] = true }
        return .object(members)
    }
}
