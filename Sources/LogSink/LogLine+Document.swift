// A line of a log as people and programs read it.

internal import Documents
package import Vocabulary

extension LogPage {
    /// How much of a log is read at once by who goes through all of it.
    package static let readingBytes = 65_536
    /// The same for who takes stretches as they are.
    package static let copyingBytes = 1 << 20
}

extension LogLine {
    /// `{"o":offset,"t":time,"s":"out","l":"text"}`.
    ///
    /// Text that is no UTF-8 is there once more as `"b"`, in base64; `"open":true` says that no
    /// newline followed.
    package func value(at offset: Int64) -> Value { value(at: offset, time: at.description) }

    /// The same, where `time` is that of the line as text already.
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
