// One page of a log, put together from chunks.

internal import Platform
internal import Vocabulary

/// Builds a page from chunks, added in order until the page is full.
package struct LogPageBuilder {
    /// The first offset that may be on the page.
    package let start: Int64
    private let limit: Int
    private let end: Int64
    private let missing: Range<Int64>
    private let isComplete: Bool
    private var size = 0
    private var segments: [LogPage.Segment] = []
    private var next: Int64

    package init(
        from offset: Int64,
        limit: Int,
        end: Int64,
        missing: Range<Int64>,
        isComplete: Bool
    ) {
        let wanted = min(max(0, offset), end)
        start = missing.contains(wanted) ? missing.upperBound : wanted
        next = start
        self.limit = max(0, limit)
        self.end = end
        self.missing = missing
        self.isComplete = isComplete
    }

    /// Adds the requested lines of `chunk`; returns whether there is room for more.
    package mutating func add(_ chunk: LogChunk) -> Bool {
        let text = chunk.batch.text
        var position = 0
        for segment in chunk.batch.segments {
            let range = position..<position + segment.size
            position = range.upperBound
            guard chunk.start + Int64(position) > start else { continue }
            let before = range.prefix(Int(max(0, start - chunk.start - Int64(range.lowerBound))))
            let first =
                text.lastIndex(of: LogLine.newline, in: before).map { $0 + 1 } ?? range.lowerBound
            // The first line is taken whatever its size.
            let least = size == 0 ? chunk.batch.endOfLine(in: first..<position) - first : 0
            // A chunk may have grown since its row was read.
            let room = min(max(least, limit - size), Int(max(0, end - chunk.start - Int64(first))))
            let last =
                room >= position - first
                ? position
                : text.lastIndex(of: LogLine.newline, in: first..<first + room).map { $0 + 1 }
                    ?? first
            if last > first {
                segments.append(
                    .init(
                        offset: chunk.start + Int64(first),
                        stream: segment.stream,
                        at: segment.at,
                        text: Array(text[first..<last])
                    )
                )
                size += last - first
                next = chunk.start + Int64(last)
            }
            guard last == position else { return false }
        }
        return size < limit
    }

    package var page: LogPage {
        // The dropped range will never arrive, so the reader continues after it.
        let next = missing.contains(next) ? missing.upperBound : next
        return LogPage(
            segments: segments,
            next: next,
            end: end,
            isComplete: isComplete,
            missing: missing
        )
    }
}
