// A chunk of consecutive lines of one log, and its stored encoding.

internal import Vocabulary

/// Consecutive lines, stored and dropped as one.
package struct LogChunk: Equatable, Sendable {
    /// The log offset of the chunk's first line.
    package let start: Int64
    private(set) var batch = LogBatch()

    /// Bytes of text, newlines included.
    var size: Int { batch.size }
    package var end: Int64 { start + Int64(size) }

    /// Adds the lines in `bytes[range]`.
    mutating func add(_ bytes: [UInt8], in range: Range<Int>, of segment: LogBatch.Segment) {
        batch.append(bytes, in: range, from: segment.stream, at: segment.at)
    }
}

// MARK: - Stored

/// The stored format: a marker byte, the number of segments, a header for each, and the text.
///
/// A header holds the size, with the stream in the two lowest bits, and the milliseconds since the
/// previous segment.
///
/// The first releases prefixed each line with its own size and time. That size never had both
/// lowest bits set, as the marker does, so their chunks can be recognized and are still read.
extension LogChunk {
    private static let marker: UInt8 = 0x03

    var packed: [UInt8] {
        var writer = ByteWriter(capacity: size + 8 + batch.segments.count * 6)
        writer.put(byte: Self.marker)
        var time: Int64 = 0
        writer.put(each: batch.segments) { writer, segment in
            writer.put(UInt64(segment.size) << 2 | segment.stream.code)
            writer.put(segment.at.unixMilliseconds &- time)
            time = segment.at.unixMilliseconds
        }
        writer.bytes += batch.text
        return writer.bytes
    }

    /// Decodes a stored chunk, stopping at the first invalid data.
    init(start: Int64, packed: [UInt8]) {
        self.init(start: start)
        guard packed.first == Self.marker else {
            readLegacyLines(from: packed)
            return
        }
        var reader = ByteReader(packed, in: 1..<packed.count)
        var time: Int64 = 0
        let headers = ifValid { try reader.list { try $0.segment(after: &time) } }
        for header in headers ?? [] {
            guard header.size > 0, let range = ifValid({ try reader.skip(UInt64(header.size)) })
            else { return }
            add(packed, in: range, of: header)
        }
    }

    /// Decodes a chunk in the per-line format of the first releases.
    private mutating func readLegacyLines(from packed: [UInt8]) {
        var reader = ByteReader(packed)
        var time: Int64 = 0
        while let header = ifValid({ try reader.segment(after: &time) }),
            let range = ifValid({ try reader.skip(UInt64(header.size)) })
        {
            batch.append(LogLine(stream: header.stream, at: header.at, text: Array(packed[range])))
        }
    }
}

extension ByteReader {
    /// Reads a segment's header, and advances `time` from the previous segment's to this one's.
    fileprivate mutating func segment(after time: inout Int64) throws -> LogBatch.Segment {
        let header = try unsigned()
        time &+= try number()
        guard let stream = LogStream(code: header & 3), let size = Int(exactly: header >> 2)
        else { throw UnreadableValue() }
        return LogBatch.Segment(stream: stream, at: Instant(unixMilliseconds: time), size: size)
    }
}

extension LogStream {
    fileprivate var code: UInt64 {
        switch self {
        case .out: 0
        case .err: 1
        case .note: 2
        }
    }

    fileprivate init?(code: UInt64) {
        switch code {
        case 0: self = .out
        case 1: self = .err
        case 2: self = .note
        default: return nil
        }
    }
}
