// Writing a log without tracking its end or its run's outcome.

package import LogSink
package import Vocabulary

extension LogSink {
    /// Appends `batch` where the log ends.
    package func append(_ batch: LogBatch, to run: RunID) async throws(LogError) -> Int64 {
        try await append(batch, to: run, at: nil)
    }

    /// Appends `lines` where the log ends.
    package func append(_ lines: [LogLine], to run: RunID) async throws(LogError) -> Int64 {
        try await append(LogBatch(lines), to: run, at: nil)
    }

    /// Closes the log of a run that has succeeded.
    package func close(_ run: RunID) async throws(LogError) {
        try await close(run, hasFailed: false)
    }
}
