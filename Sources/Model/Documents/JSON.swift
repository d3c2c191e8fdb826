package import Vocabulary

/// Reads JSON strictly and writes it canonically.
package enum JSON {
    /// Parses exactly one JSON value.
    ///
    /// Numbers stay exact or are rejected. A duplicate field is rejected, so that two parsers can
    /// never disagree on its value. A byte order mark at the start is skipped.
    ///
    /// Input longer than `limit` bytes, or nested more than 64 levels deep, is rejected.
    ///
    /// - Parameters:
    ///   - bytes: The text.
    ///   - limit: The maximum size in bytes.
    ///   - texts: The fields in which numbers and Booleans are read as strings, as written.
    ///   - context: The root value's position in `texts`, if it is the value of a single field.
    ///   - verbatim: The members that are validated and kept as raw JSON, unless they are null.
    ///     Each is given as a path of names, which ignores any lists on the way.
    /// - Returns: The value.
    /// - Throws: The first error, with its position.
    /// - Complexity: O(bytes), about 10 ns each.
    /// - SeeAlso: RFC 8259.
    package static func parse(
        _ bytes: [UInt8],
        limit: Int = DocumentLimits.defaultBytes,
        texts: TextFields = .none,
        as context: TextFields.Place = .other,
        verbatim: [[String]] = []
    ) throws(DocumentError) -> Value {
        try DocumentLimits.checkSize(of: bytes, limit: limit)
        var reader = JSONReader(bytes, textFields: texts)
        reader.verbatimPaths = verbatim
        return try reader.document(as: context)
    }

    /// Like ``parse(_:limit:texts:as:verbatim:)``, but `nil` for invalid or oversized input.
    package static func parseIfValid(
        _ bytes: [UInt8],
        limit: Int = DocumentLimits.defaultBytes
    ) -> Value? {
        ifValid { try parse(bytes, limit: limit) }
    }

    /// Parses as Go and JavaScript do: a whole number beyond 64 bits is rounded, not refused.
    package static func parse(rounding bytes: [UInt8]) throws(DocumentError) -> Value {
        var reader = JSONReader(bytes)
        reader.roundsNumbers = true
        return try reader.document()
    }

    /// Parses third-party JSON leniently, for extracting values; returns `nil` if it is invalid.
    ///
    /// Numbers become strings, as written, and an unpaired surrogate becomes U+FFFD.
    package static func parseLeniently(_ bytes: [UInt8]) -> Value? {
        var reader = JSONReader(bytes)
        reader.isLenient = true
        reader.readsNumbersAsText = true
        return ifValid { try reader.document() }
    }

    /// Returns the value closest to `text` that every JSON parser accepts; `nil` if it is invalid.
    ///
    /// A number beyond 64 bits becomes a string, and an unpaired surrogate becomes U+FFFD.
    package static func portable(_ text: String) -> Value? {
        var reader = JSONReader(Array(text.utf8))
        reader.isLenient = true
        return ifValid { try reader.document() }
    }

    /// Removes line breaks and tabs from `text` if it is JSON, which has them only between tokens.
    package static func oneLine(_ text: String) -> String {
        guard portable(text) != nil else { return text }
        return String(decoding: text.utf8.filter { $0 >= UInt8(ascii: " ") }, as: UTF8.self)
    }

    /// The bytes of `value`: fields sorted by name, no escaped slashes, no white space.
    ///
    /// Equal values give equal bytes. A whole number is written without a fraction, and one that
    /// JSON cannot represent (infinity, NaN) as `null`.
    package static func bytes(_ value: Value, pretty isPretty: Bool = false) -> [UInt8] {
        var writer = JSONWriter(isPretty: isPretty)
        writer.write(value)
        return writer.bytes
    }
}
