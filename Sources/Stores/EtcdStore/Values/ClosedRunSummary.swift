// An entry of the index of a job's closed runs, as bytes.

internal import LockLease
internal import Vocabulary

/// What the index of a job's closed runs tells without the record.
struct ClosedRunSummary: Equatable {
    var instant: Instant
    var finishedAt: Instant
    /// Unknown of what release 0.1.0 has written, and taken for a success.
    var isFailure = false
}

extension ClosedRunSummary {
    init(_ run: RunRecord) {
        instant = run.key.instant
        finishedAt = run.finishedAt ?? run.claimedAt
        isFailure = !run.state.wentWell
    }

    var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(instant)
        writer.put(finishedAt)
        if isFailure { writer.put(true) }
        return writer.bytes
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        instant = try reader.instant()
        finishedAt = try reader.instant()
        isFailure = reader.isAtEnd ? false : try reader.flag()
    }
}
