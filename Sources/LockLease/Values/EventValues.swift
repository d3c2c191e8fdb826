// The binary encoding of run events.

package import Vocabulary

extension [RunEvent] {
    /// The encoded events, each prefixed by kind and length so that readers can skip unknown kinds.
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        for event in self {
            var body = ByteWriter()
            switch event {
            case .claimed(let run):
                writer.put(EventCode.claimed.rawValue)
                body.put(run: run)
            case .ended(let run, let consequence):
                writer.put(EventCode.ended.rawValue)
                body.put(run: run)
                body.put(consequence)
            case .skipped(let uid, let job, let range):
                writer.put(EventCode.skipped.rawValue)
                body.put(uid.text)
                body.put(job: job)
                body.put(range.through)
                body.put(StoredSkip(range: range, at: .epoch).bytes)
            }
            writer.put(body.bytes)
        }
        return writer.bytes
    }

    package init(_ bytes: [UInt8]) throws(UnreadableValue) {
        self = []
        var reader = ByteReader(bytes)
        while !reader.isAtEnd {
            let kind = EventCode(rawValue: try reader.unsigned())
            var body = ByteReader(try reader.data())
            switch kind {
            case .claimed: append(.claimed(try body.run()))
            case .ended: append(.ended(try body.run(), try body.consequence()))
            case .skipped:
                let (uid, job) = (UID(try body.text()), try body.jobName())
                let skip = try StoredSkip(through: try body.instant(), try body.data())
                append(.skipped(uid, job, skip.range))
            case nil: break
            }
        }
    }
}

/// The stored number of each kind of event.
private enum EventCode: UInt64 { case claimed, ended, skipped }

/// Encodes what follows a run's end; it is written last, so releases before 0.3.0 ignore it.
private enum ConsequenceCode: UInt64 { case attempt, shardsPending, finished }

extension ByteWriter {
    fileprivate mutating func put(run: RunRecord) {
        put(run.id.text)
        put(StoredRun(record: run, lineage: Lineage()).bytes)
    }

    fileprivate mutating func put(_ consequence: RunConsequence) {
        switch consequence {
        case .unrecorded: break
        case .attempt: put(ConsequenceCode.attempt.rawValue)
        case .shardsPending: put(ConsequenceCode.shardsPending.rawValue)
        case .finished(let state):
            put(ConsequenceCode.finished.rawValue)
            put(state.rawValue)
        }
    }
}

extension ByteReader {
    fileprivate mutating func consequence() throws(UnreadableValue) -> RunConsequence {
        guard !isAtEnd, let code = ConsequenceCode(rawValue: try unsigned()) else {
            return .unrecorded
        }
        return switch code {
        case .attempt: .attempt
        case .shardsPending: .shardsPending
        case .finished: RunState(rawValue: try text()).map(RunConsequence.finished) ?? .unrecorded
        }
    }

    fileprivate mutating func run() throws(UnreadableValue) -> RunRecord {
        let id = RunID(try text())
        return try StoredRun(id, try data()).record
    }
}
