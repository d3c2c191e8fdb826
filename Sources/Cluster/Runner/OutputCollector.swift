package import LogSink
internal import Platform
package import Vocabulary

/// Splits a task's output into timestamped lines, and buffers them until they are taken.
///
/// The complete lines of one read are copied together, not one by one. A line longer than 64 KB is
/// split into pieces, of which only the last has the newline. Memory is bounded: beyond ``limit``
/// buffered bytes, only the first and last lines stay, with a note on how many bytes were dropped.
/// Secrets are masked before lines are split, so none leaks in two halves.
package struct OutputCollector: Sendable {
    package static let lineLimit = 65_536
    /// The size at which a batch is written without waiting for more; each costs two wake-ups.
    package static let batchLimit = 196_608
    /// The maximum and default number of buffered bytes.
    package static let pendingLimit = 1 << 20

    /// The unfinished last line of each stream.
    private var partialLines: (out: [UInt8], err: [UInt8], note: [UInt8]) = ([], [], [])
    private var filters: [LogStream: SecretFilter] = [:]
    private let mask: SecretMask?
    /// Whether what was added last has no newline.
    private var isLineOpen = false
    private var pending = OutputBacklog(limit: pendingLimit)

    package init(mask: SecretMask = .none) {
        self.mask = mask.isEmpty ? nil : mask
    }

    /// How many bytes of lines may be buffered, at most ``pendingLimit``.
    package var limit: Int {
        get { pending.limit }
        set { pending.limit = min(newValue, Self.pendingLimit) }
    }

    package var isEmpty: Bool { pending.isEmpty }
    package var pendingBytes: Int { pending.size }

    /// Adds what `stream` printed at `now`.
    ///
    /// A task's notes about its output are placed after all of that output.
    package mutating func append(_ bytes: [UInt8], from stream: LogStream, at now: Instant) {
        if stream == .note { endLines(at: now) }
        let clean = mask.map { filters[stream, default: SecretFilter($0)].redact(bytes) }
        split(clean ?? bytes, from: stream, at: now)
    }

    /// Adds lines of Rota's own.
    package mutating func addNote(_ text: String, at now: Instant) {
        let line = Array(text.utf8) + [LogLine.newline]
        add(line, in: line.indices, after: [], from: .note, at: now)
    }

    /// Flushes unfinished lines, which have no newline.
    package mutating func endLines(at now: Instant) {
        for stream in [LogStream.out, .err] {
            if mask != nil, let rest = filters[stream]?.end() { split(rest, from: stream, at: now) }
            let partial = exchangePartialLine(of: stream, with: [])
            guard !partial.isEmpty else { continue }
            add(partial, in: partial.indices, after: [], from: stream, at: now)
        }
    }

    /// Removes and returns all buffered lines, if any.
    package mutating func takeBatch() -> LogBatch { pending.take() }

    /// Drops all buffered lines, and returns their size plus the bytes dropped earlier.
    mutating func discard() -> Int {
        defer { _ = pending.take() }
        return pending.totalSize
    }

    private mutating func split(_ bytes: [UInt8], from stream: LogStream, at now: Instant) {
        var partial = exchangePartialLine(of: stream, with: [])
        // Work in pieces too small to contain a whole overlong line.
        for offset in stride(from: 0, to: bytes.count, by: Self.lineLimit) {
            var range = offset..<min(offset + Self.lineLimit, bytes.count)
            if !partial.isEmpty {
                let first = bytes.firstIndex(of: LogLine.newline, in: range) ?? range.upperBound
                let capacity = Self.lineLimit - partial.count
                if first - range.lowerBound > capacity {
                    // An overlong line is cut at the limit, however the reads were split.
                    partial += bytes[range.prefix(capacity)]
                    add(partial, in: partial.indices, after: [], from: stream, at: now)
                    partial = []
                    range = range.dropFirst(capacity)
                }
            }
            if let last = bytes.lastIndex(of: LogLine.newline, in: range) {
                let lines = range.lowerBound..<last + 1
                add(bytes, in: lines, after: partial, from: stream, at: now)
                partial.removeAll(keepingCapacity: true)
                range = last + 1..<range.upperBound
            }
            partial += bytes[range]
        }
        if !partial.isEmpty { exchangePartialLine(of: stream, with: partial) }
    }

    @discardableResult
    private mutating func exchangePartialLine(of stream: LogStream, with line: [UInt8]) -> [UInt8] {
        switch stream {
        case .out: exchange(&partialLines.out, with: line)
        case .err: exchange(&partialLines.err, with: line)
        case .note: exchange(&partialLines.note, with: line)
        }
    }

    /// Adds the lines in `bytes[range]`, with `start` prepended to the first.
    ///
    /// A note starts on its own line. A newline inserted for that is also a note, not task output.
    private mutating func add(
        _ bytes: [UInt8],
        in range: Range<Int>,
        after start: [UInt8],
        from stream: LogStream,
        at now: Instant
    ) {
        if stream == .note, isLineOpen {
            pending.append([LogLine.newline], in: 0..<1, from: .note, at: now)
        }
        isLineOpen = (range.isEmpty ? start.last : bytes[range.upperBound - 1]) != LogLine.newline
        pending.append(bytes, in: range, after: start, from: stream, at: now)
    }
}
