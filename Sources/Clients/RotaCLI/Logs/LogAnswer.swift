// One page of a log, as a member has answered it.

internal import API
internal import Platform
internal import Vocabulary

/// Objects, one a line; that of a stretch is followed by its printed bytes.
struct LogAnswer: Sendable {
    private(set) var parts: [(entry: LogEntry, bytes: ArraySlice<UInt8>)] = []
    /// `nil` if the answer was cut.
    private(set) var foot: LogTrailer?
    private let size: Int

    /// Whether most of it is what the run printed, rather than words about that.
    var isDense: Bool { 2 * parts.reduce(0) { $0 + $1.bytes.count } > size }

    init(_ body: [UInt8]) {
        size = body.count
        var place = 0
        while place < body.count {
            let end = body.firstIndex(of: 0x0A, in: place..<body.count) ?? body.count
            let entry = Wire.value(Array(body[place..<end])).flatMap(LogEntry.init)
            let start = min(end + 1, body.count)
            let size = if case .stretch(let size) = entry { size } else { 0 }
            guard (0...body.count - start).contains(size) else { return }
            if let entry { parts.append((entry, body[start..<start + size])) }
            if case .end(let closing) = entry { foot = LogTrailer(closing) }
            place = start + size
        }
    }
}

/// Where to read on, and where the log ends.
struct LogTrailer: Sendable {
    let next: Int64
    let end: Int64

    /// `nil` for the end of a log that was followed.
    init?(_ closing: LogEndView) {
        guard case .offset(let end) = closing.end else { return nil }
        next = closing.next
        self.end = end
    }
}
