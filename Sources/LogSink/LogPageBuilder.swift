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
            let before = range.prefix(Int(max(0, start - chunk.start - Int64(range.lowerBound))))
            let first = batch.endOfLines(in: before)
            // The first line is taken whatever its size.
            let least = size == 0 ? batch.endOfLine(in: first..<position) - first : 0
            let offset = chunk.start + Int64(first)
            // A chunk may have grown since its row was read.
            let room = min(max(least, limit - size), Int(max(0, page.end - offset)))
            let last =
                room >= position - first ? position : batch.endOfLines(in: first..<first + room)
            if last > first {
                let (stream, at, lines) = (segment.stream, segment.at, Array(text[first..<last]))
                page.segments.append(.init(offset: offset, stream: stream, at: at, text: lines))
                size += last - first
                page.next = chunk.start + Int64(last)
                // The dropped range will never arrive, so the reader continues after it.
                if page.missing.contains(page.next) { page.next = page.missing.upperBound }
            }
            guard last == position else { return false }
        }
        return size < limit
    }
}
