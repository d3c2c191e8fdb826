// Byte-range requests for logs, as in RFC 9110.

internal import HTTPService
package import LogSink
internal import Synchronization
package import Vocabulary

/// The single byte range that a `Range` header requests.
package enum LogByteRange: Equatable, Sendable {
    case from(Int64, through: Int64?)
    /// The given number of bytes at the end of the log.
    case last(Int64)

    /// Parses `bytes=0-99`, `bytes=100-` or `bytes=-100`; `nil` for a header that may be ignored:
    /// other units, several ranges, or invalid syntax (RFC 9110, 14.2).
    package init?(header: String) {
        let parts = header.split(separator: "=", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[0].lowercased() == "bytes" else { return nil }
        let bounds = parts[1].split(separator: "-", omittingEmptySubsequences: false)
        guard bounds.count == 2 else { return nil }
        switch (Self.number(bounds[0]), Self.number(bounds[1])) {
        case (nil, let count?) where bounds[0].isEmpty: self = .last(count)
        case (let first?, nil) where bounds[1].isEmpty: self = .from(first, through: nil)
        case (let first?, let last?) where last >= first: self = .from(first, through: last)
        default: return nil
        }
    }

    private static func number(_ text: Substring) -> Int64? {
        guard !text.isEmpty, text.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
            return nil
        }
        // A number that overflows is past the end of any log.
        return Int64(text) ?? .max
    }

    /// The range to send from a log that ends at `end` and lacks `missing`; `nil` if it is empty.
    ///
    /// The range stops before the missing part or starts after it. The response states which bytes
    /// it contains, and the client requests the rest (RFC 9110, 15.3.7).
    package func bytes(end: Int64, missing: Range<Int64>) -> Range<Int64>? {
        var (lower, upper): (Int64, Int64)
        switch self {
        case .from(let first, let last):
            (lower, upper) = (first, last.map { $0 < .max ? $0 + 1 : $0 } ?? end)
        case .last(let count): (lower, upper) = (end - min(count, end), end)
        }
        upper = min(upper, end)
        if !missing.isEmpty {
            if missing.contains(lower) { lower = missing.upperBound }
            if lower < missing.lowerBound { upper = min(upper, missing.lowerBound) }
        }
        return lower < upper ? lower..<upper : nil
    }
}

/// A response body with exact byte ranges of a log.
package actor LogBytes: HTTPBodyStream {
    private let reader: any LogReader
    private let run: RunID
    /// The ranges that are still to be sent, in order.
    private var rest: [Range<Int64>]
    private let isCancelled = Mutex(false)

    /// Streams `ranges`, which must lie in the kept part of the log, as ``LogByteRange`` ensures.
    package init(reader: any LogReader, run: RunID, ranges: [Range<Int64>]) {
        self.reader = reader
        self.run = run
        rest = ranges
    }

    package func next() async throws -> [UInt8]? {
        rest.removeAll(where: \.isEmpty)
        guard let offset = rest.first?.lowerBound, !isCancelled.withLock({ $0 }) else { return nil }
        let page = try await reader.read(run, from: offset, limit: LogPage.readingBytes)
        guard let bytes = consume(page), !bytes.isEmpty else {
            // The bytes were dropped meanwhile, so the body is shorter than its headers promise.
            throw LogError.unavailable(
                "the output at offset \(offset) was dropped because of the log size limit"
            )
        }
        return bytes
    }

    /// The bytes of the page that are wanted; `nil` if it does not begin where the last one ended.
    private func consume(_ page: LogPage) -> [UInt8]? {
        let (offset, until) = (rest[0].lowerBound, rest[0].upperBound)
        guard let first = page.segments.first, first.offset <= offset else { return nil }
        var bytes: [UInt8] = []
        var end = first.offset
        for (start, line) in page.lines {
            guard start == end, start < until else { break }
            bytes += line.printed
            end = start + Int64(line.size)
        }
        let skipped = Int(offset - first.offset)
        let surplus = Int(max(0, end - until))
        rest[0] = min(end, until)..<until
        return Array(bytes.dropFirst(skipped).dropLast(surplus))
    }

    package nonisolated func cancel() {
        isCancelled.withLock { $0 = true }
    }
}
