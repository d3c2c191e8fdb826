package import Vocabulary

/// Reads and writes the subset of YAML 1.2 that is equivalent to JSON.
package enum YAML {
    /// Parses every document in the text, omitting empty ones.
    ///
    /// Plain `true`, `null`, `12`, `0x1F`, `1.5` have their usual types; `yes`, `off`, `12:30`,
    /// `2026-01-01` and `0644` are strings. Anchors, aliases, tags and duplicate keys are rejected.
    ///
    /// At most `limit` bytes are read, and 64 levels of nesting. In the fields that `texts` names,
    /// plain scalars are read as strings, as written; `null`, `~` and an empty value stay null.
    ///
    /// - SeeAlso: YAML 1.2.2, section 5.2 for byte order marks, 10.3 for the core schema.
    package static func parse(
        _ bytes: [UInt8],
        limit: Int = DocumentLimits.defaultBytes,
        texts: TextFields = .none
    ) throws(DocumentError) -> [Value] {
        try DocumentLimits.checkSize(of: bytes, limit: limit)
        var reader = YAMLReader(removingByteOrderMarks(bytes), textFields: texts)
        return try reader.documents()
    }

    /// Parses YAML that was written for other programs, as Kubernetes does.
    ///
    /// Aliases and `<<` are resolved, and the last of duplicate keys wins. The limits of
    /// ``parse(_:limit:texts:)`` apply, also after aliases are expanded.
    package static func parse(foreign bytes: [UInt8], limit: Int) throws(DocumentError) -> [Value] {
        try DocumentLimits.checkSize(of: bytes, limit: limit)
        var reader = YAMLReader(removingByteOrderMarks(bytes))
        reader.aliasLimit = limit
        return try reader.documents()
    }

    /// Removes any byte order mark from the start of each document.
    ///
    /// libyaml treats one as content unless it starts the input, which breaks concatenated files.
    private static func removingByteOrderMarks(_ bytes: [UInt8]) -> [UInt8] {
        let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
        guard bytes.contains(byteOrderMark[0]) else { return bytes }
        var clean: [UInt8] = []
        clean.reserveCapacity(bytes.count)
        var mayBegin = true
        for line in bytes.split(separator: 0x0A, omittingEmptySubsequences: false) {
            let beginsDocument = mayBegin || line.dropFirst(3).starts(with: "---".utf8)
            let rest = beginsDocument && line.starts(with: byteOrderMark) ? line.dropFirst(3) : line
            mayBegin = rest.starts(with: "---".utf8) || rest.starts(with: "...".utf8)
            clean += rest
            clean.append(0x0A)
        }
        clean.removeLast()
        return clean
    }

    /// The text of `value` in block style, which ``parse(_:limit:texts:)`` reads back as `value`.
    ///
    /// A number that is not finite is written as `null`.
    package static func text(_ value: Value, keyOrder: KeyOrder = []) -> String {
        var writer = YAMLWriter()
        return writer.document(value, order: keyOrder)
    }
}
