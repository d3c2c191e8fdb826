// A batch of consecutive output lines, held in one byte array rather than one per line.

internal import Platform
package import Vocabulary

/// Consecutive lines of one run, with their streams and timestamps.
///
/// Lines that arrived together share one range of bytes, so there is no cost per line.
package struct LogBatch: Equatable, Sendable {
    /// Lines that came from one stream at one time.
    package struct Segment: Equatable, Sendable {
        package let stream: LogStream
        package let at: Instant
        /// Bytes of text, newlines included; the last line may have none.
        package fileprivate(set) var size: Int
    }

    /// The exact bytes that were printed.
    package private(set) var text: [UInt8] = []
    /// The stream and time of each section of the text, in order; their sizes add up to the text's.
    package private(set) var segments: [Segment] = []

    package init() {}

    /// Concatenates `lines`; a newline inside a line splits it in two.
    package init(_ lines: [LogLine]) {
        for line in lines { append(line) }
    }

    package var isEmpty: Bool { text.isEmpty }
    /// The number of bytes by which the batch extends a log.
    package var size: Int { text.count }

    /// The individual lines; allocates an array for each, so avoid it on hot paths.
    package var lines: [LogLine] { segments(from: 0).flatMap(\.lines).map(\.line) }

    /// Returns the segments with a copy of their text, as they lie in a log from `start` on.
    func segments(from start: Int64) -> [LogPage.Segment] {
        var position = 0
        return segments.map { head in
            let (offset, bytes) = (start + Int64(position), text[position..<position + head.size])
            position += head.size
            return .init(offset: offset, stream: head.stream, at: head.at, text: Array(bytes))
        }
    }

    package mutating func reserve(_ size: Int) {
        text.reserveCapacity(size)
    }

    package mutating func append(_ line: LogLine) {
        extend(by: line.size, from: line.stream, at: line.at)
        text += line.text
        if !line.isOpen { text.append(LogLine.newline) }
    }

    package mutating func append(_ other: LogBatch) {
        guard let first = other.segments.first else { return }
        extend(by: first.size, from: first.stream, at: first.at)
        text += other.text
        segments += other.segments.dropFirst()
    }

    mutating func append(_ segment: LogPage.Segment) {
        append(segment.text, in: segment.text.indices, from: segment.stream, at: segment.at)
    }

    /// Appends the lines in `bytes[range]`, with `start` as a prefix of the first line.
    ///
    /// If the last byte is not a newline, the last line is unterminated (open).
    package mutating func append(
        _ bytes: [UInt8],
        in range: Range<Int>,
        prefix start: [UInt8] = [],
        from stream: LogStream,
        at now: Instant
    ) {
        extend(by: start.count + range.count, from: stream, at: now)
        text += start
        text += bytes[range]
    }

    package func dropping(_ size: Int) -> LogBatch {
        var rest = LogBatch()
        var position = 0
        for segment in segments {
            let end = position + segment.size
            if end > size {
                let range = max(position, size)..<end
                rest.append(text, in: range, from: segment.stream, at: segment.at)
            }
            position = end
        }
        return rest
    }

    /// Returns the index after the first newline in `range`, or the range's end if it has none.
    func endOfLine(in range: Range<Int>) -> Int {
        text.firstIndex(of: LogLine.newline, in: range).map { $0 + 1 } ?? range.upperBound
    }

    /// Returns the index after the last newline in `range`, or the range's start if it has none.
    func endOfLines(in range: Range<Int>) -> Int {
        text.lastIndex(of: LogLine.newline, in: range).map { $0 + 1 } ?? range.lowerBound
    }

    /// Extends `segments` by `size` bytes; call it before appending the text.
    ///
    /// Text after an open line starts a new segment, so that no line grows without limit.
    private mutating func extend(by size: Int, from stream: LogStream, at now: Instant) {
        guard size > 0 else { return }
        if segments.isEmpty {
            // A short run's few lines then need no second allocation.
            segments.reserveCapacity(4)
            text.reserveCapacity(max(size, 96))
        }
        if let last = segments.indices.last, segments[last].stream == stream,
            segments[last].at == now, text.last == LogLine.newline
        {
            segments[last].size += size
        } else {
            segments.append(Segment(stream: stream, at: now, size: size))
        }
    }
}

extension LogLine {
    package static let newline: UInt8 = 0x0A

    /// The line's length in bytes, including the newline if it has one.
    package var size: Int { isOpen ? text.count : text.count + 1 }
}
