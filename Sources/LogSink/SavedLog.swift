// The format of log parts in a backup.

package import Vocabulary

/// A part of a run's log as a backup holds it.
///
/// Lines that were printed together stay one segment of bytes, so short lines cost nothing extra.
package struct SavedLog: Sendable {
    package let run: RunID
    package let job: UID
    /// The node that ran the run; its name determines where members look for the log.
    package let node: NodeName
    package let part: LogPart
    /// The run's progress and results; only the first part has them.
    package var facts = RunFacts()

    package init(of run: RunRecord, _ part: LogPart) {
        self.run = run.id
        job = run.key.job
        node = run.node
        self.part = part
    }

    /// The part as a document; a segment is its offset, stream, time, and text in Base64.
    package var value: Value {
        var segments: [Value] = []
        for (start, batch) in part.pieces {
            var position = 0
            for segment in batch.segments {
                let text = Base64Codec.text(Array(batch.text[position..<position + segment.size]))
                segments.append([
                    .integer(start + Int64(position)), .string(segment.stream.rawValue),
                    .integer(segment.at.unixMilliseconds), .string(text),
                ])
                position += segment.size
            }
        }
        return [
            "run": .string(run.text), "job": .string(job.text), "node": .string(node.text),
            "from": .integer(part.offset), "next": .integer(part.next), "last": .bool(part.isLast),
            "stretches": .array(segments), "facts": facts.value,
        ]
    }

    /// Parses a list of documents that ``value`` wrote; returns `nil` for anything else.
    package static func all(in list: Value) -> [Self]? {
        guard let items = list.array else { return nil }
        let logs = items.compactMap { Self($0) }
        return logs.count == items.count ? logs : nil
    }

    private init?(_ value: Value) {
        guard let run = value["run"]?.string, let job = value["job"]?.string,
            let node = value["node"]?.string, let offset = value["from"]?.integer,
            let next = value["next"]?.integer, (0...LogPage.maxOffset).contains(next),
            let isLast = value["last"]?.bool, let segments = value["stretches"]?.array,
            let pieces = Self.pieces(of: segments, before: next),
            let facts = value["facts"].flatMap({ RunFacts($0) })
        else { return nil }
        self.run = RunID(run)
        self.job = UID(job)
        self.node = NodeName(node)
        part = LogPart(offset: offset, pieces: pieces, next: next, isLast: isLast)
        self.facts = facts
    }

    /// Decodes `segments`; returns `nil` unless they are in order and lie before `end`.
    private static func pieces(of segments: [Value], before end: Int64) -> [LogPart.Piece]? {
        var pieces: [LogPart.Piece] = []
        var reached: Int64 = 0
        for segment in segments {
            guard let fields = segment.array, fields.count == 4, let start = fields[0].integer,
                let stream = fields[1].string.flatMap({ LogStream(rawValue: $0) }),
                let time = fields[2].integer, LogPage.validTimes.contains(time),
                let text = fields[3].string.flatMap({ Base64Codec.bytes(ArraySlice($0.utf8)) }),
                reached <= start, start <= end - Int64(text.count)
            else { return nil }
            if start > reached || pieces.isEmpty { pieces.append((start, LogBatch())) }
            let at = Instant(unixMilliseconds: time)
            pieces[pieces.count - 1].batch.append(text, in: text.indices, from: stream, at: at)
            reached = start + Int64(text.count)
        }
        return pieces
    }
}
