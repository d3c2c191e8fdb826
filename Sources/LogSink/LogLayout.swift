internal import Platform

/// Assigns the lines of one log to chunks; a back end only stores the resulting changes.
///
/// A log over its limit keeps its first bytes (head) and its last bytes (tail), up to half of the
/// limit each. A chunk is a group of consecutive lines that is stored and dropped as one.
///
/// Lines are moved as byte ranges, so the cost of adding them grows with bytes and chunks, not with
/// the number of lines. Lines that are added and dropped between two stored changes are never
/// written. Memory: one number per chunk of the tail, and the chunks not yet stored.
package struct LogLayout: Equatable, Sendable {
    /// The writes and removals that bring the stored log up to date with the layout.
    package struct Change: Equatable, Sendable {
        /// The chunks to store, in order; each replaces any chunk with the same start.
        package let writes: [LogChunk]
        /// Any stored chunk that starts in this range must be removed.
        package let dropped: Range<Int64>
    }

    private let headLimit: Int
    private let tailLimit: Int
    /// The maximum size of a chunk, unless it holds a single longer line.
    private let chunkLimit: Int
    /// The offset after everything printed so far.
    package private(set) var end: Int64 = 0
    /// The head is `[0, headEnd)`, the tail `[tailStart, end)`.
    private(set) var headEnd: Int64 = 0
    private(set) var tailStart: Int64 = 0
    private(set) var isHeadFull = false
    /// Where the chunks of the tail start, the oldest first.
    private var tailChunks: ArraySlice<Int64> = []
    /// Chunks that take no more lines and have not been stored.
    private var fullChunks: [LogChunk] = []
    /// The newest chunk, while it can take more lines.
    private var open: LogChunk?
    /// The values of `end` and `tailStart` when the log was last stored.
    private(set) var storedEnd: Int64 = 0
    private var storedTailStart: Int64 = 0

    /// The layout of a log in which nothing has been printed.
    package init(limit: Int) {
        let limit = max(0, limit)
        headLimit = limit / 2
        tailLimit = limit - headLimit
        // Chunks are small relative to the tail, so that dropping one leaves most of the tail.
        chunkLimit = min(max(limit / 64, min(1_024, tailLimit / 8)), 16_384)
    }

    /// The layout of a log as it was stored.
    ///
    /// The newest chunk is not added to; further lines start another one.
    init(_ row: LogRow, tailChunks: [Int64]) {
        self.init(limit: Int(clamping: row.limit))
        end = row.end
        headEnd = row.missing.lowerBound
        tailStart = row.missing.upperBound
        isHeadFull = row.isHeadFull
        if isHeadFull { self.tailChunks = tailChunks[...] }
        storedEnd = end
        storedTailStart = tailStart
    }

    /// The offsets between head and tail whose output is not kept; empty if nothing was dropped.
    package var missing: Range<Int64> { headEnd..<tailStart }
    /// Bytes of text that are kept.
    package var kept: Int64 { headEnd + (end - tailStart) }
    var isStored: Bool { storedEnd == end }
    /// The approximate number of bytes of text not yet stored.
    var unstoredBytes: Int { fullChunks.reduce(open?.size ?? 0) { $0 + $1.size } }

    /// Returns the part of a batch at `offset` that is not in the log yet; `nil` if there is a gap.
    package func newLines(in batch: LogBatch, at offset: Int64?) -> LogBatch? {
        guard let offset, offset != end else { return batch }
        guard offset < end else { return nil }
        return batch.dropping(Int(min(end - offset, Int64(batch.size))))
    }

    package mutating func add(_ batch: LogBatch) {
        var position = 0
        for segment in batch.segments {
            let end = position + segment.size
            while position < end { position = add(batch.text, in: position..<end, of: segment) }
        }
    }

    /// Records that the output up to `offset` is missing.
    ///
    /// The current tail is dropped too, since a log can have only one missing range.
    mutating func skip(to offset: Int64) {
        guard offset > end else { return }
        if isHeadFull {
            open = nil
            fullChunks.removeAll { $0.start >= tailStart }
        } else {
            closeChunk()
            isHeadFull = true
        }
        tailChunks = []
        end = offset
        tailStart = offset
    }

    /// Appends the unstored lines of `other`, so that none are lost when a second writer is found.
    mutating func appendUnstored(of other: LogLayout) {
        var position = other.storedEnd
        for chunk in other.fullChunks + (other.open.map { [$0] } ?? []) where chunk.end > position {
            // Lines that `other` dropped for its size limit are missing here as well.
            if chunk.start > position { skip(to: end + chunk.start - position) }
            add(chunk.batch.dropping(Int(max(0, position - chunk.start))))
            position = chunk.end
        }
        if other.end > position { skip(to: end + other.end - position) }
    }

    /// The writes and removals accumulated since ``markStored()``.
    package var change: Change {
        // The head's chunks are never dropped, including those that this change writes.
        let start = max(storedTailStart, headEnd)
        var writes = fullChunks
        if !isStored, let open { writes.append(open) }
        return Change(writes: writes, dropped: start..<max(start, tailStart))
    }

    /// Records that ``change`` has been stored.
    package mutating func markStored() {
        fullChunks = []
        storedEnd = end
        storedTailStart = tailStart
    }

    /// Adds as many leading lines of `bytes[range]` as fit one chunk, and returns their end index.
    ///
    /// It returns the start of the range if a new chunk must be started first.
    private mutating func add(
        _ bytes: [UInt8],
        in range: Range<Int>,
        of segment: LogBatch.Segment
    ) -> Int {
        let headRoom = isHeadFull ? Int.max : headLimit - Int(headEnd)
        let capacity = min(chunkLimit - (open?.size ?? 0), headRoom)
        let fitting = range.prefix(max(0, capacity))
        let endOfFittingLines =
            fitting == range
            ? range.upperBound : bytes.lastIndex(of: LogLine.newline, in: fitting).map { $0 + 1 }
        if let cut = endOfFittingLines {
            append(bytes, in: range.lowerBound..<cut, of: segment)
            return cut
        }
        // Not even the first line fits, either into the head or into the open chunk.
        let newline = bytes.firstIndex(of: LogLine.newline, in: range)
        let cut = newline.map { $0 + 1 } ?? range.upperBound
        if cut - range.lowerBound > headRoom {
            closeChunk()
            isHeadFull = true
            return range.lowerBound
        }
        guard open == nil else {
            closeChunk()
            return range.lowerBound
        }
        // A line longer than the chunk limit gets a chunk of its own.
        append(bytes, in: range.lowerBound..<cut, of: segment)
        return cut
    }

    private mutating func append(
        _ bytes: [UInt8],
        in range: Range<Int>,
        of segment: LogBatch.Segment
    ) {
        if open == nil {
            open = LogChunk(start: end)
            if isHeadFull { tailChunks.append(end) }
        }
        // Mutates in place, because copying the chunk would copy its text.
        open?.add(bytes, in: range, of: segment)
        end += Int64(range.count)
        guard !isHeadFull else { return dropOldest() }  // The lines went into the tail.
        headEnd = end
        tailStart = end
    }

    private mutating func closeChunk() {
        if let open, open.end > storedEnd { fullChunks.append(open) }
        open = nil
    }

    /// Drops chunks from the front of the tail until the rest is within its limit.
    private mutating func dropOldest() {
        while end - tailStart > tailLimit, let oldest = tailChunks.popFirst() {
            tailStart = tailChunks.first ?? end
            if let position = fullChunks.firstIndex(where: { $0.start == oldest }) {
                fullChunks.remove(at: position)
            }
        }
        if tailChunks.isEmpty { open = nil }  // The open chunk was dropped too.
    }
}
