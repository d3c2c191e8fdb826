// Incremental copying of a log that was written elsewhere.

package import Vocabulary

extension SQLiteLogSink {
    /// Appends `part` to the copy of a log; returns the copy's new end.
    ///
    /// A part that starts beyond the end of the copy adds nothing, and neither does one that was
    /// added before. The last part closes the copy.
    package func copy(
        _ part: LogPart,
        of run: RunID,
        job: UID,
        keep: Retention
    ) async throws(LogError) -> Int64 {
        try await open(run, job: job, keep: keep)
        let present = try await read(run, from: 0, limit: 1)
        var end = present.end
        guard !present.isComplete, part.offset <= end else { return end }
        for (start, batch) in part.pieces {
            if start > end { try await skip(run, to: start) }
            end = try await append(batch, to: run, at: start)
        }
        if part.next > end {
            try await skip(run, to: part.next)
            end = part.next
        }
        if part.isLast, end == part.next { try await close(run, hasFailed: part.hasFailed) }
        return end
    }
}
