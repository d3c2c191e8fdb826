// A wire format for log pages that copies the text instead of building a document per line.

internal import Documents
internal import Platform
internal import Vocabulary

/// The packed format: one JSON line that describes the log and each segment, and then all the text.
extension LogPage {
    /// The HTTP content type of the packed format.
    package static let packedType = "application/vnd.rota.log-page"

    package var packed: [UInt8] {
        let heads = segments.map { Value.array($0.fields(withText: .of($0.text.count))) }
        var bytes = JSON.bytes([
            "stretches": .array(heads), "next": .integer(next), "end": .integer(end),
            "complete": .bool(isComplete), "from": .integer(missing.lowerBound),
            "until": .integer(missing.upperBound),
        ])
        bytes.reserveCapacity(segments.reduce(bytes.count + 1) { $0 + $1.text.count })
        bytes.append(LogLine.newline)
        for segment in segments { bytes += segment.text }
        return bytes
    }

    /// Parses the output of ``packed``; returns `nil` if it is malformed or inconsistent.
    package init?(packed bytes: [UInt8]) {
        guard let newline = bytes.firstIndex(of: LogLine.newline, in: bytes.indices),
            let head = JSON.parseIfValid(Array(bytes[..<newline]), limit: newline),
            let next = head["next"]?.integer, let end = head["end"]?.integer,
            let from = head["from"]?.integer, let until = head["until"]?.integer, from <= until
        else { return nil }
        var (segments, position) = ([Segment](), newline + 1)
        for item in head.items("stretches") {
            guard let size = item.array?.last?.integer.map({ Int($0) }), size > 0,
                size <= bytes.count - position,
                let segment = Segment(item, text: Array(bytes[position..<position + size]))
            else { return nil }
            segments.append(segment)
            position += size
        }
        self.init(
            segments: segments,
            next: next,
            end: end,
            isComplete: head["complete"] == true,
            missing: from..<until
        )
        guard isValid, position == bytes.count else { return nil }
    }
}

/// In every wire format a segment is a list: its offset, stream and time, and a field for its text.
extension LogPage.Segment {
    /// The fields with the text in Base64.
    var base64Fields: [Value] { fields(withText: .string(Base64Codec.text(text))) }

    init?(base64Fields item: Value) {
        guard let encoded = item.array?.last?.string,
            let text = Base64Codec.bytes(ArraySlice(encoded.utf8))
        else { return nil }
        self.init(item, text: text)
    }

    fileprivate func fields(withText text: Value) -> [Value] {
        [.integer(offset), .string(stream.rawValue), .integer(at.unixMilliseconds), text]
    }

    fileprivate init?(_ item: Value, text: [UInt8]) {
        guard let fields = item.array, fields.count == 4, let offset = fields[0].integer,
            let stream = fields[1].string.flatMap(LogStream.init), let time = fields[2].integer,
            LogPage.validTimes.contains(time)
        else { return nil }
        self.init(offset: offset, stream: stream, at: Instant(unixMilliseconds: time), text: text)
    }
}
