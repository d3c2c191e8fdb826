// Conversion of a log page into batches that can be appended to a copy of the log.

internal import Vocabulary

extension LogPage {
    /// The page's contiguous ranges of lines, each as one batch with its start offset.
    ///
    /// `nil` for an invalid page, whose lines are out of order, overlap, or lie beyond its end.
    package var pieces: [(start: Int64, batch: LogBatch)]? {
        guard isSound else { return nil }
        var pieces: [(start: Int64, batch: LogBatch)] = []
        var reached: Int64 = 0
        for stretch in stretches {
            if stretch.offset > reached || pieces.isEmpty {
                pieces.append((stretch.offset, LogBatch()))
            }
            pieces[pieces.count - 1].batch.append(
                stretch.text,
                in: stretch.text.indices,
                from: stretch.stream,
                at: stretch.at
            )
            reached = stretch.end
        }
        return pieces
    }

    /// Whether the page is valid: its lines are in order and within its end, and its numbers are in
    /// safe ranges.
    var isSound: Bool {
        var reached: Int64 = 0
        for stretch in stretches {
            guard stretch.offset >= reached, stretch.offset <= Self.lastOffset else { return false }
            guard Self.times.contains(stretch.at.unixMilliseconds) else { return false }
            reached = stretch.end
        }
        guard 0 <= missing.lowerBound, missing.isEmpty || missing.upperBound <= end else {
            return false
        }
        return reached <= next && next <= end && end <= Self.lastOffset
    }

    /// The highest valid offset: far beyond any real log, and far below integer overflow.
    static let lastOffset: Int64 = 1 << 60
    /// The valid timestamps in Unix milliseconds: the years 1 to 9999.
    static let times: ClosedRange<Int64> = -62_135_596_800_000...253_402_300_799_999
}
