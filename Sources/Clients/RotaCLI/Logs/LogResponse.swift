// Parses one page of a log from a member's response.

internal import API
internal import Platform

/// A log page with one JSON object per line; a `segment` object is followed by raw output bytes.
struct LogResponse: Sendable {
    private(set) var entries: [(entry: LogEntry, bytes: ArraySlice<UInt8>)] = []
    /// The page's trailer, or `nil` if the response was truncated.
    private(set) var trailer: LogTrailer?
    private let size: Int

    /// Whether more than half of the response is raw task output rather than metadata.
    var isDense: Bool { 2 * entries.reduce(0) { $0 + $1.bytes.count } > size }

    init(_ body: [UInt8]) {
        size = body.count
        var position = 0
        while position < body.count {
            let end = body.firstIndex(of: 0x0A, in: position..<body.count) ?? body.count
            let entry = Wire.value(Array(body[position..<end])).flatMap(LogEntry.init)
            let start = min(end + 1, body.count)
            let size = if case .segment(let size) = entry { size } else { 0 }
            guard (0...body.count - start).contains(size) else { return }
            if let entry { entries.append((entry, body[start..<start + size])) }
            if case .end(let closing) = entry { trailer = LogTrailer(closing) }
            position = start + size
        }
    }
}

/// The offset of the next page, and the offset of the log's end.
struct LogTrailer: Sendable {
    let next: Int64
    let end: Int64

    /// Returns `nil` for the end marker of a followed log, which has no end offset.
    init?(_ closing: LogEndView) {
        guard case .offset(let end) = closing.end else { return nil }
        next = closing.next
        self.end = end
    }
}
