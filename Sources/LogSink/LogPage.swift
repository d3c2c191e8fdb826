internal import Platform
package import Vocabulary

/// Consecutive lines of a log, with the log's current length and state.
package struct LogPage: Equatable, Sendable {
    /// Lines that came from one stream at one time, as the bytes that were printed.
    package struct Segment: Equatable, Sendable {
        package let offset: Int64
        package let stream: LogStream
        package let at: Instant
        /// The printed bytes; only the last line may lack its newline.
        package let text: [UInt8]

        package var end: Int64 { offset + Int64(text.count) }

        /// Its lines, with the offset each starts at.
        package var lines: [(offset: Int64, line: LogLine)] {
            var (lines, position) = ([(offset: Int64, line: LogLine)](), 0)
            while position < text.count {
                let newline = text.firstIndex(of: LogLine.newline, in: position..<text.count)
                let bytes = Array(text[position..<(newline ?? text.count)])
                let line = LogLine(stream: stream, at: at, text: bytes, isOpen: newline == nil)
                lines.append((offset &+ Int64(position), line))
                position += line.size
            }
            return lines
        }
    }

    package internal(set) var segments: [Segment]
    /// The offset at which to continue reading.
    package internal(set) var next: Int64
    /// The offset after everything printed so far.
    package let end: Int64
    /// Whether the log is closed and will not grow; more pages may still follow this one.
    package let isComplete: Bool
    /// Bytes in the middle that the log's size limit dropped: `[from, until)`; empty if none.
    package let missing: Range<Int64>
    /// Whether the log was closed as that of a failed run; set only by the embedded store.
    package var hasFailed = false

    /// The page's lines, each with its start offset.
    ///
    /// - Complexity: Allocates an array for each line, on every access.
    package var lines: [(offset: Int64, line: LogLine)] { segments.flatMap(\.lines) }

    /// Pages are equal if their lines are, however these are grouped.
    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.next == rhs.next && lhs.end == rhs.end && lhs.isComplete == rhs.isComplete
            && lhs.missing == rhs.missing
            && lhs.lines.elementsEqual(rhs.lines) { $0.offset == $1.offset && $0.line == $1.line }
    }
}

extension LogPage {
    /// A page of lines, none of which has a newline within it.
    package init(
        lines: [(offset: Int64, line: LogLine)],
        next: Int64,
        end: Int64,
        isComplete: Bool,
        missing: Range<Int64>
    ) {
        let all = lines.map { Segment(offset: $0, stream: $1.stream, at: $1.at, text: $1.printed) }
        self.init(segments: all, next: next, end: end, isComplete: isComplete, missing: missing)
    }
}
