// Which jobs a `q` stands for.

internal import Manifests
package import Vocabulary

/// Jobs whose name or description has a text in it, or that have it as a label.
package struct JobFilter: Sendable {
    /// The longest text that is looked for, in bytes.
    package static let limit = 200

    private let text: String
    package let needle: Needle

    /// `text`: `nil` and an empty one want every job.
    package init(_ text: String?) throws(Problem) {
        self.text = (text ?? "").lowercased()
        guard self.text.utf8.count <= Self.limit else {
            throw Refusals.search.searchTooLong(self.text.utf8.count, Self.limit)
        }
        needle = Needle(self.text.utf8)
    }

    /// Of a job that cannot be read, only the name counts.
    package func wants(_ record: ObjectRecord) -> Bool {
        if text.isEmpty || needle.isIn(record.key.name.utf8) { return true }
        guard let spec = ifValid({ try JobDocument.decodeBody(record.body).spec }) else {
            return false
        }
        return spec.labels.contains { $0.lowercased() == text }
            || needle.isIn(spec.description.lowercased().utf8)
    }
}

/// Bytes that are looked for in time proportional to where they are looked for, whatever they are.
///
/// - SeeAlso: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
package struct Needle: Sendable {
    private let bytes: [UInt8]
    /// Of each beginning, how long its longest other beginning is that it also ends with.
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
