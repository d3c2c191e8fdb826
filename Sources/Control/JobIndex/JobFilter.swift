// Matches jobs against the search parameter `q`.

internal import Operations
package import Vocabulary

/// Matches jobs whose name or description contains a string, or that have it as a label.
package struct JobFilter: Sendable {
    /// The maximum length of the search string, in bytes.
    package static let limit = 200

    private let text: String
    package let needle: Needle

    /// Creates a filter for `text`, which matches every job if it is `nil` or empty.
    package init(_ text: String?) throws {
        self.text = (text ?? "").lowercased()
        guard self.text.utf8.count <= Self.limit else {
            throw Problems.search.searchTooLong(self.text.utf8.count, Self.limit)
        }
        needle = Needle(self.text.utf8)
    }

    /// Whether the job matches; a job that cannot be decoded is matched by name only.
    package func matches(_ record: ObjectRecord) -> Bool {
        if text.isEmpty || needle.isIn(record.key.name.utf8) { return true }
        guard let spec = record.validJob?.spec else { return false }
        return spec.labels.contains { $0.lowercased() == text }
            || needle.isIn(spec.description.lowercased().utf8)
    }
}

/// A byte pattern that is searched for in linear time, even in the worst case.
///
/// - SeeAlso: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
package struct Needle: Sendable {
    private let bytes: [UInt8]
    /// For each prefix, the length of its longest proper prefix that is also its suffix.
    private let borders: [Int]

    package init(_ text: some Sequence<UInt8>) {
        bytes = Array(text)
        var borders = [0]
        var length = 0
        for byte in bytes.dropFirst() {
            while length > 0, bytes[length] != byte { length = borders[length - 1] }
            if bytes[length] == byte { length += 1 }
            borders.append(length)
        }
        self.borders = borders
    }

    package func isIn(_ text: some Sequence<UInt8>) -> Bool {
        guard !bytes.isEmpty else { return true }
        var length = 0
        for byte in text {
            while length > 0, bytes[length] != byte { length = borders[length - 1] }
            if bytes[length] == byte { length += 1 }
            if length == bytes.count { return true }
        }
        return false
    }
}
