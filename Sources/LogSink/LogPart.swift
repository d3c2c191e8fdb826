/// The text to append to a copy of a log, in pieces if the log's size limit has dropped some of it.
package struct LogPart: Sendable {
    typealias Piece = (start: Int64, batch: LogBatch)

    /// The offset from which this part was read.
    package let offset: Int64
    let pieces: [Piece]
    /// Where the next part begins.
    package let next: Int64
    /// Whether this part completes the copy.
    package var isLast: Bool
    /// Whether the run has failed, which the last part records in the copy.
    var hasFailed = false
}

extension LogPart {
    /// Converts a page that was read from `offset`; returns `nil` if the page is invalid.
    package init?(_ page: LogPage, from offset: Int64) {
        guard let pieces = page.pieces else { return nil }
        let isLast = page.isComplete && page.next == page.end
        self.init(offset: offset, pieces: pieces, next: page.next, isLast: isLast)
        hasFailed = page.hasFailed
    }
}
