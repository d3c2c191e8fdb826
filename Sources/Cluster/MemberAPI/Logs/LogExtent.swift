internal import LogSink

/// A log as a sequence of bytes: its head, and its tail if the limit has dropped the middle.
///
/// HTTP ranges count only the stored bytes (RFC 9110, 14.4); log offsets count dropped ones too.
struct LogExtent: Equatable {
    /// The ranges of log offsets that are still stored, in order.
    private let pieces: [Range<Int64>]

    /// Returns `nil` if bytes already served may still change, which makes ranges meaningless.
    ///
    /// That applies to an incomplete log that is a copy, or whose middle is being dropped.
    init?(_ page: LogPage, isCopy: Bool) {
        // An incomplete copy has a note about its missing end appended.
        guard page.isComplete || (page.missing.isEmpty && !isCopy) else { return nil }
        let missing = page.missing.clamped(to: 0..<page.end)
        pieces =
            missing.isEmpty
            ? [0..<page.end] : [0..<missing.lowerBound, missing.upperBound..<page.end]
    }

    /// How many bytes GET sends.
    var length: Int64 { pieces.reduce(0) { $0 + Int64($1.count) } }

    /// Converts `range`, in bytes of the GET response, to log offsets.
    func offsets(of range: Range<Int64>) -> [Range<Int64>] {
        var start: Int64 = 0
        return pieces.compactMap { piece in
            defer { start += Int64(piece.count) }
            let wanted = range.clamped(to: start..<start + Int64(piece.count))
            let shift = piece.lowerBound - start
            return wanted.isEmpty ? nil : wanted.lowerBound + shift..<wanted.upperBound + shift
        }
    }
}
