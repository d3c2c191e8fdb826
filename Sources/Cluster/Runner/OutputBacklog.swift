internal import LogSink
internal import Vocabulary

/// The lines of one run that are buffered for the log store.
///
/// Within the limit all lines are kept. Beyond it, the first half of the limit and the newest lines
/// are kept, with a note between them on how many bytes are missing. Each byte is copied once, or
/// twice if it did not fit into the first half.
struct OutputBacklog: Sendable {
    private static let pieceLimit = 65_536

    /// The most bytes to buffer; a lower value takes effect with the next lines.
    var limit: Int
    private var head = LogBatch()
    /// The newest lines, in pieces that are dropped oldest first.
    private var tail: ArraySlice<LogBatch> = []
    private var tailSize = 0
    private var missing = 0
    /// When bytes were last dropped.
    private var missingAt = Instant.epoch

    init(limit: Int) {
        self.limit = limit
    }

    /// The number of buffered bytes.
    var size: Int { head.size + tailSize }
    /// The bytes received since the last ``take()``, including dropped ones.
    var totalSize: Int { size + missing }
    var isEmpty: Bool { size == 0 }

    /// Adds the lines in `bytes[range]`, with `start` prepended to the first.
    mutating func append(
        _ bytes: [UInt8],
        in range: Range<Int>,
        after start: [UInt8] = [],
        from stream: LogStream,
        at now: Instant
    ) {
        let size = start.count + range.count
        if tail.isEmpty, head.size + size <= limit / 2 {
            return head.append(bytes, in: range, prefix: start, from: stream, at: now)
        }
        let pieceSize = min(Self.pieceLimit, limit / 16)
        let fitsLastPiece = tail.last.map { $0.size + size <= pieceSize } ?? false
        if !fitsLastPiece { tail.append(LogBatch()) }
        tail[tail.endIndex - 1].append(bytes, in: range, prefix: start, from: stream, at: now)
        tailSize += size
        while tailSize > limit - limit / 2, tail.count > 1, let oldest = tail.popFirst() {
            tailSize -= oldest.size
            missing += oldest.size
            missingAt = now
        }
    }

    static func note(onMissing count: Int) -> String {
        "\(count) bytes are missing here: the log store did not accept them in time"
    }

    /// Removes and returns all buffered lines, in order.
    mutating func take() -> LogBatch {
        defer {
            let size = head.size
            self = OutputBacklog(limit: limit)
            // Heavy output tends to continue, so reserve the capacity once.
            if size >= Self.pieceLimit { head.reserve(size + Self.pieceLimit) }
        }
        guard !tail.isEmpty else { return head }
        var batch = head
        batch.reserve(size)
        if missing > 0 {
            let text = Self.note(onMissing: missing)
            batch.append(LogLine(stream: .note, at: missingAt, text: Array(text.utf8)))
        }
        for piece in tail { batch.append(piece) }
        return batch
    }
}
