package import Vocabulary

/// A part of a run's log as a backup holds it.
///
/// Lines that were printed together stay one segment of bytes, so short lines cost nothing extra.
package struct SavedLog: Sendable {
    package let run: RunID
    package let job: UID
    /// The node that ran the run; its name determines where members look for the log.
    package let node: NodeName
    package private(set) var part: LogPart
    /// The run's progress and results; only the first part has them.
    package var facts = RunFacts()

    package init(of run: RunRecord, _ part: LogPart) {
        self.run = run.id
        job = run.key.job
        node = run.node
        self.part = part
        // The record also knows the outcome of runs whose logs an earlier release has written.
        self.part.hasFailed = !run.state.isOpen && !run.state.isSuccessful
    }

    package init(of log: HeldLog, from origin: NodeName, _ part: LogPart) {
        run = log.run
        job = log.job
        node = origin
        self.part = part
    }

    /// The part as a document; a segment is its offset, stream, time, and text in Base64.
    package var value: Value {
        let placed = part.pieces.flatMap { $0.batch.segments(from: $0.start) }
        let segments = placed.map { Value.array($0.base64Fields) }
        return [
            "run": .string(run.text), "job": .string(job.text), "node": .string(node.text),
            "from": .integer(part.offset), "next": .integer(part.next), "last": .bool(part.isLast),
            "stretches": .array(segments), "facts": facts.value, "failed": .bool(part.hasFailed),
        ]
    }

    /// Parses a list of documents that ``value`` wrote; returns `nil` for anything else.
    package static func all(in list: Value) -> [Self]? {
        guard let items = list.array else { return nil }
        let logs = items.compactMap { Self($0) }
        return logs.count == items.count ? logs : nil
    }

    /// Parses one document that ``value`` wrote; returns `nil` for anything else.
    package init?(_ value: Value) {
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
        part.hasFailed = value["failed"]?.bool == true
        self.facts = facts
    }

    /// Decodes `segments`; returns `nil` unless they are in order and lie before `end`.
    private static func pieces(of segments: [Value], before end: Int64) -> [LogPart.Piece]? {
        let all = segments.compactMap { LogPage.Segment(base64Fields: $0) }
        guard all.count == segments.count else { return nil }
        return LogPage(segments: all, next: end, end: end, isComplete: false, missing: 0..<0).pieces
    }
}
