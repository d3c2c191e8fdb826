// YAML to and from values.

package import Vocabulary

/// Reads and writes the part of YAML 1.2 that says what JSON says.
package enum YAML {
    /// Reads every document of the text; one that is empty is left out.
    ///
    /// Plain `true`, `null`, `12`, `0x1F`, `1.5` are what they look like; `yes`, `off`, `12:30`,
    /// `2026-01-01` and `0644` are text. Anchors, aliases, tags and equal keys are refused.
    ///
    /// At most `limit` bytes are read, and 64 levels of nesting. Where `texts` says so, plain
    /// scalars stand for the text that they are written as; `null`, `~` and nothing stay null.
    ///
    /// - SeeAlso: YAML 1.2.2, section 5.2 for byte order marks, 10.3 for the core schema.
    package static func parse(
        _ bytes: [UInt8],
        limit: Int = 4 << 20,
        texts: TextFields = .none
    ) throws(DocumentError) -> [Value] {
        guard bytes.count <= limit else {
            throw DocumentError(.tooLarge(bytes: bytes.count, limit: limit))
        }
        var reader = YAMLReader(withoutMarks(bytes), texts: texts)
        return try reader.documents()
    }

    /// Reads what was written for other programs, as Kubernetes does.
    ///
    /// Aliases and `<<` are followed, and of equal keys the last counts. The limits are those of
    /// ``parse(_:limit:texts:)``, and hold for what the aliases come to.
    package static func parse(foreign bytes: [UInt8], limit: Int) throws(DocumentError) -> [Value] {
        guard bytes.count <= limit else {
            throw DocumentError(.tooLarge(bytes: bytes.count, limit: limit))
        }
        var reader = YAMLReader(withoutMarks(bytes))
        reader.aliasLimit = limit
        return try reader.documents()
    }

    /// The text without the byte order marks that may stand where a document begins.
    ///
    /// libyaml takes one for text wherever it is not the first thing of all, as in files that were
    /// put together by `cat`.
    private static func withoutMarks(_ bytes: [UInt8]) -> [UInt8] {
        let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
        guard bytes.contains(mark[0]) else { return bytes }
        var clean: [UInt8] = []
        clean.reserveCapacity(bytes.count)
        var mayBegin = true
        for line in bytes.split(separator: 0x0A, omittingEmptySubsequences: false) {
            var rest = line
            let isMarked = line.starts(with: mark)
            if isMarked, mayBegin || line.dropFirst(3).starts(with: "---".utf8) {
                rest = line.dropFirst(3)
            }
            mayBegin = rest.starts(with: "---".utf8) || rest.starts(with: "...".utf8)
            clean += rest
            clean.append(0x0A)
        }
        clean.removeLast()
        return clean
    }

    /// The text of `value` in block style, which ``parse(_:limit:)`` reads back as `value`.
    ///
    /// A number that is not finite is written as `null`.
    package static func text(_ value: Value, keyOrder: KeyOrder = []) -> String {
        var writer = YAMLWriter()
        return writer.document(value, order: keyOrder)
    }
}
