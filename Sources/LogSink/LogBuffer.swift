// Buffering of log output: whether a batch is stored at once or together with later ones.

internal import Vocabulary

/// The writer's state of one run's log, which may be slightly ahead of the stored log.
///
/// A log within its size limit is stored with every batch. Beyond the limit, new batches evict
/// older lines and the log is stored only periodically: lines added and evicted in between cost one
/// copy in memory.
struct LogBuffer: Sendable {
    /// The longest that a batch waits to be stored.
    static let flushDelay = Duration.milliseconds(40)
    /// The maximum number of bytes of buffered text.
    private static let limit = 1 << 20

    /// The number that identifies the log's row and chunks in the database.
    let number: Int64
    var layout: LogLayout
    /// The time until which batches may be buffered: `flushDelay` after the log was last stored.
    private var due: MonotonicInstant?

    /// Continues a stored log; `tailChunks` are the offsets of its tail's chunks.
    init(_ row: LogRow, tailChunks: [Int64]) {
        number = row.number
        layout = LogLayout(row, tailChunks: tailChunks)
    }

    /// Whether a batch for `offset` that arrives `now` may be buffered.
    func canBuffer(for offset: Int64?, at now: MonotonicInstant) -> Bool {
        guard offset == nil || offset == layout.end else { return false }
        let isOverLimit = !layout.missing.isEmpty
        guard isOverLimit, let due, now < due else { return false }
        return layout.unstoredBytes < Self.limit
    }

    mutating func markStored(at now: MonotonicInstant) {
        layout.markStored()
        due = now + Self.flushDelay
    }
}
