/// Builds one page of a log from chunks, added in order until the page is full.
package struct LogPageBuilder {
    /// The first offset that may be on the page.
    package let start: Int64
    private let limit: Int
    private var size = 0
    package private(set) var page: LogPage

    package init(
        from offset: Int64,
        limit: Int,
        end: Int64,
        missing: Range<Int64>,
        isComplete: Bool,
        hasFailed: Bool
    ) {
        let wanted = min(max(0, offset), end)
        start = missing.contains(wanted) ? missing.upperBound : wanted
        self.limit = max(0, limit)
        page = .init(segments: [], next: start, end: end, isComplete: isComplete, missing: missing)
        page.hasFailed = hasFailed
    }

    /// Adds the requested lines of `chunk`; returns whether there is room for more.
    package mutating func add(_ chunk: LogChunk) -> Bool {
        let batch = chunk.batch
        let text = batch.text
        var position = 0
        for segment in batch.segments {
            let range = position..<position + segment.size
            position = range.upperBound
            guard chunk.start + Int64(position) > start else { continue }
            // `lower..<upper` will be the whole lines of this segment that go on the page.
            let skipped = range.prefix(Int(max(0, start - chunk.start - Int64(range.lowerBound))))
            let lower = batch.endOfLines(in: skipped)
            // The first line is taken whatever its size.
            let minimumRoom = size == 0 ? batch.endOfLine(in: lower..<position) - lower : 0
            let offset = chunk.start + Int64(lower)
            // A chunk may have grown since its row was read.
            let room = min(max(minimumRoom, limit - size), Int(max(0, page.end - offset)))
            let upper =
                room >= position - lower ? position : batch.endOfLines(in: lower..<lower + room)
            if upper > lower {
                let (stream, at, lines) = (segment.stream, segment.at, Array(text[lower..<upper]))
                page.segments.append(.init(offset: offset, stream: stream, at: at, text: lines))
                size += upper - lower
                page.next = chunk.start + Int64(upper)
                // The dropped range will never arrive, so the reader continues after it.
                if page.missing.contains(page.next) { page.next = page.missing.upperBound }
            }
            guard upper == position else { return false }
        }
        return size < limit
    }
}
