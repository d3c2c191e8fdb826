// Conversion of a log page into batches that can be appended to a copy of the log.

internal import Vocabulary

extension LogPage {
    /// The page's contiguous ranges of lines, each as one batch with its start offset.
    ///
    /// `nil` for an invalid page, whose lines are out of order, overlap, or lie beyond its end.
    package var pieces: [(start: Int64, batch: LogBatch)]? {
        guard isValid else { return nil }
        var pieces: [(start: Int64, batch: LogBatch)] = []
        var reached: Int64 = 0
        for segment in segments {
            if segment.offset > reached || pieces.isEmpty {
                pieces.append((segment.offset, LogBatch()))
            }
            pieces[pieces.count - 1].batch.append(segment)
            reached = segment.end
        }
        return pieces
    }

    /// Whether the lines are in order and within the page's end, and all numbers in safe ranges.
    var isValid: Bool {
        var reached: Int64 = 0
        for segment in segments {
            guard segment.offset >= reached, segment.offset <= Self.maxOffset else { return false }
            guard Self.validTimes.contains(segment.at.unixMilliseconds) else { return false }
            reached = segment.end
        }
        guard 0 <= missing.lowerBound, missing.isEmpty || missing.upperBound <= end else {
            return false
        }
        return reached <= next && next <= end && end <= Self.maxOffset
    }

    /// The highest valid offset: far beyond any real log, and far below integer overflow.
    static let maxOffset: Int64 = 1 << 60
    /// The valid timestamps in Unix milliseconds: the years 1 to 9999.
    static let validTimes: ClosedRange<Int64> = -62_135_596_800_000...253_402_300_799_999
}
