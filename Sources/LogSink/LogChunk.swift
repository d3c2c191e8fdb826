// A chunk of consecutive lines of one log, and its stored encoding.

internal import Vocabulary

/// Consecutive lines, stored and dropped as one.
package struct LogChunk: Equatable, Sendable {
    /// The log offset of the chunk's first line.
    package let start: Int64
    private(set) var batch = LogBatch()

    init(start: Int64) {
        self.start = start
    }

    /// Bytes of text, newlines included.
    var size: Int { batch.size }
    package var end: Int64 { start + Int64(size) }

    /// Adds the lines in `bytes[range]`.
    mutating func add(_ bytes: [UInt8], in range: Range<Int>, of segment: LogBatch.Segment) {
        batch.append(bytes, in: range, from: segment.stream, at: segment.at)
    }
}

// MARK: - Stored

/// The stored format: a marker byte, the number of stretches, a header for each, and the text.
///
/// A header holds the size, with the stream in the two lowest bits, and the milliseconds since the
/// previous stretch.
///
/// The first releases prefixed each line with its own size and time. That size never had both
/// lowest bits set, as the marker does, so their chunks can be recognized and are still read.
extension LogChunk {
    private static let marker: UInt8 = 0x03

    var packed: [UInt8] {
        var packed: [UInt8] = []
        packed.reserveCapacity(size + 8 + batch.segments.count * 6)
        packed.append(Self.marker)
        Self.append(UInt64(batch.segments.count), to: &packed)
        var time: Int64 = 0
        for segment in batch.segments {
            Self.append(UInt64(segment.size) << 2 | segment.stream.code, to: &packed)
            let delta = segment.at.unixMilliseconds &- time
            // Zigzag: small steps back in time stay small numbers.
            Self.append(UInt64(bitPattern: delta << 1 ^ delta >> 63), to: &packed)
            time = segment.at.unixMilliseconds
        }
        packed += batch.text
        return packed
    }

    /// Decodes a stored chunk, stopping at the first invalid data.
    init(start: Int64, packed: [UInt8]) {
        self.init(start: start)
        var position = 0
        guard packed.first == Self.marker else {
            readLegacyLines(from: packed)
            return
        }
        position = 1
        guard let count = Self.readNumber(from: packed, &position) else { return }
        var headers: [LogBatch.Segment] = []
        var time: Int64 = 0
        for _ in 0..<min(count, UInt64(packed.count)) {
            guard let header = Self.readHeader(from: packed, &position, after: &time) else {
                return
            }
            headers.append(header)
        }
        for header in headers {
            guard header.size > 0, header.size <= packed.count - position else { return }
            add(packed, in: position..<position + header.size, of: header)
            position += header.size
        }
    }

    /// Decodes a chunk in the per-line format of the first releases.
    private mutating func readLegacyLines(from packed: [UInt8]) {
        var position = 0
        var time: Int64 = 0
        while let header = Self.readHeader(from: packed, &position, after: &time),
            header.size <= packed.count - position
        {
            let text = packed[position..<position + header.size]
            batch.append(LogLine(stream: header.stream, at: header.at, text: Array(text)))
            position += header.size
        }
    }

    private static func readHeader(
        from bytes: [UInt8],
        _ position: inout Int,
        after time: inout Int64
    ) -> LogBatch.Segment? {
        guard let header = readNumber(from: bytes, &position),
            let step = readNumber(from: bytes, &position),
            let stream = LogStream(code: header & 3), let size = Int(exactly: header >> 2)
        else { return nil }
        time &+= Int64(bitPattern: step >> 1) ^ -Int64(bitPattern: step & 1)
        return LogBatch.Segment(stream: stream, at: Instant(unixMilliseconds: time), size: size)
    }

    private static func append(_ number: UInt64, to bytes: inout [UInt8]) {
        var rest = number
        while rest > 0x7F {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    private static func readNumber(from bytes: [UInt8], _ position: inout Int) -> UInt64? {
        var number: UInt64 = 0
        for shift in stride(from: UInt64(0), to: 64, by: 7) {
            guard position < bytes.count else { return nil }
            let byte = bytes[position]
            position += 1
            number |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return number }
        }
        return nil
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
