// The metadata that a back end stores for each log besides its chunks.

internal import Vocabulary

/// One row of the `log` table; a log over its `limit` lacks the bytes `headEnd..<tailStart`.
struct LogRow: Equatable, Sendable {
    /// The database id by which chunks refer to this log.
    let number: Int64
    /// The most bytes to keep: half from the start of the output (head), half from its end (tail).
    let limit: Int64
    /// The number of bytes printed so far, including those that were dropped.
    let end: Int64
    let headEnd: Int64
    let tailStart: Int64
    let isHeadFull: Bool
    let isClosed: Bool
    var hasFailed = false

    var missing: Range<Int64> { headEnd..<max(headEnd, tailStart) }

    /// Returns an empty builder for a page of up to `limit` bytes; the caller adds the chunks.
    func page(from offset: Int64, limit: Int) -> LogPageBuilder {
        LogPageBuilder(
            from: offset,
            limit: limit,
            end: end,
            missing: missing,
            isComplete: isClosed,
            hasFailed: hasFailed
        )
    }

    private static let typicalChunkBytes = 8_192
    private static let mostChunksAtOnce = 8

    /// How many chunks to fetch at once for a page, which is usually much shorter than a log.
    static func chunkCount(for limit: Int) -> Int {
        min(max(0, limit) / typicalChunkBytes + 1, mostChunksAtOnce)
    }
}

/// A log that retention has selected for removal.
struct ExpiredLog: Equatable, Sendable {
    let number: Int64
    let run: RunID

    /// The number of logs to select in one query, since each query scans all logs.
    static let batch = 2_000
    /// The number of logs removed in one transaction.
    static let step = 100
}

extension Duration {
    /// A retention period in whole milliseconds, capped at a hundred years.
    var storedAge: Int64 { min(max(.zero, self), .seconds(3_155_760_000)).milliseconds }
}
