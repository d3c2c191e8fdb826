// Converting strings to and from the encodings that ODBC uses, mainly lossless UTF-16.

internal import CODBC

/// An output parameter of an ODBC function.
typealias Out<Value> = UnsafeMutablePointer<Value>?

extension String {
    /// The string as NUL-terminated UTF-16.
    var wide: [SQLWCHAR] { Array(utf16) + [0] }

    /// The text in UTF-8, for drivers that take bytes.
    var narrow: [SQLCHAR] { Array(utf8) + [0] }

    /// Decodes UTF-8 or UTF-16, according to the width of `Unit`, up to the first NUL.
    init<Unit: FixedWidthInteger>(terminated units: [Unit]) {
        let text = units.prefix { $0 != 0 }
        self =
            Unit.bitWidth == 8
            ? String(decoding: text.map { UInt8($0) }, as: UTF8.self)
            : String(decoding: text.map { UInt16($0) }, as: UTF16.self)
    }

    /// The first 60 characters of a statement on one line, to identify it in messages.
    var startOfStatement: String {
        let line = split { $0 == " " || $0.isNewline || $0 == "\t" }.joined(separator: " ")
        return line.count > 60 ? line.prefix(60) + "…" : line
    }
}
