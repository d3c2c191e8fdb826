// Events of runs as bytes.

internal import Vocabulary

extension [RunEvent] {
    /// Each event behind its kind and length, so that a reader can pass over kinds that it does not
    /// know.
    package var bytes: [UInt8] {
        var writer = CompactWriter()
        for event in self {
            var body = CompactWriter()
            switch event {
            case .claimed(let run), .ended(let run):
                body.put(run.id.text)
                body.put(StoredRun(record: run, lineage: Lineage()).bytes)
            case .skipped(let uid, let job, let range):
                body.put(uid.text)
                body.put(job: job)
                body.put(range.through)
                body.put(StoredSkip(range: range, at: .epoch).bytes)
            }
            writer.put(event.kind)
            writer.put(body.bytes)
        }
        return writer.bytes
    }

    package init(_ bytes: [UInt8]) throws(UnreadableValue) {
        self = []
        var reader = CompactReader(bytes)
        while !reader.isAtEnd {
            let kind = try reader.unsigned()
            var body = CompactReader(try reader.data())
            switch kind {
            case 0: append(.claimed(try body.run()))
            case 1: append(.ended(try body.run()))
            case 2:
                let (uid, job) = (UID(try body.text()), try body.jobName())
                let skip = try StoredSkip(through: try body.instant(), try body.data())
                append(.skipped(uid, job, skip.range))
            case _: break
            }
        }
    }
}

extension RunEvent {
    fileprivate var kind: UInt64 {
        switch self {
        case .claimed: 0
        case .ended: 1
        case .skipped: 2
        }
    }
}

extension CompactReader {
    fileprivate mutating func run() throws(UnreadableValue) -> RunRecord {
        let id = RunID(try text())
        return try StoredRun(id, try data()).record
    }
}
