// What a copy of a log grows by.

/// The text of a log between two offsets; what no piece covers was dropped by the log's limit.
package struct LogPart: Sendable {
    typealias Piece = (start: Int64, batch: LogBatch)

    /// Where it was read from.
    package let offset: Int64
    let pieces: [Piece]
    /// Where the next part begins.
    package let next: Int64
    /// Whether the copy is complete with it.
    package var isLast: Bool
}

extension LogPart {
    /// What a page holds that was read from `offset` on; `nil` for a page that no log has.
    package init?(_ page: LogPage, from offset: Int64) {
        guard let pieces = page.pieces else { return nil }
        let isLast = page.isComplete && page.next == page.end
        self.init(offset: offset, pieces: pieces, next: page.next, isLast: isLast)
    }
}
