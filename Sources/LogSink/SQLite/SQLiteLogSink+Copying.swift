// A log that was written elsewhere, added page by page.

package import Vocabulary

extension SQLiteLogSink {
    /// Adds a page that was read from `offset` on; answers where the copy ends now.
    ///
    /// A page that starts beyond the end of the copy adds nothing, and neither does one that was
    /// added before. The last page of a complete log closes the copy.
    ///
    /// - Returns: `nil` for a page that no log has; nothing of it is added.
    package func copy(
        _ page: LogPage,
        from offset: Int64,
        of run: RunID,
        job: UID,
        keep: Retention
    ) async throws(LogError) -> Int64? {
        guard let pieces = page.pieces else { return nil }
        try await open(run, job: job, keep: keep)
        let present = try await read(run, from: 0, limit: 1)
        var end = present.end
        guard !present.isComplete, offset <= end else { return end }
        for (start, batch) in pieces {
            if start > end { try await skip(run, to: start) }
            end = try await append(batch, to: run, at: start)
        }
        if page.next > end {
            try await skip(run, to: page.next)
            end = page.next
        }
        if page.isComplete, end == page.end { try await close(run) }
        return end
    }
}
