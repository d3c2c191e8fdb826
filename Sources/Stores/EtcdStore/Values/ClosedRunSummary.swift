internal import LockLease
internal import Vocabulary

/// The facts about a closed run that its job's index provides without reading the record.
struct ClosedRunSummary: Equatable {
    var scheduledTime: Instant
    var finishedAt: Instant
    /// Whether the run failed; entries written by 0.1.0 lack this and count as successes.
    var isFailure = false
}

extension ClosedRunSummary: StoredValue {
    init(_ run: RunRecord) {
        scheduledTime = run.key.scheduledTime
        finishedAt = run.finishedAt ?? run.claimedAt
        isFailure = !run.state.isSuccessful
    }

    func write(to writer: inout ByteWriter) {
        writer.put(scheduledTime)
        writer.put(finishedAt)
        if isFailure { writer.put(true) }
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        scheduledTime = try reader.instant()
        finishedAt = try reader.instant()
        isFailure = reader.isAtEnd ? false : try reader.flag()
    }
}
