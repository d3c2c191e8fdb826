// Substring search in a log.

internal import Platform
package import Vocabulary

/// The byte string to search for.
package struct LogNeedle: Equatable, Sendable {
    /// The case sensitivity of a search; only ASCII letters are folded.
    package enum CaseMode: Equatable, Sendable {
        case exact
        case anyCase
    }

    package let bytes: [UInt8]
    package let caseMode: CaseMode
    /// Both cases of the first byte; empty if only one byte value can start a match.
    private let firstBytes: [UInt8]

    /// Creates a search string; an empty one matches every line.
    package init(_ bytes: [UInt8], _ caseMode: CaseMode = .exact) {
        self.bytes = caseMode == .anyCase ? bytes.map(Self.lower) : bytes
        self.caseMode = caseMode
        if caseMode == .anyCase, let first = self.bytes.first, (0x61...0x7A).contains(first) {
            firstBytes = [first, first - 0x20]  // The lowercase letter and its uppercase form.
        } else {
            firstBytes = []
        }
    }

    package func isIn(_ text: [UInt8]) -> Bool {
        guard let first = bytes.first else { return true }
        var position = 0
        while position + bytes.count <= text.count {
            let range = position..<text.count - bytes.count + 1
            let found =
                firstBytes.isEmpty
                ? text.firstIndex(of: first, in: range)
                : firstBytes.compactMap { text.firstIndex(of: $0, in: range) }.min()
            guard let found else { return false }
            if matches(text, at: found) { return true }
            position = found + 1
        }
        return false
    }

    private func matches(_ text: [UInt8], at position: Int) -> Bool {
        text[position...].starts(with: bytes) { (caseMode == .anyCase ? Self.lower($0) : $0) == $1 }
    }

    private static func lower(_ byte: UInt8) -> UInt8 {
        (0x41...0x5A).contains(byte) ? byte + 0x20 : byte
    }
}

package struct LogHits: Sendable {
    /// The first lines that match, with the offset each starts at.
    package fileprivate(set) var lines: [(offset: Int64, line: LogLine)] = []
    /// The number of matching lines in the whole retained log.
    package fileprivate(set) var count = 0
    /// The log's end at the time of the search; later output was not searched.
    package fileprivate(set) var end: Int64 = 0
    /// The range that could not be searched because the size limit had dropped it.
    package fileprivate(set) var missing: Range<Int64> = 0..<0

    /// The hits as a document, each line as a log shows it.
    package var value: Value {
        var members: [String: Value] = [
            "count": .integer(Int64(count)), "end": .integer(end),
            "hits": .array(lines.map { $0.line.value(at: $0.offset) }),
        ]
        if !missing.isEmpty {
            members["missing"] = [.integer(missing.lowerBound), .integer(missing.upperBound)]
        }
        return .object(members)
    }
}

/// The search state for lines that were too long to be stored in one piece.
private struct LineMatcher {
    /// For each stream's open line, the bytes that may begin a match, and whether it matched.
    private var parts: [LogStream: (text: [UInt8], isFound: Bool)] = [:]

    /// Whether a match ends in `line`, even one begun in an earlier piece; once per whole line.
    mutating func advanceAndMatch(_ needle: LogNeedle, in line: LogLine) -> Bool {
        guard line.isOpen || !parts.isEmpty else { return needle.isIn(line.text) }
        let earlierPart = parts.removeValue(forKey: line.stream)
        let text = (earlierPart?.text ?? []) + line.text
        let wasFoundEarlier = earlierPart?.isFound ?? false
        let isFound = needle.isIn(text)
        if line.isOpen {
            let rest = Array(text.suffix(max(0, needle.bytes.count - 1)))
            parts[line.stream] = (text: rest, isFound: isFound || wasFoundEarlier)
        }
        return isFound && !wasFoundEarlier
    }
}

extension LogReader {
    /// Searches every retained line of the log of `run` for `needle`, up to the log's current end.
    ///
    /// It reads page by page and yields in between; memory is bounded by a page and `limit` lines.
    /// Takes about a second for each 60 MB. Rota's own lines are searched as well.
    ///
    /// - Returns: The first `limit` matching lines, and the number of all matches.
    /// - Throws: ``LogError/noSuchLog(_:)``.
    package func search(
        _ run: RunID,
        for needle: LogNeedle,
        limit: Int
    ) async throws(LogError) -> LogHits {
        var hits = LogHits()
        var offset: Int64 = 0
        var matcher = LineMatcher()
        repeat {
            let page = try await read(run, from: offset, limit: LogPage.readingBytes)
            if offset == 0 { hits.end = page.end }
            for (offset, line) in page.lines
            where offset < hits.end && matcher.advanceAndMatch(needle, in: line) {
                hits.count += 1
                if hits.lines.count < limit { hits.lines.append((offset, line)) }
            }
            hits.missing = page.missing
            guard page.next > offset else { break }
            offset = page.next
            await Task.yield()
        } while offset < hits.end
        return hits
    }
}
